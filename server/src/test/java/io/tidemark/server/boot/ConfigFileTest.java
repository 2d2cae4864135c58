package io.tidemark.server.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ConfigOutcome;
import io.tidemark.server.broker.StartFailure;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Files as people save them, and what clients may learn of a file that is read again. */
final class ConfigFileTest {
    private static final String REQUIRED = "broker.id=1\nlog.dirs=d\nzookeeper.connect=z:1/t\n";

    private final List<String> warnings = new ArrayList<>();
    private Path file;

    @BeforeEach
    void nameFile(@TempDir Path directory) {
        file = directory.resolve("broker.properties");
    }

    @ParameterizedTest
    @CsvSource({"UTF-8, true", "UTF-16LE, true", "UTF-16BE, false", "ISO-8859-1, false"})
    void shouldReadEveryEncoding(Charset charset, boolean hasMark) throws Exception {
        String text = (hasMark ? "\ufeff" : "") + REQUIRED + "# Z\u00fcrich \\\nbroker.rack=a  ";
        Files.writeString(file, text.replace("\n", "\r\n"), charset);

        assertThat(ConfigFile.read(file, warnings::add).texts()).hasSize(4).containsEntry("broker.rack", "a");
        assertThat(warnings).isEmpty();
    }

    /** A value that the first release accepts keeps its meaning. A tilde stands for a line end. */
    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '^', textBlock = """
            num.partitions="3"               | num.partitions   | 3         |
            num.partitions=\u201c3\u201d     | num.partitions   | 3         |
            num.partitions\u00a0=\u00a03;    | num.partitions   | 3         |
            log.retention.hours=1 # one hour | log.retention.ms | 3600000   |
            broker.rack="a"                  | broker.rack      | "a"       | line 4: the value of "broker.rack" includes its quotes
            broker.rack=a # b                | broker.rack      | a # b     | line 4: the value of "broker.rack" includes its comment
            broker.rack=a,\\~  b             | broker.rack      | a,b       |
            broker.rack=a\\~num.partitions=3 | broker.rack      | anum.partitions=3 | line 4: the backslash at its end
            tls.ca.file=C:\\kafka\\ca        | tls.ca.file      | C:kafkaca | line 4: a backslash starts an escape
            tls.ca.file=C:/ca                | tls.ca.file      | C:/ca     | line 4: "tls.ca.file" has a Windows drive letter
            ~broker.id=2                     | broker.id        | 2         | line 5: "broker.id" overrides the value in line 1
            log.dir=e                        | log.dirs         | d         | line 4: "log.dir" is overridden by "log.dirs"
            """)
    void shouldReadOrWarn(String lines, String key, String value, String warning) throws Exception {
        Files.writeString(file, REQUIRED + lines.replace('~', '\n'));

        assertThat(ConfigFile.read(file, warnings::add).texts()).containsEntry(key, value);
        assertThat(warnings).hasSize(warning == null ? 0 : 1).allMatch(text -> text.startsWith(warning));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            hunter2                                  | line 4: expected a known key=value
            hunter2==                                | line 4: expected a known key=value
            ssl.key.password="hunter2"               | line 4: "ssl.key.password" is not supported
            ssl.key.pasword=hunter2                  | line 4: unknown key "ssl.key.pasword"
            num.partitions=1ssl.key.password=hunter2 | line 4: "num.partitions" is "1ssl.key.password=...
            num.partitions=1\\u001b2                 | line 4: "num.partitions" is "1\\u001b2"
            log.roll.hours=0                         | line 4: "log.roll.ms" (from "log.roll.hours")
            broker.rack=${hunter2}                   | line 4: "broker.rack": a placeholder is
            tls.ca.file=C:\\users\\hunter2           | line 4: \\u starts a Unicode escape
            """)
    void shouldNameTheLineAndNoSecret(String line, String error) throws IOException {
        Files.writeString(file, REQUIRED + line);

        assertThatThrownBy(() -> ConfigFile.read(file, warnings::add))
                .isInstanceOfSatisfying(
                        StartFailure.class, e -> assertThat(e.status()).isEqualTo(78))
                .hasMessageContaining(error)
                .hasMessageNotContaining("hunter2");
        assertThat(warnings).noneMatch(text -> text.contains("hunter2"));
    }

    // Fails if: readAgain leaves placeholders as they are written, which the start does not
    @Test
    void shouldReadAsAStartWould() throws IOException {
        Path rack = Files.writeString(file.resolveSibling("rack"), "east\n");
        Files.writeString(file, REQUIRED + "broker.rack=${file:" + rack + "}");

        var valid = (ConfigOutcome.Valid<BrokerConfig>) ConfigFile.readAgain(Optional.of(file));

        assertThat(valid.config().texts()).containsEntry("broker.rack", "east");
    }

    // Fails if: readAgain passes on the errors of the start
    @ParameterizedTest
    @ValueSource(strings = {"num.partitions=hunter2", "hunter2", "broker.rack=${env:hunter2}"})
    void shouldQuoteNothingOfAnInvalidFile(String line) throws IOException {
        Files.writeString(file, REQUIRED + line);

        assertThat(error(Optional.of(file)))
                .contains(file + " is not valid", "--check-config")
                .doesNotContain("hunter2");
    }

    // Fails if: a file that is not there counts as an empty one
    @Test
    void shouldSayWhyThereIsNothingToRead() throws IOException {
        assertThat(error(Optional.empty())).contains("not started from a configuration file");
        assertThat(error(Optional.of(file))).isEqualTo("there is no configuration file " + file);
        Files.write(file, new byte[] {0});
        assertThat(error(Optional.of(file))).startsWith("cannot read " + file);
    }

    private static String error(Optional<Path> file) {
        return ((ConfigOutcome.Invalid<BrokerConfig>) ConfigFile.readAgain(file)).message();
    }

    @Test
    void shouldTakeKafkasLoginModuleWithItsSemicolon() throws Exception {
        Files.writeString(
                file,
                REQUIRED
                        + "sasl.jaas.config=org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required ;");

        assertThat(ConfigFile.read(file, warnings::add).brokerId()).isOne();
        assertThat(warnings).anyMatch(each -> each.contains("\"sasl.jaas.config\" has no effect"));
    }
}
