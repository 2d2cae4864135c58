package io.tidemark.server.boot;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ConfigOutcome;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.StartFailure;
import java.io.IOException;
import java.io.Reader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;

/** Reads a broker's file: for the start, and later to say what another start would find. Blocks. */
final class ConfigFile {
    private ConfigFile() {}

    static BrokerConfig read(Path file) throws StartFailure {
        return parse(file, load(file));
    }

    /** For clients. What is wrong with the content is not told: such errors quote it, and a secret may have strayed there. */
    static ConfigOutcome<BrokerConfig> readAgain(Optional<Path> startedWith) {
        if (startedWith.isEmpty()) {
            return invalid("the broker was not started from a configuration file");
        }
        Path file = startedWith.get().toAbsolutePath();
        Properties written;
        try {
            written = load(file);
        } catch (StartFailure e) {
            return invalid(String.valueOf(e.getMessage()));
        }
        try {
            return new ConfigOutcome.Valid<>(parse(file, written));
        } catch (StartFailure e) {
            return invalid(
                    file + " is not valid, so a restart would fail; tidemark-server --check-config shows the errors");
        }
    }

    private static ConfigOutcome<BrokerConfig> invalid(String why) {
        return new ConfigOutcome.Invalid<>(List.of(why));
    }

    private static Properties load(Path file) throws StartFailure {
        Properties properties = new Properties();
        try (Reader reader = Files.newBufferedReader(file, StandardCharsets.UTF_8)) {
            properties.load(reader);
        } catch (NoSuchFileException e) {
            throw new StartFailure(ExitStatus.CONFIGURATION, "there is no configuration file " + file);
        } catch (IOException | IllegalArgumentException e) {
            throw new StartFailure(ExitStatus.CONFIGURATION, "cannot read " + file + ": " + e);
        }
        return properties;
    }

    private static BrokerConfig parse(Path file, Properties written) throws StartFailure {
        ConfigOutcome<BrokerConfig> outcome = BrokerConfig.parse(Placeholders.resolve(written, System.getenv()));
        if (outcome instanceof ConfigOutcome.Valid<BrokerConfig> valid) {
            return valid.config();
        }
        ConfigOutcome.Invalid<BrokerConfig> invalid = (ConfigOutcome.Invalid<BrokerConfig>) outcome;
        throw new StartFailure(
                ExitStatus.CONFIGURATION, file + " is not valid:" + System.lineSeparator() + invalid.message());
    }
}
