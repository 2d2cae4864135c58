package io.tidemark.mapping;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.ElectionResult;
import io.tidemark.model.Endpoint;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.StopObstacle;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.CheckStopResponse;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Responses with enum values of a newer version. */
final class NewerConstantsTest {
    private static final int NEWER = 99;
    private static final TopicPartition PARTITION = new TopicPartition("t", 0);

    @Test
    void shouldKeepAnObstacleOfAnUnknownKind() {
        var response = CheckStopResponse.newBuilder();
        response.addObstaclesBuilder().setKindValue(NEWER).setText("it uploads");

        assertThat(BrokersMapper.obstacles(response.build()))
                .extracting(StopObstacle::text)
                .containsExactly("it uploads");
    }

    @Test
    void shouldTakeABrokerInAnUnknownStateForNeitherLiveNorDown() {
        BrokerStatus live =
                new BrokerStatus(1, BrokerStatus.State.LIVE, false, new Endpoint("h", 1), "", 1, 1, 0, 0, 0, List.of());
        var response = BrokersMapper.brokersToWire(List.of(live, live)).toBuilder();
        response.getBrokersBuilder(0).setStateValue(NEWER);

        assertThat(BrokersMapper.brokers(response.build()))
                .extracting(BrokerStatus::state)
                .containsExactly(BrokerStatus.State.UNREGISTERED, BrokerStatus.State.LIVE);
    }

    @Test
    void shouldNotTakeAReplicaInAnUnknownRoleForAStray() {
        var response = ReplicasMapper.toWire(new BrokerReplicas(1, List.of(), List.of())).toBuilder();
        response.addReplicasBuilder()
                .setPartition(AdminMapper.toWire(PARTITION))
                .setRoleValue(NEWER);

        assertThat(ReplicasMapper.fromWire(response.build()).replicas())
                .extracting(BrokerReplicas.Replica::role)
                .containsExactly(BrokerReplicas.Role.FOLLOWER);
    }

    @Test
    void shouldNotTakeAnUnknownOutcomeOfAnElectionForSuccess() {
        var response =
                ElectionMapper.toWire(List.of(new ElectionResult(PARTITION, ElectionResult.Outcome.ELECTED, 1, "")))
                        .toBuilder();
        response.getResultsBuilder(0).setOutcomeValue(NEWER);

        assertThat(ElectionMapper.fromWire(response.build()))
                .extracting(ElectionResult::outcome)
                .containsExactly(ElectionResult.Outcome.IMPOSSIBLE);
    }

    @Test
    void shouldNotTakeAReassignmentInAnUnknownStateForEnded() {
        var move = new ReassignmentStatus.Move(
                new PartitionMove(new TopicId(1, 1), PARTITION, 0, List.of(1), List.of(2)),
                ReassignmentStatus.Step.DONE,
                "");
        var ended = new ReassignmentStatus(
                "r", "", ReassignmentStatus.State.COMPLETED, 0, 1, 0, DailyWindow.parse(""), 0, 0, List.of(move));
        var response = ReassignmentMapper.toWire(List.of(ended)).toBuilder();
        response.getReassignmentsBuilder(0)
                .setStateValue(NEWER)
                .getMovesBuilder(0)
                .setStepValue(NEWER);

        ReassignmentStatus read = ReassignmentMapper.fromWire(response.build()).get(0);

        assertThat(read.state()).isEqualTo(ReassignmentStatus.State.BLOCKED);
        assertThat(read.moves().get(0).step()).isEqualTo(ReassignmentStatus.Step.BLOCKED);
    }
}
