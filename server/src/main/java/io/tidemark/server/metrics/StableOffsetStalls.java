package io.tidemark.server.metrics;

import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * How long last stable offsets have not moved, from one scrape to the next. Unlike a coordinator's figures, this also covers a transaction
 * that no coordinator knows. Thread-safe.
 */
final class StableOffsetStalls {
    private record Stall(long offset, long sinceNs) {}

    private Map<TopicPartition, Stall> stalls = Map.of();

    /**
     * Returns the longest stall.
     *
     * @param heldBack the last stable offsets that are below their high watermarks; all other partitions are forgotten
     */
    synchronized Duration observe(Map<TopicPartition, Long> heldBack, long nowNs) {
        Map<TopicPartition, Stall> current = new HashMap<>();
        long longestNs = 0;
        for (Map.Entry<TopicPartition, Long> each : heldBack.entrySet()) {
            Stall stall = stalls.get(each.getKey());
            if (stall == null || stall.offset() != each.getValue()) {
                stall = new Stall(each.getValue(), nowNs);
            }
            current.put(each.getKey(), stall);
            longestNs = Math.max(longestNs, nowNs - stall.sinceNs());
        }
        stalls = current;
        return Duration.ofNanos(longestNs);
    }
}
