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
                .description("reassignments that have not ended")
                .register(registry);
        Gauge.builder(
                        "tidemark.reassignment.partitions",
                        () -> moves(underWay.get(), step -> step != Step.DONE && step != Step.CANCELLED))
                .description("moves that have not ended, queued ones too")
                .register(registry);
        Gauge.builder("tidemark.reassignment.blocked.partitions", () -> moves(underWay.get(), Step.BLOCKED::equals))
                .description("moves that cannot go on")
                .register(registry);
    }

    private static long moves(List<ReassignmentStatus> statuses, Predicate<Step> counted) {
        return statuses.stream()
                .flatMap(status -> status.moves().stream())
                .filter(move -> counted.test(move.step()))
                .count();
    }
}
