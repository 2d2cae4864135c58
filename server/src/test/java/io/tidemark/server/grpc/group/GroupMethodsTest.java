package io.tidemark.server.grpc.group;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.groups.Bytes;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupState;
import io.tidemark.groups.Response;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.wire.v1.CommitOffsetsRequest;
import io.tidemark.wire.v1.DescribeGroupResponse;
import io.tidemark.wire.v1.FindCoordinatorRequest;
import io.tidemark.wire.v1.GroupHeartbeatRequest;
import io.tidemark.wire.v1.GroupHeartbeatResponse;
import io.tidemark.wire.v1.GroupPartitions;
import io.tidemark.wire.v1.GroupServiceGrpc;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** What GroupService adds to the request layer: checks of its messages, error codes, and the decoding of classic members. */
final class GroupMethodsTest {
    private final ClusterView view = new ClusterView(1, 1, new TreeMap<>(), new TreeMap<>(), BrokerPolicy.NONE);
    private final List<Object> submitted = new ArrayList<>();
    private final GroupMethods methods = new GroupMethods(
            new GroupApi(coordinator(), () -> view, Runnable::run, new ManualScheduler(new ManualClock()), () -> {}),
            new MetadataApi(() -> view, "cluster", 1, Map.of(), null));
    private Response next = new Response.PartitionResults(new TreeMap<>());

    @SuppressWarnings("unchecked") // the last argument is the callback
    private GroupCoordinator coordinator() {
        return (GroupCoordinator) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {GroupCoordinator.class}, (self, method, arguments) -> {
                    if (arguments == null) {
                        return 1L;
                    }
                    submitted.add(arguments[0]);
                    ((Consumer<Object>) arguments[arguments.length - 1]).accept(next);
                    return (Cancellable) () -> {};
                });
    }

    private <Q, A extends Message> ErrorCode call(MethodDescriptor<Q, A> method, Q request) {
        List<A> responses = new ArrayList<>();
        methods.call(Caller.ANONYMOUS, "/host", method, request, responses::add);
        assertThat(responses).hasSize(1);
        return AdminMapper.error(responses.get(0));
    }

    private ErrorCode send(GroupHeartbeatRequest.Builder request) {
        return call(GroupServiceGrpc.getHeartbeatMethod(), request.build());
    }

    private ErrorCode send(CommitOffsetsRequest.Builder request) {
        return call(GroupServiceGrpc.getCommitOffsetsMethod(), request.build());
    }

    @Test
    void shouldTellAMemberTheSessionThatItsCoordinatorGaveIt() {
        next = new Response.Assigned("m", 1, 50_000, 7_000, null);
        List<GroupHeartbeatResponse> responses = new ArrayList<>();

        methods.call(Caller.ANONYMOUS, "", GroupServiceGrpc.getHeartbeatMethod(), join().build(), responses::add);

        assertThat(responses.get(0).getSessionTimeoutMs()).isEqualTo(50_000);
        assertThat(responses.get(0).getHeartbeatIntervalMs()).isEqualTo(7_000);
    }

    private static GroupHeartbeatRequest.Builder join() {
        GroupHeartbeatRequest.Builder request =
                GroupHeartbeatRequest.newBuilder().setGroup("g").setMemberId("m");
        request.getSubscriptionBuilder().addTopics("t").setRebalanceTimeoutMs(1);
        return request;
    }

    private static GroupHeartbeatRequest.Builder owning(String topicId, int partitions) {
        GroupHeartbeatRequest.Builder request = join();
        request.getOwnedBuilder()
                .addTopicsBuilder()
                .setTopicId(topicId)
                .addAllPartitions(Collections.nCopies(partitions, 0));
        return request;
    }

    private static CommitOffsetsRequest.Builder commit(int partition, long offset) {
        CommitOffsetsRequest.Builder request = CommitOffsetsRequest.newBuilder().setGroup("g");
        request.addOffsetsBuilder()
                .setOffset(offset)
                .getPartitionBuilder()
                .setTopic("t")
                .setPartition(partition);
        return request;
    }

    @Test
    void shouldRefuseMalformedRequestsBeforeTheCoordinator() {
        assertThat(List.of(
                        send(join().clearMemberId()),
                        send(join().setSubscription(GroupHeartbeatRequest.Subscription.getDefaultInstance())),
                        send(owning("z".repeat(32), 1)),
                        send(owning("0".repeat(32), GroupRequestMapper.MAX_OWNED_PARTITIONS + 1)),
                        send(commit(0, -1)),
                        send(commit(-1, 0)),
                        send(commit(0, 0).setMemberId("m").setMemberEpoch(-1))))
                .containsOnly(ErrorCode.INVALID_REQUEST);
        assertThat(submitted).isEmpty();
    }

    @Test
    void shouldIgnoreTheEpochOfACallerThatIsNoMember() {
        assertThat(send(commit(0, 7).setMemberEpoch(5))).isEqualTo(ErrorCode.NONE);

        assertThat(submitted)
                .containsExactly(new GroupEvent.CommitOffsets(
                        1,
                        "g",
                        GroupEvent.Identity.NONE,
                        -1,
                        new TreeMap<>(Map.of(new TopicPartition("t", 0), new GroupEvent.Commit(7, -1, "", null)))));
    }

    @Test
    void shouldHaveACodeForEveryError() {
        for (GroupError error : GroupError.values()) {
            assertThat(GroupResponseMapper.error(error) == ErrorCode.NONE).isEqualTo(error == GroupError.NONE);
        }
    }

    @Test
    void shouldNameTheProtocolWhenAJoinMeetsAClassicGroup() {
        next = new Response.Failed(GroupError.GROUP_ID_NOT_FOUND, "");

        assertThat(send(join())).isEqualTo(ErrorCode.INCONSISTENT_GROUP_PROTOCOL);
        assertThat(send(join().setMemberEpoch(3))).isEqualTo(ErrorCode.GROUP_ID_NOT_FOUND);
    }

    @Test
    void shouldNotNameACoordinatorThatIsDown() {
        next = new Response.Located(2);

        assertThat(call(
                        GroupServiceGrpc.getFindCoordinatorMethod(),
                        FindCoordinatorRequest.newBuilder().setGroup("g").build()))
                .isEqualTo(ErrorCode.COORDINATOR_NOT_AVAILABLE);
    }

    @Test
    void shouldFailAFetchOfOffsetsWithARefusedPartition() {
        var fetched = new Response.Fetched(new TreeMap<>(), new TreeSet<>(List.of(new TopicPartition("t", 0))));

        assertThat(AdminMapper.error(GroupResponseMapper.fetched(fetched))).isEqualTo(ErrorCode.AUTHORIZATION_FAILED);
    }

    @Test
    void shouldDecodeTheVisibleTopicsOfClassicConsumersOnly() {
        // Version 1; topic "a" with partitions 0 and 2; topic "b" with partition 1; no user data.
        String assignment = "0001 00000002 000161 00000002 00000000 00000002 000162 00000001 00000001 ffffffff";

        DescribeGroupResponse.Member consumer = described("consumer", assignment);

        assertThat(consumer.getTopicsList()).containsExactly("a");
        assertThat(consumer.getAssignment().getTopicsList())
                .containsExactly(GroupPartitions.newBuilder()
                        .setTopic("a")
                        .addAllPartitions(List.of(0, 2))
                        .build());
        assertThat(described("connect", assignment).hasAssignment()).isFalse();
        assertThat(described("consumer", "0001 7fffffff").hasAssignment()).isFalse();
        assertThat(described("consumer", "").hasAssignment()).isFalse();
    }

    private static DescribeGroupResponse.Member described(String protocolType, String assignment) {
        var protocol = new GroupRecord.Protocol("range", bytes("0000 00000002 000161 000162 ffffffff"), null);
        var member = new GroupRecord.ClassicMember(
                new GroupRecord.Client("c", "h"), null, 1, 1, List.of(protocol), bytes(assignment));
        var group = new Response.ClassicDescription(
                GroupState.STABLE, 1, protocolType, "range", "m", new TreeMap<>(Map.of("m", member)));
        return GroupResponseMapper.described(group, "a"::equals).getMembers(0);
    }

    private static Bytes bytes(String hex) {
        return new Bytes(HexFormat.of().parseHex(hex.replace(" ", "")));
    }
}
