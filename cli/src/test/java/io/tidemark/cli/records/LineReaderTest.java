package io.tidemark.cli.records;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class LineReaderTest {
    private static List<String> lines(InputStream in) throws IOException {
        List<String> lines = new ArrayList<>();
        LineReader reader = new LineReader(in, 1 << 20);
        for (byte[] line = reader.next(); line != null; line = reader.next()) {
            lines.add(new String(line, ISO_8859_1));
        }
        return lines;
    }

    private static List<String> lines(String text) throws IOException {
        return lines(new ByteArrayInputStream(text.getBytes(ISO_8859_1)));
    }

    /** Gives one byte at a time, as a slow pipe does. */
    private static final class Dripping extends InputStream {
        private final InputStream in;

        Dripping(String text) {
            this.in = new ByteArrayInputStream(text.getBytes(UTF_8));
        }

        @Override
        public int read() throws IOException {
            return in.read();
        }

        @Override
        public int read(byte[] target, int from, int length) throws IOException {
            return in.read(target, from, Math.min(1, length));
        }
    }

    @Test
    void shouldFindNoLineInNothing() throws IOException {
        assertThat(lines("")).isEmpty();
    }

    @Test
    void shouldKeepEmptyLines() throws IOException {
        assertThat(lines("\na\n\n\nb\n")).containsExactly("", "a", "", "", "b");
    }

    @Test
    void shouldCountALastLineWithoutLineFeed() throws IOException {
        assertThat(lines("a\nb")).containsExactly("a", "b");
    }

    @Test
    void shouldSplitAtLineFeedsAlone() throws IOException {
        assertThat(lines("a\r\nb\rc\u0085d\n")).containsExactly("a\r", "b\rc\u0085d");
    }

    @Test
    void shouldKeepBytesThatAreNoText() throws IOException {
        assertThat(lines("\u00ff\u00fe\u0000\u0080\nb\n")).containsExactly("\u00ff\u00fe\u0000\u0080", "b");
    }

    @Test
    void shouldJoinLinesAcrossBuffers() throws IOException {
        // given lines around the size of the buffer, and one of several
        List<String> expected = List.of(
                "a".repeat(65_535), "b".repeat(65_536), "c".repeat(65_537), "d".repeat(300_000), "", "e".repeat(7));

        // then
        assertThat(lines(String.join("\n", expected))).isEqualTo(expected);
        assertThat(lines(String.join("\n", expected) + "\n")).isEqualTo(expected);
    }

    @Test
    void shouldWaitForTheRestOfALine() throws IOException {
        assertThat(lines(new Dripping("first\n\nlast"))).containsExactly("first", "", "last");
    }

    // Fails if: a line is gathered for as long as no line feed comes.
    @Test
    void shouldRefuseALineThatIsLongerThanAnyRecord() throws IOException {
        // given
        InputStream in = new ByteArrayInputStream("1234\n12345\n\nlast".getBytes(ISO_8859_1));

        // when
        LineReader reader = new LineReader(in, 4);
        byte[] first = reader.next();

        // then
        assertThat(first).hasSize(4);
        assertThatThrownBy(reader::next).isInstanceOf(LineReader.TooLongException.class);
        assertThat(reader.lines()).isEqualTo(2);
        reader.countRest(Duration.ofMinutes(1));
        assertThat(reader.lines()).isEqualTo(4);
        assertThat(reader.isAtEnd()).isTrue();
    }

    @Test
    void shouldGiveUpOnAnEndlessLine() {
        InputStream endless = new InputStream() {
            @Override
            public int read() {
                return 'x';
            }

            @Override
            public int read(byte[] target, int from, int length) {
                return length;
            }
        };
        LineReader reader = new LineReader(endless, 1 << 20);

        assertThatThrownBy(reader::next).isInstanceOf(LineReader.TooLongException.class);
        reader.countRest(Duration.ofMillis(20));

        assertThat(reader.lines()).isOne();
        assertThat(reader.isAtEnd()).isFalse();
    }

    @Test
    void shouldGiveUpCountingAnIdlePipe() throws IOException {
        try (PipedOutputStream writer = new PipedOutputStream()) {
            LineReader reader = new LineReader(new PipedInputStream(writer), 4);

            reader.countRest(Duration.ofMillis(20));

            assertThat(reader.isAtEnd()).isFalse();
        }
    }
}
