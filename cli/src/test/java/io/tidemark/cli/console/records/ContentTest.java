package io.tidemark.cli.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class ContentTest {
    private static Content of(String text, int maxBytes) {
        return Content.of(Preview.of(MemoryTopic.bytes(text), maxBytes));
    }

    private static Content of(String text) {
        return of(text, Integer.MAX_VALUE);
    }

    private static List<String> lines(Content content) {
        return content.lines().stream()
                .map(line -> line.indent() + line.label() + line.text())
                .toList();
    }

    @Test
    void shouldIndentJsonAndChangeNoToken() {
        Content content =
                of(" {\"z\":9223372036854775807123,\"a\":[1.10,-0e+5,{}],\"z\":\"\\\"}, \\u00e9\",\"e\":[ ]}\n");

        assertThat(content.kind()).isEqualTo(Content.Kind.JSON);
        assertThat(lines(content))
                .containsExactly(
                        "{",
                        "  \"z\": 9223372036854775807123,",
                        "  \"a\": [",
                        "    1.10,",
                        "    -0e+5,",
                        "    {}",
                        "  ],",
                        "  \"z\": \"\\\"}, \\u00e9\",",
                        "  \"e\": []",
                        "}");
    }

    @Test
    void shouldShowWhatIsAlmostJsonUnchanged() {
        for (String text : List.of(
                "[INFO] up",
                "{a:1}",
                "[1,]",
                "{\"a\"}",
                "[1 2]",
                "[01]",
                "[1}",
                "[1",
                "[\"a]",
                "{},",
                "{}{}",
                "[]]",
                "42")) {
            assertThat(of(text).kind()).as(text).isEqualTo(Content.Kind.TEXT);
            assertThat(lines(of(text))).containsExactly(text);
        }
    }

    @Test
    void shouldShowJsonThatIsCutAnywhere() {
        String json = "{\"näme\":[true,-1.5e3,\"a\\\"€\",null],\"b\":{}}";
        for (int size = 1; size < MemoryTopic.bytes(json).remaining(); size++) {
            Content content = of(json, size);
            assertThat(content.kind()).as("%d bytes", size).isEqualTo(Content.Kind.JSON);
            assertThat(json).startsWith(String.join("", lines(content)).replace(" ", ""));
            assertThat(content.cut()).isEqualTo("Only the first " + size + " B are shown.");
        }
    }

    @Test
    void shouldBoundTheIndentOfDeepJson() {
        String json = "{\"a\":[".repeat(100_000) + "]}".repeat(100_000);

        List<String> lines = lines(of(json));

        assertThat(lines).hasSize(2 * JsonLines.MAX_INDENTED_DEPTH + 1);
        assertThat(String.join("", lines).replace(" ", "")).isEqualTo(json);
    }

    @Test
    void shouldDumpBytesThatAreNoText() {
        byte[] bytes = "0123456789abcdef\u00ff<".getBytes(StandardCharsets.ISO_8859_1);

        assertThat(lines(Content.of(Preview.of(ByteBuffer.wrap(bytes), 100))))
                .containsExactly(
                        "0000  30 31 32 33 34 35 36 37 38 39 61 62 63 64 65 66  0123456789abcdef",
                        "0010  ff 3c                                            .<");
        assertThat(of("\0\0\0\5").summary()).isEqualTo("00 00 00 05");
    }

    @Test
    void shouldTellNullFromEmptyAndFromTheWord() {
        assertThat(Stream.of(null, "", "null").map(text -> of(text).kind()))
                .containsExactly(Content.Kind.NULL, Content.Kind.EMPTY, Content.Kind.TEXT);
    }

    @Test
    void shouldKeepABoundedCopyOfARecord() {
        ByteBuffer large = ByteBuffer.allocate(1 << 20);
        LogRecord record =
                new LogRecord(0, 0, large, large, Collections.nCopies(30, new Header("n".repeat(1_000), large)));

        Match match = Match.of(MemoryTopic.undecoded(record), new Match.Limits(8, 4, 2));

        assertThat(match.value().preview().head().array()).hasSize(8);
        assertThat(match.key().preview().head().array()).hasSize(4);
        assertThat(match.headers()).extracting(Match.HeaderPreview::name).containsExactly("nnnn…", "nnnn…");
        assertThat(match.sizeBytes()).isEqualTo(32 * (1 << 20) + 30_000);
    }
}
