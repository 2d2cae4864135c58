package io.tidemark.server.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.server.share.LeaderRig.Worker;
import org.junit.jupiter.api.Test;

/** Records that the log no longer has must not hold up those that it has. */
final class RemovedRecordsTest {
    private final LeaderRig rig = new LeaderRig();
    private final Worker ann = rig.worker("ann");

    /** nats-server issue 2083. */
    @Test
    void shouldGoOnWhenRetentionTakesTheDelayedRecordsThatFillTheLimit() {
        rig.first.append(21, 100);
        ann.fetch(2_000);
        ann.acknowledge(new Acknowledgement(0, 1_999, Acknowledgement.Type.RELEASE, 3_600_000));

        rig.first.start = 2_000;
        rig.pass(LedQueue.TICK_MS);

        assertThat(ann.fetch(5).text()).isEqualTo("p0 2000-2004x1");
    }
}
