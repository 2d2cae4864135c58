package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FastRecordScannerTest {
    private static final int MAX_RECORD_BYTES = 20;
    private static final DecodeLimits LIMITS = new DecodeLimits(10, MAX_RECORD_BYTES, 1_000);

    private final FastRecordScanner glance = new FastRecordScanner(MAX_RECORD_BYTES);

    /** With another behind it, for the last bytes of a buffer get no glance. */
    private static ByteBuffer followed(byte[] record) {
        return ByteBuffer.wrap(RawBatch.concat(record, RawBatch.record(0, 0, -1, -1, 0)));
    }

    /** What a cursor has to say at the end of a batch, or where it stumbles. */
    private static String verdict(ByteBuffer batch, Consumer<RecordCursor> step) {
        try (RecordCursor cursor = new RecordCursor(RecordBatch.at(batch, 0), LIMITS, RecordInput.Window.KEEP)) {
            while (cursor.hasNext()) {
                step.accept(cursor);
            }
            return "from " + cursor.smallestTimestampMs() + " to " + cursor.largestTimestampMs();
        } catch (InvalidBatchException e) {
            return String.valueOf(e.getMessage());
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, -1, 63, -64, 64, -65, 8_191, -8_192, 8_192, -8_193, 1_048_575, -1_048_576})
    void shouldReadNumbersOfUpToThreeBytes(int number) {
        // given
        byte[] record = RawBatch.record(number, ~number, 0, -1, 0);
        ByteBuffer bytes = followed(record);

        // when / then
        assertThat(glance.pass(bytes)).isTrue();
        assertThat(bytes.position()).isEqualTo(record.length);
        assertThat(glance.timestampDelta()).isEqualTo(number);
        assertThat(glance.offsetDelta()).isEqualTo(~number);
        assertThat(glance.hasKey()).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {1_048_576, -1_048_577, Long.MAX_VALUE})
    void shouldLeaveARecordWithALongerNumberWhereItIs(long number) {
        // given
        ByteBuffer bytes = followed(RawBatch.record(number, 0, -1, -1, 0));

        // when / then
        assertThat(glance.pass(bytes)).isFalse();
        assertThat(bytes.position()).isZero();
    }

    @Test
    void shouldLeaveARecordAboveTheLimit() {
        // given
        byte[] record = RawBatch.record(0, 0, -1, -1, 0);

        // when / then: the length does not count itself
        assertThat(new FastRecordScanner(record.length - 1).pass(followed(record)))
                .isTrue();
        assertThat(new FastRecordScanner(record.length - 2).pass(followed(record)))
                .isFalse();
    }

    // Fails if: RecordGlance.pass takes a record whose fields end before its length does
    @Test
    void shouldJudgeEveryChangedByteAsReadingTheRecordsDoes() {
        // given: a key, a value and two headers; nothing at all; an empty key
        byte[] records = RawBatch.concat(
                RawBatch.record(100, 0, 1, 7, 2, 7, 7, 2, 1, 7, -1, 0, 1, 7),
                RawBatch.record(-9_000, 1, -1, -1, 0),
                RawBatch.record(5, 2, 0, 1, 7, 0));
        assertThat(verdict(RawBatch.of(Codec.NONE, 3, records), RecordCursor::skipNext))
                .isEqualTo("from -9000 to 100");

        for (int at = 0; at < records.length; at++) {
            for (int value = 0; value < 256; value++) {
                // when
                byte[] changed = records.clone();
                changed[at] = (byte) value;
                ByteBuffer batch = RawBatch.of(Codec.NONE, 3, changed);

                // then: only the bytes that are missing at the end are counted in another way
                assertThat(verdict(batch, RecordCursor::skipNext).replaceAll("where \\d+", "where"))
                        .as("byte %d is %d", at, value)
                        .isEqualTo(verdict(batch, RecordCursor::next).replaceAll("where \\d+", "where"));
            }
        }
    }
}
