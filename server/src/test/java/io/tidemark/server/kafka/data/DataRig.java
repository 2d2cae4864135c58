package io.tidemark.server.kafka.data;

import com.google.protobuf.Message;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.config.TopicDefaults;
import io.tidemark.core.metrics.PurgatoryMetrics;
import io.tidemark.core.purgatory.Purgatory;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.messages.NodeEndpoint;
import io.tidemark.mapping.BrokersMapper;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Member;
import io.tidemark.model.MirrorState;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.Principal;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.replication.fetch.FetchSessions;
import io.tidemark.replication.fetch.FetchSettings;
import io.tidemark.replication.fetch.internal.PartitionWatches;
import io.tidemark.replication.produce.Produce;
import io.tidemark.server.api.AdminApi;
import io.tidemark.server.api.AdminRoute;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ControllerCall;
import io.tidemark.server.api.EpochEndsPort;
import io.tidemark.server.api.FetchApi;
import io.tidemark.server.api.FetchPort;
import io.tidemark.server.api.FetchWatch;
import io.tidemark.server.api.Forwarded;
import io.tidemark.server.api.Limit;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.OffsetsApi;
import io.tidemark.server.api.OffsetsPort;
import io.tidemark.server.api.PartitionChanges;
import io.tidemark.server.api.ProduceApi;
import io.tidemark.server.api.ProducePort;
import io.tidemark.server.api.ProducerIdSource;
import io.tidemark.server.api.TimeOffsetsPort;
import io.tidemark.server.api.TransactionApi;
import io.tidemark.server.kafka.ConnectionState;
import io.tidemark.server.kafka.Route;
import io.tidemark.server.kafka.common.RecordingExchange;
import io.tidemark.server.kafka.txn.TxnRoutes;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.wire.v1.DescribeBrokersRequest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The data and transaction routes of broker 1 over the real request layer and fake ports. Brokers 1 and 2 have a Kafka listener, 3 has none and 4 is
 * down. Partition N of topic "t" is led by broker N + 1, except the last, which has no leader.
 */
final class DataRig {
    static final TopicId ID = new TopicId(7, 7);
    static final NodeEndpoint BROKER_2 = new NodeEndpoint(2, "kafka2", 9092, "rack2");
    static final int EPOCH = 5;
    static final int REQUEST_BYTES = 8 << 20;

    final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    final List<Consumer<ErrorCode>> creations = new ArrayList<>();
    final List<BrokerStatus> knownBrokers = new ArrayList<>();
    final List<Produce.Part> refusedParts = new ArrayList<>();
    final MeterRegistry registry = new SimpleMeterRegistry();
    final Limit requestBytes = new Limit("request_bytes", REQUEST_BYTES, scheduler.clock());

    /** Finds no replica, so a marked partition ends a session's wait at once. */
    final PartitionWatches watches = new PartitionWatches(
            partition -> Optional.empty(),
            new Purgatory<>(
                    "session-fetch",
                    scheduler.clock(),
                    scheduler,
                    (runner, failure) -> {
                        throw new AssertionError(failure);
                    },
                    new PurgatoryMetrics(registry, "session-fetch")),
            scheduler.clock(),
            new FetchSessions(FetchSettings.DEFAULTS, new SeededRandomness(1)));

    ProducePort produces = (request, done) -> unexpected();
    ProducerIdSource producerIds = done -> unexpected();
    FetchPort fetches = (request, done) -> unexpected();
    OffsetsPort ends = (partition, id, which, epoch) -> unexpected();
    TimeOffsetsPort times = (questions, wanted, done) -> unexpected();
    EpochEndsPort epochs = (partition, epoch, current) -> unexpected();
    Caller caller = Caller.ANONYMOUS;
    ConnectionState connection = new ConnectionState();
    int controller = 2;
    int format = StorageFormat.FIRST;
    Set<Integer> unresponsive = Set.of();
    Set<Integer> leaders = Set.of(1, 2, 3);
    int policyReads;
    MirrorState mirror = MirrorState.NONE;
    final SortedMap<String, MirrorLink> links = new TreeMap<>();

    private final List<Route<?, ?>> routes;
    private AclPolicy policy;

    DataRig(boolean autoCreate) {
        AdminRoute toController = new AdminRoute() {
            @Override
            public <Q, A extends Message> void forward(
                    ControllerCall<Q, A> call, Q request, Duration timeout, Consumer<Forwarded<A>> done) {
                if (request instanceof DescribeBrokersRequest) {
                    @SuppressWarnings("unchecked") // That is the response to this request.
                    A brokers = (A) BrokersMapper.brokersToWire(knownBrokers);
                    done.accept(new Forwarded.Answered<>(brokers));
                    return;
                }
                creations.add(error ->
                        done.accept(new Forwarded.Answered<>(call.kind().error(error, ""))));
            }
        };
        BrokerApi api = new BrokerApi(
                new ProduceApi(
                        (request, done) -> produces.produce(request, done),
                        done -> producerIds.next(done),
                        (origin, part, error) -> refusedParts.add(part)),
                new FetchApi((request, done) -> fetches.fetch(request, done), 1_000),
                new OffsetsApi(
                        (partition, id, which, epoch) -> ends.lookup(partition, id, which, epoch),
                        (questions, wanted, done) -> times.search(questions, wanted, done),
                        (partition, epoch, current) -> epochs.endOf(partition, epoch, current)),
                new MetadataApi(this::view, "cluster", 1, Map.of(), null, () -> unresponsive),
                new AdminApi(
                        toController,
                        (request, validateOnly, timeout, done) -> unexpected(),
                        null,
                        null,
                        null,
                        new PartitionChanges(this::view, new TopicDefaults(1, 1, 1, false)),
                        scheduler),
                null,
                null,
                null,
                null,
                null,
                null,
                new TransactionApi(null, this::view),
                null);
        ConsumerSessions sessions =
                new ConsumerSessions(requestBytes, this::newWatch, new SeededRandomness(1), registry);
        routes = new ArrayList<>(
                DataRoutes.routes(api, sessions, scheduler, scheduler.clock(), autoCreate, "awaits-adoption"::equals));
        routes.addAll(TxnRoutes.routes(api, scheduler, scheduler.clock()));
    }

    /** From now on the caller has these rights and no others. */
    void restrictTo(Access... rights) {
        List<Acl> acls = Stream.of(rights)
                .map(right -> new Acl(Acl.Permission.ALLOW, "eve", right))
                .toList();
        policy = new AclPolicy(true, List.of(), acls);
        caller = Caller.of(new Principal("eve"), this::currentPolicy, why -> {});
    }

    private AclPolicy currentPolicy() {
        policyReads++;
        return policy;
    }

    @SuppressWarnings("unchecked") // A route has the types of its API.
    <Q, R> RecordingExchange<R> send(Api<Q, R> api, int version, Q request) {
        Route<Q, R> route = (Route<Q, R>)
                routes.stream().filter(each -> each.api() == api).findFirst().orElseThrow();
        RecordingExchange<R> exchange = new RecordingExchange<>(version, caller);
        exchange.connection = connection;
        route.handler().handle(request, exchange);
        exchange.responses.forEach(response -> api.writeResponse(0, version, response));
        return exchange;
    }

    private <T> FetchWatch<T> newWatch() {
        return new FetchWatch<>(watches);
    }

    private ClusterView view() {
        SortedMap<Integer, BrokerRegistration> brokers = new TreeMap<>();
        SortedMap<Integer, PartitionState> partitions = new TreeMap<>();
        Endpoint grpc = new Endpoint("grpc", 1);
        for (int id = 1; id <= 3; id++) {
            BrokerRegistration broker =
                    new BrokerRegistration(id, id, id, grpc, grpc, grpc, id == 2 ? "rack2" : "", List.of(), -1);
            if (id == 1) {
                broker = broker.withKafkaListeners(
                        Map.of("INTERNAL", new Endpoint("kafka1", 9092), "EXTERNAL", new Endpoint("outside1", 443)));
            }
            brokers.put(id, id == 3 ? broker : broker.withKafka(new Endpoint("kafka" + id, 9092)));
        }
        for (int index = 0; index < 4; index++) {
            partitions.put(
                    index,
                    new PartitionState(
                                    ID,
                                    new TopicPartition("t", index),
                                    leaders.contains(index + 1) ? index + 1 : -1,
                                    EPOCH,
                                    0,
                                    List.of(1, 2, 3, 4),
                                    List.of(new Member(1, 1), new Member(2, 1), new Member(3, 1)),
                                    List.of(),
                                    1,
                                    1,
                                    Movement.NONE)
                            .withMirror(mirror));
        }
        ClusterView view = new ClusterView(
                controller,
                1,
                brokers,
                new TreeMap<>(Map.of("t", new TopicState("t", ID, new TreeMap<>(), partitions))),
                BrokerPolicy.NONE);
        return new ClusterView(controller, 1, brokers, view.topics(), view.policy(), view.topicNames(), format, links);
    }

    private static <T> T unexpected() {
        throw new AssertionError("the request must not reach this port");
    }
}
