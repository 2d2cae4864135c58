package io.tidemark.cli.console.records;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * Finds a text in UTF-8 bytes, ignoring the case of A to Z. It uses Knuth-Morris-Pratt, whose time is linear for any input: a search
 * cannot be stopped inside a record. Immutable.
 */
final class Substring {
    private static final byte[] LOWER_CASE = lowerCaseTable();

    private final byte[] wanted;

    /** At i, the length of the longest proper prefix of the first i + 1 bytes that is also their suffix. */
    private final int[] borders;

    /** @param text not empty */
    Substring(String text) {
        wanted = text.getBytes(StandardCharsets.UTF_8);
        borders = new int[wanted.length];
        for (int i = 0; i < wanted.length; i++) {
            wanted[i] = lowerCase(wanted[i]);
            borders[i] = i == 0 ? 0 : extend(borders[i - 1], wanted[i]);
        }
    }

    boolean isIn(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return false;
        }
        int matched = 0;
        int at = bytes.position();
        while (matched < wanted.length) {
            at = matched == 0 ? nextStart(bytes, at) : at;
            if (at == bytes.limit()) {
                return false;
            }
            matched = extend(matched, lowerCase(bytes.get(at++)));
        }
        return true;
    }

    /** Most bytes pass through this loop only, which the compiler can unroll. */
    private int nextStart(ByteBuffer bytes, int from) {
        byte first = wanted[0];
        int end = bytes.limit();
        for (int at = from; at < end; at++) {
            if (lowerCase(bytes.get(at)) == first) {
                return at;
            }
        }
        return end;
    }

    private int extend(int matched, byte next) {
        int length = matched;
        while (length > 0 && wanted[length] != next) {
            length = borders[length - 1];
        }
        return wanted[length] == next ? length + 1 : 0;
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
