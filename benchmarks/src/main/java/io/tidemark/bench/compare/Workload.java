package io.tidemark.bench.compare;

import java.time.Duration;

/**
 * How much is done, the same for both systems.
 *
 * @param settle how long a load runs before its window
 * @param warmUpLimit of each system in the steady phase
 * @param briefWarmUp of the client before the cold phase, and the limit of each system in the phases after the steady one
 * @param threadsWarmUp how long a load of {@link Phase#THREADS} runs before its window
 * @param storedRecords of 1 KiB in each partition that is consumed
 * @param manyPartitions of {@link Job#PARTITIONS}; {@link Job#SPARSE} has five times as many
 */
record Workload(
        Duration settle,
        Duration window,
        Duration warmUpLimit,
        Duration briefWarmUp,
        Duration threadsWarmUp,
        int storedRecords,
        int manyPartitions) {
    static final int REPLICAS = 3;
    static final int PARTITIONS = 6;

    static final Workload FULL =
            new Workload(seconds(2), seconds(6), seconds(600), seconds(45), seconds(15), 100_000, 1_000);
    static final Workload SHORT =
            new Workload(seconds(1), seconds(3), seconds(40), seconds(10), seconds(5), 50_000, 1_000);
    /** Enough to see that it works. */
    static final Workload QUICK =
            new Workload(Duration.ofMillis(500), seconds(1), seconds(0), seconds(0), seconds(1), 5_000, 102);

    private static Duration seconds(int count) {
        return Duration.ofSeconds(count);
    }

    Workload with(Duration otherWindow, Duration otherLimit, Duration otherThreadsWarmUp) {
        return new Workload(
                settle, otherWindow, otherLimit, briefWarmUp, otherThreadsWarmUp, storedRecords, manyPartitions);
    }

    Workload withBriefWarmUp(Duration limit) {
        return new Workload(settle, window, warmUpLimit, limit, threadsWarmUp, storedRecords, manyPartitions);
    }

    /** For a load that runs once, and that the warm-up did not have. */
    Workload forOnlyRun() {
        return new Workload(window, window, warmUpLimit, briefWarmUp, threadsWarmUp, storedRecords, manyPartitions);
    }

    /** For warming up: short windows, so that the loads alternate often. */
    Workload forWarmUp() {
        return with(window.dividedBy(3), warmUpLimit, threadsWarmUp);
    }

    /** For the first run of a load that the warm-up did not have. */
    Workload forFirstRun() {
        return with(window.multipliedBy(3), warmUpLimit, threadsWarmUp);
    }

    int sparsePartitions() {
        return 5 * manyPartitions;
    }

    int recoveryPartitions() {
        return 4 * manyPartitions;
    }

    /** Of 1 KiB, in each partition that is read from the disk. */
    long backlogRecords() {
        return 10L * storedRecords;
    }

    /** A tenth of a partition that is consumed; Kafka accepts no less than 1 MiB. */
    int sealedSegmentBytes() {
        return Math.max(1 << 20, 1024 * storedRecords / 10);
    }

    /** Bytes of records in a topic that is consumed. */
    long storedBytes() {
        return 1024L * storedRecords * PARTITIONS;
    }
}
