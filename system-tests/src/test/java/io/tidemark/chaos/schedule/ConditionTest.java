package io.tidemark.chaos.schedule;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.model.Sample;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class ConditionTest {
    @Test
    void shouldCountOnlyCommitsOfRecordsThatCameDuringTheWait() {
        assertThat(holds(Condition.ALL_COMMIT, leads(1, 0, 100), leads(1, 150, 150)))
                .isTrue();
        assertThat(holds(Condition.ALL_COMMIT, leads(1, 0, 100), leads(1, 100, 200)))
                .isFalse();
        assertThat(holds(Condition.ALL_COMMIT)).isFalse();
    }

    @Test
    void shouldCountAnewInEachLeaderEpoch() {
        assertThat(holds(Condition.ALL_COMMIT, leads(1, 900, 900), leads(2, 0, 0), leads(2, 50, 50)))
                .isTrue();
        assertThat(holds(Condition.ALL_COMMIT, leads(1, 0, 0), leads(2, 900, 900)))
                .isFalse();
    }

    @Test
    void shouldNotTakeASilentLeaderForAnIdleOne() {
        Sample still = leads(1, 5, 9);

        assertThat(holds(Condition.LEADER_IDLE)).isFalse();
        assertThat(holds(Condition.LEADER_IDLE, leads(1, 5, 5), still, still)).isFalse();
        assertThat(holds(Condition.LEADER_IDLE, leads(1, 5, 5), still, still, still))
                .isTrue();
    }

    private static boolean holds(Condition condition, Sample... samples) {
        return condition.holds(new Condition.Evidence(0, 1, 1, true, List.of(samples)));
    }

    private static Sample leads(int epoch, long highWatermark, long end) {
        List<Integer> all = List.of(1, 2, 3);
        return new Sample(
                0,
                1,
                1,
                1,
                List.of(new Sample.Partition(0, 1, epoch, epoch, all, all, highWatermark, end, List.of())),
                Map.of());
    }
}
