package io.tidemark.cli.records;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Between the bytes of records and text. */
final class Bytes {
    private static final int SCRATCH_CHARS = 256;

    private Bytes() {}

    /** Bytes that are not UTF-8 become U+FFFD. */
    static String text(ByteBuffer bytes) {
        return new String(copy(bytes), StandardCharsets.UTF_8);
    }

    static byte[] copy(ByteBuffer bytes) {
        byte[] copy = new byte[bytes.remaining()];
        bytes.duplicate().get(copy);
        return copy;
    }

    static boolean isUtf8(ByteBuffer bytes) {
        CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer left = bytes.duplicate();
        CharBuffer scratch = CharBuffer.allocate(SCRATCH_CHARS);
        CoderResult result;
        do {
            result = decoder.decode(left, scratch.clear(), true);
        } while (result.isOverflow());
        return !result.isError();
    }

    /** @throws IllegalArgumentException if the JVM has replaced bytes of the argument that it could not decode */
    static byte[] ofArgument(String argument) {
        if (argument.indexOf('\ufffd') >= 0) {
            throw new IllegalArgumentException("the argument is not valid UTF-8");
        }
        return argument.getBytes(StandardCharsets.UTF_8);
    }

    /** The first place of {@code wanted}, which is not empty, or -1. */
    static int indexOf(byte[] bytes, byte[] wanted, int from) {
        for (int at = from; at <= bytes.length - wanted.length; at++) {
            if (bytes[at] == wanted[0] && Arrays.equals(bytes, at, at + wanted.length, wanted, 0, wanted.length)) {
                return at;
            }
        }
        return -1;
    }
}
