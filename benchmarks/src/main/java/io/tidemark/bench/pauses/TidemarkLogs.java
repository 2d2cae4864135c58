package io.tidemark.bench.pauses;

import io.tidemark.bench.disk.DiskLogs;
import io.tidemark.core.config.CleanupPolicy;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.RetentionConfig;
import io.tidemark.core.log.AppendResult;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.RetentionResult;
import io.tidemark.core.log.cleaner.LogCleaner;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.BatchValidator;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/** Ours. */
final class TidemarkLogs implements BrokerLogs {
    private static final long KEEP_ACTIVE_ONLY = 1;
    private static final Duration LOOK_AGAIN = Duration.ofMillis(5);
    private static final long STOP_LIMIT_SECONDS = 60;

    private final LogConfig defaults;
    private final DiskLogs disk;
    private int topics;

    TidemarkLogs(Path directory, int segmentBytes) {
        this.defaults = withLimit(
                LogConfig.DEFAULTS.withSegmentBytes(segmentBytes).withDeleteDelay(Duration.ZERO),
                RetentionConfig.UNLIMITED);
        this.disk = new DiskLogs(directory, defaults, Runnable::run);
    }

    private static LogConfig withLimit(LogConfig config, long maxBytes) {
        return config.with(config.retention().withLimits(RetentionConfig.UNLIMITED, maxBytes));
    }

    @Override
    public BrokerLog create(CleanupPolicy policy) {
        topics++;
        LogConfig config = defaults.with(defaults.compaction().withPolicy(policy));
        Log log = disk.logs().open(new TopicPartition("pauses-" + topics, 0), new TopicId(1, topics), config);
        log.becomeLeader(BrokerLog.EPOCH);
        return new Led(log, config);
    }

    @Override
    public void close() {
        try (disk) {
            disk.requireSound();
        }
    }

    private static boolean awaitEnd(CountDownLatch running) {
        try {
            return running.await(STOP_LIMIT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return false;
        }
    }

    private final class Led implements BrokerLog {
        private final Log log;
        private final LogConfig keeping;

        Led(Log log, LogConfig keeping) {
            this.log = log;
            this.keeping = keeping;
        }

        @Override
        public void append(ByteBuffer batch) {
            boolean isValid =
                    BatchValidator.validateProduced(batch, batch.remaining()).isValid();
            if (!isValid || !(log.appendAsLeader(batch, EPOCH) instanceof AppendResult.Appended appended)) {
                throw new IllegalStateException("the log refused a batch");
            }
            log.committedBound(appended.end().offset());
        }

        @Override
        public void force() {
            log.force();
        }

        @Override
        public long sizeBytes() {
            return log.sizeBytes();
        }

        @Override
        public Path directory() {
            return log.logDirectory().resolve(log.partition().toString());
        }

        @Override
        public boolean deleteSealed() {
            log.reconfigure(withLimit(keeping, KEEP_ACTIVE_ONLY));
            RetentionResult result = log.applyRetention(disk.clock().wallMs());
            log.reconfigure(keeping);
            return !result.isNothing();
        }

        @Override
        public void clean() {
            LogCleaner cleaner = new LogCleaner(
                    DiskLogs.CLEANER,
                    new LogCleaner.World(disk.clock(), disk.loops(), failure -> {
                        throw failure;
                    }),
                    disk.logs()::cleanerTargets);
            cleaner.start();
            while (cleaner.passes() == 0 && cleaner.uncleanablePartitions() == 0) {
                LockSupport.parkNanos(LOOK_AGAIN.toNanos());
            }
            CountDownLatch running = new CountDownLatch(cleaner.threads());
            cleaner.close(running::countDown);
            if (!awaitEnd(running) || cleaner.passes() == 0) {
                throw new IllegalStateException("the log was not cleaned");
            }
        }
    }
}
