package io.tidemark.sim;

import io.tidemark.coordination.broker.ControllerChannel;
import io.tidemark.coordination.broker.PeerProbe;
import io.tidemark.coordination.broker.Pinger;
import io.tidemark.coordination.broker.Push;
import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.IsrProposal.ProposedMember;
import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.coordination.controller.BrokerCommands;
import io.tidemark.coordination.zookeeper.ZkContent.Controller;
import io.tidemark.mirror.source.Sources;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionTarget;
import io.tidemark.model.TopicAdoption;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.model.tier.TierReport;
import io.tidemark.replication.DamageChannel;
import io.tidemark.replication.IsrChannel;
import io.tidemark.replication.LeaderChannel;
import io.tidemark.replication.LeaderChannels;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.replication.partition.DamageReport;
import io.tidemark.replication.partition.IsrProposal;
import io.tidemark.runtime.Randomness;
import io.tidemark.server.api.SharePeers;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.server.broker.BrokerEpoch;
import io.tidemark.server.broker.LocalControllerHandle;
import io.tidemark.server.broker.Transport;
import io.tidemark.server.clock.PeerClocks;
import io.tidemark.server.lag.Lag;
import io.tidemark.server.lag.LeaderLags;
import io.tidemark.server.lag.Position;
import io.tidemark.server.restore.Inventory;
import io.tidemark.server.restore.SurveyPeers;
import io.tidemark.server.txn.Claims;
import io.tidemark.server.txn.OpenWrite;
import io.tidemark.server.txn.TxnPeers;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.TxnResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** One process's ways to its peers and the controller, as messages. */
final class SimPeers
        implements Transport.Peers,
                LeaderChannels,
                ControllerChannel,
                BrokerCommands,
                PeerProbe,
                Pinger,
                TxnPeers,
                SurveyPeers {
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(2);
    private static final Duration TXN_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration IDENTIFY_TIMEOUT = Duration.ofSeconds(1);
    private static final Duration OPINION_TIMEOUT = Duration.ofMillis(500);
    private static final Duration REPLICAS_TIMEOUT = Duration.ofMillis(300);
    private static final Duration FETCH_MARGIN = Duration.ofSeconds(1);

    private final ProcessThreads threads;
    private final SimNetwork network;
    private final SortedMap<Integer, SimHost> hosts;
    private final SimProcess process;
    private final BrokerEpoch brokerEpoch;
    private final LocalControllerHandle localController;
    private final boolean reportsBreaks;
    private final Randomness topicIds;
    private final Sources sources;
    private final SortedMap<Integer, PushStream> pushes = new TreeMap<>();
    private int controller = -1;

    SimPeers(
            SimSurroundings around,
            SimProcess process,
            BrokerEpoch brokerEpoch,
            LocalControllerHandle localController) {
        this.threads = process.threads();
        this.network = around.network();
        this.hosts = around.hosts();
        this.process = process;
        this.brokerEpoch = brokerEpoch;
        this.localController = localController;
        this.topicIds = threads.randomness().fork("internal topics");
        this.sources = around.links()
                .get()
                .map(links -> links.sources().apply(process.threads()))
                .orElse(Sources.NONE);
        this.reportsBreaks = around.settings().detection() == Detection.FAST;
    }

    @Override
    public LeaderChannels leaders() {
        return this;
    }

    @Override
    public IsrChannel isrChanges() {
        return this::propose;
    }

    @Override
    public DamageChannel damageReports() {
        return this::reportDamage;
    }

    @Override
    public ControllerChannel controller() {
        return this;
    }

    @Override
    public BrokerCommands commands() {
        return this;
    }

    @Override
    public PeerProbe probe() {
        return this;
    }

    @Override
    public Pinger pinger() {
        return this;
    }

    @Override
    public PeerClocks clocks() {
        return this::readClock;
    }

    @Override
    public SharePeers queues() {
        return new SimSharePeers(network, threads, this::host);
    }

    @Override
    public TxnPeers transactions() {
        return this;
    }

    @Override
    public Sources sources() {
        return sources;
    }

    @Override
    public void controllerIs(@Nullable Controller known) {
        controller = known == null ? -1 : known.brokerId();
    }

    @Override
    public void brokersAre(Collection<BrokerRegistration> brokers) {
        // The network finds a host by its id.
    }

    @Override
    public Transport.Inbound inbound(BrokerAssembly broker) {
        return new SimInbound(process, broker, this::announceStorageFailure, this::measureLags);
    }

    private void measureLags(
            BrokerRegistration leader, List<Position> positions, Duration readTime, Consumer<List<Lag>> callback) {
        SimHost broker = host(leader.id());
        network.<List<Lag>>call(
                route(MessageKind.ADMIN, leader.id(), CALL_TIMEOUT),
                reply -> new LeaderLags(
                                broker.running().replication().local(),
                                broker.running().brokerClock(),
                                Runnable::run)
                        .measure(positions, readTime, reply),
                lags -> callback.accept(
                        lags == null
                                ? Collections.nCopies(positions.size(), Lag.unknown(ErrorCode.REQUEST_TIMED_OUT))
                                : lags));
    }

    @Override
    public void close() {
        // The network ends the streams when the process ends, which is in the same task.
    }

    private SimHost host(int id) {
        SimHost host = hosts.get(id);
        if (host == null) {
            throw new IllegalArgumentException("no host " + id);
        }
        return host;
    }

    private SimNetwork.Route route(MessageKind kind, int to, Duration timeout) {
        return new SimNetwork.Route(kind, threads, host(to), timeout);
    }

    @Override
    public LeaderChannel open(int leaderId, Endpoint peer) {
        SimHost leader = host(leaderId);
        return new SimLeaderChannel(leader, network.open(MessageKind.FETCH, threads, leader), new ArrayList<>());
    }

    /** The process reuses the memory of a response's batches, so this overwrites them once the fetcher has gone on. */
    private record SimLeaderChannel(SimHost leader, SimStream stream, List<byte[]> lent) implements LeaderChannel {
        @Override
        public void fetch(ReplicaFetch.Request request, Consumer<ReplicaFetch.Answer> answer) {
            lent.forEach(batches -> Arrays.fill(batches, (byte) 0xdb));
            lent.clear();
            stream.<ReplicaFetch.Answer>call(
                    Duration.ofMillis(request.maxWaitMs()).plus(FETCH_MARGIN),
                    reply -> {
                        var _ = leader.running()
                                .replication()
                                .fetches()
                                .fetchAsReplica(
                                        request.into(
                                                leader.running().readBuffers().lease()),
                                        sent -> reply.accept(copy(sent)));
                    },
                    result -> answer.accept(
                            result == null ? ReplicaFetch.Answer.failed(ErrorCode.REQUEST_TIMED_OUT) : lend(result)));
        }

        private ReplicaFetch.Answer lend(ReplicaFetch.Answer sent) {
            return new ReplicaFetch.Answer(
                    sent.error(),
                    sent.sessionId(),
                    sent.results().stream().map(this::lend).toList());
        }

        private ReplicaFetch.Result lend(ReplicaFetch.Result sent) {
            byte[] batches = new byte[sent.batches().remaining()];
            sent.batches().duplicate().get(batches);
            lent.add(batches);
            return new ReplicaFetch.Result(
                    sent.partition(),
                    sent.error(),
                    sent.highWatermark(),
                    sent.logStartOffset(),
                    ByteBuffer.wrap(batches),
                    sent.diverging(),
                    sent.replicatedBound(),
                    sent.tierEndOffset(),
                    sent.compaction(),
                    sent.restartPoint());
        }

        /** As a real wire does: the leader uses its buffers again. */
        private static ReplicaFetch.Answer copy(ReplicaFetch.Answer sent) {
            List<ReplicaFetch.Result> results = sent.results().stream()
                    .map(result -> new ReplicaFetch.Result(
                            result.partition(),
                            result.error(),
                            result.highWatermark(),
                            result.logStartOffset(),
                            ByteBuffer.allocate(result.batches().remaining())
                                    .put(result.batches().duplicate())
                                    .flip(),
                            result.diverging(),
                            result.replicatedBound(),
                            result.tierEndOffset(),
                            result.compaction(),
                            result.restartPoint()))
                    .toList();
            return new ReplicaFetch.Answer(sent.error(), sent.sessionId(), results);
        }

        @Override
        public void close() {
            stream.close();
        }
    }

    private void propose(IsrProposal proposal, Consumer<IsrChannel.Answer> answer) {
        List<ProposedMember> members = proposal.members().stream()
                .map(member -> new ProposedMember(member.brokerId(), member.brokerEpoch()))
                .toList();
        long epoch = brokerEpoch.current();
        askController(
                MessageKind.PROPOSE,
                token -> new ClusterEvent.IsrProposed(
                        token,
                        threads.id(),
                        epoch,
                        new io.tidemark.coordination.cluster.IsrProposal(
                                proposal.topicId(),
                                proposal.partition(),
                                proposal.leaderEpoch(),
                                proposal.partitionEpoch(),
                                members)),
                result -> answer.accept(
                        result instanceof Answer.IsrState decided
                                ? new IsrChannel.Answer.State(decided.state())
                                : new IsrChannel.Answer.Failed(error(result))));
    }

    private void reportDamage(DamageReport report, Consumer<ErrorCode> answer) {
        long epoch = brokerEpoch.current();
        askController(
                MessageKind.DAMAGE,
                token -> new ClusterEvent.DamageReported(
                        token, threads.id(), epoch, report.topicId(), report.partition(), report.leaderEpoch()),
                result -> answer.accept(result instanceof Answer.Done ? ErrorCode.NONE : error(result)));
    }

    @Override
    public void reportMirrors(List<MirrorReport> reports) {
        askController(MessageKind.ADMIN, token -> new ClusterEvent.MirrorsReported(token, reports), result -> {});
    }

    @Override
    public void reportTiers(List<TierReport> reports, Runnable ifUnsupported) {
        askController(MessageKind.ADMIN, token -> new ClusterEvent.TiersReported(token, reports), result -> {});
    }

    /** False if no controller is known. */
    private boolean announceStorageFailure() {
        if (controller < 0) {
            return false;
        }
        SimHost receiver = host(controller);
        long epoch = brokerEpoch.current();
        network.tell(
                MessageKind.STORAGE_FAILED,
                threads,
                receiver,
                () -> receiver.running().broker().controller().brokerStorageFailed(threads.id(), epoch));
        return true;
    }

    @Override
    public void controlledShutdown(long epoch, Consumer<ShutdownAnswer> answer) {
        askController(
                MessageKind.SHUTDOWN,
                token -> new ClusterEvent.ControlledShutdownRequested(token, threads.id(), epoch),
                result -> answer.accept(
                        result instanceof Answer.ShutdownProgress progress
                                ? new ShutdownAnswer(ErrorCode.NONE, progress.remaining())
                                : new ShutdownAnswer(error(result), List.of())));
    }

    @Override
    public void allocateProducerIds(long epoch, Consumer<ProducerIdsAnswer> answer) {
        askController(
                MessageKind.PRODUCER_IDS,
                token -> new ClusterEvent.ProducerIdsRequested(token, threads.id(), epoch),
                result -> answer.accept(
                        result instanceof Answer.ProducerIdBlock block
                                ? new ProducerIdsAnswer(ErrorCode.NONE, block.firstId(), block.count())
                                : new ProducerIdsAnswer(error(result), -1, 0)));
    }

    @Override
    public void createTopic(TopicSpec topic, BiConsumer<ErrorCode, String> callback) {
        TopicId id = TopicId.random(topicIds);
        long start = topicIds.nextLong();
        askController(
                MessageKind.ADMIN,
                token -> new ClusterEvent.TopicCreationRequested(token, topic, id, start, ClusterEvent.Effect.APPLIED),
                result -> report(result instanceof Answer.TopicCreated ? new Answer.Done() : result, callback));
    }

    @Override
    public void adoptTopic(TopicAdoption adoption, List<BrokerStrays> lists, BiConsumer<ErrorCode, String> callback) {
        askController(
                MessageKind.ADMIN,
                token -> new ClusterEvent.AdoptionRequested(token, adoption, lists, ClusterEvent.Effect.APPLIED),
                result -> report(result instanceof Answer.TopicAdopted ? new Answer.Done() : result, callback));
    }

    @Override
    public void movePartitions(List<PartitionTarget> targets, BiConsumer<ErrorCode, String> callback) {
        long random = topicIds.nextLong();
        long nowMs = threads.clock().wallMs();
        askController(
                MessageKind.ADMIN,
                token -> new ClusterEvent.MovesRequested(token, "broker", targets, random, nowMs),
                result -> report(
                        result instanceof Answer.MoveResults moves
                                ? moves.refusals().stream()
                                        .<Answer>flatMap(Optional::stream)
                                        .findFirst()
                                        .orElse(new Answer.Done())
                                : result,
                        callback));
    }

    @Override
    public void transferLeader(TopicPartition partition, int toBroker, BiConsumer<ErrorCode, String> callback) {
        askController(
                MessageKind.ADMIN,
                token -> new ClusterEvent.LeaderTransferRequested(token, partition, toBroker),
                result -> report(result instanceof Answer.LeaderTransferred ? new Answer.Done() : result, callback));
    }

    private static void report(@Nullable Answer answer, BiConsumer<ErrorCode, String> callback) {
        if (answer instanceof Answer.Done) {
            callback.accept(ErrorCode.NONE, "");
        } else {
            callback.accept(
                    error(answer),
                    answer instanceof Answer.Refused refused ? refused.message() : "no controller responded");
        }
    }

    @Override
    public void describeReplicas(BrokerRegistration of, Consumer<Optional<BrokerReplicas>> callback) {
        SimHost broker = host(of.id());
        network.<BrokerReplicas>call(
                route(MessageKind.REPLICAS, of.id(), REPLICAS_TIMEOUT),
                reply -> reply.accept(broker.running().describeReplicas()),
                report -> callback.accept(Optional.ofNullable(report)));
    }

    @Override
    public SurveyPeers surveys() {
        return this;
    }

    @Override
    public void describeBrokers(Consumer<Optional<List<BrokerStatus>>> callback) {
        askController(
                MessageKind.ADMIN,
                ClusterEvent.BrokersAsked::new,
                result -> callback.accept(
                        result instanceof Answer.Brokers told ? Optional.of(told.statuses()) : Optional.empty()));
    }

    @Override
    public void takeInventory(BrokerRegistration of, Consumer<Optional<Inventory>> callback) {
        SimHost broker = host(of.id());
        network.<Optional<Inventory>>call(
                route(MessageKind.INVENTORY, of.id(), CALL_TIMEOUT),
                reply -> broker.running().broker().commands().takeInventory(reply),
                inventory -> callback.accept(Objects.requireNonNullElse(inventory, Optional.empty())));
    }

    private static ErrorCode error(@Nullable Answer answer) {
        return answer instanceof Answer.Refused refused ? refused.error() : ErrorCode.REQUEST_TIMED_OUT;
    }

    private void askController(
            MessageKind kind, LongFunction<ClusterEvent.Request> request, Consumer<@Nullable Answer> answer) {
        if (controller < 0) {
            answer.accept(new Answer.Refused(ErrorCode.NOT_CONTROLLER, "no controller is known"));
            return;
        }
        SimHost asked = host(controller);
        network.<Answer>call(
                route(kind, controller, CALL_TIMEOUT), reply -> asked.running().ask(request, reply), answer);
    }

    @Override
    public void push(BrokerRegistration to, Push.Request push, Consumer<Push.@Nullable Answer> answer) {
        SimHost broker = host(to.id());
        pushStream(to)
                .stream
                .<Push.Answer>call(CALL_TIMEOUT, reply -> broker.running().onPush(push, reply), answer);
    }

    @Override
    public void hold(BrokerRegistration to) {
        pushStream(to).stream.open();
    }

    private PushStream pushStream(BrokerRegistration to) {
        PushStream stream = pushes.computeIfAbsent(to.id(), id -> new PushStream(host(id)));
        stream.brokerEpoch = to.brokerEpoch();
        return stream;
    }

    @Override
    public void connect(Endpoint at, Consumer<Outcome> outcome) {
        SimHost there = hosts.values().stream()
                .filter(host -> host.endpoint().equals(at))
                .findFirst()
                .orElseThrow();
        network.connect(threads, there, outcome);
    }

    @Override
    public void secondOpinion(BrokerRegistration of, Suspect about, Consumer<@Nullable Outcome> answer) {
        SimHost broker = host(of.id());
        network.<Outcome>call(
                route(MessageKind.PROBE_PEER, of.id(), OPINION_TIMEOUT),
                reply -> broker.running().broker().peerFailures().probe(about, reply),
                answer);
    }

    @Override
    public void ping(BrokerRegistration to, Port port, Duration timeout, Consumer<Pong> response) {
        SimHost broker = host(to.id());
        network.<Pong>call(
                route(port == Port.PEER ? MessageKind.PING : MessageKind.CLIENT_PING, to.id(), timeout),
                reply -> reply.accept(broker.running().pong()),
                pong -> Optional.ofNullable(pong).ifPresent(response));
    }

    /** The stream to one broker, and the life of the broker that was spoken to last. */
    private final class PushStream implements SimStream.Ends {
        private final SimHost broker;
        private final SimStream stream;
        private long brokerEpoch;

        PushStream(SimHost broker) {
            this.broker = broker;
            this.stream = network.open(MessageKind.PUSH, threads, broker, this);
        }

        @Override
        public void broke() {
            localController.brokerStreamBroke(broker.id(), brokerEpoch);
        }

        @Override
        public Optional<Runnable> callerGone() {
            return reportsBreaks
                    ? Optional.of(() -> broker.running().broker().controller().controllerStreamEnded())
                    : Optional.empty();
        }
    }

    @Override
    public void identify(BrokerRegistration at, Consumer<@Nullable Identity> answer) {
        SimHost broker = host(at.id());
        network.<Identity>call(
                route(MessageKind.IDENTIFY, at.id(), IDENTIFY_TIMEOUT),
                reply -> reply.accept(broker.running().broker().identity()),
                answer);
    }

    private void readClock(BrokerRegistration of, Consumer<PeerClocks.@Nullable Response> response) {
        SimHost broker = host(of.id());
        network.<PeerClocks.Response>call(
                route(MessageKind.IDENTIFY, of.id(), IDENTIFY_TIMEOUT),
                reply -> reply.accept(new PeerClocks.Response(
                        broker.running().broker().identity(),
                        OptionalLong.of(broker.running().threads().clock().wallMs()))),
                response);
    }

    @Override
    public void describeLogEnds(BrokerRegistration of, List<LogQuery> logs, Consumer<@Nullable LogEnds> answer) {
        SimHost broker = host(of.id());
        network.<LogEnds>call(
                route(MessageKind.LOG_ENDS, of.id(), CALL_TIMEOUT),
                reply -> broker.running().describeLogEnds(logs, reply),
                answer);
    }

    @Override
    public void writeMarkers(BrokerRegistration leader, List<MarkerWrite> writes, Consumer<List<ErrorCode>> callback) {
        SimHost broker = host(leader.id());
        network.<List<ErrorCode>>call(
                route(MessageKind.MARKER, leader.id(), TXN_TIMEOUT),
                reply -> broker.running().broker().transactions().writeMarkers(writes, reply),
                errors -> callback.accept(
                        errors == null ? Collections.nCopies(writes.size(), ErrorCode.REQUEST_TIMED_OUT) : errors));
    }

    @Override
    public void submit(BrokerRegistration coordinator, TxnRequest request, Consumer<TxnResponse> callback) {
        SimHost broker = host(coordinator.id());
        network.<TxnResponse>call(
                route(MessageKind.VERIFY, coordinator.id(), TXN_TIMEOUT),
                reply -> broker.running().broker().transactions().coordinator().submit(request, reply),
                response -> callback.accept(
                        response == null
                                ? new TxnResponse.Failed(ErrorCode.COORDINATOR_NOT_AVAILABLE, "no response")
                                : response));
    }

    @Override
    public void claim(BrokerRegistration coordinator, List<OpenWrite> writes, Consumer<Claims> callback) {
        SimHost broker = host(coordinator.id());
        network.<Claims>call(
                route(MessageKind.CLAIM, coordinator.id(), TXN_TIMEOUT),
                reply -> broker.running().broker().transactions().claim(writes, reply),
                claims -> callback.accept(claims == null ? Claims.NONE : claims));
    }

    @Override
    public void disconnect(int brokerId) {
        PushStream closed = pushes.remove(brokerId);
        if (closed != null) {
            closed.stream.close();
        }
    }
}
