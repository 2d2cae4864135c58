package io.tidemark.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Message;
import io.grpc.MethodDescriptor;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.ElectionResult;
import io.tidemark.model.ElectionType;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.DeleteTopicResponse;
import io.tidemark.wire.v1.ElectLeadersRequest;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

/** What one side writes, the other reads; with every constant of every enum. */
final class MappersTest {
    private static final TopicPartition PARTITION = new TopicPartition("t", 1);
    private static final PartitionMove MOVE =
            new PartitionMove(new TopicId(2, 3), PARTITION, 4, List.of(6, 5), List.of(7, 6));

    @Test
    @SuppressWarnings("unchecked") // Every response is a message.
    void shouldRefuseEveryCallWithEveryError() {
        for (MethodDescriptor<?, ?> method :
                AdminServiceGrpc.getServiceDescriptor().getMethods()) {
            for (ErrorCode error : ErrorCode.values()) {
                Message refusal = AdminMapper.refusal((MethodDescriptor<?, Message>) method, error, "why");
                assertThat(AdminMapper.error(refusal)).isEqualTo(error);
                assertThat(AdminMapper.errorMessage(refusal)).isEqualTo("why");
            }
        }
    }

    @Test
    void shouldNotTakeTheErrorOfANewerVersionForSuccess() {
        assertThat(AdminMapper.error(
                        DeleteTopicResponse.newBuilder().setErrorValue(9_999).build()))
                .isEqualTo(ErrorCode.UNKNOWN_SERVER_ERROR);
    }

    @Test
    void shouldCarryRequestsOfReassignments() {
        ReassignmentSpec spec =
                new ReassignmentSpec("id", "owner", 8, 9, 3, DailyWindow.parse("22:00-06:00"), List.of(MOVE));
        assertThat(ReassignmentMapper.fromWire(ReassignmentMapper.toWire(spec).build()))
                .isEqualTo(spec);
        for (ReassignmentAction action : List.of(
                new ReassignmentAction.Pause(),
                new ReassignmentAction.HardPause(),
                new ReassignmentAction.Resume(),
                new ReassignmentAction.Throttle(0),
                new ReassignmentAction.Cancel(),
                new ReassignmentAction.CancelMove(PARTITION))) {
            assertThat(ReassignmentMapper.fromWire(
                            ReassignmentMapper.toWire(action).build()))
                    .isEqualTo(action);
        }
    }

    @Test
    void shouldCarryStatusesOfReassignments() {
        List<ReassignmentStatus.Move> moves = Arrays.stream(ReassignmentStatus.Step.values())
                .map(step -> new ReassignmentStatus.Move(MOVE, step, "why"))
                .toList();
        List<ReassignmentStatus> all = Arrays.stream(ReassignmentStatus.State.values())
                .map(state -> new ReassignmentStatus(
                        "id", "owner", state, 1, 2, 5, DailyWindow.parse("01:00-02:30"), 3, 4, moves))
                .toList();
        assertThat(ReassignmentMapper.fromWire(ReassignmentMapper.toWire(all))).isEqualTo(all);
    }

    @Test
    void shouldCarryWhatABrokerHolds() {
        List<BrokerReplicas.FollowerLag> lags = List.of(new BrokerReplicas.FollowerLag(8, 9, 10, 11));
        BrokerReplicas held = new BrokerReplicas(
                1,
                List.of(new BrokerReplicas.Directory("/d", 2, 3, true, 8)),
                Arrays.stream(BrokerReplicas.Role.values())
                        .map(role -> new BrokerReplicas.Replica(
                                PARTITION, "/d", role, 4, 5, 6, 7, true, lags, Optional.empty(), 9))
                        .toList());
        assertThat(ReplicasMapper.fromWire(ReplicasMapper.toWire(held))).isEqualTo(held);
    }

    @Test
    void shouldCarryElections() {
        List<ElectionResult> results = Arrays.stream(ElectionResult.Outcome.values())
                .map(outcome -> new ElectionResult(PARTITION, outcome, 2, "why"))
                .toList();
        assertThat(ElectionMapper.fromWire(ElectionMapper.toWire(results))).isEqualTo(results);
        for (ElectionType type : ElectionType.values()) {
            ElectLeadersRequest request =
                    ElectionMapper.toWire(type, List.of(PARTITION, PARTITION)).build();
            assertThat(ElectionMapper.type(request)).isEqualTo(type);
            assertThat(ElectionMapper.partitions(request)).containsExactly(PARTITION);
        }
    }
}
