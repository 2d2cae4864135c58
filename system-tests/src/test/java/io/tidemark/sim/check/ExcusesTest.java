package io.tidemark.sim.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.core.config.TruncationMode;
import io.tidemark.model.PartitionState;
import io.tidemark.replication.partition.PartitionView.Role;
import io.tidemark.sim.excuse.Excuses;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a replica may lack because of a damage or of a cleaning for a lost record, and what it still may not. */
final class ExcusesTest {
    private static final PartitionState STATE = CheckRig.state(1, 0, 0, 1);
    private static final BatchMark OLD = Marks.keyed(0, 0, "k", "old");
    private static final BatchMark OTHER = Marks.keyed(1, 0, "l", "other");
    private static final BatchMark NEW = Marks.keyed(2, 0, "k", "new");
    private static final BatchMark LAST = Marks.keyed(3, 0, "m", "last");

    private final FakeReplica replica = new FakeReplica();

    // Fails if: OwedRecords.stillOwed answers the whole batch, or ignores keys
    @Test
    void shouldExcuseOnlyOlderValuesOfALostKey() {
        Accountable committed = committed(Cleanup.COMPACT, OLD, OTHER, NEW, LAST);
        ReplicaMirror mirror = mirror(Cleanup.COMPACT, LAST);
        assertThat(new HeldBatches().firstMissing(mirror, committed, 0)).contains(OLD);

        committed.destroyed(1, NEW::equals);

        assertThat(new HeldBatches().firstMissing(mirror, committed, 0)).contains(OTHER);
    }

    // Fails if: OwedRecords.stillOwed does not ask whether the log is compacted
    @Test
    void shouldOweOlderValuesWhereNothingIsCompacted() {
        Accountable committed = committed(Cleanup.DELETE, OLD, NEW);

        committed.destroyed(1, NEW::equals);

        assertThat(committed.records().stillOwed(0)).isEqualTo(OLD);
    }

    // Fails if: OwedRecords.stillOwed does not compare offsets
    @Test
    void shouldOweAValueAboveTheLostOne() {
        Accountable committed = committed(Cleanup.COMPACT, NEW, OLD);

        committed.destroyed(1, OLD::equals);

        assertThat(committed.records().stillOwed(0)).isEqualTo(NEW);
    }

    // Fails if: ReplicaMirror.isUnreadable drops one of its conditions
    @Test
    void shouldExcuseOnlyWhatCannotBeReadBetweenADamageAndTheEnd() {
        ReplicaMirror mirror = mirror(Cleanup.DELETE, NEW);
        assertThat(mirror.holds(OTHER)).isFalse();

        mirror.damaged(1);

        assertThat(mirror.holds(OTHER)).isTrue();
        assertThat(mirror.holds(1, "other")).isTrue();
        assertThat(mirror.holds(OLD)).as("in front of the damage").isFalse();
        assertThat(mirror.holds(2, "else")).as("readable and different").isFalse();
        assertThat(mirror.holds(LAST)).as("behind the end").isFalse();
    }

    // Fails if: ReplicaMirror.follow remembers a damage that was cut off
    @Test
    void shouldExcuseNothingOnceTheDamageIsCutOff() {
        ReplicaMirror mirror = mirror(Cleanup.DELETE, OLD, OTHER);
        mirror.damaged(1);

        mirror.follow(replica.cutTo(1), 1);
        mirror.follow(replica.append(NEW), 1);

        assertThat(mirror.holds(OTHER)).isFalse();
    }

    // Fails if: ReplicaMirror.holdsOrSupersedes ignores the damage, or asks for nothing else
    @Test
    void shouldLetAnUnreadableRecordSupersedeAMissingOneOnly() {
        ReplicaMirror mirror = mirror(Cleanup.COMPACT, OTHER, LAST);
        assertThat(mirror.holds(OLD)).isFalse();

        mirror.damaged(2);

        assertThat(mirror.holds(OLD)).isTrue();
        assertThat(mirror.holds(Marks.keyed(1, 0, "l", "else"))).isFalse();
        assertThat(mirror.holds(Marks.keyed(4, 0, "k", "behind the end"))).isFalse();
    }

    // Fails if: MarksInOrder.checkCuts does not ask whether this replica was damaged
    @Test
    void shouldLetOnlyTheDamagedReplicaCutBelowItsHighWatermark() {
        CheckRig rig = new CheckRig();
        MarksInOrder invariant = new MarksInOrder(TruncationMode.LEADER_EPOCH, new Excuses());
        rig.allHave(rig.record(STATE), "a");
        rig.check(invariant);
        rig.mirror(2).damaged(0);

        rig.replica(2).cutTo(0).shows(STATE, Role.FOLLOWER, 0).cuts = 1;
        rig.replica(3).cutTo(0).shows(STATE, Role.FOLLOWER, 0).cuts = 1;

        assertThatThrownBy(() -> rig.check(invariant)).hasMessageContaining("broker 3 cut its log");
    }

    private static Accountable committed(Cleanup cleanup, BatchMark... batches) {
        Accountable committed = new Accountable(cleanup, (broker, batch, epoch) -> false);
        List.of(batches).forEach(batch -> committed.committed(batch, STATE));
        return committed;
    }

    private ReplicaMirror mirror(Cleanup cleanup, BatchMark... batches) {
        List.of(batches).forEach(replica::append);
        ReplicaMirror mirror = new ReplicaMirror(CheckRig.PARTITION, 2, cleanup);
        mirror.follow(replica, 1);
        return mirror;
    }
}
