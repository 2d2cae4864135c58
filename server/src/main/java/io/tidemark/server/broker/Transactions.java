package io.tidemark.server.broker;

import io.tidemark.coordination.broker.ProducerIds;
import io.tidemark.core.config.TransactionsConfig;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.Response;
import io.tidemark.groups.shell.LoopPlan;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.replication.produce.MarkerHandler;
import io.tidemark.replication.produce.Produce;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoops;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.InternalTopicSpec;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.metrics.LimitMeters;
import io.tidemark.server.restore.MissingTopics;
import io.tidemark.server.txn.Claims;
import io.tidemark.server.txn.ClosedPartitions;
import io.tidemark.server.txn.CoordinatorRoute;
import io.tidemark.server.txn.MarkerRoute;
import io.tidemark.server.txn.OpenWrite;
import io.tidemark.server.txn.TxnFormat;
import io.tidemark.server.txn.TxnOffsets;
import io.tidemark.server.txn.TxnPeers;
import io.tidemark.server.txn.TxnPeers.MarkerWrite;
import io.tidemark.server.txn.TxnProduces;
import io.tidemark.server.txn.TxnService;
import io.tidemark.server.txn.WaitingMarkers;
import io.tidemark.txn.TxnCoordinator;
import io.tidemark.txn.TxnResponse;
import io.tidemark.txn.TxnResponse.Failed;
import io.tidemark.txn.TxnSettings;
import io.tidemark.txn.shell.TxnLoop;
import io.tidemark.txn.shell.TxnPorts;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** The transaction coordinator and the leaders' side of transactions, bound to this broker's configuration, metadata and replicas. */
final class Transactions implements TxnService {
    private final MetadataCache metadata;
    private final MarkerHandler markers;
    private final CoordinatorTopic topic;
    private final TxnLoop coordinator;
    private final List<EventLoops.Loop> appends;
    private final MarkerRoute markerRoute;
    private final TxnProduces produces;
    private final TxnOffsets offsets;
    private final HangingTransactionCheck hanging;

    /** @param producerIds not used before the first push */
    Transactions(
            BrokerContext context,
            Replicas replicas,
            Groups groups,
            Transport.Peers peers,
            MissingTopics missing,
            Supplier<ProducerIds> producerIds) {
        BrokerEnvironment environment = context.environment();
        TransactionsConfig config = context.config().transactions();
        int brokerId = context.config().brokerId();
        long heapShare = environment.budget().heapBytes() / 16;
        metadata = context.metadata();
        markers = replicas.replication().markers();
        topic = new CoordinatorTopic(
                InternalTopicSpec.transactions(context.config()), context, replicas, peers, missing);
        WaitingMarkers waiting = new WaitingMarkers(missing, environment.clock());
        markerRoute = new MarkerRoute(
                brokerId,
                metadata::view,
                waiting::isGone,
                markers::write,
                groups.coordinator()::endTransaction,
                peers.transactions());
        coordinator = new TxnLoop(
                CoordinatorTopic.host(context, "transactions"),
                new TxnSettings(
                        config.maxTimeoutMs(),
                        config.idExpiration().toMillis(),
                        config.maxMemoryBytes() > 0 ? config.maxMemoryBytes() : heapShare),
                context.config().groups().commitTimeout(),
                new Ports(producerIds));
        CoordinatorRoute route = new CoordinatorRoute(brokerId, metadata::view, coordinator, peers.transactions());
        appends = openAppendLoops(environment);
        produces = new TxnProduces(new Leader(replicas.replication(), metadata), route, appends, heapShare);
        offsets = new TxnOffsets(brokerId, groups.topic()::find, groups.coordinator(), coordinator, route);
        LimitMeters.register(
                environment.registry(),
                "txn_produce_bytes",
                heapShare,
                produces,
                TxnProduces::heldBytes,
                TxnProduces::refusals);
        hanging = new HangingTransactionCheck(
                context,
                new HangingTransactionCheck.Sources(
                        replicas.replication(), groups.coordinator(), missing, claims(brokerId, peers.transactions())));
        context.health().add(coordinator::findings);
        context.health().add(hanging::findings);
        context.health().add(waiting::findings);
    }

    private static List<EventLoops.Loop> openAppendLoops(BrokerEnvironment environment) {
        return IntStream.range(0, environment.threadCounts().coordinators())
                .mapToObj(i -> environment.loops().open(LoopPlan.name("tidemark-txn-appends", i)))
                .toList();
    }

    private HangingTransactionCheck.Brokers claims(int localBrokerId, TxnPeers peers) {
        return (brokerId, writes, callback) -> {
            BrokerRegistration broker = metadata.view().brokers().get(brokerId);
            if (brokerId == localBrokerId) {
                claim(writes, callback);
            } else if (broker != null) {
                peers.claim(broker, writes, callback);
            } else {
                callback.accept(Claims.NONE);
            }
        };
    }

    CoordinatorTopic topic() {
        return topic;
    }

    /** Called after each push, once the replicas have their roles. */
    void onApplied(ClusterView before) {
        topic.leaderships(before).ifPresent(now -> coordinator.update(now.partitions(), now.led()));
    }

    @Override
    public TxnCoordinator coordinator() {
        return coordinator;
    }

    @Override
    public void writeMarkers(List<MarkerWrite> writes, Consumer<List<ErrorCode>> callback) {
        markerRoute.writeHere(writes, callback);
    }

    @Override
    public Cancellable produce(Produce.Request request, Consumer<List<Produce.Result>> callback) {
        return produces.produce(request, callback);
    }

    @Override
    public void addGroup(String id, ProducerIdAndEpoch producer, String group, Consumer<TxnResponse> callback) {
        offsets.addGroup(id, producer, group, callback);
    }

    @Override
    public void commitOffsets(
            Produce.Transaction transaction,
            ProducerIdAndEpoch producer,
            CommitOffsets commit,
            Consumer<Failed> refused,
            Consumer<Response> callback) {
        offsets.commit(transaction, producer, commit, refused, callback);
    }

    @Override
    public void claim(List<OpenWrite> writes, Consumer<Claims> callback) {
        coordinator.open(
                (loaded, open) -> callback.accept(Claims.of(loaded, open, writes, hanging.stableEnds(writes))));
    }

    @Override
    public MarkerHandler.Producers producers(TopicPartition partition, boolean orFollower) {
        return markers.producers(partition, orFollower);
    }

    @Override
    public void abortOpenAt(TopicPartition partition, long firstOffset, Consumer<ErrorCode> callback) {
        if (ClosedPartitions.isMirror(metadata.view(), partition)) {
            callback.accept(ErrorCode.POLICY_VIOLATION);
        } else {
            markers.abortOpenAt(partition, firstOffset, MarkerRoute.TIMEOUT_MS, callback);
        }
    }

    void close() {
        hanging.close();
        coordinator.close();
        appends.forEach(EventLoops.Loop::close);
    }

    private final class Ports implements TxnPorts {
        private final Supplier<ProducerIds> producerIds;

        Ports(Supplier<ProducerIds> producerIds) {
            this.producerIds = producerIds;
        }

        @Override
        public void find(String transactionalId, Consumer<TxnResponse> callback) {
            Optional<Failed> refusal = TxnFormat.refusal(metadata.view()).filter(_ -> !topic.isUsable());
            refusal.ifPresentOrElse(
                    callback,
                    () -> topic.find(
                            transactionalId,
                            state -> callback.accept(new TxnResponse.Located(state.leader())),
                            reason -> callback.accept(new Failed(ErrorCode.COORDINATOR_NOT_AVAILABLE, reason))));
        }

        @Override
        public void newProducerId(Consumer<OptionalLong> callback) {
            producerIds
                    .get()
                    .allocate(result -> callback.accept(
                            result.error() == ErrorCode.NONE
                                    ? OptionalLong.of(result.producerId())
                                    : OptionalLong.empty()));
        }

        @Override
        public boolean exists(TopicPartition partition) {
            return metadata.view().partition(partition).isPresent();
        }

        @Override
        public void writeMarker(
                TxnMarker marker, SortedSet<TopicPartition> partitions, Consumer<SortedSet<TopicPartition>> callback) {
            markerRoute.send(marker, partitions, callback);
        }
    }

    private record Leader(ReplicationAssembly replication, MetadataCache metadata) implements TxnProduces.Leader {
        @Override
        public Cancellable produce(Produce.Request request, Consumer<List<Produce.Result>> callback) {
            return replication.produces().produce(request, callback);
        }

        @Override
        public boolean needsNumber(TopicPartition partition, ProducerIdAndEpoch producer) {
            return replication
                    .local()
                    .partition(partition)
                    .filter(replica -> replica.view().role() == PartitionView.Role.LEADER
                            // A slow write holds the log's lock, and a needless number does no harm.
                            && (replication.io().appendsTo(replica.log()).isQueueing(partition)
                                    || !replica.hasOpenTransaction(producer)))
                    // The leader refuses the part, so the transaction must not add the partition.
                    .filter(replica ->
                            ClosedPartitions.refusal(metadata.view(), partition).isEmpty())
                    .isPresent();
        }

        @Override
        public long lostMarkers(TopicPartition partition) {
            return replication
                    .local()
                    .partition(partition)
                    .map(replica -> replica.log().transactions().lostMarkers())
                    .orElse(0L);
        }

        @Override
        public void onRefused(Produce.Origin origin, Produce.Part part, ErrorCode error) {
            replication.produces().onRefused(origin, part, error);
        }
    }
}
