package io.tidemark.bench.logs;

import io.tidemark.bench.disk.KafkaParts;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import kafka.log.Cleaner;
import kafka.log.LogToClean;
import kafka.log.UnifiedLog;
import kafka.server.RequestLocal;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.record.FileRecords;
import org.apache.kafka.common.record.Records;
import org.apache.kafka.storage.internals.log.FetchIsolation;
import org.apache.kafka.storage.internals.log.LogConfig;
import org.apache.kafka.storage.internals.log.LogSegment;
import org.jspecify.annotations.Nullable;
import scala.Option;

/** Kafka 3.9.1's: a {@code UnifiedLog} as its {@code LogManager} makes one, and a {@code Cleaner} as its {@code LogCleaner} does. */
final class KafkaLog implements MeasuredLog {
    private static final TopicPartition PARTITION = new TopicPartition("bench", 0);

    private final KafkaTasks tasks;
    private final UnifiedLog log;
    private final RequestLocal requestLocal = RequestLocal.withThreadConfinedCaching();
    private final @Nullable Cleaner cleaner;
    private @Nullable LogSegment first;

    private KafkaLog(KafkaTasks tasks, UnifiedLog log) {
        this.tasks = tasks;
        this.log = log;
        this.cleaner = log.config().compact ? KafkaParts.cleaner(log.config()) : null;
    }

    /** Opens the log in a log directory, or makes one. */
    static KafkaLog open(Path directory, LogShape shape, LogSystem.Stop stop) {
        KafkaTasks tasks = new KafkaTasks();
        Path partition = directory.resolve(PARTITION.toString());
        UnifiedLog log = stop == LogSystem.Stop.CLEAN
                ? KafkaParts.open(partition, config(shape), tasks)
                : KafkaParts.recover(partition, config(shape), tasks);
        return new KafkaLog(tasks, log);
    }

    private static LogConfig config(LogShape shape) {
        return new LogConfig(Map.of(
                "segment.bytes",
                shape.segmentBytes(),
                "cleanup.policy",
                shape.policy() == LogShape.Policy.COMPACT ? "compact" : "delete"));
    }

    @Override
    public void append(ByteBuffer batch) {
        KafkaParts.append(log, batch, EPOCH, requestLocal);
    }

    @Override
    public long endOffset() {
        return log.logEndOffset();
    }

    @Override
    public ByteBuffer read(long offset, int maxBytes) throws IOException {
        Records records = log.read(offset, maxBytes, FetchIsolation.LOG_END, true).records;
        ByteBuffer bytes = ByteBuffer.allocate(records.sizeInBytes());
        if (records instanceof FileRecords inFile) {
            inFile.readInto(bytes, 0);
        }
        return bytes;
    }

    @Override
    public int lookUp(long offset) throws IOException {
        LogSegment segment = first;
        if (segment == null) {
            segment = log.logSegments().iterator().next();
            first = segment;
        }
        return segment.offsetIndex().lookup(offset).position;
    }

    @Override
    public void empty() {
        log.truncateFullyAndStartAt(0, Option.empty());
        first = null;
    }

    @Override
    public void compact() {
        Objects.requireNonNull(cleaner)
                .clean(new LogToClean(PARTITION, log, 0, log.activeSegment().baseOffset(), false));
    }

    @Override
    public void settle() {
        tasks.runAll();
    }

    @Override
    public void abandon() {
        log.removeLogMetrics();
        log.closeHandlers();
    }

    @Override
    public void close() {
        settle();
        log.removeLogMetrics();
        log.flush(true);
        log.close();
    }
}
