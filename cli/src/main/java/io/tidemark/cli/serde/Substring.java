package io.tidemark.cli.serde;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Finds a text in UTF-8 bytes, ignoring the case of A to Z. Immutable. */
final class Substring {
    private static final byte[] LOWER_CASE = lowerCaseTable();

    private final Sequence wanted;

    /** @param text not empty */
    Substring(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        wanted = new Sequence(
                IntStream.range(0, bytes.length).map(i -> lowerCase(bytes[i])).toArray());
    }

    boolean isIn(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return false;
        }
        int matched = 0;
        int at = bytes.position();
        while (matched < wanted.length()) {
            at = matched == 0 ? nextStart(bytes, at) : at;
            if (at == bytes.limit()) {
                return false;
            }
            matched = wanted.extend(matched, lowerCase(bytes.get(at++)));
        }
        return true;
    }

    /** Most bytes pass through this loop only, which the compiler can unroll. */
    private int nextStart(ByteBuffer bytes, int from) {
        int first = wanted.first();
        int end = bytes.limit();
        for (int at = from; at < end; at++) {
            if (lowerCase(bytes.get(at)) == first) {
                return at;
            }
        }
        return end;
    }

    private static byte lowerCase(byte value) {
        return LOWER_CASE[value & 0xff];
    }

    private static byte[] lowerCaseTable() {
        byte[] table = new byte[256];
        for (int i = 0; i < table.length; i++) {
            table[i] = (byte) (i >= 'A' && i <= 'Z' ? i - 'A' + 'a' : i);
        }
        return table;
    }
}
