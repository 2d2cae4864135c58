package io.tidemark.server.api;

import static io.tidemark.groups.GroupError.COORDINATOR_LOAD_IN_PROGRESS;
import static io.tidemark.groups.GroupError.GROUP_AUTHORIZATION_FAILED;
import static io.tidemark.groups.GroupError.INVALID_REGULAR_EXPRESSION;
import static io.tidemark.groups.GroupError.TOPIC_AUTHORIZATION_FAILED;
import static io.tidemark.model.Access.Operation.DELETE;
import static io.tidemark.model.Access.Operation.DESCRIBE;
import static io.tidemark.model.Access.Operation.READ;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.groups.Bytes;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupEvent.DeleteOffsets;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.GroupState;
import io.tidemark.groups.GroupType;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.groups.share.ShareState;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Acl;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.Principal;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.audit.AuditSink;
import io.tidemark.server.audit.Auditor;
import io.tidemark.server.metadata.ClusterView;
import java.lang.reflect.Proxy;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The rights of each group request, and the resolution of patterns. */
final class GroupApiTest {
    private static final Identity MEMBER = new Identity("m", null);
    private static final GroupRecord.Client CLIENT = new GroupRecord.Client("client", "host");
    private static final TopicPartition OPEN = new TopicPartition("open", 0);
    private static final TopicPartition SECRET = new TopicPartition("secret", 0);
    private static final GroupRequest IN_TRANSACTION = new GroupEvent.CommitInTransaction(commit(OPEN), 7, 1);

    /** A request of each kind, with what it needs on its group. */
    static final Map<GroupRequest, Operation> RIGHTS = Map.of(
            new GroupEvent.Join(1, "g", MEMBER, CLIENT, 1, 1, "consumer", List.of(), true, true),
            READ,
            new GroupEvent.Sync(1, "g", MEMBER, 1, null, null, new TreeMap<>()),
            READ,
            new GroupEvent.Heartbeat(1, "g", MEMBER, 1),
            READ,
            new GroupEvent.Leave(1, "g", List.of(MEMBER)),
            READ,
            heartbeat(0, null, null),
            READ,
            commit(),
            READ,
            new FetchOffsets(1, "g", MEMBER, 1, null),
            DESCRIBE,
            new GroupEvent.Describe(1, "g"),
            DESCRIBE,
            new DeleteOffsets(1, "g", sorted()),
            DELETE,
            new GroupEvent.Validation("g", new GroupEvent.DeleteGroups(1, new TreeSet<>(List.of("g")))),
            DELETE);

    private static final Map<GroupRequest, Operation> QUEUE_RIGHTS = Map.of(
            new ShareRequest.ShareHeartbeat(1, "g", "m", 1, CLIENT, null, null, false),
            READ,
            new ShareRequest.ReadStates(1, "g"),
            DESCRIBE,
            new ShareRequest.Seek(1, "g", new TreeMap<>()),
            READ,
            new ShareRequest.DeleteStates(1, "g", new TreeSet<>()),
            DELETE);

    private static final List<GroupRequest> OF_LEADERS = List.of(
            new ShareRequest.Claim(1, "g", new PartitionId(new TopicId(1, 1), 0), 0),
            new ShareRequest.Save(1, "g", new PartitionId(new TopicId(1, 1), 0), 1, 1, ShareState.startingAt(9)));

    private final List<GroupRequest> submitted = new ArrayList<>();
    private final List<Response> responses = new ArrayList<>();
    private final Queue<Runnable> worker = new ArrayDeque<>();
    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock());
    private AclPolicy policy = new AclPolicy(true, List.of(), List.of());
    private ClusterView view = view("open", "secret", GroupCoordinator.OFFSETS_TOPIC);
    private Response next = new Response.Done();
    private ResolvedPattern stored = ResolvedPattern.NONE;
    private Caller caller = Caller.of(new Principal("eve"), () -> policy, why -> {});
    private List<ResolvedPattern> ofGroup = List.of();
    private int patternRefusals;
    private final GroupApi api =
            new GroupApi(coordinator(), () -> view, worker::add, scheduler, () -> patternRefusals++);

    // Fails if: a request kind needs another right than in Kafka, or a new kind has no case here
    @Test
    void shouldNeedExactlyKafkasRightOnTheGroup() {
        Map<GroupRequest, Operation> rights = new HashMap<>(RIGHTS);
        rights.putAll(QUEUE_RIGHTS);
        assertThat(Stream.of(rights.keySet(), OF_LEADERS, List.of(IN_TRANSACTION))
                        .flatMap(Collection::stream)
                        .<Class<?>>map(Object::getClass))
                .containsExactlyInAnyOrder(Stream.of(GroupRequest.class, ShareRequest.class)
                        .flatMap(kind -> Stream.of(kind.getPermittedSubclasses()))
                        .filter(kind -> kind != ShareRequest.class)
                        .toArray(Class<?>[]::new));
        for (Operation granted : List.of(READ, DESCRIBE, DELETE)) {
            allow(Access.toGroup(granted, "g"), Access.toGroup(Operation.ALL, "h"));
            rights.forEach((request, needed) -> {
                submitted.clear();
                boolean passes = needed == granted || needed == DESCRIBE;
                assertThat(error(call(request))).isEqualTo(passes ? GroupError.NONE : GROUP_AUTHORIZATION_FAILED);
                assertThat(submitted).isEqualTo(passes ? List.of(request) : List.of());
            });
            api.find(caller, "g", responses::add);
            api.delete(caller, "g", responses::add);
            assertThat(responses.stream().map(GroupApiTest::error))
                    .containsExactly(GroupError.NONE, granted == DELETE ? GroupError.NONE : GROUP_AUTHORIZATION_FAILED);
            responses.clear();
        }
    }

    @Test
    void shouldLetNoClientClaimOrSaveTheStateOfAQueue() {
        caller = Caller.ANONYMOUS;

        OF_LEADERS.forEach(request -> assertThat(error(call(request))).isEqualTo(GroupError.INVALID_REQUEST));

        assertThat(submitted).isEmpty();
    }

    @Test
    void shouldChangeAndAuditOnlyTheStatesOfTopicsThatTheCallerMayRead() {
        List<String> audited = new ArrayList<>();
        AuditSink sink = (event, details) -> audited.add(event.action() + " " + event.outcome());
        caller = caller.calling("any", Auditor.of(sink, "clients"));
        allow(Access.toGroup(Operation.ALL, "g"), Access.toTopic(READ, "open"), Access.toTopic(DESCRIBE, "secret"));
        var seek = new ShareRequest.Seek(1, "g", new TreeMap<>(Map.of(OPEN, 1L, SECRET, 1L)));
        var allowed = new ShareRequest.Seek(1, "g", new TreeMap<>(Map.of(OPEN, 1L)));

        next = new Response.PartitionResults(new TreeMap<>(Map.of(OPEN, GroupError.NONE)));
        assertThat(List.of(call(seek), call(new GroupEvent.Validation("g", seek))))
                .containsOnly(new Response.PartitionResults(
                        new TreeMap<>(Map.of(OPEN, GroupError.NONE, SECRET, TOPIC_AUTHORIZATION_FAILED))));
        next = new ShareResponse.TopicResults(new TreeMap<>(Map.of("open", GroupError.NONE)));
        assertThat(call(new ShareRequest.DeleteStates(1, "g", new TreeSet<>(List.of("open", "secret")))))
                .isEqualTo(new ShareResponse.TopicResults(
                        new TreeMap<>(Map.of("open", GroupError.NONE, "secret", TOPIC_AUTHORIZATION_FAILED))));

        assertThat(submitted)
                .containsExactly(
                        allowed,
                        new GroupEvent.Validation("g", allowed),
                        new ShareRequest.DeleteStates(1, "g", new TreeSet<>(List.of("open"))));
        assertThat(audited)
                .filteredOn(line -> line.endsWith("DONE"))
                .containsExactly("AlterOffsets DONE", "DeleteOffsets DONE");
    }

    @Test
    void shouldRevealNoHiddenTopicOfAQueue() {
        allow(Access.toGroup(Operation.ALL, "g"), Access.toTopic(READ, "open"));
        var topics = new TreeSet<>(List.of("open", "secret"));
        ShareState state = ShareState.startingAt(1);

        assertThat(error(call(new ShareRequest.ShareHeartbeat(1, "g", "m", 0, CLIENT, null, topics, false))))
                .isEqualTo(TOPIC_AUTHORIZATION_FAILED);
        next = new ShareResponse.States(new TreeMap<>(Map.of(OPEN, state, SECRET, state)));
        assertThat(call(new ShareRequest.ReadStates(1, "g")))
                .isEqualTo(new ShareResponse.States(new TreeMap<>(Map.of(OPEN, state))));
        var member = new ShareResponse.Member(CLIENT, null, 1, topics, new TreeSet<>());
        next = new ShareResponse.ShareDescription(GroupState.STABLE, 1, new TreeMap<>(Map.of("m", member)));
        assertThat(error(call(new GroupEvent.Describe(1, "g")))).isEqualTo(TOPIC_AUTHORIZATION_FAILED);
    }

    @Test
    void shouldTellTheCoordinatorWhetherAClassicMemberMayDescribeItsTopics() {
        allow(Access.toGroup(READ, "g"), Access.toTopic(READ, "open"));

        for (String topic : List.of("open", "secret")) {
            var protocol = new GroupRecord.Protocol("range", Bytes.EMPTY, new TreeSet<>(List.of("open", topic)));
            call(new GroupEvent.Join(1, "g", MEMBER, CLIENT, 1, 1, "consumer", List.of(protocol), true, true));
        }

        assertThat(submitted).map(each -> ((GroupEvent.Join) each).seesTopics()).containsExactly(true, false);
    }

    @Test
    void shouldChangeOnlyTheOffsetsOfTopicsThatTheCallerMayRead() {
        allow(Access.toGroup(Operation.ALL, "g"), Access.toTopic(READ, "open"), Access.toTopic(DESCRIBE, "secret"));
        next = new Response.PartitionResults(new TreeMap<>(Map.of(OPEN, GroupError.NONE)));
        Response both = new Response.PartitionResults(
                new TreeMap<>(Map.of(OPEN, GroupError.NONE, SECRET, TOPIC_AUTHORIZATION_FAILED)));

        assertThat(call(commit(OPEN, SECRET))).isEqualTo(both);
        assertThat(call(new DeleteOffsets(1, "g", sorted(OPEN, SECRET)))).isEqualTo(both);
        assertThat(call(commit(SECRET)))
                .isEqualTo(new Response.PartitionResults(new TreeMap<>(Map.of(SECRET, TOPIC_AUTHORIZATION_FAILED))));
        assertThat(submitted).containsExactly(commit(OPEN), new DeleteOffsets(1, "g", sorted(OPEN)));
    }

    // Fails if: a validation loses its wrapper when refused partitions are removed, and so is carried out
    @Test
    void shouldValidateWithTheRightsOfTheChange() {
        GroupRequest deletion = new GroupEvent.Validation("g", new DeleteOffsets(1, "g", sorted(OPEN, SECRET)));
        allow(Access.toGroup(READ, "g"), Access.toTopic(READ, "open"));
        assertThat(error(call(deletion))).isEqualTo(GROUP_AUTHORIZATION_FAILED);
        call(new GroupEvent.Validation("g", commit(OPEN, SECRET)));
        allow(Access.toGroup(DELETE, "g"), Access.toTopic(READ, "open"));
        call(deletion);

        assertThat(submitted)
                .containsExactly(
                        new GroupEvent.Validation("g", commit(OPEN)),
                        new GroupEvent.Validation("g", new DeleteOffsets(1, "g", sorted(OPEN))));
    }

    @Test
    void shouldReportRefusedPartitionsThatAreNamedAndOmitTheOthers() {
        allow(Access.toGroup(DESCRIBE, "g"), Access.toTopic(DESCRIBE, "open"));
        GroupRecord.Offset offset = new GroupRecord.Offset(7, -1, "", 0, id("open"));
        SortedMap<TopicPartition, GroupRecord.Offset> open = new TreeMap<>(Map.of(OPEN, offset));

        next = new Response.Fetched(open);
        assertThat(call(new FetchOffsets(1, "g", MEMBER, 1, sorted(OPEN, SECRET))))
                .isEqualTo(new Response.Fetched(open, sorted(SECRET)));
        assertThat(submitted).containsExactly(new FetchOffsets(1, "g", MEMBER, 1, sorted(OPEN)));

        next = new Response.Fetched(new TreeMap<>(Map.of(OPEN, offset, SECRET, offset)));
        assertThat(call(new FetchOffsets(1, "g", MEMBER, 1, null))).isEqualTo(new Response.Fetched(open));
    }

    // Fails if: the copy of a request or response for a restricted caller loses what concerns transactions
    @Test
    void shouldReportTheUnstablePartitionsThatTheCallerMayDescribe() {
        allow(Access.toGroup(DESCRIBE, "g"), Access.toTopic(DESCRIBE, "open"));
        next = new Response.Fetched(new TreeMap<>(), sorted(), sorted(OPEN, SECRET));
        FetchOffsets stable = new FetchOffsets(1, "g", MEMBER, 1, null, true);

        assertThat(call(stable)).isEqualTo(new Response.Fetched(new TreeMap<>(), sorted(), sorted(OPEN)));
        assertThat(submitted).containsExactly(stable);
    }

    @Test
    void shouldLeaveOffsetsOfTransactionsToTheirOwnApi() {
        caller = Caller.ANONYMOUS;

        assertThat(error(call(IN_TRANSACTION))).isEqualTo(GroupError.INVALID_REQUEST);
        assertThat(submitted).isEmpty();
    }

    @Test
    void shouldNotDescribeAGroupThatUsesAHiddenTopic() {
        allow(Access.toGroup(DESCRIBE, "g"), Access.toTopic(DESCRIBE, "open"));
        GroupRequest describe = new GroupEvent.Describe(1, "g");

        next = description("open", "open", "open");
        assertThat(call(describe)).isEqualTo(next);
        for (Response revealing : List.of(
                description("secret", "open", "open"),
                description("open", "secret", "open"),
                description("open", "open", "secret"))) {
            next = revealing;
            Response response = call(describe);
            assertThat(error(response)).isEqualTo(TOPIC_AUTHORIZATION_FAILED);
            assertThat(response.toString()).doesNotContain("secret");
        }
    }

    @Test
    void shouldListAllGroupsOnlyWithDescribeOnTheCluster() {
        Response.Listing own = new Response.Listing("g", GroupType.CLASSIC, "", GroupState.EMPTY);
        next = new Response.Listed(List.of(own, new Response.Listing("h", GroupType.CLASSIC, "", GroupState.EMPTY)));

        api.list(caller, responses::add);
        allow(Access.toGroup(READ, "g"));
        api.list(caller, responses::add);
        allow(Access.toCluster(DESCRIBE));
        api.list(caller, responses::add);

        assertThat(responses).containsExactly(new Response.Listed(List.of()), new Response.Listed(List.of(own)), next);
        responses.clear();
        assertThat(error(call(new GroupEvent.Describe(1, "g")))).isEqualTo(GROUP_AUTHORIZATION_FAILED);
    }

    @Test
    void shouldRefuseASubscriptionToAHiddenTopic() {
        allow(Access.toGroup(READ, "g"), Access.toTopic(DESCRIBE, "open"));

        assertThat(error(call(heartbeat(0, sorted("open", "secret"), null)))).isEqualTo(TOPIC_AUTHORIZATION_FAILED);
        assertThat(error(call(heartbeat(0, sorted("open"), null)))).isEqualTo(GroupError.NONE);
        assertThat(submitted).containsExactly(heartbeat(0, sorted("open"), null));
    }

    // Fails if: a steady heartbeat scans the topics, or a change of topics or ACLs is missed
    @Test
    void shouldResolveAPatternAgainOnlyAfterTopicsOrAclsChange() {
        allow(Access.toGroup(READ, "g"), Access.toTopic(DESCRIBE, "o*"));
        assertThat(patternSubmittedFor(subscribe(".*"))).isEqualTo(new ResolvedPattern(".*", sorted("open"), "eve"));
        stored = new ResolvedPattern(".*", sorted("open"), "eve");

        api.call(caller, heartbeat(1, null, null), response -> {});
        assertThat(worker).isEmpty();
        assertThat(submitted).last().isEqualTo(heartbeat(1, null, null));

        view = view("open", "other", "secret");
        assertThat(patternSubmittedFor(heartbeat(1, null, null)).topics()).containsExactly("open", "other");
        allow(Access.toGroup(READ, "g"), Access.toTopic(DESCRIBE, "secret"));
        assertThat(patternSubmittedFor(heartbeat(1, null, null)).topics()).containsExactly("secret");
        assertThat(patternSubmittedFor(subscribe(""))).isEqualTo(ResolvedPattern.NONE);
    }

    @Test
    void shouldMatchWholeNamesForEachPrincipalAndNeverTheOffsetsTopic() {
        allow(Access.toGroup(READ, "g"));
        assertThat(patternSubmittedFor(subscribe(".*")).topics()).isEmpty();

        caller = Caller.ANONYMOUS;
        assertThat(patternSubmittedFor(subscribe(".*")).topics()).containsExactly("open", "secret");
        assertThat(patternSubmittedFor(subscribe("ope|[a-z]{6}|([0-9a-f]{4}-){3}[0-9a-f]{12}"))
                        .topics())
                .containsExactly("secret");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "(",
                "(?=a)",
                "((a{1000}){1000}){1000}",
                "((a{1,1000}){1000,}){0,1000}",
                "a{1000}\\Q\\E{1000}\\Q\\E{1000}",
                "(a{1000}){9}"
            })
    void shouldRefuseABadPattern(String regex) {
        caller = Caller.ANONYMOUS;

        assertThat(error(call(subscribe(regex)))).isEqualTo(INVALID_REGULAR_EXPRESSION);
        assertThat(submitted).isEmpty();
    }

    @Test
    void shouldBoundTheLengthOfAPatternAndTheWorkOfMatchingIt() {
        caller = Caller.ANONYMOUS;

        assertThat(error(call(subscribe("a".repeat(TopicPattern.MAX_LENGTH))))).isEqualTo(GroupError.NONE);
        assertThat(error(call(subscribe("a".repeat(TopicPattern.MAX_LENGTH + 1)))))
                .isEqualTo(INVALID_REGULAR_EXPRESSION);
        assertThatThrownBy(() -> TopicPattern.select("(.?){900}", Collections.nCopies(10_000, "t".repeat(200))))
                .hasMessage("the pattern is too complex for 10000 names");
    }

    // Fails if: a busy worker holds up a member's heartbeat, or its queue has no bound
    @Test
    void shouldNotWaitLongForABusyWorker() {
        caller = Caller.ANONYMOUS;
        stored = new ResolvedPattern(".*", sorted());
        api.call(caller, heartbeat(1, null, null), responses::add);
        for (int i = 0; i < PatternResolver.MAX_QUEUED; i++) {
            api.call(caller, subscribe("t" + i), responses::add);
        }
        assertThat(worker).hasSize(PatternResolver.MAX_QUEUED);
        assertThat(responses.stream().map(GroupApiTest::error)).containsExactly(COORDINATOR_LOAD_IN_PROGRESS);

        scheduler.advance(PatternResolver.MAX_WAIT);
        runWorker();

        assertThat(responses).hasSize(PatternResolver.MAX_QUEUED + 1);
        assertThat(submitted).containsExactly(heartbeat(1, null, null));
        responses.clear();
        assertThat(patternSubmittedFor(subscribe("o.*")).topics()).containsExactly("open");
    }

    // Fails if: a new topic reaches only the sender, or another member gets it with the sender's rights
    @Test
    void shouldResolveThePatternsOfAllMembersWithTheirOwnRightsWhenOneChanges() {
        policy = new AclPolicy(
                true,
                List.of(),
                List.of(
                        new Acl(Acl.Permission.ALLOW, "eve", Access.toGroup(READ, "g")),
                        new Acl(Acl.Permission.ALLOW, "eve", Access.toTopic(DESCRIBE, "open")),
                        new Acl(Acl.Permission.ALLOW, "bob", Access.toTopic(DESCRIBE, "secret"))));
        stored = new ResolvedPattern(".*", sorted(), "eve");
        ofGroup = List.of(
                stored, new ResolvedPattern(".*", sorted(), "bob"), new ResolvedPattern("[os].*", sorted(), ""));

        call(heartbeat(1, null, null));
        stored = new ResolvedPattern(".*", sorted("open"), "eve");
        call(heartbeat(1, null, stored));

        assertThat(((ConsumerHeartbeat) submitted.get(0)).groupPatterns())
                .containsExactly(
                        stored,
                        new ResolvedPattern(".*", sorted("secret"), "bob"),
                        new ResolvedPattern("[os].*", sorted("open", "secret"), ""));
        assertThat(submitted.get(1)).as("a steady heartbeat").isEqualTo(heartbeat(1, null, stored));
    }

    // Fails if: a result is shared between hosts, or another member's pattern is resolved as if it had no host
    @Test
    void shouldResolveAPatternWithTheRightsOfItsMembersHost() {
        policy = new AclPolicy(
                true,
                List.of(),
                List.of(
                        new Acl(Acl.Permission.ALLOW, "*", Access.toGroup(READ, "g")),
                        new Acl(Acl.Permission.ALLOW, "*", Access.toTopic(DESCRIBE, "*")),
                        new Acl(Acl.Permission.DENY, "*", Access.toTopic(DESCRIBE, "secret"), false, "10.0.0.0/8")));
        ofGroup = List.of(new ResolvedPattern(".*", sorted("open"), "bob"));

        caller = caller.from("192.0.2.1");
        assertThat(patternSubmittedFor(subscribe(".*")).topics()).containsExactly("open", "secret");
        caller = caller.from("10.0.0.1");
        assertThat(patternSubmittedFor(subscribe(".*")).topics()).containsExactly("open");

        assertThat(submitted)
                .allMatch(each -> ((ConsumerHeartbeat) each).groupPatterns().isEmpty());
    }

    @Test
    void shouldMatchThePatternOfAnotherUserInItsTurnWhileTheQueueIsFull() {
        allow(Access.toGroup(READ, "g"));
        for (int i = 0; i < PatternResolver.MAX_QUEUED; i++) {
            api.call(caller, subscribe("t" + i), responses::add);
        }

        api.call(Caller.ANONYMOUS, subscribe("o.*"), response -> {});
        assertThat(responses.stream().map(GroupApiTest::error)).containsExactly(COORDINATOR_LOAD_IN_PROGRESS);
        assertThat(patternRefusals).isEqualTo(1);
        worker.remove().run();
        worker.remove().run();

        assertThat(submitted)
                .map(each -> ((ConsumerHeartbeat) each).pattern().regex())
                .containsExactly("t0", "o.*");
    }

    private Response call(GroupRequest request) {
        api.call(caller, request, responses::add);
        runWorker();
        assertThat(responses).hasSize(1);
        return responses.remove(0);
    }

    private void runWorker() {
        while (!worker.isEmpty()) {
            worker.remove().run();
        }
    }

    private ResolvedPattern patternSubmittedFor(ConsumerHeartbeat request) {
        assertThat(call(request)).isEqualTo(next);
        return ((ConsumerHeartbeat) submitted.get(submitted.size() - 1)).pattern();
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
    private GroupCoordinator coordinator() {
        return (GroupCoordinator) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {GroupCoordinator.class}, (self, method, arguments) -> {
                    if (arguments[0] instanceof GroupRequest request) {
                        submitted.add(request);
                    }
                    ((Consumer<Object>) arguments[arguments.length - 1])
                            .accept(Map.<String, Object>of("pattern", stored, "patterns", ofGroup)
                                    .getOrDefault(method.getName(), next));
                    return (Cancellable) () -> {};
                });
    }

    private static GroupError error(Response response) {
        return response instanceof Response.Failed failed ? failed.error() : GroupError.NONE;
    }

    private static ConsumerHeartbeat subscribe(String regex) {
        return heartbeat(0, null, new ResolvedPattern(regex, sorted("forged")));
    }

    private static ConsumerHeartbeat heartbeat(int epoch, SortedSet<String> topics, ResolvedPattern pattern) {
        return new ConsumerHeartbeat(1, "g", MEMBER, epoch, CLIENT, "rack", 5, topics, pattern, "range", sorted());
    }

    private static CommitOffsets commit(TopicPartition... partitions) {
        SortedMap<TopicPartition, GroupEvent.Commit> offsets = new TreeMap<>();
        Stream.of(partitions).forEach(partition -> offsets.put(partition, new GroupEvent.Commit(7, -1, "", null)));
        return new CommitOffsets(1, "g", MEMBER, 1, offsets);
    }

    private static Response description(String named, String matched, String revoking) {
        GroupRecord.ConsumerMember member = new GroupRecord.ConsumerMember(
                CLIENT,
                null,
                null,
                1,
                new GroupRecord.Subscription(sorted(named), new ResolvedPattern(".*", sorted(matched)), null),
                sorted(),
                new GroupRecord.Ownership(
                        1, 0, new TreeMap<>(), new TreeMap<>(Map.of(new PartitionId(id(revoking), 0), 1))));
        return new Response.ConsumerDescription(
                GroupState.STABLE, new GroupRecord.ConsumerHead(1, 1, "", 0, -1), new TreeMap<>(Map.of("m", member)));
    }

    private static ClusterView view(String... names) {
        SortedMap<String, TopicState> topics = new TreeMap<>();
        Stream.of(names)
                .forEach(name -> topics.put(name, new TopicState(name, id(name), new TreeMap<>(), new TreeMap<>())));
        return new ClusterView(1, 1, new TreeMap<>(), topics, BrokerPolicy.NONE);
    }

    private static TopicId id(String topic) {
        return new TopicId(1, topic.hashCode());
    }

    @SafeVarargs
    @SuppressWarnings("varargs") // The array is only read.
    private static <T extends Comparable<T>> SortedSet<T> sorted(T... items) {
        return new TreeSet<>(List.of(items));
    }
}
