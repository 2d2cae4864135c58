package io.tidemark.bench.queues;

import java.util.Locale;

/** What is measured, what it is compared with, and its target. */
enum QueueRow {
    SINGLE_RATE("32 members, one record a poll, records/s", "Kafka", Target.RATIO_AT_LEAST, 1.5),
    SINGLE_CPU("32 members, broker CPU, us/record", "Kafka"),
    LATENCY_P50("produce to delivery, p50, ms", "Kafka", Target.EXCESS_AT_MOST, 3),
    LATENCY_P99("produce to delivery, p99, ms", "Kafka"),
    DRAIN_RATE("6 members drain, records/s", "Kafka", Target.RATIO_AT_LEAST, 1.25),
    DRAIN_CPU("6 members drain, broker CPU, us/record", "Kafka", Target.RATIO_AT_MOST, 0.8),
    HELD_RATE("one record held, records/s", "none held", Target.RATIO_AT_LEAST, 0.8),
    HELD_RATE_OF_KAFKA("one record held in Kafka, records/s", "none held"),
    DELAYED_RATE("traffic beside delayed records, records/s", "-"),
    COMMIT_TO_IDLE("commit p99 in that queue's shard, ms", "no traffic", Target.RATIO_AT_MOST, 2),
    COMMIT_TO_ELSEWHERE("commit p99 in that queue's shard, ms", "another broker", Target.RATIO_AT_MOST, 2),
    SHARD_FAILOVER("kill to next commit in that shard, ms", "another shard", Target.RATIO_AT_MOST, 2),
    JAVA_LEADER("leader's kill to accept, ms", "Kafka", Target.RATIO_AT_MOST, 0.2),
    JAVA_COORDINATOR("leader's and coordinator's kill to accept, ms", "Kafka", Target.RATIO_AT_MOST, 0.2),
    NATIVE_LEADER("our client: leader's kill to accept, ms", "-", Target.BELOW, 1000),
    NATIVE_COORDINATOR("our client: leader's and coordinator's kill to accept, ms", "-", Target.BELOW, 1000);

    /** How the medians must relate to a row's bound. */
    enum Target {
        NONE("-"),
        RATIO_AT_LEAST("at least %.2fx"),
        RATIO_AT_MOST("at most %.2fx"),
        EXCESS_AT_MOST("at most %.0f more"),
        BELOW("under %,.0f");

        private final String format;

        Target(String format) {
            this.format = format;
        }
    }

    final String title;
    final String against;
    private final Target target;
    private final double bound;

    QueueRow(String title, String against) {
        this(title, against, Target.NONE, 0);
    }

    QueueRow(String title, String against, Target target, double bound) {
        this.title = title;
        this.against = against;
        this.target = target;
        this.bound = bound;
    }

    String target() {
        return String.format(Locale.ROOT, target.format, bound);
    }

    /** @param baseline NaN if there is none */
    String verdict(double baseline, double measured) {
        double margin = switch (target) {
            case NONE -> Double.NaN;
            case RATIO_AT_LEAST -> measured / baseline - bound;
            case RATIO_AT_MOST -> bound - measured / baseline;
            case EXCESS_AT_MOST -> bound - (measured - baseline);
            case BELOW -> Math.nextDown(bound) - measured;
        };
        if (Double.isNaN(margin)) {
            return "-";
        }
        return margin >= 0 ? "yes" : "NO";
    }
}
