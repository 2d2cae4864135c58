package io.tidemark.server.health;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.model.Finding;
import io.tidemark.runtime.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The checks of all components of one broker, and the gauge that counts what they find. Thread-safe. */
public final class HealthChecks implements HealthCheck {
    /** Bounds a response: a broker can lead thousands of partitions with the same fault. */
    static final int MAX_FINDINGS_OF_A_CHECK = 100;

    private static final Logger LOG = LoggerFactory.getLogger(HealthChecks.class);

    private final List<HealthCheck> checks = new CopyOnWriteArrayList<>();
    private final Clock clock;
    private final MeterRegistry registry;
    private volatile Map<Finding.Kind, Long> counts = Map.of();

    public HealthChecks(Clock clock, MeterRegistry registry) {
        this.clock = clock;
        this.registry = registry;
        for (Finding.Kind kind : Finding.Kind.values()) {
            if (kind != Finding.Kind.OTHER) {
                Gauge.builder("tidemark.health.findings", () -> counts.getOrDefault(kind, 0L))
                        .description("what this broker reports to cluster health")
                        .tag("kind", kind.name())
                        .register(registry);
            }
        }
    }

    public void add(HealthCheck check) {
        checks.add(check);
    }

    /**
     * Adds the check of a limit that clients share.
     *
     * @param resource its name in metrics and in docs/limits.md
     * @param remedy what an operator can do, as a clause
     * @return to be run at each refusal, on any thread
     */
    public Runnable budget(String resource, String remedy) {
        Refusals refusals = new Refusals(resource, remedy, clock, registry);
        add(refusals);
        return refusals::count;
    }

    @Override
    public List<Finding> findings() {
        return checks.stream().flatMap(HealthChecks::findingsOf).toList();
    }

    /** To be called before each scrape. The gauges share one run of the checks, because some checks visit every partition. */
    public void refreshGauges() {
        counts = checks.stream()
                .flatMap(HealthChecks::findingsOrNone)
                .collect(Collectors.groupingBy(Finding::kind, Collectors.counting()));
    }

    /** A check that throws must not fail the scrape, or the broker would lose all its metrics and alerts. */
    private static Stream<Finding> findingsOrNone(HealthCheck check) {
        try {
            return findingsOf(check);
        } catch (RuntimeException e) {
            LOG.error("a health check failed, so the metrics leave out its findings", e);
            return Stream.empty();
        }
    }

    private static Stream<Finding> findingsOf(HealthCheck check) {
        return check.findings().stream().limit(MAX_FINDINGS_OF_A_CHECK);
    }
}
