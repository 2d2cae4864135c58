package io.tidemark.text;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * A text file, however an editor or a shell saved it: UTF-8, UTF-16 or UTF-32 with or without a byte order mark, or Latin-1, and with
 * any line ends. No result depends on the locale.
 *
 * @param text without byte order marks, with LF line ends
 * @param charset that it was read in
 */
public record TextFile(String text, Charset charset) {
    /** What editors on Windows call ANSI: Latin-1, with typographic quotes in place of its unused control characters. */
    private static final Charset LATIN_1 = Charset.forName("windows-1252");

    /** Files that were concatenated keep their marks. */
    private static final Pattern MARKS = Pattern.compile("(?m)^\ufeff+");

    /** The file is not text, or is too large. The message names the cause and the line, and quotes nothing. */
    public static final class MalformedException extends IOException {
        private static final long serialVersionUID = 1;

        MalformedException(String message) {
            super(message);
        }
    }

    /** Reads a file of at most {@code maxBytes}. */
    public static TextFile read(Path file, int maxBytes) throws IOException {
        try (InputStream in = Files.newInputStream(file)) {
            return read(in, maxBytes);
        }
    }

    /** Reads a stream of at most {@code maxBytes} to its end. */
    public static TextFile read(InputStream in, int maxBytes) throws IOException {
        byte[] bytes = in.readNBytes(maxBytes);
        if (in.read() >= 0) {
            throw new MalformedException("it is larger than " + maxBytes + " bytes");
        }
        return decode(bytes);
    }

    /** Decodes a whole file. */
    public static TextFile decode(byte[] bytes) throws MalformedException {
        Optional<Charset> announced = announced(bytes);
        Charset charset = announced.orElse(StandardCharsets.UTF_8);
        CharBuffer chars = CharBuffer.allocate(bytes.length);
        boolean isValid = !charset.newDecoder()
                .decode(ByteBuffer.wrap(bytes), chars, true)
                .isError();
        String text = chars.flip().toString();
        if (!isValid) {
            // Latin-1 would garble the characters that are valid UTF-8.
            if (announced.isPresent() || hasMultiByteCharacter(bytes)) {
                throw malformed(text, "a byte is not valid " + charset + ", which the rest of the file is");
            }
            charset = LATIN_1;
            text = new String(bytes, charset);
        }
        if (text.indexOf(0) >= 0) {
            throw malformed(text.substring(0, text.indexOf(0)), "a NUL byte, so this is not a text file");
        }
        return new TextFile(
                MARKS.matcher(text.replace("\r\n", "\n").replace('\r', '\n')).replaceAll(""), charset);
    }

    /** Whether the charset is a guess: every file that is not Unicode is read as Latin-1, also one in another 8-bit charset. */
    public boolean isGuessed() {
        return charset.equals(LATIN_1);
    }

    /** The charset that a file's first bytes show: by a byte order mark, or by the NUL bytes of an ASCII character. */
    public static Optional<Charset> announced(byte[] start) {
        String hex = HexFormat.ofDelimiter(" ").formatHex(start, 0, Math.min(4, start.length));
        if (hex.matches("(ff fe|(?!00).. 00) 00 00")) {
            return Optional.of(Charset.forName("UTF-32LE"));
        } else if (hex.matches("00 00 (fe ff|00 (?!00)..)")) {
            return Optional.of(Charset.forName("UTF-32BE"));
        } else if (hex.matches("ff fe.*|(?!00).. 00 (?!00).. 00")) {
            return Optional.of(StandardCharsets.UTF_16LE);
        } else if (hex.matches("fe ff.*|00 (?!00).. 00 (?!00)..")) {
            return Optional.of(StandardCharsets.UTF_16BE);
        }
        return hex.startsWith("ef bb bf") ? Optional.of(StandardCharsets.UTF_8) : Optional.empty();
    }

    private static boolean hasMultiByteCharacter(byte[] bytes) {
        return new String(bytes, StandardCharsets.UTF_8).chars().anyMatch(c -> c > 0x7f && c != 0xfffd);
    }

    private static MalformedException malformed(String before, String cause) {
        return new MalformedException("line " + (before + "?").lines().count() + ": " + cause + "; save it as UTF-8");
    }
}
