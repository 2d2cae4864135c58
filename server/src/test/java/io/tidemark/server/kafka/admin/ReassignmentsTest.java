package io.tidemark.server.kafka.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.AlterPartitionReassignmentsMessages;
import io.tidemark.kafka.wire.messages.AlterPartitionReassignmentsMessages.Partition;
import io.tidemark.kafka.wire.messages.AlterPartitionReassignmentsMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.AlterPartitionReassignmentsMessages.Request;
import io.tidemark.kafka.wire.messages.AlterPartitionReassignmentsMessages.Response;
import io.tidemark.kafka.wire.messages.AlterPartitionReassignmentsMessages.Topic;
import io.tidemark.kafka.wire.messages.DescribeLogDirsMessages;
import io.tidemark.kafka.wire.messages.ListPartitionReassignmentsMessages;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.wire.v1.ListReassignmentsRequest;
import io.tidemark.wire.v1.MovePartitionsRequest;
import io.tidemark.wire.v1.MovePartitionsResponse;
import io.tidemark.wire.v1.PlannedMove;
import io.tidemark.wire.v1.ReassignmentsResponse;
import io.tidemark.wire.v1.ReassignmentsResponse.Step;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** AlterPartitionReassignments, ListPartitionReassignments and DescribeLogDirs, which Kafka's tool uses together. */
final class ReassignmentsTest {
    private final AdminRig rig = new AdminRig();

    @BeforeEach
    void addTopic() {
        rig.topic("t", 3, Map.of());
    }

    @Test
    void shouldCancelForNullButRefuseAnEmptyTarget() {
        rig.decider = request -> results(ErrorCode.NONE, ErrorCode.NO_REASSIGNMENT_IN_PROGRESS);
        Request request = moves(
                new Partition(0, List.of(3)),
                new Partition(1, null),
                new Partition(2, List.of()),
                new Partition(-1, List.of(3)));

        Response response = rig.after(
                rig.start(AlterPartitionReassignmentsMessages.API, request),
                () -> rig.partition("t", 0, 3, List.of(3)));

        assertThat(((MovePartitionsRequest) rig.sent.get(0)).getTargetsList())
                .extracting(MovePartitionsRequest.Target::getReplicasList)
                .containsExactly(List.of(3), List.of());
        assertThat(errors(response))
                .containsExactly(
                        KafkaError.NONE,
                        KafkaError.NO_REASSIGNMENT_IN_PROGRESS,
                        KafkaError.INVALID_REPLICA_ASSIGNMENT,
                        KafkaError.UNKNOWN_TOPIC_OR_PARTITION);
    }

    @Test
    void shouldResendOnlyATargetWhoseEarlierMoveIsBeingCancelled() {
        rig.decider = request -> switch (rig.sent.size()) {
            case 1 -> results(ErrorCode.NONE, ErrorCode.REASSIGNMENT_IN_PROGRESS);
            case 2 -> results(ErrorCode.REASSIGNMENT_IN_PROGRESS);
            default -> AdminRequest.MOVE_PARTITIONS.error(ErrorCode.POLICY_VIOLATION, "a limit");
        };
        var exchange = rig.start(
                AlterPartitionReassignmentsMessages.API,
                moves(new Partition(0, List.of(1, 2)), new Partition(1, List.of(3))));

        rig.scheduler.advance(Duration.ofSeconds(1));

        assertThat(rig.sent)
                .extracting(sent -> ((MovePartitionsRequest) sent).getTargetsCount())
                .containsExactly(2, 1, 1);
        assertThat(errors(exchange.response())).containsExactly(KafkaError.NONE, KafkaError.POLICY_VIOLATION);
    }

    @Test
    void shouldRefuseOnlyTheTargetsThatChangeTheReplicationFactorIfAskedTo() {
        // Partition 0 is on its way from the brokers 1 and 2 to broker 3 alone.
        PartitionState atRest = rig.topics.get("t").partitions().get(0);
        Movement shrinking = new Movement(List.of(3), List.of(1, 2), 0, List.of());
        rig.topics.put("t", rig.topics.get("t").with(atRest.withAssignment(List.of(1, 2, 3), shrinking)));
        rig.decider = request -> results(ErrorCode.NONE, ErrorCode.NONE);
        List<Partition> targets =
                List.of(new Partition(0, List.of(3)), new Partition(1, List.of(3)), new Partition(2, List.of(1, 2)));

        Response response = rig.ask(
                AlterPartitionReassignmentsMessages.API, new Request(0, false, List.of(new Topic("t", targets))));

        assertThat(response.allowReplicationFactorChange()).isFalse();
        assertThat(errors(response))
                .containsExactly(KafkaError.NONE, KafkaError.INVALID_REPLICATION_FACTOR, KafkaError.NONE);
        assertThat(((MovePartitionsRequest) rig.sent.get(0)).getTargetsList())
                .extracting(target -> target.getPartition().getPartition())
                .containsExactly(0, 2);
    }

    @Test
    void shouldListTheOpenMovesThatAreAskedFor() {
        ReassignmentsResponse.Builder listed = ReassignmentsResponse.newBuilder();
        ReassignmentsResponse.Reassignment.Builder reassignment = listed.addReassignmentsBuilder();
        for (Step step : List.of(Step.STEP_QUEUED, Step.STEP_DELETING_OLD, Step.STEP_COPYING)) {
            PlannedMove.Builder move = PlannedMove.newBuilder()
                    .setPartition(new PartitionKey("t", reassignment.getMovesCount()).toWire())
                    .addAllOrigin(List.of(1, 2))
                    .addAllTarget(List.of(3, 2));
            reassignment.addMovesBuilder().setStep(step).setMove(move);
        }
        rig.decider = request -> listed.build();
        var topics = List.of(new ListPartitionReassignmentsMessages.Topic("t", List.of(0, 1)));

        var response = rig.ask(
                ListPartitionReassignmentsMessages.API, new ListPartitionReassignmentsMessages.Request(0, topics));

        assertThat(response.topics().get(0).partitions())
                .containsExactly(new ListPartitionReassignmentsMessages.PartitionResult(
                        0, List.of(3, 2, 1), List.of(3), List.of(1)));
    }

    // terraform-provider-kafka #157: a fourth replica that nothing explained looked like another replication factor.
    @Test
    void shouldListTheAutopilotsMovesOnlyOfNamedPartitions() {
        rig.decider = request -> ReassignmentsResponse.getDefaultInstance();
        var topics = List.of(new ListPartitionReassignmentsMessages.Topic("t", List.of(0)));

        rig.ask(ListPartitionReassignmentsMessages.API, new ListPartitionReassignmentsMessages.Request(0, topics));
        rig.ask(ListPartitionReassignmentsMessages.API, new ListPartitionReassignmentsMessages.Request(0, null));

        assertThat(rig.sent)
                .extracting(sent -> ((ListReassignmentsRequest) sent).getIncludeAutopilot())
                .containsExactly(true, false);
    }

    @Test
    void shouldDescribeEveryDirectoryWithTheAssignedReplicasThatAreAskedFor() {
        rig.held = new BrokerReplicas(
                1,
                List.of(
                        new BrokerReplicas.Directory("/a", 9, 8, false),
                        new BrokerReplicas.Directory("/b", 7, 6, false)),
                List.of(
                        replica(0, BrokerReplicas.Role.FOLLOWER),
                        replica(1, BrokerReplicas.Role.STRAY),
                        replica(2, BrokerReplicas.Role.LEADER)));
        var request =
                new DescribeLogDirsMessages.Request(List.of(new DescribeLogDirsMessages.Topic("t", List.of(0, 1))));
        var expected = new DescribeLogDirsMessages.TopicResult(
                "t", List.of(new DescribeLogDirsMessages.PartitionResult(0, 100, 0, false)));

        assertThat(rig.ask(DescribeLogDirsMessages.API, request).results())
                .containsExactly(
                        new DescribeLogDirsMessages.LogDirResult(KafkaError.NONE, "/a", List.of(expected), 9, 8),
                        new DescribeLogDirsMessages.LogDirResult(KafkaError.NONE, "/b", List.of(), 7, 6));
    }

    private static BrokerReplicas.Replica replica(int index, BrokerReplicas.Role role) {
        return new BrokerReplicas.Replica(new TopicPartition("t", index), "/a", role, 100, 100, 5, 4, false, List.of());
    }

    private static Request moves(Partition... partitions) {
        return new Request(0, true, List.of(new Topic("t", List.of(partitions))));
    }

    private static MovePartitionsResponse results(ErrorCode... errors) {
        MovePartitionsResponse.Builder response = MovePartitionsResponse.newBuilder();
        Stream.of(errors).forEach(error -> response.addResultsBuilder().setError(ErrorCodes.toWire(error)));
        return response.build();
    }

    private static Stream<KafkaError> errors(Response response) {
        return response.responses().get(0).partitions().stream().map(PartitionResult::errorCode);
    }
}
