package io.tidemark.chaos.check;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.model.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class VersionCheckTest {
    private final List<Sample> samples = new ArrayList<>();

    @Test
    void shouldBeContentWhenBothVersionsLedAndControlledAndReplacedEachOther() {
        live(1, "old", 1, 5);
        live(2, "new", 1, 5);
        live(3, "old", 1, 5);

        VersionCheck check = VersionCheck.of(samples);

        assertThat(check.shortfalls()).isEmpty();
        assertThat(check.counts())
                .containsEntry("leaders of old", 2L)
                .containsEntry("controllers of new", 1L)
                .containsEntry("changes to old", 1L);
    }

    @Test
    void shouldCountNeitherAFollowerNorALeaderThatCommittedNothing() {
        live(1, "old", 2, 5);
        live(2, "new", 1, 0);

        assertThat(VersionCheck.of(samples).shortfalls())
                .containsExactly(
                        "leaders of new: 0, needed: 1",
                        "leaders of old: 0, needed: 1",
                        "controllers of old: 0, needed: 1",
                        "changes to old: 0, needed: 1");
    }

    @Test
    void shouldNotTakeOneVersionForTwo() {
        live(1, "new", 1, 5);
        live(2, "new", 1, 5);

        assertThat(VersionCheck.of(samples).shortfalls()).contains("versions: [new], needed: two");
    }

    /** A process of broker 1, which takes {@code head} for the leader and the controller, and tells its version only once. */
    private void live(int pid, String version, int head, long committed) {
        samples.add(sample(pid, head, 0, Map.of()));
        samples.add(sample(pid, head, committed, Map.of(Sample.VERSION + version, 1.0)));
    }

    private static Sample sample(int pid, int head, long end, Map<String, Double> metrics) {
        Sample.Partition state =
                new Sample.Partition(0, head, pid, pid, ScriptedRun.BOTH, ScriptedRun.BOTH, end, end, List.of());
        return new Sample(0, 1, pid, head, List.of(state), metrics);
    }
}
