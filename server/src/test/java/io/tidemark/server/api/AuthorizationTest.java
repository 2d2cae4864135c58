package io.tidemark.server.api;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.config.TopicDefaults;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.Response;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Acks;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Finding;
import io.tidemark.model.Isolation;
import io.tidemark.model.Principal;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.SettingsChange;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.TxnProtocol;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.replication.produce.Produce;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.grpc.control.AdminMethods;
import io.tidemark.server.lag.ClusterLags;
import io.tidemark.server.lag.LagRoute;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.settings.GroupOverrides;
import io.tidemark.server.settings.LogLevels;
import io.tidemark.server.settings.SettingRefusal;
import io.tidemark.server.txn.TxnService;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.TxnResponse;
import io.tidemark.wire.v1.DeleteRecordsRequest;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Every operation of {@link BrokerApi} refuses a caller without the right, before anything beneath it is reached. */
final class AuthorizationTest {
    private static final TopicPartition SECRET = new TopicPartition("secret", 0);
    private static final PartError MALFORMED = PartError.invalid("malformed");
    private static final AclChange NO_CHANGE = new AclChange(List.of(), List.of());

    private final List<String> reached = new ArrayList<>();
    private final List<ErrorCode> errors = new ArrayList<>();
    private final List<Acl> acls = new ArrayList<>();
    private final Caller caller =
            Caller.of(new Principal("eve"), () -> new AclPolicy(true, List.of(), acls), why -> {});

    @SuppressWarnings("unchecked") // A spy returns nothing of its type argument.
    private final BrokerApi api = new BrokerApi(
            new ProduceApi(spy(ProducePort.class), spy(ProducerIdSource.class)),
            new FetchApi(spy(FetchPort.class), 1),
            new OffsetsApi(spy(OffsetsPort.class), spy(TimeOffsetsPort.class), spy(EpochEndsPort.class)),
            new MetadataApi(
                    spy(Supplier.class),
                    "cluster",
                    1,
                    Map.of(),
                    new FileComparisons(spy(Supplier.class), spy(Executor.class))),
            new AdminApi(
                    spy(AdminRoute.class),
                    spy(LeaderRoute.class),
                    spy(Supplier.class),
                    spy(Executor.class),
                    new StrayCalls(spy(Supplier.class), spy(Consumer.class), spy(Executor.class)),
                    new PartitionChanges(() -> ClusterView.EMPTY, new TopicDefaults(1, 1, 1, false)),
                    new ManualScheduler(new ManualClock())),
            new SettingsApi(1, spy(SettingsApi.Store.class), new GroupOverrides(1, Map.of()), spy(LogLevels.class)),
            new AclApi(spy(AclApi.Store.class), spy(Supplier.class)),
            new UserApi(spy(UserApi.Store.class), spy(Supplier.class), spy(Supplier.class)),
            new QuotaApi(spy(QuotaApi.Store.class), spy(Supplier.class)),
            new GroupApi(
                    spy(GroupCoordinator.class),
                    spy(Supplier.class),
                    spy(Executor.class),
                    spy(Scheduler.class),
                    () -> {}),
            new LagApi(
                    spy(GroupCoordinator.class),
                    new ClusterLags(spy(Supplier.class), spy(LagRoute.class), spy(EventLoop.class))),
            new TransactionApi(spy(TxnService.class), spy(Supplier.class)),
            new HealthApi(spy(Supplier.class)));

    @FunctionalInterface
    private interface Call {
        void run() throws NotAuthorizedException, SettingRefusal;
    }

    /** The names of the public methods of each part of {@link BrokerApi}. */
    static Stream<String> operations() {
        return Stream.of(BrokerApi.class.getRecordComponents())
                .flatMap(part -> Stream.of(part.getType().getDeclaredMethods()))
                .filter(method -> Modifier.isPublic(method.getModifiers()))
                .map(AuthorizationTest::name)
                // A token, a lease, a note or the format reveals nothing, and a listing is filtered instead of refused.
                .filter(name -> !List.of(
                                "FetchApi.lease",
                                "GroupApi.newToken",
                                "GroupApi.list",
                                "ProduceApi.onUnknownTopicId",
                                "TransactionApi.list")
                        .contains(name));
    }

    static List<AdminRequest<?, ?>> adminRequests() {
        return AdminRequest.ALL;
    }

    // Fails if: an operation reaches its handler before it checks the caller, or a new one has no case here
    @ParameterizedTest
    @MethodSource("operations")
    void shouldRefuseACallerWithoutTheRight(String operation) throws SettingRefusal {
        try {
            call(operation).run();
        } catch (NotAuthorizedException e) {
            errors.add(ErrorCode.AUTHORIZATION_FAILED);
        }

        assertThat(errors).isNotEmpty().containsOnly(ErrorCode.AUTHORIZATION_FAILED);
        assertThat(reached).isEmpty();
    }

    @Test
    void shouldHaveNoOverloadThatSharesACase() {
        assertThat(operations()).doesNotHaveDuplicates();
    }

    // Fails if: a right on another topic is enough for an admin request
    @ParameterizedTest
    @MethodSource("adminRequests")
    void shouldPassAnAdminRequestOnOnlyWithItsRight(AdminRequest<?, ?> kind) {
        allow(Access.toTopic(Operation.ALL, "other"));
        admin(kind);
        assertThat(errors).containsExactly(ErrorCode.AUTHORIZATION_FAILED);
        assertThat(reached).isEmpty();

        allow(Access.toTopic(Operation.ALL, "*"));
        allow(Access.toCluster(Operation.ALL));
        admin(kind);
        assertThat(errors).hasSize(1);
        assertThat(reached).hasSize(1);
    }

    // Fails if: a fetch is not authorized again after its wait, or the copy of its request loses a field
    @Test
    void shouldWithholdRecordsIfTheRightIsRevokedDuringTheWait() {
        allow(Access.toTopic(Operation.READ, SECRET.topic()));
        FetchPort revoking = (request, callback) -> {
            assertThat(request.skipEmptyBatches()).isTrue();
            assertThat(request.isolation()).isEqualTo(Isolation.READ_COMMITTED);
            acls.clear();
            callback.accept(List.of(
                    new ConsumerFetch.Result(SECRET, ErrorCode.NONE, "", 1, 0, ByteBuffer.allocate(9), null, -1, -1)));
            return () -> {};
        };
        ManualClock clock = new ManualClock();
        ClientBudgets nearlyFull =
                new ClientBudgets(new ClientBudgets.Sizes(1, 1, 1, 1, 1, 4, 1), new ManualScheduler(clock), clock);
        List<ConsumerFetch.Result> results = new ArrayList<>();

        new FetchApi(nearlyFull.fetches(revoking), 99).fetch(caller, fetch(), results::addAll);

        assertThat(results).extracting(ConsumerFetch.Result::error).containsExactly(ErrorCode.AUTHORIZATION_FAILED);
        assertThat(results.get(0).batches().remaining()).isZero();
    }

    // Fails if: a refused part reaches the handler or takes another with it, or the copy of the request loses its
    // origin
    @Test
    void shouldAppendOnlyThePartsThatAreAllowed() {
        allow(Access.toTopic(Operation.WRITE, "open"));
        Produce.Part open = part(new TopicPartition("open", 0));
        ProducePort handler = (request, callback) -> {
            assertThat(request).isEqualTo(new Produce.Request(Acks.ALL, 5, List.of(open), Produce.Origin.KAFKA));
            callback.accept(List.of(new Produce.Result(open.partition(), ErrorCode.NONE, "", 0, 0, -1, -1)));
            return () -> {};
        };

        new ProduceApi(handler, callback -> {})
                .produce(
                        caller,
                        new Produce.Request(Acks.ALL, 5, List.of(part(SECRET), open), Produce.Origin.KAFKA),
                        results -> results.forEach(result -> errors.add(result.error())));

        assertThat(errors).containsExactly(ErrorCode.AUTHORIZATION_FAILED, ErrorCode.NONE);
    }

    @Test
    void shouldLetNobodyWriteToTheOffsetsTopic() {
        api.produce()
                .produce(
                        Caller.ANONYMOUS,
                        new Produce.Request(
                                Acks.ALL, 0, List.of(part(new TopicPartition(GroupCoordinator.OFFSETS_TOPIC, 0)))),
                        results -> errors.add(results.get(0).error()));

        assertThat(errors).containsExactly(ErrorCode.INVALID_TOPIC);
        assertThat(reached).isEmpty();
    }

    // Fails if: a topic's id reveals its name or its state
    @Test
    void shouldHideATopicThatIsAskedForById() throws NotAuthorizedException {
        allow(Access.toTopic(Operation.DESCRIBE, "open"));
        TopicState open = new TopicState("open", new TopicId(1, 1), new TreeMap<>(), new TreeMap<>());
        TopicState secret = new TopicState("secret", new TopicId(2, 2), new TreeMap<>(), new TreeMap<>());
        TopicId unknown = new TopicId(3, 3);
        ClusterView view = new ClusterView(
                1, 1, new TreeMap<>(), new TreeMap<>(Map.of("open", open, "secret", secret)), BrokerPolicy.NONE);

        ClusterMetadata cluster = new MetadataApi(() -> view, "cluster", 1, Map.of(), null)
                .describe(caller, new TopicSelection.ById(List.of(open.id(), secret.id(), unknown)));

        assertThat(cluster.topics())
                .containsExactly(
                        ClusterMetadata.Topic.of(open),
                        new ClusterMetadata.Topic("", secret.id(), ErrorCode.AUTHORIZATION_FAILED, null),
                        new ClusterMetadata.Topic("", unknown, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, null));
    }

    @Test
    void shouldNotNameAHiddenTopicInAFinding() throws NotAuthorizedException {
        allow(Access.toCluster(Operation.DESCRIBE));
        acls.add(new Acl(Acl.Permission.DENY, "eve", Access.toTopic(Operation.DESCRIBE, "secret")));
        Finding open = new Finding(Finding.Kind.HANGING_TRANSACTION, "open/0", "open/0 hangs");
        Finding secret = new Finding(Finding.Kind.HANGING_TRANSACTION, "secret/0", "secret/0 hangs");

        List<Finding> shown = new HealthApi(() -> List.of(open, secret)).describe(caller);

        assertThat(shown).hasSize(2).startsWith(open).asString().doesNotContain("secret");
    }

    private static List<OffsetQuery> eachOffsetQuery() {
        return Stream.of(OffsetQuery.Position.values())
                .map(position -> new OffsetQuery(SECRET, null, -1, position, 0))
                .toList();
    }

    private Call call(String operation) {
        List<OffsetQuery> queries = eachOffsetQuery();
        return switch (operation) {
            case "ProduceApi.produce" ->
                () -> api.produce()
                        .produce(
                                caller,
                                new Produce.Request(Acks.ALL, 0, List.of(part(SECRET))),
                                results -> errors.add(results.get(0).error()));
            case "ProduceApi.refuse" ->
                () -> errors.add(
                        api.produce().refuse(caller, "secret", MALFORMED).error());
            case "ProduceApi.initProducerId" -> () -> api.produce().initProducerId(caller, id -> {});
            case "FetchApi.fetch" ->
                () -> api.fetch()
                        .fetch(
                                caller,
                                fetch(),
                                results -> errors.add(results.get(0).error()));
            case "FetchApi.refuse" ->
                () -> errors.add(api.fetch().refuse(caller, "secret", MALFORMED).error());
            case "OffsetsApi.list" ->
                () -> api.offsets().list(caller, queries, () -> true, all -> all.forEach(this::note));
            case "OffsetsApi.listWithin" ->
                () -> api.offsets()
                        .listWithin(caller, queries, Duration.ZERO, () -> true, all -> all.forEach(this::note));
            case "OffsetsApi.endOfEpoch" -> () -> note(api.offsets().endOfEpoch(caller, SECRET, 0, -1));
            case "OffsetsApi.latest" ->
                () -> note(api.offsets().latest(caller, SECRET, null, Isolation.READ_COMMITTED));
            case "MetadataApi.lookUp" ->
                () -> new MetadataApi(() -> ClusterView.EMPTY, "cluster", 1, Map.of(), null)
                        .lookUp(caller, new TopicSelection.ByName(List.of("secret")))
                        .topics()
                        .forEach(topic -> errors.add(topic.error()));
            case "OffsetsApi.authorizeAll" -> () -> api.offsets().authorizeAll(caller, List.of("secret"));
            case "MetadataApi.describe" -> () -> api.metadata().describe(caller, new TopicSelection.All());
            case "MetadataApi.configs" ->
                () -> {
                    assertThatThrownBy(() -> api.metadata().configs(caller, null))
                            .isInstanceOf(NotAuthorizedException.class);
                    api.metadata().configs(caller, "secret");
                };
            case "HealthApi.describe" -> () -> api.health().describe(caller);
            case "MetadataApi.pendingRestart" -> () -> api.metadata().pendingRestart(caller, null, responder());
            case "LagApi.describe" -> () -> api.lag().describe(caller, "group", lag -> {});
            case "LagApi.describeQueue" -> () -> api.lag().describeQueue(caller, "group", lag -> {});
            case "AdminApi.call" -> () -> AdminRequest.ALL.forEach(this::admin);
            default -> settingsCall(operation);
        };
    }

    private Call settingsCall(String operation) {
        SettingsChange change = new SettingsChange(new TreeMap<>(), new TreeSet<>());
        return switch (operation) {
            case "MetadataApi.topicDefaults" -> () -> api.metadata().topicDefaults(caller, "secret");
            case "MetadataApi.topicsById" -> this::lookUpSecretById;
            case "MetadataApi.linkClaiming" -> () -> api.metadata().linkClaiming(caller, "secret");
            case "SettingsApi.describeGroup" -> () -> api.settings().describeGroup(caller, "secret");
            case "SettingsApi.listGroups" -> () -> api.settings().listGroups(caller);
            case "SettingsApi.alterGroup" ->
                () -> api.settings().alterGroup(caller, "secret", change, false, done -> {});
            case "SettingsApi.describeLoggers" -> () -> api.settings().describeLoggers(caller);
            case "SettingsApi.alterLoggers" -> () -> api.settings().alterLoggers(caller, change, false);
            default -> securityCall(operation);
        };
    }

    private void lookUpSecretById() {
        TopicState secret = new TopicState("secret", new TopicId(2, 2), new TreeMap<>(), new TreeMap<>());
        ClusterView view =
                new ClusterView(1, 1, new TreeMap<>(), new TreeMap<>(Map.of("secret", secret)), BrokerPolicy.NONE);
        MetadataApi metadata = new MetadataApi(() -> view, "cluster", 1, Map.of(), null);
        errors.add(metadata.topicsById(caller).apply(secret.id()).error());
    }

    private Call securityCall(String operation) {
        return switch (operation) {
            case "AclApi.describe" -> () -> api.acls().describe(caller);
            case "AclApi.describeToAlter" -> () -> api.acls().describeToAlter(caller);
            case "AclApi.alter" -> () -> api.acls().alter(caller, NO_CHANGE, false, altered -> {});
            case "AclApi.authorizeAlter" -> () -> api.acls().authorizeAlter(caller);
            case "UserApi.describe" -> () -> api.users().describe(caller);
            case "UserApi.alter" -> () -> api.users().alter(caller, List.of(), false, outcome -> {});
            case "UserApi.authorizeAlter" -> () -> api.users().authorizeAlter(caller);
            case "QuotaApi.describe" -> () -> api.quotas().describe(caller);
            case "QuotaApi.alter" -> () -> api.quotas().alter(caller, List.of(), false, outcome -> {});
            case "QuotaApi.authorizeAlter" -> () -> api.quotas().authorizeAlter(caller);
            case "QuotaApi.usage" -> () -> api.quotas().usage(caller);
            case "GroupApi.find" -> () -> api.groups().find(caller, "secret", this::noteGroupRefusal);
            case "GroupApi.delete" -> () -> api.groups().delete(caller, "secret", this::noteGroupRefusal);
            case "GroupApi.call" ->
                () -> GroupApiTest.RIGHTS
                        .keySet()
                        .forEach(each -> api.groups().call(caller, each, this::noteGroupRefusal));
            default -> transactionCall(operation);
        };
    }

    private Call transactionCall(String operation) {
        TransactionApi transactions = api.transactions();
        ProducerIdAndEpoch producer = new ProducerIdAndEpoch(1, (short) 0);
        var transaction = new Produce.Transaction("secret", TxnProtocol.V2);
        return switch (operation) {
            case "TransactionApi.find" -> () -> transactions.find(caller, "secret", this::noteIdRefusal);
            case "TransactionApi.call" ->
                () -> transactions.call(caller, new TxnRequest.Describe("secret"), this::noteIdRefusal);
            case "TransactionApi.addGroup" ->
                () -> transactions.addGroup(caller, "secret", producer, "g", this::noteIdRefusal);
            case "TransactionApi.commitOffsets" ->
                () -> transactions.commitOffsets(caller, transaction, producer, null, this::noteIdRefusal, null);
            case "TransactionApi.producers" ->
                () -> errors.add(transactions.producers(caller, SECRET, false).error());
            case "TransactionApi.abortOpenAt" -> () -> transactions.abortOpenAt(caller, SECRET, 0, errors::add);
            default -> throw new AssertionError(operation + " needs a case in this test");
        };
    }

    /** A request about the secret topic, if that kind names one. */
    @SuppressWarnings("unchecked") // The rpc's marshaller knows the type of its request.
    private <Q, A extends Message> void admin(AdminRequest<Q, A> kind) {
        Message.Builder request = ((MethodDescriptor.PrototypeMarshaller<Message>)
                        AdminMethods.of(kind).getRequestMarshaller())
                .getMessagePrototype().toBuilder();
        if (request instanceof DeleteRecordsRequest.Builder deletion) {
            deletion.setPartition(AdminMapper.toWire(SECRET));
        } else if (request.getDescriptorForType().findFieldByName("name") != null) {
            request.setField(request.getDescriptorForType().findFieldByName("name"), SECRET.topic());
        }
        api.admin().call(caller, kind, (Q) request.build(), responder());
    }

    /** Records the error of a failure. */
    @SuppressWarnings("unchecked") // It takes no response.
    private <A> Responder<A> responder() {
        return (Responder<A>) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {Responder.class},
                (self, method, arguments) -> switch (method.getName()) {
                    case "fail" -> errors.add(((Responder.Failure) arguments[0]).error());
                    case "isWanted" -> true;
                    case "timeLeft" -> arguments[0];
                    case "whenGone" -> null;
                    default -> throw new AssertionError("unexpected: " + method);
                });
    }

    /** Records each call, and never responds. */
    private <T> T spy(Class<T> port) {
        return port.cast(Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {port}, (self, method, arguments) -> {
                    reached.add(name(method));
                    return method.getReturnType() == Cancellable.class ? (Cancellable) () -> {} : null;
                }));
    }

    private void note(OffsetLookup lookup) {
        errors.add(((OffsetLookup.Refused) lookup).error());
    }

    private void noteGroupRefusal(Response response) {
        assertThat(((Response.Failed) response).error()).isEqualTo(GroupError.GROUP_AUTHORIZATION_FAILED);
        errors.add(ErrorCode.AUTHORIZATION_FAILED);
    }

    private void noteIdRefusal(TxnResponse response) {
        assertThat(((TxnResponse.Failed) response).error()).isEqualTo(ErrorCode.TRANSACTIONAL_ID_AUTHORIZATION_FAILED);
        errors.add(ErrorCode.AUTHORIZATION_FAILED);
    }

    private void allow(Access access) {
        acls.add(new Acl(Acl.Permission.ALLOW, "eve", access));
    }

    private static Produce.Part part(TopicPartition partition) {
        return new Produce.Part(partition, -1, ByteBuffer.allocate(0));
    }

    private static ConsumerFetch.Request fetch() {
        return new ConsumerFetch.Request(
                0,
                0,
                99,
                List.of(new ConsumerFetch.Entry(SECRET, -1, 0, -1, 99)),
                true,
                ReadLease.NONE,
                Isolation.READ_COMMITTED);
    }

    private static String name(Method method) {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName();
    }
}
