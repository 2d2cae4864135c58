package io.tidemark.record;

import java.nio.ByteBuffer;

/**
 * The fast path of validation, for a record of the usual kind: it lies whole in a buffer, its numbers have three bytes at most, and its fields
 * fill its length exactly. A leader passes every record that it is sent, and this way takes a fraction of the time that
 * {@link RecordInput} needs, which is ready to decompress in front of each byte.
 *
 * <p>Refuses nothing: any other record, right or wrong, is left to {@link RecordCursor}, which has the format and says what is
 * wrong. Not thread-safe.
 */
final class FastRecordScanner {
    /** In place of a number that is longer, or too near the end of the buffer; below all that have three bytes. */
    private static final int UNUSUAL = Integer.MIN_VALUE;

    private final int maxRecordBytes;
    private int at;
    private int timestampDelta;
    private int offsetDelta;
    private boolean hasKey;
    private int headers;

    FastRecordScanner(int maxRecordBytes) {
        this.maxRecordBytes = maxRecordBytes;
    }

    /** Moves the buffer behind the record at its position if that is a usual one; only then the accessors tell of it. */
    boolean pass(ByteBuffer bytes) {
        at = bytes.position();
        int size = number(bytes);
        if (size < 0 || size > maxRecordBytes || size > bytes.limit() - at) {
            return false;
        }
        int end = at + size;
        at++; // The attributes are unused.
        timestampDelta = number(bytes);
        offsetDelta = number(bytes);
        int keyBytes = number(bytes);
        hasKey = keyBytes >= 0;
        boolean isUsual = timestampDelta != UNUSUAL
                && offsetDelta != UNUSUAL
                && skip(keyBytes, end)
                && skip(number(bytes), end)
                && skipHeaders(bytes, end)
                && at == end;
        if (isUsual) {
            bytes.position(end);
        }
        return isUsual;
    }

    int timestampDelta() {
        return timestampDelta;
    }

    int offsetDelta() {
        return offsetDelta;
    }

    boolean hasKey() {
        return hasKey;
    }

    int headers() {
        return headers;
    }

    private boolean skipHeaders(ByteBuffer bytes, int end) {
        int left = number(bytes);
        headers = left;
        for (; left > 0; left--) {
            int keyBytes = number(bytes);
            if (keyBytes < 0 || !skip(keyBytes, end) || !skip(number(bytes), end)) {
                return false;
            }
        }
        return left == 0;
    }

    private boolean skip(int fieldBytes, int end) {
        if (fieldBytes < 0) {
            return fieldBytes == -1;
        }
        if (fieldBytes > end - at) {
            return false;
        }
        at += fieldBytes;
        return true;
    }

    /** As {@link Varint#readInt}. */
    private int number(ByteBuffer bytes) {
        int from = at;
        if (bytes.limit() - from < Integer.BYTES) {
            return UNUSUAL;
        }
        // One load: each has its own checks of the bounds, which cost more than the shifts.
        int word = bytes.getInt(from);
        int raw = word >> 24;
        at = from + 1;
        if (raw < 0) {
            // A byte that is not the last is negative, and so makes what it is put on top of.
            raw = (raw & 0x7f) | (byte) (word >> 16) << 7;
            at = from + 2;
            if (raw < 0) {
                raw = (raw & 0x3fff) | (byte) (word >> 8) << 14;
                at = from + 3;
            }
        }
        return raw < 0 ? UNUSUAL : (raw >>> 1) ^ -(raw & 1);
    }
}
