package io.tidemark.cli.console.records;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A copy of the first bytes of a key or a value.
 *
 * @param sizeBytes of the whole
 */
record Preview(ByteBuffer head, int sizeBytes) {
    static @Nullable Preview of(@Nullable ByteBuffer bytes, int maxBytes) {
        if (bytes == null) {
            return null;
        }
        byte[] head = new byte[Math.min(maxBytes, bytes.remaining())];
        bytes.get(bytes.position(), head);
        return new Preview(ByteBuffer.wrap(head), bytes.remaining());
    }

    /** At most so many characters and an ellipsis. A surrogate pair stays whole. */
    static String shortened(String text, int maxLength) {
        if (text.length() <= maxLength) {
            return text;
        }
        return text.substring(0, Character.isLowSurrogate(text.charAt(maxLength)) ? maxLength - 1 : maxLength) + "…";
    }

    boolean isCut() {
        return head.remaining() < sizeBytes;
    }

    /** Empty if the bytes are not UTF-8, or have a NUL, as binary numbers do. A character that the cut divides is left out. */
    Optional<String> text() {
        CharBuffer chars = CharBuffer.allocate(head.remaining());
        CoderResult result = StandardCharsets.UTF_8.newDecoder().decode(head.duplicate(), chars, !isCut());
        return Optional.of(chars.flip().toString()).filter(text -> !result.isError() && text.indexOf('\0') < 0);
    }
}
