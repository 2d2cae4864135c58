package io.tidemark.server.boot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.server.broker.StartFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Values of a broker's file that come from elsewhere. */
final class PlaceholdersTest {
    private final Properties written = new Properties();

    @Test
    void shouldReplaceEachPlaceholderOnce(@TempDir Path directory) throws Exception {
        Path port = Files.writeString(directory.resolve("port"), "9092\n");
        written.setProperty("listeners", "client://${env:HOST}:${file:" + port + "}");
        written.setProperty("broker.rack", "$1 ${env:RACK}");

        assertThat(Placeholders.resolve(written, Map.of("HOST", "one", "RACK", "\\${env:HOST}")))
                .isEqualTo(Map.of("listeners", "client://one:9092", "broker.rack", "$1 \\${env:HOST}"));
    }

    @Test
    void shouldNameEveryKeyThatCannotBeResolved(@TempDir Path directory) {
        written.setProperty("a", "${env:UNSET}");
        written.setProperty("b", "${file:" + directory.resolve("absent") + "}");
        written.setProperty("c", "${file:/dev/zero}");
        written.setProperty("d", "${HOST}");
        written.setProperty("e", "${env:HOST");

        assertThatThrownBy(() -> Placeholders.resolve(written, Map.of("HOST", "one")))
                .isInstanceOfSatisfying(
                        StartFailure.class,
                        failure -> assertThat(failure.status()).isEqualTo(78))
                .hasMessageContainingAll(
                        "\"a\": environment variable UNSET is not set",
                        "\"b\": cannot read",
                        "\"c\": /dev/zero is larger than 65536 bytes",
                        "\"d\": a placeholder is",
                        "\"e\": a placeholder is");
    }
}
