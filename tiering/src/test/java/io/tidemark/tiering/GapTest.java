package io.tidemark.tiering;

import static io.tidemark.tiering.TierRig.state;
import static io.tidemark.tiering.TierRig.values;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TierState;
import io.tidemark.tiering.TierRig.Broker;
import io.tidemark.tiering.TierStatus.State;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A leader whose log starts above the tier end goes on if it has deleted the records in between. */
final class GapTest {
    private final TierRig rig = new TierRig();
    private final Broker one = rig.new Broker(1);
    private final Broker two = rig.new Broker(2);

    @AfterEach
    void close() {
        rig.close();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void shouldFinishAnInterruptedTrim(int nextLeader) {
        tierTenAndFail();
        one.produce(20);
        two.copy(one, 30);
        one.partition.deleteRecords(25);
        two.copy(one, 30);
        Broker next = nextLeader == 1 ? one : two;
        next.log().recordStartOffset();

        restart(next, state(nextLeader, 1, -1, nextLeader));

        assertOpen(next, 25, 30);
    }

    @Test
    void shouldKeepAMirrorsRestartThatZooKeeperHasForgotten() {
        tierTenAndFail();
        one.become(state(1, 1, -1, 1)
                .withMirror(new MirrorState(MirrorState.Mode.COPYING, "old", new UUID(1, 1), 50, -1, -1, 0, -1, "")));

        restart(one, state(1, 2, 2, 1));
        one.produce(5);
        rig.settle();

        assertOpen(one, 50, 55);
    }

    @Test
    void shouldStartANewTierAtTheLogOfItsNextLeader() {
        Stream.of(one, two).forEach(each -> each.become(state(1, 0, -1, 1).withTier(TierState.NONE)));
        one.produce(10);
        two.copy(one, 10);
        one.become(state(1, 1, -1, 1));
        rig.settle();
        assertOpen(one, 0, 10);
        one.failing = call -> true;
        // Stands for a backlog that the first uploads have not reached, and for a retention that differed.
        two.become(state(1, 1, -1, 1).withTier(TierState.NONE));
        one.produce(20);
        two.copy(one, 30);
        two.log().advanceStartOffset(25);

        two.become(state(2, 2, -1, 2));
        rig.settle();

        assertOpen(two, 25, 30);
    }

    // A restore of ZooKeeper has forgotten the tier, and the local retention has passed its end.
    @Test
    void shouldKeepTheHistoryOfATopicThatIsAttachedAgainUntilATrim() {
        tierTenAndFail();
        one.become(state(1, 1, -1, 1).withTier(TierState.NONE));
        one.produce(20);
        one.log().advanceStartOffset(25);
        one.failing = call -> false;

        one.become(state(1, 2, -1, 1).withTier(new TierState(2, 2)));
        rig.settle();

        assertThat(one.status().state()).isEqualTo(State.STUCK);
        assertThat(one.status().reason()).endsWith("trim the partition to offset 25");
        assertThat(rig.head().startOffset()).isZero();

        one.partition.deleteRecords(25);
        rig.settle();
        assertOpen(one, 25, 30);
    }

    @Test
    void shouldNotTakeEvictedRecordsAboveATrimForDeletedOnes() {
        tierTenAndFail();
        Map<String, byte[]> earlier = new TreeMap<>(rig.bucket.objects());
        one.produce(20);
        one.partition.deleteRecords(15);
        one.failing = call -> false;
        rig.settle();
        one.evict();
        rig.bucket.objects().clear();
        rig.bucket.objects().putAll(earlier);

        restart(one, state(1, 1, -1, 1));

        assertThat(one.status().state()).isEqualTo(State.STUCK);
        assertThat(one.status().reason()).endsWith("trim the partition to offset 30");
    }

    // A replica also enters a generation like this after a release that stores no bound has evicted in it.
    @Test
    void shouldNotExplainALossWithAStartThatTheTierHasPassed() {
        Stream.of(one, two).forEach(each -> each.become(state(1, 0, -1, 1).withTier(TierState.NONE)));
        one.produce(10);
        two.copy(one, 10);
        one.become(state(1, 1, -1, 1));
        rig.settle();
        Map<String, byte[]> earlier = new TreeMap<>(rig.bucket.objects());
        two.become(state(1, 1, -1, 1).withTier(TierState.NONE));
        one.produce(20);
        two.copy(one, 30);
        two.log().advanceStartOffset(25);
        Stream.of(one, two).forEach(each -> each.become(state(1, 2, -1, 1)));
        two.log().recordStartOffset();
        rig.settle();
        two.copy(one, 30);
        two.log().recordStartOffset();

        one.failing = call -> true;
        rig.bucket.objects().clear();
        rig.bucket.objects().putAll(earlier);
        restart(two, state(2, 3, -1, 2));

        assertThat(two.status().state()).isEqualTo(State.STUCK);
        assertThat(rig.head().startOffset()).isZero();
    }

    private void tierTenAndFail() {
        Stream.of(one, two).forEach(each -> each.become(state(1, 0, -1, 1)));
        one.produce(10);
        two.copy(one, 10);
        rig.settle();
        one.failing = call -> true;
    }

    private void restart(Broker broker, PartitionState state) {
        broker.disk.processCrash();
        broker.failing = call -> false;
        broker.start();
        broker.become(state);
        rig.settle();
    }

    private void assertOpen(Broker leader, int start, int end) {
        assertThat(leader.status().state()).isEqualTo(State.OPEN);
        assertThat(rig.head().startOffset()).isEqualTo(start);
        assertThat(rig.head().endOffset()).isEqualTo(end);
        assertThat(leader.consume(start)).isEqualTo(values(start, end));
    }
}
