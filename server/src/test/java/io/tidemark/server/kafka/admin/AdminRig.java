package io.tidemark.server.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.tidemark.coordination.broker.AclStore;
import io.tidemark.core.config.TopicDefaults;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.kafka.wire.Api;
import io.tidemark.model.Access;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.Principal;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.server.api.AclApi;
import io.tidemark.server.api.AdminApi;
import io.tidemark.server.api.AdminRoute;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ControllerCall;
import io.tidemark.server.api.Forwarded;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.PartitionChanges;
import io.tidemark.server.api.ReadYourWritesRoute;
import io.tidemark.server.api.SettingsApi;
import io.tidemark.server.kafka.Route;
import io.tidemark.server.kafka.common.RecordingExchange;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.metadata.PendingPush;
import io.tidemark.server.settings.GroupOverrides;
import io.tidemark.server.settings.LogLevels;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The admin routes of broker 1 over the real request layer, with a scripted controller and a view that the test sets. */
final class AdminRig {
    static final TopicId ID = new TopicId(7, 9);

    final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    final List<Object> sent = new ArrayList<>();
    final List<Acl> acls = new ArrayList<>();
    final SortedMap<String, TopicState> topics = new TreeMap<>();
    BrokerPolicy policy = BrokerPolicy.NONE;
    BrokerReplicas held = new BrokerReplicas(1, List.of(), List.of());
    Caller caller = Caller.ANONYMOUS;
    boolean enforced = true;
    int contendedWrites;

    /** Responds in place of the controller or leader; null for no response. */
    Function<Object, Message> decider = request -> null;

    private final BrokerApi api = new BrokerApi(
            null,
            null,
            null,
            new MetadataApi(
                    this::view,
                    "cluster",
                    1,
                    Map.of("num.partitions", "4", "default.replication.factor", "2", "log.retention.ms", "1000"),
                    null),
            new AdminApi(
                    new ReadYourWritesRoute(
                            new AdminRoute() {
                                @Override
                                public <Q, A extends Message> void forward(
                                        ControllerCall<Q, A> call,
                                        Q request,
                                        Duration timeout,
                                        Consumer<Forwarded<A>> reply) {
                                    decide(request, reply);
                                }
                            },
                            this::view,
                            () -> PendingPush.NONE,
                            scheduler,
                            scheduler.clock()),
                    (request, validateOnly, timeout, reply) -> {
                        decide(request, reply);
                        return () -> {};
                    },
                    () -> held,
                    Runnable::run,
                    null,
                    new PartitionChanges(this::view, new TopicDefaults(4, 2, 1, false)),
                    scheduler),
            new SettingsApi(1, null, new GroupOverrides(1, Map.of()), LogLevels.ofEmbeddedBroker()),
            new AclApi(this::store, this::aclPolicy),
            null,
            null,
            null,
            null,
            null,
            null);

    @SuppressWarnings("unchecked") // The test scripts the response that belongs to the request.
    private <A> void decide(Object request, Consumer<Forwarded<A>> reply) {
        sent.add(request);
        Message response = decider.apply(request);
        if (response != null) {
            reply.accept(new Forwarded.Answered<>((A) response));
        }
    }

    private void store(AclChange change, boolean validateOnly, Consumer<AclStore.Outcome> done) {
        if (contendedWrites-- > 0) {
            done.accept(new AclStore.Outcome.Refused(ErrorCode.THROTTLED, "contended"));
            return;
        }
        sent.add(change);
        AclChange effect = change.effectOn(acls);
        acls.removeAll(new HashSet<>(effect.delete()));
        acls.addAll(effect.create());
        done.accept(new AclStore.Outcome.Done(effect));
    }

    private ClusterView view() {
        return new ClusterView(1, 1, new TreeMap<>(), new TreeMap<>(topics), policy);
    }

    private AclPolicy aclPolicy() {
        return new AclPolicy(enforced, List.of(), acls);
    }

    /** From now on the caller is eve, who has these rights. */
    void restrictTo(Access... rights) {
        caller = Caller.of(new Principal("eve"), this::aclPolicy, reason -> {});
        Stream.of(rights).forEach(right -> acls.add(new Acl(Acl.Permission.ALLOW, "eve", right)));
    }

    /** Puts a topic into the view; its partitions are on brokers 1 and 2, and 2 leads. */
    void topic(String name, int partitions, Map<String, String> configs) {
        topics.put(name, new TopicState(name, ID, new TreeMap<>(configs), new TreeMap<>()));
        IntStream.range(0, partitions).forEach(index -> partition(name, index, 2, List.of(1, 2)));
    }

    void partition(String topic, int index, int leader, List<Integer> replicas) {
        PartitionState state = new PartitionState(
                ID,
                new TopicPartition(topic, index),
                leader,
                0,
                0,
                replicas,
                List.of(),
                List.of(),
                1,
                1,
                Movement.NONE);
        topics.put(topic, topics.get(topic).with(state));
    }

    @SuppressWarnings("unchecked") // The route of an API has its types.
    <Q, R> RecordingExchange<R> start(Api<Q, R> kind, Q request) {
        Route<Q, R> route =
                (Route<Q, R>) AdminRoutes.routes(api, 1, scheduler, scheduler.clock(), new SeededRandomness(1)).stream()
                        .filter(each -> each.api() == kind)
                        .findFirst()
                        .orElseThrow();
        RecordingExchange<R> exchange = new RecordingExchange<>(kind.maxVersion(), caller);
        route.handler().handle(request, exchange);
        return exchange;
    }

    /** The response of a request that does not wait. */
    <Q, R> R ask(Api<Q, R> kind, Q request) {
        return start(kind, request).response();
    }

    /** Asserts that the request waits until {@code change} has happened, and no longer. */
    <R> R after(RecordingExchange<R> exchange, Runnable change) {
        scheduler.advance(Duration.ofSeconds(1));
        assertThat(exchange.responses).isEmpty();
        change.run();
        scheduler.advance(Duration.ofMillis(200));
        return exchange.response();
    }
}
