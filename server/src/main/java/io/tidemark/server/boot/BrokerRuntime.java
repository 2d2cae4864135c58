package io.tidemark.server.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.prometheusmetrics.PrometheusConfig;
import io.micrometer.prometheusmetrics.PrometheusMeterRegistry;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.FlushMode;
import io.tidemark.core.config.StorageConfig;
import io.tidemark.core.io.FaultFiles;
import io.tidemark.core.io.FaultPlan;
import io.tidemark.core.io.Files;
import io.tidemark.core.io.HoldingFiles;
import io.tidemark.core.metrics.LogMetrics;
import io.tidemark.core.metrics.LoopMetrics;
import io.tidemark.core.metrics.MeteredFiles;
import io.tidemark.core.runtime.FailureRouter;
import io.tidemark.core.runtime.StorageLatch;
import io.tidemark.core.runtime.SystemEventLoops;
import io.tidemark.core.runtime.SystemScheduler;
import io.tidemark.model.SafetyRules;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoops;
import io.tidemark.runtime.Randomness;
import io.tidemark.runtime.SystemRandomness;
import io.tidemark.server.grpc.EndOfLoopExecutor;
import io.tidemark.server.health.Vitals;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What everything else stands on: clock, chance, threads, files, meters, and what happens when a task fails. */
final class BrokerRuntime implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(BrokerRuntime.class);
    private static final int SCHEDULER_THREADS = 2;
    private static final long MAX_HELD_BYTES_PER_FILE = 1L << 30;

    private final Clock clock;
    private final SafetyRules replicaRules;
    private final Randomness randomness = new SystemRandomness();
    private final PrometheusMeterRegistry registry = new PrometheusMeterRegistry(PrometheusConfig.DEFAULT);
    private final StorageHalt storageHalt;
    private final StorageLatch storageFailures;
    private final FailureRouter failures;
    private final SystemScheduler scheduler;
    private final SystemScheduler logScheduler;
    private final SystemEventLoops loops;
    private final Vitals vitals = new Vitals();
    private final EventLoops watchedLoops;
    private final Files files;
    private final EndOfLoopExecutor passes = new EndOfLoopExecutor();

    BrokerRuntime(BrokerConfig config, Platform platform, IntConsumer halt) {
        clock = platform.clock();
        replicaRules = platform.replicaRules();
        storageHalt = new StorageHalt(halt);
        storageFailures = new StorageLatch(storageHalt);
        failures = new FailureRouter(storageFailures, broken -> {
            LOG.error("the process is not to be trusted any more: halting", broken);
            System.err.println("tidemark-server: " + broken + "; halting with status " + ExitStatus.FAILED);
            halt.accept(ExitStatus.FAILED);
        });
        scheduler = new SystemScheduler("tidemark-scheduler", SCHEDULER_THREADS, failures);
        logScheduler = new SystemScheduler("tidemark-log-scheduler", SCHEDULER_THREADS, failures);
        loops = new SystemEventLoops(clock, failures, new LoopMetrics(registry));
        watchedLoops = vitals.watch(loops, vitalLoops(config));
        Files watched = vitals.watch(
                files(config.storage(), platform.disk()), config.storage().logDirectories());
        files = new MeteredFiles(watched, new LogMetrics(registry), clock);
    }

    /** Beginnings of the names of loops without which this broker cannot serve. Requests wait for a flusher in sync mode only. */
    private static List<String> vitalLoops(BrokerConfig config) {
        List<String> names = new ArrayList<>(List.of("tidemark-agreement", "tidemark-commands", "cold-reads-"));
        if (config.log().flush().mode() == FlushMode.SYNC) {
            names.add("log-flusher-");
        }
        return names;
    }

    private static Files files(StorageConfig config, Files disk) {
        Files files = disk;
        if (config.holdUnforcedWrites()) {
            files = new HoldingFiles(files, MAX_HELD_BYTES_PER_FILE);
        }
        return config.fileFaults().isEmpty()
                ? files
                : new FaultFiles(
                        files, FaultPlan.parse(config.fileFaults()), delay -> LockSupport.parkNanos(delay.toNanos()));
    }

    Clock clock() {
        return clock;
    }

    SafetyRules replicaRules() {
        return replicaRules;
    }

    Randomness randomness() {
        return randomness;
    }

    PrometheusMeterRegistry prometheus() {
        return registry;
    }

    MeterRegistry registry() {
        return registry;
    }

    /** What ends the process; whoever meets a failure reports it to {@link #storageFailures}. */
    StorageHalt storageHalt() {
        return storageHalt;
    }

    /** To be told of every storage failure, by every part of the process. */
    StorageLatch storageFailures() {
        return storageFailures;
    }

    FailureRouter failures() {
        return failures;
    }

    SystemScheduler scheduler() {
        return scheduler;
    }

    /** For what logs put off. After a failover thousands force their epoch files, and no timeout may wait behind that. */
    SystemScheduler logScheduler() {
        return logScheduler;
    }

    EventLoops loops() {
        return watchedLoops;
    }

    Vitals vitals() {
        return vitals;
    }

    /** Of the listeners' loops, once they are open. */
    EndOfLoopExecutor passes() {
        return passes;
    }

    Files files() {
        return files;
    }

    @Override
    public void close() {
        scheduler.close();
        logScheduler.close();
        loops.close();
        registry.close();
    }
}
