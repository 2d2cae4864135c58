package io.tidemark.client.consumer;

import com.google.protobuf.Message;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.Reply;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.wire.v1.BrokerNode;
import io.tidemark.wire.v1.CommitOffsetsRequest;
import io.tidemark.wire.v1.CommitOffsetsResponse;
import io.tidemark.wire.v1.FetchOffsetsResponse;
import io.tidemark.wire.v1.FindCoordinatorRequest;
import io.tidemark.wire.v1.FindCoordinatorResponse;
import io.tidemark.wire.v1.GroupHeartbeatRequest;
import io.tidemark.wire.v1.GroupHeartbeatResponse;
import io.tidemark.wire.v1.GroupOffset;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/** The coordinator of one member, whose partitions of {@link FakeLeaders#TOPIC} the test chooses. Heartbeats each second; sessions of 10. */
final class FakeCoordinator {
    final List<GroupHeartbeatRequest> heartbeats = new ArrayList<>();
    final List<CommitOffsetsRequest> commits = new ArrayList<>();
    final SortedMap<Integer, GroupOffset> offsets = new TreeMap<>();
    int broker = 1;
    int epoch = 1;
    List<Integer> assignment = List.of();
    /** Brokers that have no GroupService. */
    List<Integer> old = List.of();

    Function<Object, ErrorCode> refusal = request -> ErrorCode.NONE;
    /** Requests that are applied, but get no response. */
    Predicate<Object> losesResponse = request -> false;

    private final FakeLeaders leaders;

    FakeCoordinator(FakeLeaders leaders) {
        this.leaders = leaders;
    }

    void assign(Integer... partitions) {
        epoch++;
        assignment = List.of(partitions);
    }

    void store(int partition, String topicId, long offset, int leaderEpoch) {
        GroupOffset.Builder stored =
                GroupOffset.newBuilder().setTopicId(topicId).setOffset(offset).setLeaderEpoch(leaderEpoch);
        stored.getPartitionBuilder().setTopic(FakeLeaders.TOPIC).setPartition(partition);
        offsets.put(partition, stored.build());
    }

    long offset(int partition) {
        return offsets.containsKey(partition) ? offsets.get(partition).getOffset() : -1;
    }

    GroupHeartbeatRequest lastHeartbeat() {
        return heartbeats.get(heartbeats.size() - 1);
    }

    /** What the member last said that it owns. */
    List<Integer> owned() {
        return lastHeartbeat().getOwned().getTopicsList().stream()
                .flatMap(topic -> topic.getPartitionsList().stream())
                .toList();
    }

    long joins() {
        return heartbeats.stream().filter(each -> each.getMemberEpoch() == 0).count();
    }

    @SuppressWarnings("unchecked") // each request gets its method's response
    <Q, A extends Message, T> void call(int to, AdminRequest<Q, A, T> request, Consumer<Reply<T>> answer) {
        if (old.contains(to)) {
            answer.accept(Reply.failed(ErrorCode.INVALID_REQUEST, "UNIMPLEMENTED, Method not found"));
            return;
        }
        Object message = request.message();
        ErrorCode error = to == broker || message instanceof FindCoordinatorRequest
                ? refusal.apply(message)
                : ErrorCode.NOT_COORDINATOR;
        A response =
                error == ErrorCode.NONE ? (A) apply(message) : AdminMapper.refusal(request.method(), error, "refused");
        if (!losesResponse.test(message)) {
            answer.accept(request.reply(response, String.valueOf(to)));
        }
    }

    private Message apply(Object request) {
        if (request instanceof FindCoordinatorRequest) {
            return FindCoordinatorResponse.newBuilder()
                    .setCoordinator(BrokerNode.newBuilder().setId(broker))
                    .build();
        } else if (request instanceof GroupHeartbeatRequest heartbeat) {
            heartbeats.add(heartbeat);
            GroupHeartbeatResponse.Builder response = GroupHeartbeatResponse.newBuilder()
                    .setMemberEpoch(epoch)
                    .setHeartbeatIntervalMs(1_000)
                    .setSessionTimeoutMs(10_000);
            response.getAssignmentBuilder()
                    .addTopicsBuilder()
                    .setTopic(FakeLeaders.TOPIC)
                    .setTopicId(leaders.topicId)
                    .addAllPartitions(assignment);
            return response.build();
        } else if (request instanceof CommitOffsetsRequest commit) {
            commits.add(commit);
            CommitOffsetsResponse.Builder response = CommitOffsetsResponse.newBuilder();
            for (GroupOffset each : commit.getOffsetsList()) {
                offsets.put(each.getPartition().getPartition(), each);
                response.addResultsBuilder().setPartition(each.getPartition());
            }
            return response.build();
        }
        return FetchOffsetsResponse.newBuilder().addAllOffsets(offsets.values()).build();
    }
}
