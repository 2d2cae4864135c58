package io.tidemark.bench.groups;

import java.util.OptionalLong;

/** What a member has experienced. Thread-safe. */
final class MemberHistory {
    private long commits;
    private int generation = -1;
    private int partitions;
    private int assignments;
    private int generations;
    private long markNs = Long.MAX_VALUE;
    private OptionalLong resumedNs = OptionalLong.empty();

    /** Counts rebalances from here, and watches for the first commit that begins later. */
    synchronized void mark(long nowNs) {
        markNs = nowNs;
        resumedNs = OptionalLong.empty();
        assignments = 0;
        generations = 0;
    }

    synchronized void committed(long beganNs, long endedNs) {
        commits++;
        // An earlier commit may have been acknowledged by the broker that was killed.
        if (beganNs > markNs && resumedNs.isEmpty()) {
            resumedNs = OptionalLong.of(endedNs);
        }
    }

    /** @param nowGeneration the generation or member epoch; not positive while the member joins */
    synchronized void polled(int nowGeneration, int nowPartitions) {
        partitions = nowPartitions;
        if (nowGeneration > 0 && nowGeneration != generation) {
            generation = nowGeneration;
            generations++;
        }
    }

    synchronized void assigned() {
        assignments++;
    }

    /** A rebalance shows as a call of the listener, as a new generation, or as both. */
    synchronized int rebalances() {
        return Math.max(assignments, generations);
    }

    synchronized OptionalLong resumedNs() {
        return resumedNs;
    }

    synchronized long commits() {
        return commits;
    }

    synchronized int generation() {
        return generation;
    }

    synchronized int partitions() {
        return partitions;
    }
}
