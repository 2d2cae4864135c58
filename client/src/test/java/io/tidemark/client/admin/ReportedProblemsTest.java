package io.tidemark.client.admin;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.Finding;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

final class ReportedProblemsTest {
    @ParameterizedTest
    @EnumSource(Finding.Kind.class)
    void shouldHaveAKindOfProblemForEveryKindOfFinding(Finding.Kind kind) {
        List<Finding> findings = List.of(new Finding(kind, "subject", "text"));

        assertThat(ReportedProblems.of(new TreeMap<>(Map.of(1, findings))))
                .extracting(problem -> problem.kind().name())
                .containsExactly(kind.name());
    }

    @Test
    void shouldOnlyWarnOfTheAutopilotsFindings() {
        List<Finding> found = List.of(
                new Finding(Finding.Kind.AUTOPILOT_STUCK, "disk", "stuck"),
                new Finding(Finding.Kind.AUTOPILOT_HELD, "racks", "held"),
                new Finding(Finding.Kind.BROKER_GONE, "1", "broker 1 is gone"));

        ClusterHealth health =
                new ClusterHealth(new TreeMap<>(), List.of()).withFindings(new TreeMap<>(Map.of(2, found)));

        assertThat(health.isHealthy()).isTrue();
        assertThat(health.warnings())
                .map(ClusterHealth.Problem::text)
                .containsExactly("broker 2: stuck", "broker 2: held", "broker 1 is gone");
    }
}
