package io.tidemark.cli.support;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** In these documents, ~ is a line end. */
final class DocumentTest {
    private final List<String> warnings = new ArrayList<>();

    private String read(String text) {
        Document.Node root =
                Document.parse(text.replace('~', '\n'), warnings::add).withKeys("name", "ids");
        return root.field("name").text() + root.field("ids").list(Document.Node::integer);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '%', textBlock = """
            {"name":"\\u0061","ids":[1,2,],} |
            // why~{name: 'a', /* so */ ids: ["1", 2.0] # end~} |
            {~\u00a0"name":\u00a0"a",\u200b"ids":[1,2]} |
            ---~name: a~ids:~\u00a0\u00a0- 1~\u00a0\u00a0- 2~---~ |
            name: a~ids: [1, 2,] |
            ~[INFO] the plan:~{"name":"a","ids":[1,2]} | ignoring the text before the JSON (line 2)
            {"name":"a","ids":[1,2]}~~[me@host]$ | ignoring the text after the JSON (line 3)
            Try this:~```yaml~name: a~ids: [1,2]~```~Bye | ignoring the text around the code block (line 2)
            name: a~ids: [1,2]~x: [~{y: 1}~] | ignoring the unknown key "x"; known: name, ids (line 3)
            """)
    void shouldReadWhatPeopleWrite(String text, String warning) {
        assertThat(read(text)).isEqualTo("a[1, 2]");
        assertThat(warnings).isEqualTo(warning == null ? List.of() : List.of(warning));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '%', textBlock = """
            {"name":"secret",~"name":"b"} | the key "name" appears twice, first on line 1 (line 2)
            {\u201cname\u201d:"secret"} | typographic quote at line 1 column 2
            {~"name":"secret\u201d,~"ids":[]} | typographic quote at line 2 column 15
            ids: []~name: \u2018secret\u2019 | typographic quote at line 2 column 7
            {"name":"secret"~"ids":[]} | line 2 column 1: expected a comma or }
            {"ids":[1,,2]} | line 1 column 11: expected a value
            {"name" "secret"} | line 1 column 9: expected a colon
            {"name":"secret~} | line 1 column 9: the string has no closing quote
            {"name":"C:\\secret"} | line 1 column 9: the string has an invalid escape
            {"name":"secret",~ | line 2 column 1: the file ends too early
            {"name":"secret"}~{"name":"b"} | line 2 column 1: more JSON follows
            {"name":"secret"},"ids":[]} | line 1 column 18: more JSON follows
            ```~name: a~```~```~name: b~``` | a second code block (line 4)
            {~"Name":"secret"} | unknown key "Name"; did you mean "name"? (line 2)
            ```~{"name":"a",~"ids":["secret"]}~``` | .ids[0] must be a non-negative integer (line 3)
            {"name":null} | .name must be a string or a number (line 1)
            [{"name":"secret"}] | the document must be an object
            """)
    void shouldNameTheCauseAndTheLineButNoValue(String text, String message) {
        assertRefused(text, message);
    }

    @Test
    void shouldBoundDocuments() {
        assertRefused("a: " + "[".repeat(100_000), "nested too deeply (line 1)");
        assertRefused("{a: " + "[".repeat(100_000), "nested too deeply (line 1)");
        assertRefused("- 1\n".repeat(Document.MAX_VALUES + 1), "too many values");
        assertRefused("a".repeat(YamlTree.MAX_CHARACTERS + 1), "larger than 32.0 MB");
        assertRefused("a".repeat(YamlTree.MAX_CHARACTERS), "must be an object");
        assertRefused("{" + "#\n".repeat(50_000) + "a:\"" + "\\n".repeat(50_000) + "\"}", ".name is missing");
    }

    @Test
    void shouldBoundWarnings() {
        read(IntStream.range(0, 99).mapToObj(i -> "k" + i + ": 1~").collect(Collectors.joining()) + "name: a~ids: []");

        assertThat(warnings).hasSize(21).endsWith("ignoring more unknown keys (line 21)");
    }

    private void assertRefused(String text, String message) {
        assertThatThrownBy(() -> read(text))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(message)
                .hasMessageNotContaining("secret");
    }
}
