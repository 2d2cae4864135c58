package io.tidemark.server.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.Step;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The reassignments under way, as the controller sees them; 0 on every other broker. */
public final class ReassignmentMeters {
    private ReassignmentMeters() {}

    /** @param underWay asked at every scrape, on its thread */
    public static void register(MeterRegistry registry, Supplier<List<ReassignmentStatus>> underWay) {
        Gauge.builder("tidemark.reassignment.active", () -> underWay.get().size())
                .description("reassignments in progress")
                .register(registry);
        Gauge.builder(
                        "tidemark.reassignment.partitions",
                        () -> moves(underWay.get(), step -> step != Step.DONE && step != Step.CANCELLED))
                .description("partition moves in progress or queued")
                .register(registry);
        Gauge.builder("tidemark.reassignment.blocked.partitions", () -> moves(underWay.get(), Step.BLOCKED::equals))
                .description("partition moves that are blocked")
                .register(registry);
    }

    private static long moves(List<ReassignmentStatus> statuses, Predicate<Step> counted) {
        return statuses.stream()
                .flatMap(status -> status.moves().stream())
                .filter(move -> counted.test(move.step()))
                .count();
    }
}
