package io.tidemark.server.boot;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.config.ConfigOutcome;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Values of a broker's file that come from elsewhere. */
final class PlaceholdersTest {
    private final Map<String, String> written = new TreeMap<>();

    @Test
    void shouldReplaceEachPlaceholderOnce(@TempDir Path directory) throws Exception {
        Path port = Files.writeString(directory.resolve("port"), "\ufeff9092\r\n");
        written.put("listeners", "client://${env:HOST}:${file:" + port + "}");
        written.put("broker.rack", "$1 ${env:RACK}");

        assertThat(Placeholders.resolve(written, Map.of("HOST", "one", "RACK", "\\${env:HOST}")))
                .isEqualTo(new ConfigOutcome.Valid<>(
                        Map.of("listeners", "client://one:9092", "broker.rack", "$1 \\${env:HOST}")));
    }

    @Test
    void shouldNameEveryKeyThatCannotBeResolved(@TempDir Path directory) {
        written.put("a", "${env:UNSET}");
        written.put("b", "${file:" + directory.resolve("absent") + "}");
        written.put("c", "${file:/dev/zero}");
        written.put("d", "${HOST}");
        written.put("e", "${env:HOST");

        assertThat(((ConfigOutcome.Invalid<?>) Placeholders.resolve(written, Map.of("HOST", "one"))).message())
                .contains(
                        "\"a\": environment variable UNSET is not set",
                        "\"b\": cannot read",
                        "\"c\": /dev/zero is larger than 65536 bytes",
                        "\"d\": a placeholder is",
                        "\"e\": a placeholder is");
    }
}
