package io.tidemark.sim.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.core.config.TruncationMode;
import io.tidemark.model.Member;
import io.tidemark.model.MirrorState;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.replication.partition.PartitionView.Role;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.excuse.Excuses;
import java.util.List;
import java.util.UUID;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

final class MarksInOrderTest {
    private final CheckRig rig = new CheckRig();
    private final PartitionState state = CheckRig.state(1, 3, 0, 1, 2, 3);
    private final Excuses excuses = new Excuses();
    private final MarksInOrder invariant = new MarksInOrder(TruncationMode.LEADER_EPOCH, excuses);

    @BeforeEach
    void allHaveTwo() {
        rig.record(state);
        rig.allHave(state, "m0");
        rig.check(invariant);
        rig.replica(1).append(3, "m1").shows(state, Role.LEADER, 2);
        rig.replica(2).append(3, "m1").shows(state, Role.FOLLOWER, 1);
        rig.check(invariant);
    }

    private void refuses(String text) {
        assertThatThrownBy(() -> rig.check(invariant))
                .isInstanceOf(Violation.class)
                .hasMessageContaining(text);
    }

    // I17
    // Fails if: MarksInOrder.checkOrder looks at one side alone
    @Test
    void shouldFindAHighWatermarkBeyondTheLog() {
        rig.replica(2).shows(state, Role.FOLLOWER, 3);

        refuses("I17: broker 2 has high watermark 3 outside its log from 0 to 2");
    }

    // I17, I18
    // Fails if: MarksInOrder.checkOrder looks at one side alone
    @Test
    void shouldFindALogThatStartsAboveItsHighWatermark() {
        rig.replica(2).start = 2;
        rig.replica(2).append(3, "m2");

        refuses("I17: broker 2 has high watermark 1 outside its log from 2 to 3");
    }

    // I17
    // Fails if: MarksInOrder.checkFall compares nothing
    @Test
    void shouldFindAHighWatermarkThatFallsThoughNothingWasCut() {
        rig.replica(2).shows(state, Role.FOLLOWER, 0);

        refuses("I17: broker 2 lowered its high watermark from 1 to 0 and cut nothing");
    }

    // Fails if: MarksInOrder.isAtResetOffset ignores the log start
    @Test
    void shouldAcceptAFallToTheLogStartInAResetBelowIt() {
        fallInResetToZero(1);

        assertThatCode(() -> rig.check(invariant)).doesNotThrowAnyException();
    }

    // Fails if: MarksInOrder.isAtResetOffset accepts any high watermark
    @Test
    void shouldFindAnyOtherFallInAReset() {
        fallInResetToZero(2);

        refuses("I17: broker 2 lowered its high watermark from 3 to 2 and cut nothing");
    }

    /** Replica 2 has committed offsets 1 and 2, and keeps them. */
    private void fallInResetToZero(long highWatermark) {
        rig.replica(2).start = 1;
        rig.replica(2).append(3, "m2").shows(state, Role.FOLLOWER, 3);
        rig.check(invariant);
        PartitionState resetting = state.withMirror(
                new MirrorState(MirrorState.Mode.RESETTING, "source", new UUID(0, 0), 0, 0, -1, 0, -1, ""));
        rig.replica(2).shows(resetting, Role.NONE, highWatermark);
    }

    // I1
    // Fails if: MarksInOrder.checkCuts accepts any number of cuts
    @Test
    void shouldFindACutBelowTheHighWatermark() {
        rig.replica(2).cuts = 1;
        rig.replica(2).cutTo(0).shows(state, Role.FOLLOWER, 0);

        refuses("I1: broker 2 cut its log below its high watermark after clean elections");
    }

    // I1: what the tripwire allows
    // Fails if: MarksInOrder.afterEvent does not ask how leaders were elected
    @Test
    void shouldAcceptACutBelowTheHighWatermarkAfterARecoveryElection() {
        for (int id = 1; id <= 3; id++) {
            rig.accountable.get(CheckRig.PARTITION).destroyed(id, batch -> true);
        }
        cutAfterRecoveryElection();

        assertThatCode(() -> rig.check(invariant)).doesNotThrowAnyException();
    }

    @Test
    void shouldFindSuchACutIfNoRecordWasLost() {
        cutAfterRecoveryElection();

        refuses("I1: broker 2 cut its log below its high watermark");
    }

    private void cutAfterRecoveryElection() {
        for (int id = 1; id <= 3; id++) {
            rig.life(id, 2);
        }
        rig.record(CheckRig.state(-1, 4, 1, 1));
        PartitionState plain = CheckRig.state(1, 5, 2, 1);
        PartitionState recovered = new PartitionState(
                plain.topicId(),
                plain.partition(),
                1,
                5,
                2,
                plain.replicas(),
                List.of(new Member(1, 2)),
                plain.eligible(),
                2,
                1,
                Movement.NONE);
        rig.record(recovered);
        rig.replica(2).cuts = 1;
        rig.replica(2).cutTo(0).shows(recovered, Role.FOLLOWER, 0);
    }

    @Test
    void shouldExcuseOneRestartOfATornLog() {
        tear();
        restartAt(1, 1);
        rig.check(invariant);
        rig.replica(2).append(3, "m1");
        rig.check(invariant);
        assertThat(excuses.used()).containsExactly(Excuse.TORN_BELOW_START);

        restartAt(0, 2);

        refuses("I1: broker 2 cut its log");
    }

    // Fails if: ReplicaMirror.followTear ignores the log start
    @Test
    void shouldExcuseALaterProcessOnlyWhileTheLogIsStillTorn() {
        tear();
        rig.restartProcesses();
        restartAt(1, 1);
        rig.check(invariant);

        rig.restartProcesses();
        restartAt(0, 1);

        refuses("I1: broker 2 cut its log");
    }

    // Fails if: ReplicaMirror.followTear ignores the high watermark
    @Test
    void shouldNotExcuseATornLogOnceItHasACommittedRecord() {
        tear();
        rig.replica(1).append(3, "m2").shows(state, Role.LEADER, 3);
        rig.replica(2).append(3, "m2").shows(state, Role.FOLLOWER, 3);
        rig.check(invariant);

        restartAt(1, 1);

        refuses("I1: broker 2 cut its log");
        assertThat(excuses.used()).isEmpty();
    }

    /** Replica 2 is empty at offset 2, and its last epoch is older than that of the batch before. */
    private void tear() {
        rig.replica(2).start = 2;
        rig.replica(2).cutTo(0).append(2, "m0", "m1").shows(state, Role.FOLLOWER, 2);
        rig.check(invariant);
        rig.mirror(2).recoveredUpTo(Marks.batch(1, 3, "m1"));
    }

    private void restartAt(long offset, long cutsOfProcess) {
        rig.replica(2).start = offset;
        rig.replica(2).cuts = cutsOfProcess;
        rig.replica(2).cutTo(offset).shows(state, Role.FOLLOWER, offset);
    }

    // I1
    // Fails if: MarksInOrder takes no notice of the truncation mode
    @Test
    void shouldAcceptCutsInTheModeThatIsKnownForThem() {
        rig.replica(2).cuts = 1;
        rig.replica(2).cutTo(0).shows(state, Role.FOLLOWER, 0);

        assertThatCode(() -> rig.check(new MarksInOrder(TruncationMode.HIGH_WATERMARK, excuses)))
                .doesNotThrowAnyException();
    }

    // I5, I10
    // Fails if: MarksInOrder.checkEpochs compares nothing with the leader epoch
    @Test
    void shouldFindABatchOfAGreaterEpochThanTheReplicas() {
        rig.replica(2).append(4, "early");

        refuses("I10: broker 2 has a batch of epoch 4 in leader epoch 3");
    }

    // I5
    // Fails if: MarksInOrder.checkEpochs compares no batches
    @Test
    void shouldFindEpochsThatFall() {
        rig.replica(2).append(2, "late");

        refuses("I5: broker 2 has a batch of epoch 2 behind one of a greater epoch");
    }
}
