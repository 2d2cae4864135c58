package io.tidemark.cli.records;

import io.tidemark.cli.serde.Part;
import io.tidemark.record.Header;
import io.tidemark.record.RecordBatchBuilder;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The parts of a record that one input line gives; a parser fills them in. */
final class InputRecord {
    @Nullable
    Integer partition;

    @Nullable
    Long timestampMs;

    @Nullable
    ByteBuffer key;

    @Nullable
    ByteBuffer value;

    final List<Header> headers = new ArrayList<>();

    /** As JSON text. */
    Map<Part, String> decoded = Map.of();

    /** The parts that {@code consume} could not decode. */
    Set<Part> undecodable = Set.of();

    void setPartition(String text) {
        partition = (int) number("the partition", text, 0, Integer.MAX_VALUE);
    }

    void setTimestampMs(String text) {
        timestampMs = number("the timestamp", text, RecordBatchBuilder.NO_TIMESTAMP, Long.MAX_VALUE);
    }

    private static long number(String what, String text, long min, long max) {
        String problem = what + " must be an integer from " + min + " to " + max;
        try {
            long number = Long.parseLong(text);
            if (number < min || number > max) {
                throw new IllegalArgumentException(problem);
            }
            return number;
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(problem, e);
        }
    }
}
