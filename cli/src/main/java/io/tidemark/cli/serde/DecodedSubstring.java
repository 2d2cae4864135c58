package io.tidemark.cli.serde;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Finds a text however it was written: in any case, and with or without JSON's escapes. A text with a quotation mark is taken for a piece
 * of JSON, and white space is ignored, since a page shows other white space than the record has. Slower than {@link Substring}. Immutable.
 */
final class DecodedSubstring {
    private static final String ESCAPES = "\"\\/bfnrt";
    private static final String ESCAPED = "\"\\/\b\f\n\r\t";
    private static final int UNICODE_ESCAPE_LENGTH = 6;

    private final boolean ignoresSpace;
    private final Sequence wanted;

    /** @param text not empty */
    DecodedSubstring(String text) {
        ignoresSpace = text.contains("\"");
        IntStream.Builder characters = IntStream.builder();
        Decoder decoder = new Decoder(StandardCharsets.UTF_8.encode(text));
        while (decoder.hasNext()) {
            characters.add(decoder.next());
        }
        wanted = new Sequence(characters.build().filter(this::counts).toArray());
    }

    boolean isIn(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return false;
        }
        Decoder decoder = new Decoder(bytes);
        int matched = 0;
        while (matched < wanted.length() && decoder.hasNext()) {
            int next = decoder.next();
            matched = counts(next) ? wanted.extend(matched, next) : matched;
        }
        return matched == wanted.length();
    }

    private boolean counts(int character) {
        return !ignoresSpace || !Character.isWhitespace(character);
    }

    /** Reads code points in place. A byte that begins neither UTF-8 nor an escape stands for itself, as in ISO 8859-1. */
    private static final class Decoder {
        private final ByteBuffer bytes;
        private int at;

        Decoder(ByteBuffer bytes) {
            this.bytes = bytes;
            this.at = bytes.position();
        }

        boolean hasNext() {
            return at < bytes.limit();
        }

        /** In lower case, by way of upper case, because a letter such as sigma has two lower cases. */
        int next() {
            int first = peek(0);
            int character = first == '\\' ? escape() : utf8(first);
            return Character.toLowerCase(Character.toUpperCase(character));
        }

        private int utf8(int first) {
            if (first < 0xc2 || first > 0xf4) {
                return take(1, first);
            }
            int length = Integer.numberOfLeadingZeros(~first & 0xff) - (Integer.SIZE - Byte.SIZE);
            int character = first & (0x7f >> length);
            for (int i = 1; i < length; i++) {
                if ((peek(i) & 0xc0) != 0x80) {
                    return take(1, first);
                }
                character = (character << 6) | (peek(i) & 0x3f);
            }
            return take(length, character);
        }

        private int escape() {
            int unit = unicodeEscape(0);
            if (unit < 0) {
                int index = ESCAPES.indexOf(peek(1));
                return index < 0 ? take(1, '\\') : take(2, ESCAPED.charAt(index));
            }
            int low = unicodeEscape(UNICODE_ESCAPE_LENGTH);
            return Character.isSurrogatePair((char) unit, (char) low)
                    ? take(2 * UNICODE_ESCAPE_LENGTH, Character.toCodePoint((char) unit, (char) low))
                    : take(UNICODE_ESCAPE_LENGTH, unit);
        }

        /** Returns -1 if there is none. */
        private int unicodeEscape(int ahead) {
            if (peek(ahead) != '\\' || peek(ahead + 1) != 'u') {
                return -1;
            }
            int unit = 0;
            for (int i = ahead + 2; i < ahead + UNICODE_ESCAPE_LENGTH; i++) {
                if (!HexFormat.isHexDigit(peek(i))) {
                    return -1;
                }
                unit = (unit << 4) | HexFormat.fromHexDigit(peek(i));
            }
            return unit;
        }

        /** Returns 0 beyond the end. */
        private int peek(int ahead) {
            return ahead < bytes.limit() - at ? bytes.get(at + ahead) & 0xff : 0;
        }

        private int take(int length, int character) {
            at += length;
            return character;
        }
    }
}
