package io.tidemark.cli.records;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.text.TextFile;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --encoding}: lines stay byte for byte, with one warning if they look like text that was saved otherwise, or they are converted. */
public final class EncodingOption {
    private static final String AUTO = "auto";

    @Option(
            names = "--encoding",
            paramLabel = "auto|CHARSET",
            description =
                    "convert the input to UTF-8 without byte order marks and carriage returns; auto detects UTF-8,"
                            + " UTF-16 and UTF-32; default: keep the bytes")
    private @Nullable String name;

    private boolean warned;

    /** For input that is always text. */
    void convertByDefault() {
        name = name == null ? AUTO : name;
    }

    /** The input, converted if that was asked for. */
    public InputStream apply(InputStream in) {
        if (name == null) {
            return in;
        }
        try {
            return new Utf8Stream(in, name.equalsIgnoreCase(AUTO) ? StandardCharsets.UTF_8 : Charset.forName(name));
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.USAGE, "--encoding must be auto or a charset such as windows-1252, not " + name);
        }
    }

    /**
     * Checks a line of the stream that {@link #apply} returned.
     *
     * @throws IllegalArgumentException if the line could not be converted
     */
    public void check(byte[] line, long number, Consumer<String> warnings) {
        if (warned || isPlainAscii(line)) {
            return;
        }
        boolean isUtf8 = Bytes.isUtf8(ByteBuffer.wrap(line));
        if (name == null) {
            String problem = problem(line, isUtf8);
            if (problem != null) {
                warned = true;
                warnings.accept("warning: line " + number + " " + problem
                        + " converts the input; without it the bytes are sent unchanged");
            }
        } else if (!isUtf8) {
            throw new IllegalArgumentException(
                    "a byte is not valid in the input's encoding; name the right one, such as --encoding windows-1252");
        }
    }

    private static @Nullable String problem(byte[] line, boolean isUtf8) {
        Charset announced = TextFile.announced(line).orElse(null);
        if (announced != null) {
            return (announced.equals(StandardCharsets.UTF_8)
                            ? "starts with a byte order mark"
                            : "looks like " + announced)
                    + ": --encoding auto";
        } else if (Bytes.indexOf(line, new byte[] {0}, 0) >= 0) {
            return "has a NUL byte: if it is UTF-16 text, --encoding auto";
        } else if (!isUtf8) {
            return "is not UTF-8: if it is Latin-1 text, --encoding windows-1252";
        }
        return Bytes.indexOf(line, new byte[] {'\r'}, 0) < 0 ? null : "has a carriage return (CRLF): --encoding auto";
    }

    private static boolean isPlainAscii(byte[] line) {
        for (byte b : line) {
            if (b <= 0 || b == '\r') {
                return false;
            }
        }
        return true;
    }
}
