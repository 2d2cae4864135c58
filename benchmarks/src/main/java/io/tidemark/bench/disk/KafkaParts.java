package io.tidemark.bench.disk;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.security.NoSuchAlgorithmException;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import kafka.log.Cleaner;
import kafka.log.UnifiedLog;
import kafka.server.BrokerTopicStats;
import kafka.server.RequestLocal;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.utils.Time;
import org.apache.kafka.server.common.MetadataVersion;
import org.apache.kafka.server.util.Scheduler;
import org.apache.kafka.storage.internals.log.AppendOrigin;
import org.apache.kafka.storage.internals.log.CleanerConfig;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogDirFailureChannel;
import org.apache.kafka.storage.internals.log.LogOffsetsListener;
import org.apache.kafka.storage.internals.log.OffsetMap;
import org.apache.kafka.storage.internals.log.ProducerStateManagerConfig;
import org.apache.kafka.storage.internals.log.SkimpyOffsetMap;
import org.apache.kafka.storage.internals.log.VerificationGuard;
import org.apache.kafka.storage.internals.utils.Throttler;
import scala.Option;
import scala.runtime.BoxedUnit;

/** Kafka 3.9.1's log classes, made and called as its broker does without any configured value. */
public final class KafkaParts {
    private static final int TRANSACTION_TIMEOUT_MS = (int) TimeUnit.MINUTES.toMillis(15);
    private static final int PRODUCER_EXPIRATION_MS = (int) TimeUnit.DAYS.toMillis(1);
    private static final int PRODUCER_CHECK_MS = (int) TimeUnit.MINUTES.toMillis(10);
    private static final int FAILED_DIRECTORIES = 1;
    private static final long THROTTLE_CHECK_MS = 300;

    private KafkaParts() {}

    /**
     * Opens a log as {@code LogManager} does, or makes one.
     *
     * @param directory of the partition
     */
    public static UnifiedLog open(Path directory, LogConfig config, Scheduler scheduler) {
        return load(directory, config, scheduler, true);
    }

    /** As {@link #open}, after an unclean stop. */
    public static UnifiedLog recover(Path directory, LogConfig config, Scheduler scheduler) {
        return load(directory, config, scheduler, false);
    }

    private static UnifiedLog load(Path directory, LogConfig config, Scheduler scheduler, boolean wasClosed) {
        return UnifiedLog.apply(
                directory.toFile(),
                config,
                0,
                0,
                scheduler,
                new BrokerTopicStats(false),
                Time.SYSTEM,
                TRANSACTION_TIMEOUT_MS,
                new ProducerStateManagerConfig(PRODUCER_EXPIRATION_MS, false),
                PRODUCER_CHECK_MS,
                new LogDirFailureChannel(FAILED_DIRECTORIES),
                wasClosed,
                Option.empty(),
                true,
                new ConcurrentHashMap<>(),
                false,
                LogOffsetsListener.NO_OP_OFFSETS_LISTENER);
    }

    /** Checks a client's batch, whose position stays, and appends it as the leader of that epoch. */
    public static void append(UnifiedLog log, ByteBuffer batch, int epoch, RequestLocal requestLocal) {
        log.appendAsLeader(
                MemoryRecords.readableRecords(batch.duplicate()),
                epoch,
                AppendOrigin.CLIENT,
                MetadataVersion.LATEST_PRODUCTION,
                requestLocal,
                VerificationGuard.SENTINEL);
    }

    /** As {@code LogCleaner} makes the one of its only thread. */
    public static Cleaner cleaner(LogConfig config) {
        return new Cleaner(
                0,
                CleanerMemory.MAP,
                CleanerConfig.LOG_CLEANER_IO_BUFFER_SIZE / 2,
                config.maxMessageSize(),
                CleanerConfig.LOG_CLEANER_DEDUPE_BUFFER_LOAD_FACTOR,
                new Throttler(Double.MAX_VALUE, THROTTLE_CHECK_MS, "cleaner-io", "bytes", Time.SYSTEM),
                Time.SYSTEM,
                partition -> BoxedUnit.UNIT);
    }

    /** The map of a cleaner's thread, which is made once and lives as long as the process. */
    private static final class CleanerMemory {
        static final OffsetMap MAP = map();

        private static OffsetMap map() {
            try {
                return new SkimpyOffsetMap((int) CleanerConfig.LOG_CLEANER_DEDUPE_BUFFER_SIZE);
            } catch (NoSuchAlgorithmException e) {
                throw new IllegalStateException("MD5 is not available", e);
            }
        }
    }
}
