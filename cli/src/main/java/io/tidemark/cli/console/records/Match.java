package io.tidemark.cli.console.records;

import io.tidemark.cli.serde.DecodedRecord;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What is kept of a record that matched. It shares no memory with the record, which would keep a whole fetch response alive.
 *
 * @param sizeBytes of the key, the value and the headers, without compression
 * @param headers the first ones
 */
record Match(
        int partition,
        long offset,
        long timestampMs,
        long sizeBytes,
        Shown key,
        Shown value,
        List<HeaderPreview> headers,
        int headerCount,
        @Nullable DeadLetter deadLetter) {
    /**
     * How much is kept.
     *
     * @param fieldBytes of the key, and of each header's name and value
     */
    record Limits(int valueBytes, int fieldBytes, int headers) {
        static final Limits IN_A_LIST = new Limits(2 << 10, 128, 10);
        static final Limits ALONE = new Limits(64 << 10, 2 << 10, 100);
    }

    record HeaderPreview(String name, @Nullable Preview value) {}

    static Match of(DecodedRecord decoded, Limits limits) {
        TopicPartition partition = decoded.source().partition();
        LogRecord record = decoded.source().record();
        List<HeaderPreview> headers = record.headers().stream()
                .limit(limits.headers())
                .map(header -> new HeaderPreview(
                        Preview.shortened(header.key(), limits.fieldBytes()),
                        Preview.of(header.value(), limits.fieldBytes())))
                .toList();
        return new Match(
                partition.partition(),
                record.offset(),
                record.timestampMs(),
                sizeOf(record),
                Shown.of(record.key(), decoded.key(), limits.fieldBytes()),
                Shown.of(record.value(), decoded.value(), limits.valueBytes()),
                headers,
                record.headers().size(),
                DeadLetter.of(partition.topic(), record));
    }

    static long sizeOf(LogRecord record) {
        long size = sizeOf(record.key()) + sizeOf(record.value());
        for (Header header : record.headers()) {
            size += header.key().getBytes(StandardCharsets.UTF_8).length + sizeOf(header.value());
        }
        return size;
    }

    private static long sizeOf(@Nullable ByteBuffer bytes) {
        return bytes == null ? 0 : bytes.remaining();
    }
}
