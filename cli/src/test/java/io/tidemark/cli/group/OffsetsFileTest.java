package io.tidemark.cli.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.TopicPartition;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

final class OffsetsFileTest {
    private static final String ID = "0123456789abcdef".repeat(2);
    private static final List<GroupOffset> OFFSETS = List.of(
            new GroupOffset(
                    new TopicPartition("orders", 0), ID, Long.MAX_VALUE, "caf\u00e9 \"\u001b\u009b\n\ud83d\ude00", 0),
            new GroupOffset(new TopicPartition("orders", 1), ID, 0, "", 0));
    private static final String EXPORT = OffsetsJson.write("billing", OFFSETS);

    private final List<String> warnings = new ArrayList<>();

    private List<GroupOffset> read(byte[] file, String group) throws IOException {
        return OffsetsFile.ofGroup(OffsetsFile.read(new ByteArrayInputStream(file), warnings::add), group).stream()
                .map(OffsetsFile.Entry::offset)
                .toList();
    }

    private List<GroupOffset> read(String file) throws IOException {
        return read(file.getBytes(StandardCharsets.UTF_8), null);
    }

    private static GroupOffset offset(int partition, long offset) {
        return new GroupOffset(new TopicPartition("orders", partition), "", offset, "", 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE", "UTF-32LE"})
    void shouldReadAnExportWithAByteOrderMark(String charset) throws IOException {
        assertThat(EXPORT).matches("[ -~\\n]+");
        assertThat(read(("\ufeff" + EXPORT).getBytes(charset), "billing")).isEqualTo(OFFSETS);
    }

    @Test
    void shouldRefuseAnExportThatIsTruncatedAnywhere() {
        for (int length = 1; length <= EXPORT.lastIndexOf('}'); length++) {
            String part = EXPORT.substring(0, length);
            assertThatThrownBy(() -> read(part))
                    .as(part)
                    .isInstanceOf(IllegalArgumentException.class)
                    .hasMessageStartingWith("malformed JSON at line ");
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "\norders,0,5\norders,1,1234\n\n",
                "\"a,b;c\",orders,0,5\n\"a,b;c\",orders,1,1234",
                "orders;0;5;\r\n;;;\r\norders;1;1234;\r\n",
                "sep=;\norders;0.0;5.0\norders;1.0;1234.0",
                "orders\t0\t5\rorders\t1\t1234",
                "Offset, Topic, Partition\n5, orders, 0\n\"1234\",\"orders\",\"1\""
            })
    void shouldReadKafkasCsvHoweverItWasSaved(String file) throws IOException {
        assertThat(read(file)).containsExactly(offset(0, 5), offset(1, 1234));
    }

    @Test
    void shouldReadOneOfSeveralGroups() throws IOException {
        byte[] file = "a,orders,0,1\nb,orders,0,2".getBytes(StandardCharsets.UTF_8);

        assertThat(read(file, "b")).containsExactly(offset(0, 2));
        assertThatThrownBy(() -> read(file, "c")).hasMessage("it has no offsets of group c");
        assertThatThrownBy(() -> read(file, null)).hasMessageContainingAll("line 2", "--from-group");
    }

    static Stream<Arguments> mistakes() {
        return Stream.of(
                Arguments.of(" \n", "it has no offsets"),
                Arguments.of("orders,0,5\n\norders,0,6", "line 3: orders/0 is already on line 1"),
                Arguments.of(
                        "orders,0,5\norders,1,1,234", "line 2: expected the fields topic,partition,offset, found 4"),
                Arguments.of("orders,0,5\norders,1,", "line 2: expected the fields"),
                Arguments.of("orders;0;1.234", "line 1: the offset must be a non-negative integer"),
                Arguments.of("orders,0,-1", "line 1: the offset must be a non-negative integer"),
                Arguments.of("orders,0,9223372036854775808", "line 1: the offset is too large"),
                Arguments.of("orders,4294967296,1", "line 1: the partition is too large"),
                Arguments.of("orders,0,5\n\"orders\"x,1,5", "line 2: malformed CSV"),
                Arguments.of("orders,0,5\nmy orders,1,5", "line 2: \"my orders\" is not a topic name"),
                Arguments.of("topic,partition,offset,lag", "line 1: the column \"lag\" is unknown"),
                Arguments.of("partition,offset\n0,5", "line 1: the header has no column topic"),
                Arguments.of("orders,0,5\n\0", "line 2: a NUL byte"),
                Arguments.of(
                        EXPORT.replace(": 1,", ": 2,"), ".formatVersion must be 1; no other is supported (line 2)"),
                Arguments.of(
                        EXPORT.replace("topicId", "topicID"),
                        "unknown key \"topicID\"; did you mean \"topicId\"? (line 5)"),
                Arguments.of(EXPORT.replace(ID, "12"), "line 5: the topicId must be"),
                Arguments.of(EXPORT.replace("\"offset\":0,", ""), "line 6: the offset is missing"),
                Arguments.of(
                        EXPORT.replace("\"offset\":0", "\"offset\":0,\"offset\":1"),
                        "the key \"offset\" appears twice, first on line 6"),
                Arguments.of(EXPORT + EXPORT, "malformed JSON at line 9"));
    }

    @ParameterizedTest
    @MethodSource("mistakes")
    void shouldNameTheCauseAndTheLine(String file, String message) {
        assertThatThrownBy(() -> read(file))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageStartingWith(message);
    }

    @Test
    void shouldWarnWhenItGuessesAnEncoding() throws IOException {
        assertThat(read("a,orders,0,1\ncaf\u00e9,orders,0,2".getBytes(StandardCharsets.ISO_8859_1), "caf\u00e9"))
                .containsExactly(offset(0, 2));
        assertThat(warnings).containsExactly("it is not UTF-8, so it is read as Latin-1");
    }

    @Test
    void shouldReadAnEditedExport() throws IOException {
        assertThat(read("$ tidemark group export billing\n" + EXPORT.replace("}\n  ]", "}, // last\n  ],")))
                .isEqualTo(OFFSETS);
        assertThat(read("formatVersion: 1\noffsets:\n- {topic: orders, partition: 0, offset: 5, lag: 2}"))
                .containsExactly(offset(0, 5));
        assertThat(warnings).hasSize(2).last().asString().contains("unknown key \"lag\"", "(line 3)");
    }
}
