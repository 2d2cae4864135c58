package io.tidemark.chaos.workload;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/** The bytes of a record: its number as text, then filler that depends on the number, so that a reader can verify all of it. */
final class Payloads {
    /** What altered bytes are read as. Nobody sends it, so the checker reports an unknown value. */
    static final long ALTERED = 0;

    private static final int LARGE_BYTES = 100_000;
    private static final int LARGE_ONE_IN = 2_000;
    private static final int FILLER_SIZES = 64;
    private static final int LETTERS = 26;

    private Payloads() {}

    static ByteBuffer of(long value) {
        byte[] number = Long.toString(value).getBytes(StandardCharsets.US_ASCII);
        int fillerBytes = value % LARGE_ONE_IN == 0 ? LARGE_BYTES : Math.floorMod(value, FILLER_SIZES);
        ByteBuffer bytes = ByteBuffer.allocate(number.length + fillerBytes).put(number);
        while (bytes.hasRemaining()) {
            bytes.put((byte) ('a' + Math.floorMod(value + bytes.position(), LETTERS)));
        }
        return bytes.flip();
    }

    static long valueOf(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return ALTERED;
        }
        long value = 0;
        for (int at = bytes.position(); at < bytes.limit() && Character.isDigit(bytes.get(at)); at++) {
            value = value * 10 + bytes.get(at) - '0';
        }
        return of(value).equals(bytes) ? value : ALTERED;
    }
}
