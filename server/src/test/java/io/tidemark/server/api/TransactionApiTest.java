package io.tidemark.server.api;

import static io.tidemark.model.Access.Operation.ALL;
import static io.tidemark.model.Access.Operation.ALTER;
import static io.tidemark.model.Access.Operation.DESCRIBE;
import static io.tidemark.model.Access.Operation.READ;
import static io.tidemark.model.Access.Operation.WRITE;
import static io.tidemark.model.ErrorCode.AUTHORIZATION_FAILED;
import static io.tidemark.model.ErrorCode.NONE;
import static io.tidemark.model.ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED;
import static io.tidemark.server.txn.TxnFixtures.sorted;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.Response;
import io.tidemark.model.Access;
import io.tidemark.model.Acks;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.MirrorState;
import io.tidemark.model.Principal;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnDescription;
import io.tidemark.model.TxnProtocol;
import io.tidemark.model.TxnState;
import io.tidemark.replication.produce.Produce;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.txn.TxnFixtures;
import io.tidemark.server.txn.TxnService;
import io.tidemark.txn.TxnCoordinator;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.TxnResponse;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The rights of each request about a transaction, and the check of the format. */
final class TransactionApiTest {
    private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(7, (short) 3);
    private static final Produce.Transaction TXN = new Produce.Transaction("id", TxnProtocol.V2);
    private static final TopicPartition OPEN = new TopicPartition("open", 0);
    private static final TopicPartition SECRET = new TopicPartition("secret", 0);
    private static final Access WRITE_ID = Access.toTransactionalId(WRITE, "id");
    private static final Access DESCRIBE_ID = Access.toTransactionalId(DESCRIBE, "id");
    private static final TxnRequest INIT = new TxnRequest.Init("id", 1, null);
    private static final TxnRequest END = new TxnRequest.End("id", PRODUCER, true, TxnProtocol.V2);
    private static final Map<TxnRequest, Access> RIGHTS = Map.of(
            INIT,
            WRITE_ID,
            add(),
            WRITE_ID,
            new TxnRequest.Verify("id", PRODUCER, sorted()),
            WRITE_ID,
            END,
            WRITE_ID,
            new TxnRequest.Describe("id"),
            DESCRIBE_ID,
            new TxnRequest.Abort("id", true),
            Access.toCluster(ALTER));

    /** The arguments of each call that got through. */
    private final List<List<Object>> reached = new ArrayList<>();

    private AclPolicy policy = new AclPolicy(true, List.of(), List.of());
    private ClusterView view = view(StorageFormat.TRANSACTIONS);
    private Object next = new TxnResponse.Added(1);
    private final Caller caller = Caller.of(new Principal("eve"), () -> policy, why -> {});
    private final TransactionApi api = new TransactionApi(fake(TxnService.class), () -> view);

    // Fails if: a request kind needs another right than in Kafka, or a new kind has no case here
    @Test
    void shouldNeedExactlyKafkasRight() {
        assertThat(RIGHTS.keySet().stream().<Class<?>>map(Object::getClass))
                .containsExactlyInAnyOrder(TxnRequest.class.getPermittedSubclasses());
        for (Access granted : List.of(WRITE_ID, DESCRIBE_ID, Access.toCluster(ALTER), Access.toCluster(DESCRIBE))) {
            allow(granted, Access.toTransactionalId(ALL, "other"));
            RIGHTS.forEach((request, needed) -> {
                reached.clear();
                boolean passes = needed.equals(granted) || (needed.equals(DESCRIBE_ID) && granted.equals(WRITE_ID));
                ErrorCode denial = request instanceof TxnRequest.Abort
                        ? AUTHORIZATION_FAILED
                        : TRANSACTIONAL_ID_AUTHORIZATION_FAILED;

                assertThat(error(request)).as("%s with %s", request, granted).isEqualTo(passes ? NONE : denial);
                assertThat(reached).hasSize(passes ? 1 : 0);
            });
            assertThat(error(done -> api.find(caller, "id", done)))
                    .isEqualTo(granted.name().equals("id") ? NONE : TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        }
    }

    @Test
    void shouldAddOnlyPartitionsAndGroupsThatTheCallerMayUse() {
        allow(WRITE_ID, Access.toTopic(WRITE, "open"), Access.toTopic(WRITE, "__*"), Access.toGroup(READ, "g"));

        assertThat(error(add(OPEN, SECRET))).isEqualTo(AUTHORIZATION_FAILED);
        assertThat(error(new TxnRequest.Verify("id", PRODUCER, sorted(SECRET)))).isEqualTo(AUTHORIZATION_FAILED);
        assertThat(error(add(new TopicPartition(TopicNames.OFFSETS, 0)))).isEqualTo(ErrorCode.INVALID_TOPIC);
        assertThat(error(add(new TopicPartition(TopicNames.TRANSACTIONS, 0)))).isEqualTo(ErrorCode.INVALID_TOPIC);
        assertThat(error(done -> api.addGroup(caller, "id", PRODUCER, "h", done)))
                .isEqualTo(AUTHORIZATION_FAILED);
        assertThat(reached).isEmpty();

        assertThat(error(add(OPEN))).isEqualTo(NONE);
        assertThat(error(done -> api.addGroup(caller, "id", PRODUCER, "g", done)))
                .isEqualTo(NONE);
    }

    @Test
    void shouldLetATransactionWaitForAMirrorAndFailOnAReadOnlyTopic() {
        allow(WRITE_ID, Access.toTopic(WRITE, "open"));

        view = TxnFixtures.view(OPEN, MirrorState.copying("old", new UUID(1, 1), 0), Map.of());
        assertThat(error(add(OPEN))).isEqualTo(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS);
        view = TxnFixtures.view(OPEN, MirrorState.NONE, Map.of("read.only", "true"));
        assertThat(error(add(OPEN))).isEqualTo(ErrorCode.POLICY_VIOLATION);

        assertThat(reached).isEmpty();
        assertThat(error(END)).isEqualTo(NONE);
    }

    @Test
    void shouldCommitOnlyTheOffsetsOfTopicsThatTheCallerMayRead() {
        List<Object> outcomes = new ArrayList<>();
        Runnable commit = () -> api.commitOffsets(
                caller,
                TXN,
                PRODUCER,
                commit(OPEN, SECRET),
                refused -> outcomes.add(refused.error()),
                response -> outcomes.add(
                        response instanceof Response.Failed failed
                                ? failed.error()
                                : ((Response.PartitionResults) response).errors()));
        next = new Response.PartitionResults(new TreeMap<>(Map.of(OPEN, GroupError.NONE)));

        allow(DESCRIBE_ID, Access.toGroup(READ, "g"), Access.toTopic(READ, "open"));
        commit.run();
        allow(WRITE_ID, Access.toGroup(DESCRIBE, "g"), Access.toTopic(READ, "open"));
        commit.run();
        allow(WRITE_ID, Access.toGroup(READ, "g"), Access.toTopic(READ, "open"));
        commit.run();

        assertThat(outcomes)
                .containsExactly(
                        TRANSACTIONAL_ID_AUTHORIZATION_FAILED,
                        GroupError.GROUP_AUTHORIZATION_FAILED,
                        Map.of(OPEN, GroupError.NONE, SECRET, GroupError.TOPIC_AUTHORIZATION_FAILED));
        assertThat(reached).hasSize(1);
        assertThat(reached.get(0)).startsWith(TXN, PRODUCER, commit(OPEN));
    }

    // Fails if: a right on the topic is enough for a transactional produce, or the copy of the request loses its
    // transaction
    @Test
    void shouldProduceOnlyWithWriteOnTheId() {
        Produce.Request request = new Produce.Request(
                Acks.ALL, 5, List.of(new Produce.Part(OPEN, -1, ByteBuffer.allocate(0))), Produce.Origin.NATIVE, TXN);
        ProduceApi produces = new ProduceApi(fake(ProducePort.class), callback -> {});
        List<ErrorCode> errors = new ArrayList<>();
        next = List.of(new Produce.Result(OPEN, NONE, "", 0, 0, -1, -1));

        for (Access onId : List.of(DESCRIBE_ID, WRITE_ID)) {
            allow(onId, Access.toTopic(WRITE, "open"));
            produces.produce(
                    caller, request, results -> errors.add(results.get(0).error()));
        }

        assertThat(errors).containsExactly(TRANSACTIONAL_ID_AUTHORIZATION_FAILED, NONE);
        assertThat(reached).hasSize(1);
        assertThat(reached.get(0)).startsWith(request);
    }

    @Test
    void shouldShowOnlyTheIdsAndTopicsThatTheCallerMayDescribe() {
        allow(DESCRIBE_ID, Access.toTopic(DESCRIBE, "open"));
        List<TxnResponse> responses = new ArrayList<>();

        next = new TxnResponse.Listed(List.of(description("id"), description("other")));
        api.list(caller, (response, hidesOpen) -> responses.add(response));
        next = new TxnResponse.Described(description("id", OPEN, SECRET));
        api.call(caller, new TxnRequest.Describe("id"), responses::add);

        assertThat(responses)
                .containsExactly(
                        new TxnResponse.Listed(List.of(description("id"))),
                        new TxnResponse.Described(description("id", OPEN)));
    }

    @Test
    void shouldReportOnlyHiddenTransactionsThatAreOpen() {
        allow(DESCRIBE_ID);
        List<Boolean> reported = new ArrayList<>();

        for (TxnState state : List.of(TxnState.COMPLETE_COMMIT, TxnState.ONGOING, TxnState.PREPARE_COMMIT)) {
            TxnDescription other =
                    new TxnDescription("other", state, description("id").producer(), 1, 1, new TreeSet<>());
            next = new TxnResponse.Listed(List.of(description("id"), other));
            api.list(caller, (response, hidesOpen) -> reported.add(hidesOpen));
        }

        assertThat(reported).containsExactly(false, true, true);
    }

    // Fails if: the format keeps an open transaction from ending, or a broker without metadata gives the final error
    @Test
    void shouldRefuseOnlyTheStartOfAProducerBelowFormat2() {
        allow(WRITE_ID);
        view = view(StorageFormat.FIRST);
        List<TxnResponse> responses = new ArrayList<>();

        api.call(caller, INIT, responses::add);

        assertThat(responses.get(0)).asString().contains("FORMAT_TOO_OLD", "tidemark cluster upgrade-format");
        assertThat(error(END)).isEqualTo(NONE);
        view = ClusterView.EMPTY;
        assertThat(error(INIT)).isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void shouldRefuseAnIdThatIsEmptyOrTooLong() {
        assertThat(Stream.of(0, 1, 1024, 1025)
                        .map(length -> error(done -> api.find(Caller.ANONYMOUS, "x".repeat(length), done))))
                .containsExactly(ErrorCode.INVALID_REQUEST, NONE, NONE, ErrorCode.INVALID_REQUEST);
    }

    private ErrorCode error(TxnRequest request) {
        return error(done -> api.call(caller, request, done));
    }

    private static ErrorCode error(Consumer<Consumer<TxnResponse>> call) {
        List<TxnResponse> responses = new ArrayList<>();
        call.accept(responses::add);
        assertThat(responses).hasSize(1);
        return responses.get(0) instanceof TxnResponse.Failed failed ? failed.error() : NONE;
    }

    /** Replaces all ACLs. */
    private void allow(Access... rights) {
        policy = new AclPolicy(
                true,
                List.of(),
                Stream.of(rights)
                        .map(right -> new Acl(Acl.Permission.ALLOW, "eve", right))
                        .toList());
    }

    @SuppressWarnings("unchecked") // The last argument of each method that is used is its callback.
    private <T> T fake(Class<T> port) {
        return port.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {port}, (self, method, arguments) -> {
                    if (arguments == null) {
                        return fake(TxnCoordinator.class);
                    }
                    reached.add(List.of(arguments));
                    ((Consumer<Object>) arguments[arguments.length - 1]).accept(next);
                    return (Cancellable) () -> {};
                }));
    }

    private static TxnRequest add(TopicPartition... partitions) {
        return new TxnRequest.Add("id", PRODUCER, sorted(partitions), TxnProtocol.V1);
    }

    private static CommitOffsets commit(TopicPartition... partitions) {
        SortedMap<TopicPartition, GroupEvent.Commit> offsets = new TreeMap<>();
        Stream.of(partitions).forEach(partition -> offsets.put(partition, new GroupEvent.Commit(7, -1, "", null)));
        return new CommitOffsets(1, "g", GroupEvent.Identity.NONE, -1, offsets);
    }

    private static TxnDescription description(String id, TopicPartition... partitions) {
        return new TxnDescription(id, TxnState.ONGOING, PRODUCER, 1, 2, sorted(partitions));
    }

    private static ClusterView view(int format) {
        return new ClusterView(1, 1, new TreeMap<>(), new TreeMap<>(), BrokerPolicy.NONE).withFormat(format);
    }
}
