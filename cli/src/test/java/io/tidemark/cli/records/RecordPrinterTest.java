package io.tidemark.cli.records;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.LogRecord;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;
import picocli.CommandLine.ParseResult;

final class RecordPrinterTest {
    private final List<String> warnings = new ArrayList<>();

    /** As with a profile whose registry's file is missing, if {@code hasProfile}. */
    private String print(boolean hasProfile, String options, String... values) throws IOException {
        ParseResult parsed = new CommandLine(new ConsumeCommand()).parseArgs(("t " + options).split(" ", -1));
        if (hasProfile) {
            parsed.commandSpec().findOption("--registry").setValue("https://registry.invalid");
            parsed.commandSpec().findOption("--registry-token-file").setValue("missing");
        }
        RecordPrinter printer =
                ((PrintOptions) parsed.commandSpec().mixins().get("printing").userObject()).printer(parsed);
        printer.warnThrough(warnings::add);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        for (int i = 0; i < values.length; i++) {
            LogRecord record = new LogRecord(i, 0, null, UTF_8.encode(values[i]), List.of());
            printer.write(new ConsumerRecord(new TopicPartition("t", 0), record, 0), out);
        }
        printer.finish();
        return out.toString(UTF_8);
    }

    @Test
    void shouldIgnoreAProfilesRegistryUnlessAsked() throws IOException {
        assertThat(print(true, "-e", "\0\0\0\0\1a")).isEqualTo("\0\0\0\0\1a\n");
        assertThat(warnings).isEmpty();
    }

    @Test
    void shouldPrintAMisfitAsItIsAndWarnOnce() throws IOException {
        assertThat(print(false, "--value-format int16 -f %S:%v,", "abc", "\0\7", "def"))
                .isEqualTo("3:abc,2:7,3:def,");
        assertThat(warnings)
                .satisfiesExactly(
                        first -> assertThat(first).contains("at offset 0: int16 has 2 bytes, not 3"),
                        last -> assertThat(last).contains("2 keys or values"));
    }

    @Test
    void shouldOnlyAddKeysToJson() throws IOException {
        String plain = print(false, "--output json", "ab").replace("}\n", "");

        assertThat(print(false, "--output json --value-format int16", "ab"))
                .isEqualTo(plain + ",\"valueDecoded\":24930,\"valueFormat\":\"int16\"}\n");
        assertThat(print(false, "--output json --value-format int32", "ab"))
                .isEqualTo(plain + ",\"valueError\":\"int32 has 4 bytes, not 2\"}\n");
    }

    @Test
    void shouldFilter() throws IOException {
        assertThat(print(false, "--value-format int16 --grep 49", "ab", "49")).isEqualTo("24930\n");
        assertThat(print(false, "--where a>1 --where a<3", "{\"a\":3}", "text", "{\"a\":2}"))
                .isEqualTo("{\"a\":2}\n");
        assertThat(warnings).singleElement().asString().contains("neither a schema nor JSON", "offset 1");
    }

    @ParameterizedTest
    @CsvSource({
        "--queue q --grep a, accepted unseen",
        "--queue q --where a=1, accepted unseen",
        "--decode, needs schemas",
        "--key-format bare, requires --key-schema",
        "--value-message M, requires --value-schema"
    })
    void shouldRefuseOptions(String options, String problem) {
        assertThatThrownBy(() -> print(false, options)).hasMessageContaining(problem);
    }

    @Test
    void shouldFindTextAsTheConsoleDoes() throws IOException {
        assertThat(print(false, "--grep köln -f %o", "KÖLN", "Bonn", "\"K\\u00f6ln\""))
                .isEqualTo("02");
        assertThat(print(false, "--grep C:\\new -f %o", "C:\\new", "\"C:\\\\new\"", "C:new"))
                .isEqualTo("01");
        assertThat(print(false, "--grep= -f %o", "a", "")).isEqualTo("01");
    }

    @Test
    void shouldNameAFieldThatNoRecordHas() throws IOException {
        assertThat(print(false, "--where a=1")).isEmpty();
        assertThat(print(false, "--where b.c=1 --where a=1", "{}", "{\"a\":2}")).isEmpty();

        assertThat(warnings).containsExactly("warning: --where: no record has a value at b.c");
    }
}
