package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.PARTITION;
import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.ClusterFixture.TOPIC_ID;
import static io.tidemark.coordination.cluster.MoveFixture.ids;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.DailyWindow;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.State;
import io.tidemark.model.ReassignmentStatus.Step;
import io.tidemark.model.StopObstacle;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Whole reassignments: acceptance, batches, what operators do to them, failover and history. */
class ReassignmentsTest {
    private final MoveFixture moves = new MoveFixture(2, 2);

    private static void startThree(MoveFixture moves, int batchSize) {
        moves.start("r", batchSize, moves.move(0, "45"), moves.move(1, "15"), moves.move(2, "12"));
    }

    private Answer startCapped(int movesPerBroker, PartitionMove... planned) {
        ReassignmentSpec spec =
                new ReassignmentSpec("r", "ann", 0, 10, movesPerBroker, DailyWindow.ALWAYS, List.of(planned));
        return moves.ask(new ClusterEvent.ReassignmentRequested(TOKEN, spec, 0, Effect.APPLIED));
    }

    private void assertRefused(ErrorCode error, Supplier<Answer> request) {
        int before = moves.cluster.writeCount();
        assertThat(request.get())
                .isInstanceOfSatisfying(
                        Answer.Refused.class,
                        refused -> assertThat(refused.error()).isEqualTo(error));
        assertThat(moves.cluster.writeCount()).isEqualTo(before);
    }

    private void assertRefusedBesideAGoodMove(ErrorCode error, PartitionMove bad) {
        assertRefused(error, () -> moves.start("new", 1, moves.move(1, "1"), bad));
    }

    @Test
    void oneBadMoveRefusesAll() {
        moves.cluster.lose(5);
        for (String target : List.of("-", "33", "15", "19")) {
            assertRefusedBesideAGoodMove(ErrorCode.INVALID_REPLICA_ASSIGNMENT, moves.move(0, target));
        }
        assertRefusedBesideAGoodMove(ErrorCode.INVALID_REQUEST, moves.move(1, "2"));
        assertRefusedBesideAGoodMove(
                ErrorCode.INVALID_UPDATE_VERSION, new PartitionMove(TOPIC_ID, PARTITION, 1, ids("12"), ids("3")));
        assertRefusedBesideAGoodMove(
                ErrorCode.INVALID_UPDATE_VERSION, new PartitionMove(TOPIC_ID, PARTITION, 0, ids("21"), ids("3")));
        assertRefusedBesideAGoodMove(
                ErrorCode.INVALID_UPDATE_VERSION,
                new PartitionMove(new TopicId(1, 1), PARTITION, 0, ids("12"), ids("3")));
        assertRefusedBesideAGoodMove(
                ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                new PartitionMove(TOPIC_ID, new TopicPartition("t", 9), 0, ids("12"), ids("3")));
        moves.start("34");
        assertRefusedBesideAGoodMove(ErrorCode.REASSIGNMENT_IN_PROGRESS, moves.move(0, "3"));
    }

    @Test
    void malformedRequestsAreRefused() {
        assertRefused(ErrorCode.INVALID_REQUEST, () -> moves.start("a/b", 1, moves.move(0, "3")));
        assertRefused(ErrorCode.INVALID_REQUEST, () -> moves.start("r", 0, moves.move(0, "3")));
        assertRefused(ErrorCode.INVALID_REQUEST, () -> moves.start("r", 1));
        assertRefused(ErrorCode.UNKNOWN_REASSIGNMENT, () -> moves.alter(new ReassignmentAction.Pause()));
        moves.start("3");
        assertRefused(ErrorCode.INVALID_REQUEST, () -> moves.start("r", 1, moves.move(1, "3")));
        assertRefused(ErrorCode.INVALID_REQUEST, () -> moves.alter(new ReassignmentAction.Throttle(-1)));
        moves.finish(0);
        assertRefused(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, () -> moves.alter(new ReassignmentAction.Cancel()));
        assertRefused(ErrorCode.NO_REASSIGNMENT_IN_PROGRESS, () -> moves.alter(new ReassignmentAction.Resume()));
    }

    @Test
    void repetitionsAndDryRunsWriteNothing() {
        PartitionMove move = moves.move(0, "34");
        moves.start("r", 1, move);
        int before = moves.cluster.writeCount();
        ReassignmentSpec other = new ReassignmentSpec("other", "", 0, 1, List.of(moves.move(1, "1")));

        assertThat(List.of(
                        moves.start("r", 1, move),
                        moves.alter(new ReassignmentAction.Resume()),
                        moves.ask(new ClusterEvent.ReassignmentRequested(TOKEN, other, 0, Effect.SAID)),
                        moves.ask(new ClusterEvent.ReassignmentAltered(
                                TOKEN, "r", new ReassignmentAction.Cancel(), Effect.SAID))))
                .hasOnlyElementsOfType(Answer.Reassignments.class);
        assertThat(moves.cluster.writeCount()).isEqualTo(before);
    }

    @Test
    void aMoveKeepsItsPlaceInTheBatchUntilItsOldCopiesAreGone() {
        startThree(moves, 2);
        moves.inSync(0, ids("1245"));
        assertThat(moves.steps()).containsExactly(Step.DELETING_OLD, Step.COPYING, Step.QUEUED);

        moves.delete(0);
        assertThat(moves.steps()).containsExactly(Step.DONE, Step.COPYING, Step.COPYING);
    }

    @Test
    void aMoveToABrokerAtItsCapWaitsAndIsPassed() {
        startCapped(1, moves.move(0, "15"), moves.move(1, "25"), moves.move(2, "32"));
        moves.alter(new ReassignmentAction.Throttle(5));
        assertThat(moves.steps()).containsExactly(Step.COPYING, Step.QUEUED, Step.COPYING);

        moves.finish(0);
        // Broker 2, which is to send, still receives.
        assertThat(moves.steps()).containsExactly(Step.DONE, Step.QUEUED, Step.COPYING);

        moves.finish(2);
        assertThat(moves.steps()).containsExactly(Step.DONE, Step.COPYING, Step.DONE);
    }

    @Test
    void movesThatWaitForTheBrokerOfABlockedOneBlockTheWhole() {
        startCapped(1, moves.move(0, "15"), moves.move(1, "21"));
        moves.cluster.lose(5);

        assertThat(moves.steps()).containsExactly(Step.BLOCKED, Step.QUEUED);
        assertThat(moves.status().state()).isEqualTo(State.BLOCKED);
    }

    @Test
    void aTargetInSyncIsShownUntilTheWriteThatEndsItsMove() {
        moves.start("r", 2, moves.move(0, "15"), moves.move(1, "52"));
        moves.propose(0, moves.partition(0).replicas());
        moves.propose(1, moves.partition(1).replicas());

        assertThat(moves.steps()).containsExactly(Step.IN_SYNC, Step.SWITCHING_LEADER);
    }

    // Fails if: StopCheck overlooks the step, takes in-sync for it, or counts partitions that the broker has no replica
    // of
    @Test
    void aSwitchOfTheLeaderForbidsStoppingItsReplicasUntilItIsMade() {
        moves.start("r", 2, moves.move(0, "15"), moves.move(1, "52"));
        assertThat(switchesAgainstStopOf(5)).isEmpty();

        moves.propose(0, moves.partition(0).replicas());
        moves.propose(1, moves.partition(1).replicas());
        for (int brokerId : List.of(2, 3, 5)) {
            assertThat(switchesAgainstStopOf(brokerId)).containsExactly("t/1");
        }
        assertThat(switchesAgainstStopOf(1)).isEmpty();

        moves.cluster.on(new ClusterEvent.ReassignmentsDue(0));
        assertThat(switchesAgainstStopOf(5)).isEmpty();
    }

    private List<String> switchesAgainstStopOf(int brokerId) {
        Decision decision = moves.cluster.on(new ClusterEvent.StopAsked(TOKEN, List.of(brokerId)));
        return ((Answer.StopObstacles) ClusterFixture.answer(decision))
                .obstacles().stream()
                        .filter(each -> each.kind() == StopObstacle.Kind.SWITCHING_LEADER)
                        .map(StopObstacle::subject)
                        .toList();
    }

    @Test
    void aNegativeCapIsRefused() {
        assertRefused(ErrorCode.INVALID_REQUEST, () -> startCapped(-1, moves.move(0, "15")));
    }

    @Test
    void aPauseBeginsNothingAndAMoveThatCannotBeginIsPassed() {
        startThree(moves, 1);
        moves.alter(new ReassignmentAction.Pause());
        moves.finish(0);
        assertThat(moves.steps()).containsExactly(Step.DONE, Step.QUEUED, Step.QUEUED);

        moves.cluster.lose(5);
        moves.alter(new ReassignmentAction.Resume());
        assertThat(moves.steps()).containsExactly(Step.DONE, Step.BLOCKED, Step.COPYING);
        assertThat(moves.status().state()).isEqualTo(State.RUNNING);
    }

    @Test
    void aDrainedBrokerGetsNoNewCopy() {
        moves.start("r", 1, moves.move(0, "13"), moves.move(1, "25"));
        moves.ask(new ClusterEvent.BrokerAltered(TOKEN, 5, BrokerAction.DRAIN, Effect.APPLIED));
        moves.finish(0);
        assertThat(moves.status().moves().get(1).reason()).isEqualTo("target broker 5 is drained");
        assertRefused(ErrorCode.INVALID_REPLICA_ASSIGNMENT, () -> moves.start("new", 1, moves.move(2, "35")));

        moves.ask(new ClusterEvent.BrokerAltered(TOKEN, 5, BrokerAction.UNDRAIN, Effect.APPLIED));
        assertThat(moves.steps()).containsExactly(Step.DONE, Step.COPYING);
    }

    @Test
    void theTargetOfAQueuedMoveCannotBeRemoved() {
        moves.start("r", 1, moves.move(0, "13"), moves.move(1, "25"));
        moves.cluster.lose(5);
        ClusterEvent.Request remove = new ClusterEvent.BrokerAltered(TOKEN, 5, BrokerAction.REMOVE, Effect.APPLIED);
        assertRefused(ErrorCode.POLICY_VIOLATION, () -> moves.ask(remove));

        moves.alter(new ReassignmentAction.Cancel());
        assertThat(moves.ask(remove)).isInstanceOf(Answer.Brokers.class);
    }

    @Test
    void throttleAndHardPauseReachThePartitionAndEndWithTheMove() {
        moves.start("34");
        moves.alter(new ReassignmentAction.HardPause());
        moves.alter(new ReassignmentAction.Throttle(7));
        assertThat(moves.partition(0).isPaused(3)).isTrue();

        moves.alter(new ReassignmentAction.Resume());
        assertThat(moves.partition(0).movement().bytesPerSecond()).isEqualTo(7);

        moves.alter(new ReassignmentAction.Cancel());
        moves.delete(0);
        assertThat(moves.partition(0).movement()).isEqualTo(Movement.NONE);
        assertThat(moves.status().throttleBytesPerSecond()).isZero();
    }

    @Test
    void aCancelledMoveFreesItsPartitionForAnotherReassignment() {
        startThree(moves, 1);
        moves.alter(new ReassignmentAction.CancelMove(PARTITION));
        moves.delete(0);
        moves.start("other", 1, moves.move(0, "13"));
        moves.finish(0);

        assertThat(moves.partition(0).replicas()).containsExactly(1, 3);
        assertThat(moves.steps()).containsExactly(Step.CANCELLED, Step.COPYING, Step.QUEUED);
    }

    // Scenario 48. Fails if: MoveSteps waits for a partition that is gone.
    @Test
    void theDeletionOfATopicCancelsItsMoves() {
        startThree(moves, 1);
        moves.settle(moves.cluster.on(new ClusterEvent.TopicDeletionRequested(TOKEN, "t")));

        assertThat(moves.status().state()).isEqualTo(State.CANCELLED);
        assertThat(moves.status().moves())
                .extracting(ReassignmentStatus.Move::reason)
                .containsOnly("its topic was deleted");
    }

    // I21, scenario 44. Fails if: ClusterMachine does not schedule reassignments at the start of a term.
    @ParameterizedTest
    @CsvSource({"COMPLETED, 45, 15, 12", "CANCELLED, 12, 23, 34"})
    void aNewControllerGoesOnAfterEveryPrefixOfTheWrites(State end, String first, String second, String third) {
        int accepted = moves.cluster.writeCount() + 1;
        startThree(moves, 2);
        drive(moves, end);
        for (int prefix = accepted; prefix <= moves.cluster.writeCount(); prefix++) {
            MoveFixture again = new MoveFixture(2, 2);
            startThree(again, 2);
            drive(again, end);

            again.cluster.failOverAfter(prefix);
            again.settle(again.cluster.brokersChanged());
            drive(again, end);

            assertThat(again.status().state()).as("after %d writes", prefix).isEqualTo(end);
            List<PartitionState> all = Stream.of(0, 1, 2).map(again::partition).toList();
            assertThat(all)
                    .extracting(PartitionState::replicas)
                    .isEqualTo(List.of(ids(first), ids(second), ids(third)));
            assertThat(all).extracting(PartitionState::movement).containsOnly(Movement.NONE);
        }
    }

    private static void drive(MoveFixture moves, State end) {
        if (end == State.CANCELLED) {
            moves.alter(new ReassignmentAction.Cancel());
        }
        for (int number = 0; number < 3; number++) {
            if (moves.partition(number).movement().isUnderWay()) {
                moves.finish(number);
            } else {
                moves.delete(number);
            }
        }
    }

    @Test
    void thoseThatEndedLastAreRemembered() {
        moves.start("34");
        for (int number = 0; number < ReassignmentProgress.HISTORY; number++) {
            moves.start("quick-" + number, 1, moves.move(1, "23"));
        }
        moves.finish(0);

        assertThat(moves.cluster.state().reassignments())
                .hasSize(ReassignmentProgress.HISTORY)
                .containsKey("r")
                .doesNotContainKey("quick-0");
    }

    private void startWithin(String window) {
        ReassignmentSpec spec =
                new ReassignmentSpec("r", "ann", 7, 1, 0, DailyWindow.parse(window), List.of(moves.move(0, "13")));
        moves.ask(new ClusterEvent.ReassignmentRequested(TOKEN, spec, 0, Effect.APPLIED));
    }

    @ParameterizedTest
    @CsvSource({"22:00-06:00, 22, 8", "01:00-03:00, 1, 2"})
    void copiesAreMadeOnlyWithinTheWindowUnderAnyController(String window, int opensHour, int hours) {
        moves.pass(Duration.ofHours(opensHour).minusMillis(1));
        startWithin(window);
        moves.alter(new ReassignmentAction.Resume());
        assertThat(moves.status().state()).isEqualTo(State.WAITING);
        assertThat(moves.steps()).containsExactly(Step.QUEUED);

        moves.pass(Duration.ofMillis(1));
        assertThat(moves.steps()).containsExactly(Step.COPYING);
        moves.pass(Duration.ofHours(hours).minusMillis(1));
        assertThat(moves.partition(0).movement().bytesPerSecond()).isEqualTo(7);
        moves.pass(Duration.ofMillis(1));
        assertThat(moves.partition(0).isPaused(3)).isTrue();

        moves.failOver();
        moves.pass(Duration.ofHours(24 - hours));
        assertThat(moves.partition(0).movement().bytesPerSecond()).isEqualTo(7);
    }

    @Test
    void aWindowEndsNoPauseAndDelaysNoCancel() {
        startWithin("00:00-01:00");
        moves.alter(new ReassignmentAction.Pause());
        moves.pass(Duration.ofHours(24));
        assertThat(moves.partition(0).isPaused(3)).isTrue();

        moves.pass(Duration.ofHours(1));
        moves.alter(new ReassignmentAction.Resume());
        assertThat(moves.partition(0).isPaused(3)).isTrue();
        moves.alter(new ReassignmentAction.Cancel());
        moves.delete(0);
        assertThat(moves.status().state()).isEqualTo(State.CANCELLED);
    }

    @Test
    void theTimeSinceWhichAMoveIsBlockedOutlivesTheController() {
        moves.start("r", 1, moves.move(0, "13"), moves.move(1, "25"));
        moves.pass(Duration.ofSeconds(5));
        moves.settle(moves.cluster.lose(5));
        moves.pass(Duration.ofMinutes(4));
        moves.failOver();
        assertThat(moves.status().blockedSinceMs()).isEqualTo(5_000);

        moves.settle(moves.cluster.restart(5));
        assertThat(moves.status().blockedSinceMs()).isZero();
    }

    @Test
    void aLowerMinIsrEndsACancelThatWaitsForDeadBrokers() {
        moves.start("34");
        moves.inSync(0, ids("123"));
        List.of(2, 4).forEach(moves.cluster::lose);
        moves.alter(new ReassignmentAction.Cancel());
        assertThat(moves.steps()).containsExactly(Step.BLOCKED);

        moves.ask(
                new ClusterEvent.TopicConfigsRequested(TOKEN, "t", new TreeMap<>(Map.of("min.insync.replicas", "1"))));
        moves.delete(0);
        assertThat(moves.status().state()).isEqualTo(State.CANCELLED);
    }
}
