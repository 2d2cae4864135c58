package io.tidemark.sim.queue;

import java.util.List;
import java.util.SortedMap;
import java.util.stream.Stream;

/** What runs with a queue count, to show that the checks had something to judge. */
public enum QueueCoverage {
    RUNS("runs with a queue"),
    NATIVE_DELIVERIES("deliveries to the native client"),
    KAFKA_DELIVERIES("deliveries to Kafka's consumer"),
    DELAYED("deliveries after a delay"),
    REFUSED("acknowledgements without a lock"),
    INHERITED("accepts at a later leader"),
    AT_LIMIT("saves at the limit"),
    EXHAUSTED("records given up at the delivery limit"),
    DEAD_LETTERS("dead letters"),
    ABORTED("aborted records skipped"),
    REMOVED("records removed before they finished"),
    ADDED_PARTITIONS("added partitions"),
    SEEKS("seeks"),
    WAKES("fetches woken by a release");

    /** So many runs show everything. */
    private static final int ENOUGH_RUNS = 150;

    private final String text;

    QueueCoverage(String text) {
        this.text = text;
    }

    /** For a report. */
    public String text() {
        return text;
    }

    /** What these runs should have shown and have not, in words. */
    public static List<String> missed(SortedMap<QueueCoverage, Long> counts) {
        return Stream.of(values())
                .filter(what -> counts.getOrDefault(RUNS, 0L) >= ENOUGH_RUNS && !counts.containsKey(what))
                .map(what -> "no " + what.text)
                .toList();
    }
}
