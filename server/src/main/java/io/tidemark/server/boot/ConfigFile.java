package io.tidemark.server.boot;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ConfigOutcome;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.text.PropertiesFile;
import io.tidemark.text.TextFile;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Reads a broker's file: for the start, and later to say what another start would find. Blocks. */
final class ConfigFile {
    private static final int MAX_ERRORS = 50;
    private static final Pattern UNKNOWN_KEY = Pattern.compile("unknown key \"(.*)\"", Pattern.DOTALL);

    private ConfigFile() {}

    /** Warnings are reported for an invalid file too: one may be the cause of an error. */
    static BrokerConfig read(Path file, Consumer<String> warnings) throws StartFailure {
        return parse(file, load(file), warnings);
    }

    /** For clients. What is wrong with the content is not told: such errors quote it, and a secret may have strayed there. */
    static ConfigOutcome<BrokerConfig> readAgain(Optional<Path> startedWith) {
        if (startedWith.isEmpty()) {
            return invalid("the broker was not started from a configuration file");
        }
        Path file = startedWith.get().toAbsolutePath();
        PropertiesFile written;
        try {
            written = load(file);
        } catch (StartFailure e) {
            return invalid(String.valueOf(e.getMessage()));
        }
        try {
            return new ConfigOutcome.Valid<>(parse(file, written, warning -> {}));
        } catch (StartFailure e) {
            return invalid(
                    file + " is not valid, so a restart would fail; tidemark-server --check-config shows the errors");
        }
    }

    private static ConfigOutcome<BrokerConfig> invalid(String why) {
        return new ConfigOutcome.Invalid<>(List.of(why));
    }

    private static PropertiesFile load(Path file) throws StartFailure {
        try {
            return PropertiesFile.read(
                    file,
                    (key, text) ->
                            text.contains("${") || BrokerConfig.definition().accepts(key, text));
        } catch (NoSuchFileException e) {
            throw new StartFailure(ExitStatus.CONFIGURATION, "there is no configuration file " + file);
        } catch (IOException e) {
            String cause = e instanceof TextFile.MalformedException ? e.getMessage() : e.toString();
            throw new StartFailure(ExitStatus.CONFIGURATION, "cannot read " + file + ": " + cause);
        }
    }

    private static BrokerConfig parse(Path file, PropertiesFile written, Consumer<String> warnings)
            throws StartFailure {
        written.warnings().forEach(warnings);
        ConfigOutcome<Map<String, String>> resolved = Placeholders.resolve(written.values(), System.getenv());
        ConfigOutcome<BrokerConfig> outcome = resolved instanceof ConfigOutcome.Valid<Map<String, String>> texts
                ? BrokerConfig.parse(
                        texts.config(), ConfigFile::hostName, text -> warnings.accept(written.locate(text)))
                : new ConfigOutcome.Invalid<>(((ConfigOutcome.Invalid<Map<String, String>>) resolved).errors());
        if (outcome instanceof ConfigOutcome.Valid<BrokerConfig> valid) {
            return valid.config();
        }
        List<String> errors = ((ConfigOutcome.Invalid<BrokerConfig>) outcome).errors();
        String shown = errors.stream()
                .limit(MAX_ERRORS)
                .map(error -> System.lineSeparator() + describe(error, written))
                .collect(Collectors.joining());
        String more = errors.size() > MAX_ERRORS
                ? System.lineSeparator() + "and " + (errors.size() - MAX_ERRORS) + " more"
                : "";
        throw new StartFailure(ExitStatus.CONFIGURATION, file + " is not valid:" + shown + more);
    }

    /** A line with neither a value nor a similar key is not quoted: it may be part of a password or of a private key. */
    private static String describe(String error, PropertiesFile written) {
        Matcher unknown = UNKNOWN_KEY.matcher(error);
        return unknown.matches()
                        && written.values().getOrDefault(unknown.group(1), "?").matches("=?")
                ? "line " + written.line(unknown.group(1))
                        + ": expected a known key=value, or a comment that starts with #"
                : written.locate(error);
    }

    private static Optional<String> hostName() {
        try {
            return Optional.of(InetAddress.getLocalHost().getCanonicalHostName());
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }
}
