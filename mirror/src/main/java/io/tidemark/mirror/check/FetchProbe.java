package io.tidemark.mirror.check;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.FetchMessages.PartitionResult;
import io.tidemark.mirror.MirrorSettings;
import io.tidemark.mirror.check.LogSample.Log;
import io.tidemark.mirror.source.OffsetQueries;
import io.tidemark.mirror.source.SourceConnection;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.sync.InTurn;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorCheck.Verdict;
import io.tidemark.record.ProducedLimits;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/** Fetches samples from one broker of the source, on a connection of its own. Confined to the source's loop. */
final class FetchProbe {
    /** Of one response, unless its first batch is larger. */
    static final int RESPONSE_BYTES = 8 << 20;

    /** The speed is measured for so long, or over so many bytes. */
    static final Duration MEASURED_TIME = Duration.ofSeconds(2);

    static final int MEASURED_BYTES = 128 << 20;

    /** Twice the default batch of Kafka's producer. */
    private static final int SMALL_BYTES = 32 << 10;

    private static final int LARGE_BYTES = 1 << 20;
    private static final int LAST_VERSION_WITH_NAMES = 12;
    private static final int MAX_WAIT_MS = 500;

    private final Inspection inspection;
    private final SourceConnection connection;

    private FetchProbe(Inspection inspection, SourceConnection connection) {
        this.inspection = inspection;
        this.connection = connection;
    }

    /** Closes the connection when the work has ended. */
    static CompletableFuture<Void> at(
            Inspection inspection, int broker, Function<FetchProbe, CompletableFuture<Void>> work) {
        return inspection
                .source()
                .open(broker)
                .thenCompose(connection -> CompletableFuture.completedFuture(new FetchProbe(inspection, connection))
                        .thenCompose(work)
                        .whenComplete((done, failure) -> connection.close()));
    }

    /** Reads the partitions from their starts. Bytes a second; -1 if the source gives none. */
    CompletableFuture<Long> speed(Map<TopicPartition, Log> logs) {
        Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
        logs.forEach((name, log) -> offsets.put(name, log.startOffset));
        return read(logs, offsets, 0, inspection.clock().monotonicNs());
    }

    private CompletableFuture<Long> read(
            Map<TopicPartition, Log> logs, Map<TopicPartition, Long> offsets, long bytesBefore, long startNs) {
        return fetch(offsets, RESPONSE_BYTES).thenCompose(results -> {
            Map<TopicPartition, Long> next = new LinkedHashMap<>(offsets);
            results.forEach((name, result) -> next.computeIfPresent(
                    name, (same, offset) -> endOf(result.records().slice(), offset)));
            boolean hasAdvanced = !next.equals(offsets);
            next.entrySet()
                    .removeIf(each -> each.getValue() >= Objects.requireNonNull(logs.get(each.getKey())).endOffset);
            long bytes = bytesBefore
                    + results.values().stream()
                            .mapToLong(each -> each.records().remaining())
                            .sum();
            long tookNs = Math.max(1, inspection.clock().monotonicNs() - startNs);
            if (hasAdvanced && !next.isEmpty() && bytes < MEASURED_BYTES && tookNs < MEASURED_TIME.toNanos()) {
                return read(logs, next, bytes, startNs);
            }
            return CompletableFuture.completedFuture(bytes == 0 ? -1 : Math.max(1, (long) (bytes * 1e9 / tookNs)));
        });
    }

    /** The offset after the last whole batch of format 2. */
    private static long endOf(ByteBuffer records, long offset) {
        long end = offset;
        for (int at = 0; hasHeader(records, at); at += (int) size(records, at)) {
            if (size(records, at) > records.limit() - at) {
                break;
            }
            end = RecordBatch.headerAt(records, at).nextOffset();
        }
        return end;
    }

    private static boolean hasHeader(ByteBuffer records, int at) {
        return records.limit() - at >= RecordBatch.HEADER_BYTES
                && records.get(at + RecordBatch.MAGIC_AT) == RecordBatch.MAGIC
                && size(records, at) >= RecordBatch.HEADER_BYTES;
    }

    private static long size(ByteBuffer records, int at) {
        return (long) records.getInt(at + RecordBatch.LENGTH_AT) + RecordBatch.ENTRY_OVERHEAD_BYTES;
    }

    /**
     * A source sends a batch above the partition's limit only as the first of a response. So all partitions are asked with a small limit,
     * those that gave nothing with a large one, and the rest alone.
     */
    CompletableFuture<Void> firstBatches(Map<TopicPartition, Log> logs) {
        Map<TopicPartition, Log> left = new LinkedHashMap<>(logs);
        return pass(left, SMALL_BYTES)
                .thenCompose(done -> pass(left, LARGE_BYTES))
                .thenCompose(done -> pass(left, RESPONSE_BYTES))
                .thenRun(() ->
                        left.keySet().forEach(name -> add(Verdict.UNKNOWN, "the source has sent no batch", name)));
    }

    private CompletableFuture<Void> pass(Map<TopicPartition, Log> left, int partitionBytes) {
        return InTurn.slices(left.keySet(), RESPONSE_BYTES / partitionBytes, slice -> {
            Map<TopicPartition, Long> offsets = new LinkedHashMap<>();
            slice.forEach(name -> offsets.put(name, Objects.requireNonNull(left.get(name)).startOffset));
            return fetch(offsets, partitionBytes)
                    .thenAccept(results -> results.forEach((name, result) -> {
                        if (judge(name, Objects.requireNonNull(left.get(name)), result)) {
                            left.remove(name);
                        }
                    }));
        });
    }

    /** Whether the result settles the partition. */
    private boolean judge(TopicPartition name, Log log, PartitionResult result) {
        ByteBuffer records = result.records().slice();
        if (result.errorCode() != KafkaError.NONE) {
            add(Verdict.UNKNOWN, "the source responds to a fetch with " + result.errorCode(), name);
        } else if (records.limit() <= RecordBatch.MAGIC_AT) {
            return false;
        } else if (records.get(RecordBatch.MAGIC_AT) != RecordBatch.MAGIC) {
            add(
                    Verdict.BLOCKER,
                    "the first batch has message format " + records.get(RecordBatch.MAGIC_AT)
                            + ", and only format 2 can be copied; mirror reset --to OFFSET starts after the old records",
                    name);
        } else if (size(records, 0) > ProducedLimits.MAX_BATCH_BYTES) {
            add(
                    Verdict.BLOCKER,
                    "the first batch is above the limit of " + ProducedLimits.MAX_BATCH_BYTES + " bytes",
                    name);
        } else if (endOf(records, log.startOffset) > log.startOffset) {
            log.sampledBytesPerOffset = (double) records.limit() / (endOf(records, log.startOffset) - log.startOffset);
        }
        return true;
    }

    private void add(Verdict verdict, String message, TopicPartition name) {
        inspection.findings().addPartition(verdict, Area.FORMATS, message, name);
    }

    /** The results are valid until the next fetch. */
    private CompletableFuture<Map<TopicPartition, PartitionResult>> fetch(
            Map<TopicPartition, Long> offsets, int partitionBytes) {
        int version = Math.min(LAST_VERSION_WITH_NAMES, connection.version(FetchMessages.API));
        if (version < 0 || inspection.isOver().getAsBoolean()) {
            return CompletableFuture.failedFuture(
                    new SourceException(SourceException.Kind.UNSUPPORTED, "the source cannot be fetched from"));
        }
        List<FetchMessages.Topic> topics = OffsetQueries.byTopic(
                offsets,
                (number, offset) -> new FetchMessages.Partition(number, -1, offset, -1, -1, partitionBytes),
                (name, partitions) -> new FetchMessages.Topic(name, Absent.TOPIC_ID, partitions));
        FetchMessages.Request request =
                new FetchMessages.Request(-1, MAX_WAIT_MS, 1, RESPONSE_BYTES, 0, 0, -1, topics, List.of(), "");
        return connection
                .call(FetchMessages.API, version, request, MirrorSettings.Times.DEFAULTS.timeout())
                .thenApply(response -> {
                    Inspection.require(response.errorCode(), "READ");
                    Map<TopicPartition, PartitionResult> results = new LinkedHashMap<>();
                    response.responses()
                            .forEach(topic -> topic.partitions()
                                    .forEach(each -> LogSample.name(topic.topic(), each.partitionIndex())
                                            .filter(offsets::containsKey)
                                            .ifPresent(name -> results.put(name, each))));
                    return results;
                });
    }
}
