package io.tidemark.server.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.groups.share.ShareState.EpochStart;
import io.tidemark.server.share.LeaderRig.Worker;
import org.junit.jupiter.api.Test;

/** Records that the log no longer has must not hold up those that it has. */
final class RemovedRecordsTest {
    private final LeaderRig rig = new LeaderRig();
    private final Worker ann = rig.worker("ann");

    /** nats-server's issue 2083. */
    @Test
    void shouldGoOnWhenRetentionTakesTheDelayedRecordsThatFillTheLimit() {
        rig.first.append(21, 100);
        ann.fetch(2_000);
        ann.acknowledge(new Acknowledgement(0, 1_999, Acknowledgement.Type.RELEASE, 3_600_000));

        rig.first.start = 2_000;
        rig.pass(LedQueue.TICK_MS);

        assertThat(ann.fetch(5).text()).isEqualTo("p0 2000-2004x1");
    }

    /** Without that epoch, a later leader with a lower log start takes the jump for a truncation. */
    @Test
    void shouldPassRemovedRecordsOnlyOnceTheEpochAfterThemIsCommitted() {
        rig.first.append(4, 5);
        ann.fetch(5);
        rig.first.start = 20;
        rig.first.epochAtStart = 1;
        rig.first.hasUncommitted = true;
        LeaderRig.Reply waiting = ann.fetch(5, new Acknowledgement(0, 4, Acknowledgement.Type.ACCEPT));
        assertThat(rig.first.reads).hasValue(2);

        rig.first.hasUncommitted = false;
        rig.first.append(1, 5);

        assertThat(waiting.text()).isEqualTo("p0 20-24x1");
        assertThat(rig.first.stored.epochs()).containsExactly(new EpochStart(0, 0), new EpochStart(1, 5));
    }

    /** KAFKA-17351. */
    @Test
    void shouldSpendNoFetchOnOffsetsThatCompactionHasEmptied() {
        rig.first.append(2, 1_000);
        ann.fetch(10);
        ann.acknowledge(new Acknowledgement(0, 9, Acknowledgement.Type.RELEASE));

        rig.first.compact(7L, 500L);

        assertThat(ann.fetch(1).text()).isEqualTo("p0 7-7x2");
        assertThat(ann.fetch(1).text()).isEqualTo("p0 500-500x1");
        assertThat(ann.fetch(1).text()).isEqualTo("p0 1000-1000x1");
        assertThat(rig.first.stored.runs()).hasSize(3);
    }
}
