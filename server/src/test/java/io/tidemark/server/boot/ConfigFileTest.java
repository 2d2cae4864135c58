package io.tidemark.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ConfigOutcome;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients may learn of a file that is read again. */
final class ConfigFileTest {
    private static final String REQUIRED = "broker.id=1\nlog.dirs=d\nzookeeper.connect=z:1/t\n";

    private Path file;

    @BeforeEach
    void nameFile(@TempDir Path directory) {
        file = directory.resolve("broker.properties");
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
        Files.write(file, new byte[] {(byte) 0xff});
        assertThat(error(Optional.of(file))).startsWith("cannot read " + file);
    }

    private static String error(Optional<Path> file) {
        return ((ConfigOutcome.Invalid<BrokerConfig>) ConfigFile.readAgain(file)).message();
    }
}
