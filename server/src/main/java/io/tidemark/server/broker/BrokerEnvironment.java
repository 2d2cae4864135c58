package io.tidemark.server.broker;

import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.coordination.broker.StallWatchdog;
import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.checkpoint.BootId;
import io.tidemark.core.config.CleanerConfig;
import io.tidemark.core.io.Files;
import io.tidemark.core.runtime.StorageLatch;
import io.tidemark.core.runtime.TaskFailureHandler;
import io.tidemark.core.runtime.internal.ThreadCounts;
import io.tidemark.mirror.MirrorSettings;
import io.tidemark.model.SafetyRules;
import io.tidemark.runtime.EventLoops;
import io.tidemark.runtime.Randomness;
import io.tidemark.runtime.Scheduler;
import io.tidemark.runtime.internal.BuildVersion;
import io.tidemark.server.api.ClientBudgets;
import io.tidemark.server.clock.ClockMonitor;
import io.tidemark.server.clock.ClusterClock;
import io.tidemark.tiering.TierSettings;
import io.tidemark.tiering.store.Bucket;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/** The time, threads, randomness and disks that a broker runs on: those of a machine, or of the simulator. */
public interface BrokerEnvironment {
    Duration FIRST_FETCH_BACKOFF = Duration.ofMillis(20);

    ClusterClock clock();

    /** The time unit of {@link ClockMonitor}. Zero turns the check off, as in simulated runs without clock faults. */
    default Duration clockTick() {
        return ClockMonitor.TICK;
    }

    /** How many loops or threads the components open. */
    ThreadCounts threadCounts();

    /** The flushers of each log directory with {@code log.flush.mode=sync}. */
    default int syncFlushers(int directories) {
        return threadCounts().perBusyDirectory(directories);
    }

    Scheduler scheduler();

    /** Runs deferred log I/O, separately, so that epoch-file fsyncs after a failover cannot delay timeouts. */
    Scheduler logScheduler();

    /** The loops that {@link HealthWatchdog#vitalLoops} names are watched by {@link #watchdog}. */
    EventLoops loops();

    /** Runs a task at the end of the current pass of the calling network loop. */
    Executor passes();

    /** Recovers logs at the start. */
    Executor logLoaders();

    /** Creates the logs of new partitions. */
    Executor logCreators();

    /** Searches logs by time. It must not interrupt a task: that would close the file under a read. */
    Executor timeSearchers();

    /** Reads the broker's configuration file, which may hang as long as its mount does. Rejects tasks when its queue is full. */
    Executor configFileReader();

    /** The stall watchdog, not yet started. */
    StallWatchdog watchdog();

    /** The simulator has one sequence for each purpose, so that a change in one component leaves the others' draws alone. */
    Randomness randomness(String purpose);

    Files files();

    /** Monotonic nanoseconds, by which reads and appends are timed. In the simulator no time passes during a task, so it has its own. */
    default LongSupplier diskClock() {
        return clock()::monotonicNs;
    }

    /** The store of tiered topics; empty if none is configured. */
    default Optional<Bucket> bucket() {
        return Optional.empty();
    }

    /** As configured. The simulator has smaller parts and shorter times than a configuration file may set. */
    default TierSettings tierSettings() {
        return TierSettings.DEFAULTS;
    }

    /** The simulator has smaller buffers and shorter times. */
    default MirrorSettings mirrorSettings() {
        return MirrorSettings.of(threadCounts());
    }

    BootId bootId();

    ReplicaBudget budget();

    /** What all clients together may use. */
    ClientBudgets.Sizes clientBudgets();

    /** The memory that the fetches of consumers and followers read into. */
    ReadBufferPool readBuffers();

    /** As configured. The simulator has smaller buffers than a configuration file may set. */
    CleanerConfig cleaner();

    /** As configured. The simulator has shorter timeouts than a configuration file may set. */
    Duration unresponsiveTimeout();

    /** A follower's pause after the first failure of a fetch. It doubles up to {@code replica.fetch.backoff.ms}. */
    default Duration firstFetchBackoff() {
        return FIRST_FETCH_BACKOFF;
    }

    /** What the broker registers as its version. The autopilot holds still while brokers' versions differ. */
    default String softwareVersion() {
        return BuildVersion.forPeople();
    }

    MeterRegistry registry();

    /** The safety rules in force: all of them, unless a test plants a fault. */
    SafetyRules rules();

    /** Receives what a task throws. */
    TaskFailureHandler taskFailures();

    /** Ends the process after a storage failure. */
    StorageHalt storageHalt();

    /** Every component reports its storage failures here. */
    default StorageLatch storageFailures() {
        return storageHalt().latch();
    }

    ProcessExit exit();
}
