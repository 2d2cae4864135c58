package io.tidemark.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.chaos.model.Promises;
import io.tidemark.chaos.model.RunInfo;
import io.tidemark.chaos.model.WorkloadPlan;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class WorkloadBoundsTest {
    @Test
    void shouldSendAMillionRecordsAtMostHoweverLongTheRun() {
        assertThat(pace(Duration.ofMinutes(10)).multipliedBy(400)).hasSeconds(1);
        assertThat(pace(Duration.ofHours(8)).multipliedBy(1_000_000)).hasHours(8);
    }

    private static Duration pace(Duration length) {
        return Workload.pace(new RunInfo("any", 0, length.toMillis(), Map.of(), WorkloadPlan.of(3), Promises.STANDARD));
    }
}
