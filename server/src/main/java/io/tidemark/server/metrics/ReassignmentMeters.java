package io.tidemark.server.metrics;

import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.ReassignmentStatus.Step;
import io.tidemark.replication.partition.Partition;
import io.tidemark.runtime.Clock;
import java.util.List;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** The reassignments under way: the controller counts their moves, and each leader its bytes. */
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

    /** @param replicas of this broker; at every scrape a position is looked up in the log of each one that leads and moves */
    public static void registerBytesLeft(MeterRegistry registry, Supplier<List<Partition>> replicas, Clock clock) {
        Gauge.builder(
                        "tidemark.reassignment.bytes.left",
                        () -> replicas.get().stream()
                                .mapToLong(replica -> bytesLeft(replica, clock))
                                .sum())
                .description("bytes that new replicas have yet to copy from this broker")
                .register(registry);
    }

    private static long bytesLeft(Partition replica, Clock clock) {
        return replica.state()
                .filter(state -> state.movement().isUnderWay())
                .map(state -> replica.followerLags(clock.monotonicNs()).stream()
                        .filter(lag -> state.isCatchingUp(lag.brokerId()))
                        .mapToLong(BrokerReplicas.FollowerLag::bytes)
                        .sum())
                .orElse(0L);
    }

    private static long moves(List<ReassignmentStatus> statuses, Predicate<Step> counted) {
        return statuses.stream()
                .flatMap(status -> status.moves().stream())
                .filter(move -> counted.test(move.step()))
                .count();
    }
}
