package io.tidemark.coordination.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class HealthReportTest {
    /** An older broker demotes for any finding, whatever the autopilot's mode. */
    @Test
    void shouldStoreSilentBrokersApartFromTheFindings() {
        HealthReport report = HealthReport.EMPTY
                .withStalling(true)
                .withSilent(new TreeMap<>(Map.of(0, Long.MIN_VALUE + 1, 3, 0L, 4, Long.MAX_VALUE)));

        HealthReport read = HealthReport.decode(report.encode());

        assertThat(read).isEqualTo(report);
        assertThat(read.findings()).isEmpty();
    }
}
