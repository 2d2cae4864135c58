package io.tidemark.cli.dev;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.text.PropertiesFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class LocalClusterTest {
    @Test
    void shouldGiveTheBrokerEachSettingAsItWasTyped(@TempDir Path directory) throws IOException {
        Map<String, String> settings = Map.of(
                "ssl.principal.mapping.rules", "RULE:^CN=\\s?((\\\\, *|\\w)+)$/$1/,\r\nDEFAULT",
                "super.users", "User:CN=Lee\\, Ann",
                "broker.rack", "a\\");
        Path file = directory.resolve("server.properties");

        LocalCluster.writeSettings(file, settings);

        assertThat(PropertiesFile.read(file, (key, value) -> true).values()).isEqualTo(settings);
    }
}
