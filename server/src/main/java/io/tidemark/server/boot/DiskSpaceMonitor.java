package io.tidemark.server.boot;

import io.tidemark.coordination.broker.DiskLowFlag;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.io.Files;
import io.tidemark.core.log.LogHousekeeping;
import io.tidemark.core.log.LogRegistry;
import io.tidemark.core.log.LogRetention;
import io.tidemark.core.metrics.HousekeepingMetrics;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.replication.space.DiskLevel;
import io.tidemark.replication.space.DiskLevels;
import io.tidemark.runtime.EventLoops;
import io.tidemark.server.grpc.Health;
import io.tidemark.server.metrics.DiskMeters;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the log directories from filling up: runs retention, and measures free space against the floors. Below a
 * floor retention runs every few seconds, because it is also what gives back the segments of trimmed records.
 *
 * <p>Measures on a loop of its own, which may wait for a disk. Thread-safe.
 */
final class DiskSpaceMonitor {
    private static final Logger LOG = LoggerFactory.getLogger(DiskSpaceMonitor.class);
    private static final Duration MEASURE_INTERVAL = Duration.ofMillis(250);
    private static final Duration URGENT_RETENTION_INTERVAL = Duration.ofSeconds(2);

    private final BrokerConfig config;
    private final BrokerRuntime foundation;
    private final List<Path> directories;
    private final DiskLevels levels;
    private final Health health;
    private final DiskLowFlag flag;
    private final EventLoops.Loop loop;
    private final LogHousekeeping housekeeping;

    DiskSpaceMonitor(
            BrokerConfig config,
            BrokerRuntime foundation,
            LogRegistry logs,
            ReplicationAssembly replicas,
            Health health,
            DiskLowFlag flag) {
        this.config = config;
        this.foundation = foundation;
        this.directories = logs.directories();
        this.levels = replicas.disks();
        this.health = health;
        this.flag = flag;
        this.loop = foundation.loops().open("disk-space");
        HousekeepingMetrics metrics = new HousekeepingMetrics(foundation.registry(), LogRetention.Reason.labels());
        this.housekeeping = new LogHousekeeping(
                logs,
                foundation.clock(),
                metrics,
                replicas.local().signals()::startMoved,
                foundation.logScheduler(),
                config.maintenance().retentionCheckInterval());
    }

    /** The levels are known when this returns: a broker that starts on a nearly full disk writes no record to it. */
    void open() {
        Ballast ballast = new Ballast(foundation.files(), config.diskSpace(), foundation.randomness());
        for (Path directory : directories) {
            ballast.restore(directory);
            DiskMeters.register(foundation.registry(), foundation.files(), levels, directory);
        }
        health.holds(Health.Condition.WRITABLE);
        measureAll();
    }

    /** The broker has a new registration, which has to say whether a disk is low. */
    void registered() {
        flag.registered();
    }

    void close() {
        loop.close();
        housekeeping.close();
    }

    private void measureAll() {
        boolean wasWritable = levels.isWritable();
        directories.forEach(this::measure);
        Duration usual = config.maintenance().retentionCheckInterval();
        if (wasWritable && !levels.isWritable()) {
            health.fails(Health.Condition.WRITABLE);
            flag.set(true);
            housekeeping.tendEvery(Collections.min(List.of(usual, URGENT_RETENTION_INTERVAL)));
        } else if (!wasWritable && levels.isWritable()) {
            health.holds(Health.Condition.WRITABLE);
            flag.set(false);
            housekeeping.tendEvery(usual);
        }
        loop.schedule(MEASURE_INTERVAL, this::measureAll);
    }

    private void measure(Path directory) {
        Files files = foundation.files();
        try {
            long freeBytes = files.freeSpaceBytes(directory);
            long floorBytes = config.diskSpace().floorBytes(files.totalSpaceBytes(directory));
            DiskLevel level = levels.of(directory).next(freeBytes, floorBytes);
            if (level != levels.of(directory)) {
                levels.set(directory, level);
                LOG.warn("{} has {} bytes free, its floor is {}: {}", directory, freeBytes, floorBytes, effect(level));
            }
        } catch (IOException e) {
            // The level stands. If the disk has failed, the next write says so.
            LOG.debug("cannot measure the free space of {}", directory, e);
        }
    }

    private static String effect(DiskLevel level) {
        return switch (level) {
            case OK -> "it is writable again";
            case LOW -> "produces are refused with DISK_LOW";
            case CRITICAL -> "produces are refused with DISK_LOW, and followers stop copying";
        };
    }
}
