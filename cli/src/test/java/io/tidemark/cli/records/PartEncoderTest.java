package io.tidemark.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.producer.ProducerRecord;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

final class PartEncoderTest {
    private static ProducerRecord parse(String option, String line) {
        InputOptions options = CommandLine.populateCommand(new InputOptions(), "--input=json", option);
        options.loadSchemas();
        return options.parser("t").parse(line.getBytes(UTF_8));
    }

    @Test
    void shouldSendTheDecodedFormOrTheStoredBytes() {
        String line = """
                {"value":"xy","valueDecoded":24930,"headers":[{"key":"__value_schema_id","value":"earlier"}]}""";

        assertThat(Bytes.text(parse("--value-format=int16", line).value())).isEqualTo("ab");
        assertThat(parse("--value-format=int16", line).headers()).isEmpty();
        assertThat(Bytes.text(parse("--value-format=raw", line).value())).isEqualTo("xy");
        assertThat(parse("--value-format=raw", line).headers()).hasSize(1);
        assertThat(parse("--value-format=int16", "{\"value\":null}").value()).isNull();
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            --key=k              | {"value":"ab","valueDecoded":1}  | --value-format raw
            --value-format=raw   | {"valueDecoded":1}               | no stored bytes
            --value-format=int16 | {"value":null,"valueDecoded":1}  | remove one of them
            --value-format=int16 | {"valueDecoded":null}            | expected an integer
            --value-format=int16 | {"value":"123","valueError":"e"} | could not decode
            --value-format=int16 | {"value":{}}                     | goes in "valueDecoded"
            --value-format=int16 | {"value":""}                     | it is empty
            """)
    void shouldRefuseWhatIsNotClear(String option, String line, String problem) {
        assertThatThrownBy(() -> parse(option, line))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(problem);
    }
}
