package io.tidemark.cli.records;

import io.tidemark.text.TextFile;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Converts text to UTF-8 with LF line ends and without byte order marks, as it arrives. Input that cannot be decoded becomes a byte that
 * is never valid UTF-8, so the reader of the lines finds it in the right line and can still count the lines after it.
 */
final class Utf8Stream extends InputStream {
    private static final int BUFFER_BYTES = 16 << 10;
    private static final int MARK_BYTES = 4;
    private static final int NEVER_UTF_8 = 0xff;

    private final InputStream in;
    private final Charset fallback;
    private final ByteBuffer raw = ByteBuffer.allocate(BUFFER_BYTES);
    private final CharBuffer chars = CharBuffer.allocate(BUFFER_BYTES);
    private ByteBuffer converted = ByteBuffer.allocate(0);
    private @Nullable CharsetDecoder decoder;
    private char previous = '\n';
    private boolean ended;

    /** @param fallback the charset, unless the first bytes show another */
    Utf8Stream(InputStream in, Charset fallback) {
        this.in = in;
        this.fallback = fallback;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] target, int from, int length) throws IOException {
        while (length > 0 && !converted.hasRemaining()) {
            if (ended) {
                return -1;
            }
            fill();
        }
        int count = Math.min(length, converted.remaining());
        converted.get(target, from, count);
        return count;
    }

    private void fill() throws IOException {
        int count = in.read(raw.array(), raw.position(), raw.remaining());
        ended = count < 0;
        raw.position(raw.position() + Math.max(0, count));
        if (decoder == null) {
            byte[] start = Arrays.copyOf(raw.array(), Math.min(MARK_BYTES, raw.position()));
            // A short first line from a pipe must not wait for the second.
            boolean isShortLine = new String(start, StandardCharsets.ISO_8859_1).matches("[^\\x00]*\n");
            if (start.length < MARK_BYTES && !ended && !isShortLine) {
                return;
            }
            decoder = TextFile.announced(start).orElse(fallback).newDecoder();
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        raw.flip();
        CoderResult result;
        do {
            result = decoder.decode(raw, chars.clear(), ended);
            out.writeBytes(normalized(chars.flip()).getBytes(StandardCharsets.UTF_8));
            if (result.isError()) {
                raw.position(raw.position() + result.length());
                out.write(NEVER_UTF_8);
                previous = '?';
            }
        } while (!result.isUnderflow());
        raw.compact();
        converted = ByteBuffer.wrap(out.toByteArray());
    }

    private String normalized(CharBuffer text) {
        StringBuilder kept = new StringBuilder(text.remaining());
        while (text.hasRemaining()) {
            char c = text.get();
            if (c == '\ufeff' && (previous == '\n' || previous == '\r')) {
                continue;
            }
            if (c != '\n' || previous != '\r') {
                kept.append(c == '\r' ? '\n' : c);
            }
            previous = c;
        }
        return kept.toString();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
