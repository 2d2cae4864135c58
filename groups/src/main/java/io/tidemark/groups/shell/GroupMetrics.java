package io.tidemark.groups.shell;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Timer;
import io.tidemark.groups.GroupState;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;

/** The coordinator's metrics. The gauges show the last census, so that a scrape never waits for the loop. */
final class GroupMetrics {
    enum ShardState {
        LOADING,
        ACTIVE,
        UNAVAILABLE
    }

    private final Counter commits;
    private final Counter rebalances;
    private final Timer loads;
    /** Counts by {@link GroupState} and by {@link ShardState}. */
    private volatile Map<Enum<?>, Integer> counts = new HashMap<>();

    private volatile long heapBytes;

    GroupMetrics(MeterRegistry registry, long maxHeapBytes) {
        commits = Counter.builder("tidemark.group.offset.commits")
                .description("offsets that were committed, one for each partition")
                .register(registry);
        rebalances = Counter.builder("tidemark.group.rebalances")
                .description("assignments that were made for groups")
                .register(registry);
        loads = Timer.builder("tidemark.group.load")
                .description("time to load a partition of the offsets topic")
                .register(registry);
        gauges(registry, "tidemark.groups", "groups that this broker coordinates", GroupState.values());
        gauges(
                registry,
                "tidemark.group.shards",
                "partitions of the offsets topic that this broker leads",
                ShardState.values());
        Gauge.builder("tidemark.group.memory.bytes", () -> heapBytes)
                .description("estimated heap of this broker's groups")
                .register(registry);
        Gauge.builder("tidemark.group.memory.limit.bytes", () -> maxHeapBytes)
                .description("the heap up to which this broker's groups may grow")
                .register(registry);
    }

    private void gauges(MeterRegistry registry, String name, String description, Enum<?>[] states) {
        for (Enum<?> state : states) {
            Gauge.builder(name, () -> counts.getOrDefault(state, 0))
                    .tag("state", state.name().toLowerCase(Locale.ROOT))
                    .description(description)
                    .register(registry);
        }
    }

    void census(Collection<ShardTerm> terms, long usedBytes) {
        Map<Enum<?>, Integer> next = new HashMap<>();
        for (ShardTerm term : terms) {
            if (term.log.isLeader()) {
                next.merge(term.state(), 1, Integer::sum);
            }
            term.shard().ifPresent(shard -> shard.states().forEach(state -> next.merge(state, 1, Integer::sum)));
        }
        counts = next;
        heapBytes = usedBytes;
    }

    void committed(int offsets) {
        commits.increment(offsets);
    }

    void rebalanced(long count) {
        rebalances.increment((double) count);
    }

    void loaded(Duration took) {
        loads.record(took);
    }
}
