package io.tidemark.server.boot;

import io.tidemark.core.config.ConfigOutcome;
import io.tidemark.text.TextFile;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** <code>${env:NAME}</code> and <code>${file:PATH}</code> in the values of a broker's file. */
final class Placeholders {
    private static final int MAX_FILE_BYTES = 65_536;
    private static final Pattern PLACEHOLDER = Pattern.compile("\\$\\{(?:(env|file):([^{}]+)})?");

    private Placeholders() {}

    /** Replaces each by what it names, which is not searched again. The errors name every key with one that cannot be replaced. */
    static ConfigOutcome<Map<String, String>> resolve(Map<String, String> written, Map<String, String> environment) {
        Map<String, String> resolved = new TreeMap<>();
        List<String> errors = new ArrayList<>();
        new TreeMap<>(written).forEach((key, value) -> {
            try {
                resolved.put(key, resolve(value, environment));
            } catch (IllegalArgumentException e) {
                errors.add("\"" + key + "\": " + e.getMessage());
            }
        });
        return errors.isEmpty() ? new ConfigOutcome.Valid<>(resolved) : new ConfigOutcome.Invalid<>(errors);
    }

    private static String resolve(String value, Map<String, String> environment) {
        return PLACEHOLDER.matcher(value).replaceAll(match -> {
            if (match.group(1) == null) {
                throw new IllegalArgumentException("a placeholder is ${env:NAME} or ${file:PATH}");
            }
            String name = match.group(2);
            return Matcher.quoteReplacement(match.group(1).equals("env") ? variable(name, environment) : content(name));
        });
    }

    private static String variable(String name, Map<String, String> environment) {
        String value = environment.get(name);
        if (value == null) {
            throw new IllegalArgumentException("environment variable " + name + " is not set");
        }
        return value;
    }

    private static String content(String file) {
        try (InputStream in = Files.newInputStream(Path.of(file))) {
            byte[] bytes = in.readNBytes(MAX_FILE_BYTES + 1);
            if (bytes.length > MAX_FILE_BYTES) {
                throw new IllegalArgumentException(file + " is larger than " + MAX_FILE_BYTES + " bytes");
            }
            return TextFile.decode(bytes).text().strip();
        } catch (TextFile.MalformedException e) {
            throw new IllegalArgumentException("cannot read " + file + ": " + e.getMessage(), e);
        } catch (IOException e) {
            throw new IllegalArgumentException("cannot read " + file + ": " + e, e);
        }
    }
}
