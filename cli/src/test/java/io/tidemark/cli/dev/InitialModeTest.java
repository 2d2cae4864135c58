package io.tidemark.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class InitialModeTest {
    private final List<String> warnings = new ArrayList<>();

    @TempDir
    private Path directory;

    @Test
    void shouldGiveTheCommandWhereItHasNoCredentials() throws IOException {
        new InitialMode(directory, warnings::add).remember(InitialMode.Choice.on, Map.of("tls.cert.file", "b.pem"));

        assertThat(directory).isEmptyDirectory();
        assertThat(warnings).singleElement().asString().endsWith("tidemark config set cluster autopilot.mode=on");
    }

    @Test
    void shouldKeepTheModeForTheFirstStartThatSucceeds() throws IOException {
        new InitialMode(directory, warnings::add).remember(InitialMode.Choice.repair, Map.of("acl.enable", "false"));

        assertThat(directory.resolve("autopilot.pending")).hasContent("repair");
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "0000", "6f", "c328ff", "6f6e0a6f6666"})
    void shouldWarnOnceOfADamagedFile(String hex) throws IOException {
        Path file = directory.resolve("autopilot.pending");
        Files.write(file, HexFormat.of().parseHex(hex));
        InitialMode mode = new InitialMode(directory, warnings::add);

        mode.apply(List.of());
        mode.apply(List.of());

        assertThat(warnings)
                .containsExactly("warning: autopilot.mode was not set: " + file
                        + " did not name a mode; set it with: tidemark config set cluster autopilot.mode=MODE");
    }

    @ParameterizedTest
    @ValueSource(strings = {"UTF-8", "UTF-16LE", "UTF-16BE"})
    void shouldReadAFileThatAnEditorHasSaved(Charset charset) throws IOException {
        Files.writeString(directory.resolve("autopilot.pending"), "\ufeffrepair\r\n", charset);

        assertThat(new InitialMode(directory, warnings::add).remembered()).contains(InitialMode.Choice.repair);
    }
}
