package io.tidemark.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.client.producer.ProducerRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class InputOptionsTest {
    private static InputOptions.Parser parser(String options) {
        return CommandLine.populateCommand(new InputOptions(), options.split(" ", -1))
                .parser("t");
    }

    private static String show(ByteBuffer bytes) {
        return bytes == null ? "null" : "<" + Bytes.text(bytes) + ">";
    }

    @Test
    void shouldWarnOnceOfBlankLinesAndOnceOfLinesWithoutAKey() {
        InputOptions options = CommandLine.populateCommand(new InputOptions(), "-K:", "-Z");
        List<String> lines = List.of("k:v", ":empty key", "", "alone", " \r", "again");
        List<String> warnings = new ArrayList<>();
        for (int i = 0; i < lines.size(); i++) {
            byte[] line = lines.get(i).getBytes(UTF_8);
            options.check(line, options.parser("t").parse(line), i + 1, warnings::add);
        }

        assertThat(warnings)
                .satisfiesExactly(
                        first -> assertThat(first).contains("line 3 is blank", "--skip-blank-lines"),
                        second -> assertThat(second).contains("line 4 lacks the delimiter"));
    }

    @Test
    void shouldSkipBlankLinesOnRequest() {
        assertThat(parser("--skip-blank-lines").parse(" \t".getBytes(UTF_8))).isNull();
        assertThat(parser("--skip-blank-lines").parse(" a".getBytes(UTF_8))).isNotNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --input=lines           | a:b             | null null null <a:b> []
            -K:                     | a:b:c           | null null <a> <b:c> []
            -K:                     | :               | null null <> <> []
            -K: -Z                  | :               | null null null null []
            -K: -k ü                | alone           | null null <ü> <alone> []
            -K %\\x41 -k other      | a%Ab            | null null <a> <b> []
            -H a=1=2 -H a -H ü=     | v               | null null null <v> [a<1=2>, anull, ü<>]
            -f %p,%T,%k;%h;%s\\n    | 2,-1,k;a=1,b;v; | 2 -1 <k> <v;> [a<1>, bnull]
            -f %t/%o/%d[%h][%v]     | x/7/1970-01-02[][a]] | null 86400000 null <a]> []
            -f %p,%T,%v -p 1        | 2,5,v           | 1 5 null <v> []
            -f %p,%T,%v --ignore partition,timestamp | 2,5,v | null null null <v> []
            --input=json -H b=2     | {"value":null,"key":"","headers":[{"key":"a","value":""}]} | null null <> null [a<>, b<2>]
            --input=json            | {"partition":3,"timestampMs":9,"valueBase64":"YQ=="} | 3 9 null <a> []
            --input=json            | {"partition":3.0,"timestampMs":9.0,"value":"a"} | 3 9 null <a> []
            """)
    void shouldRead(String options, String line, String expected) {
        ProducerRecord record = parser(options).parse(line.getBytes(UTF_8));

        assertThat(record.partition() + " " + record.timestampMs() + " " + show(record.key()) + " "
                        + show(record.value()) + " "
                        + record.headers().stream()
                                .map(header -> header.key() + show(header.value()))
                                .toList())
                .isEqualTo(expected);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            -f %k=%v      | ab                            | "=" is missing
            -f [%v[       | [                             | "[" is missing
            -f %p,%v      | -1,v                          | the partition must be
            -f %d,%v      | today,v                       | ISO-8601
            --input=json  | {"value":null,"value":"b"}    | "value" appears twice
            --input=json  | {"vaule":"a"}                 | unknown key "vaule"
            --input=json  | {"key":"a"}                   | "value" is missing
            --input=json  | {"valueBase64":null}          | "value" is missing
            --input=json  | {"value":{"a":1}}             | must be a string
            --input=json  | {"value":"\\ud800"}           | surrogate
            --input=json  | {"valueBase64":"!"}           | not valid base64
            --input=json  | {"value":"b","valueBase64":"YQ=="} | differ
            --input=json  | {"value":"","timestampMs":1.5} | the timestamp must be
            --input=json  | {"value":"","partition":"1"}  | must be a number
            --input=json  | {"value":"","headers":[{"key":"a","key":"b"}]} | "key" appears twice
            --input=json  | {"value":"","headers":[{"value":"b"}]} | no "key"
            --input=json  | {"value":"a"}{"value":"b"}    | one complete object
            --input=json  | {                             | one complete object
            --input=json  | [{"value":"a"}]               | one JSON object
            --input=json  | {"value":"a",}                | trailing comma
            --input=json  | {“value”:“a”}                 | typographic quotes
            """)
    void shouldNameWhatIsWrongInALine(String options, String line, String problem) {
        InputOptions.Parser parser = parser(options);

        assertThatThrownBy(() -> parser.parse(line.getBytes(UTF_8)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(problem);
    }

    @ParameterizedTest
    @CsvSource({
        "-f %k, %v is missing",
        "-f %k%v, text between",
        "-f %v:%s, twice",
        "-f %k\\n%v, one line",
        "-K=, empty",
        "-K: -f %v, combined",
        "-Z --input=json, combined",
        "-H =v, needs a name",
        "-k \ufffd, not valid UTF-8"
    })
    void shouldRefuseOptions(String options, String problem) {
        assertThatThrownBy(() -> parser(options))
                .isInstanceOf(CommandFailure.class)
                .hasMessageContaining(problem);
    }
}
