package io.tidemark.bench.pauses;

import io.tidemark.bench.disk.KafkaParts;
import io.tidemark.core.config.CleanupPolicy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import kafka.log.LogToClean;
import kafka.log.UnifiedLog;
import kafka.server.RequestLocal;
import org.apache.kafka.server.util.KafkaScheduler;
import org.apache.kafka.storage.internals.log.LogConfig;

/** Kafka 3.9.1's, with its broker's scheduler, which forces rolled segments and unlinks deleted ones. */
final class KafkaLogs implements BrokerLogs {
    /** {@code background.threads} */
    private static final int SCHEDULER_THREADS = 10;

    private static final long UNLIMITED = -1;
    private static final long KEEP_ACTIVE_ONLY = 1;

    private final KafkaScheduler scheduler = new KafkaScheduler(SCHEDULER_THREADS);
    private final List<UnifiedLog> logs = new ArrayList<>();
    private final Path directory;
    private final int segmentBytes;

    KafkaLogs(Path directory, int segmentBytes) {
        this.directory = directory;
        this.segmentBytes = segmentBytes;
        scheduler.startup();
    }

    @Override
    public BrokerLog create(CleanupPolicy policy) {
        Path partition = directory.resolve("pauses" + logs.size() + "-0");
        UnifiedLog log = KafkaParts.open(partition, config(policy, UNLIMITED), scheduler);
        logs.add(log);
        return new Led(log, policy);
    }

    private LogConfig config(CleanupPolicy policy, long maxBytes) {
        return new LogConfig(Map.ofEntries(
                Map.entry("segment.bytes", segmentBytes),
                Map.entry("cleanup.policy", policy.compacts() ? "compact" : "delete"),
                Map.entry("retention.ms", UNLIMITED),
                Map.entry("retention.bytes", maxBytes),
                Map.entry("file.delete.delay.ms", 0L)));
    }

    @Override
    public void close() {
        try {
            scheduler.shutdown();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        for (UnifiedLog log : logs) {
            log.removeLogMetrics();
            log.closeHandlers();
        }
        if (logs.stream().anyMatch(log -> log.logDirFailureChannel().hasOfflineLogDir(log.parentDir()))) {
            throw new IllegalStateException("a background task failed");
        }
    }

    private final class Led implements BrokerLog {
        private final RequestLocal requestLocal = RequestLocal.withThreadConfinedCaching();
        private final UnifiedLog log;
        private final CleanupPolicy policy;
        private long firstDirtyOffset;

        Led(UnifiedLog log, CleanupPolicy policy) {
            this.log = log;
            this.policy = policy;
        }

        @Override
        public void append(ByteBuffer batch) {
            KafkaParts.append(log, batch, EPOCH, requestLocal);
            log.maybeIncrementHighWatermark(log.logEndOffsetMetadata());
        }

        @Override
        public void force() {
            log.flush(true);
        }

        @Override
        public long sizeBytes() {
            return log.size();
        }

        @Override
        public Path directory() {
            return log.dir().toPath();
        }

        @Override
        public boolean deleteSealed() {
            LogConfig keeping = log.updateConfig(config(policy, KEEP_ACTIVE_ONLY));
            int deleted = log.deleteOldSegments();
            log.updateConfig(keeping);
            return deleted > 0;
        }

        @Override
        public void clean() {
            LogToClean work = new LogToClean(
                    log.topicPartition(),
                    log,
                    firstDirtyOffset,
                    log.activeSegment().baseOffset(),
                    false);
            firstDirtyOffset =
                    (Long) KafkaParts.cleaner(log.config()).clean(work)._1();
        }
    }
}
