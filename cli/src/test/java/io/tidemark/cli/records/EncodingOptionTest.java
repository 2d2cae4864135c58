package io.tidemark.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.SequenceInputStream;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

final class EncodingOptionTest {
    private final List<String> warnings = new ArrayList<>();
    private final List<byte[]> lines = new ArrayList<>();

    /** The input comes in pieces of at most {@code pieceBytes}, as from a pipe. */
    private List<String> read(byte[] bytes, int pieceBytes, String... options) throws IOException {
        InputStream in = new ByteArrayInputStream(bytes) {
            @Override
            public synchronized int read(byte[] target, int from, int length) {
                return super.read(target, from, Math.min(pieceBytes, length));
            }
        };
        EncodingOption encoding = CommandLine.populateCommand(new EncodingOption(), options);
        LineReader reader = new LineReader(encoding.apply(in), 1 << 20);
        lines.clear();
        for (byte[] line = reader.next(); line != null; line = reader.next()) {
            encoding.check(line, reader.lines(), warnings::add);
            lines.add(line);
        }
        return lines.stream().map(line -> new String(line, UTF_8)).toList();
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE", "UTF-32BE"})
    void shouldConvertUnicodeHoweverItArrives(String charset) throws IOException {
        String large = "ü😀".repeat(7_000);
        for (String mark : List.of("", "\ufeff")) {
            byte[] bytes = (mark + "ab\r\n\r\n" + mark + large + "\rc\nd").getBytes(Charset.forName(charset));
            for (int pieceBytes : List.of(3, 1 << 20)) {
                assertThat(read(bytes, pieceBytes, "--encoding=auto")).containsExactly("ab", "", large, "c", "d");
            }
        }
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "UTF-8, '\ufeffab', line 1 starts with a byte order mark",
        "UTF-8, 'ü|b\r|c\r', line 2 has a carriage return",
        "UTF-16, ab|c, line 1 looks like UTF-16BE",
        "UTF-16LE, a|b, line 1 has a NUL byte",
        "ISO-8859-1, a|ü|ö, line 2 is not UTF-8"
    })
    void shouldKeepTheBytesAndWarnOnce(String charset, String text, String warning) throws IOException {
        byte[] bytes = text.replace('|', '\n').getBytes(Charset.forName(charset));

        read(bytes, 1 << 20);

        assertThat(String.join(
                        "\n",
                        lines.stream().map(line -> new String(line, ISO_8859_1)).toList()))
                .isEqualTo(new String(bytes, ISO_8859_1));
        assertThat(warnings).singleElement().asString().contains(warning, "--encoding");
    }

    @Test
    void shouldNotGuessAnEightBitCharset() throws IOException {
        byte[] bytes = "first\ngrü".getBytes(ISO_8859_1);

        assertThatThrownBy(() -> read(bytes, 99, "--encoding=auto")).hasMessageContaining("--encoding windows-1252");
        assertThat(lines).hasSize(1);
        assertThat(read(bytes, 99, "--encoding=latin1")).containsExactly("first", "grü");
        assertThatThrownBy(() -> read(bytes, 99, "--encoding=klingon")).hasMessageContaining("not klingon");
    }

    @Test
    void shouldNotWaitForMoreAfterAShortFirstLine() throws IOException {
        InputStream unreadable = InputStream.nullInputStream();
        unreadable.close();
        InputStream in = new SequenceInputStream(new ByteArrayInputStream(new byte[] {'a', '\n'}), unreadable);

        assertThat(new LineReader(new Utf8Stream(in, UTF_8), 9).next()).containsExactly('a');
    }
}
