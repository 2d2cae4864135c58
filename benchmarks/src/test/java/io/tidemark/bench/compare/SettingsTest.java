package io.tidemark.bench.compare;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;

final class SettingsTest {
    private final Settings settings = new Settings(
            Path.of("/run"),
            plan("/app/tidemark"),
            plan("/app/baseline"),
            "512m",
            Workload.QUICK,
            Row.ALL,
            3,
            List.of("kafka", "tidemark"),
            false,
            5);

    private static ClusterPlan plan(String distribution) {
        return new ClusterPlan(
                Path.of(distribution), Path.of("/kafka"), "1g", List.of(), ClusterPlan.Tuning.NONE, List.of(), null);
    }

    @Test
    void shouldRunTheBaselineInTheSteadyAndFailoverPhasesOnly() {
        assertThat(settings.systems(Phase.STEADY, 1)).containsExactly("kafka", "tidemark", "baseline");
        assertThat(settings.systems(Phase.STEADY, 2)).containsExactly("baseline", "tidemark", "kafka");
        assertThat(settings.systems(Phase.FAILOVER, 2)).containsExactly("baseline", "tidemark", "kafka");
        assertThat(settings.systems(Phase.TIERING, 1)).containsExactly("tidemark");
        assertThat(settings.systems(Phase.SYNC, 2)).containsExactly("tidemark", "kafka");
    }

    @Test
    void shouldGiveTheBaselineItsOwnClient() {
        String own = "/app/classes:/app/tidemark/lib/client.jar:/kafka/clients.jar";

        assertThat(settings.classPath("baseline", own))
                .isEqualTo("/app/baseline/lib/*:/app/classes:/kafka/clients.jar");
        assertThat(settings.classPath("tidemark", own)).isEqualTo(own);
    }
}
