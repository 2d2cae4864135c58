package io.tidemark.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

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
}
