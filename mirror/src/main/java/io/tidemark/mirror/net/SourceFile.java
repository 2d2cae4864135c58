package io.tidemark.mirror.net;

import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.text.PropertiesFile;
import io.tidemark.text.TextFile;
import io.tidemark.text.internal.Escapes;
import io.tidemark.text.internal.JaasEntry;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The file of one source, as a Kafka client would read it. Its errors reach whoever may describe the link, so they name keys and lines, and
 * quote no value: a lost line end can put a password into any of them.
 */
final class SourceFile {
    /** Kafka's FileConfigProvider (KIP-297). */
    private static final Pattern FROM_FILE = Pattern.compile("\\$\\{file:([^:}]++):([^}]++)}");

    private static final Pattern FROM_PROVIDER = Pattern.compile("\\$\\{\\w++:[^}]++}");

    private final Path path;
    private final PropertiesFile properties;

    private SourceFile(Path path) {
        this.path = path;
        try {
            properties = PropertiesFile.read(path, SourceFile::isKeptAsWritten);
        } catch (IOException e) {
            throw misconfigured(path + ": " + whyUnreadable(e));
        }
    }

    /** The file of that name in a broker's directory. */
    static SourceFile in(Path directory, String name) {
        if (!MirrorLink.isLegalName(name)) {
            throw misconfigured(MirrorLink.NAME_RULE);
        }
        Path path = directory.resolve(name + ".properties");
        // Opening a pipe could block for ever.
        if (Files.exists(path) && !Files.isRegularFile(path)) {
            throw misconfigured(path + ": it is not a regular file");
        }
        return at(path);
    }

    static SourceFile at(Path path) {
        return new SourceFile(path);
    }

    /** Quotes, commas and what looks like a comment may be part of a secret. */
    private static boolean isKeptAsWritten(String key, String value) {
        return key.equals(SaslLogin.JAAS)
                ? JaasEntry.parse(value).isPresent()
                : key.endsWith("password") || value.contains("-----BEGIN");
    }

    private static String whyUnreadable(IOException e) {
        if (e instanceof TextFile.MalformedException) {
            return String.valueOf(e.getMessage());
        } else if (e instanceof NoSuchFileException) {
            return "there is no such file";
        }
        return e instanceof AccessDeniedException ? "this process may not read it" : "it cannot be read";
    }

    /** The first of these keys that has a value. */
    Optional<String> firstOf(String... keys) {
        return Stream.of(keys)
                .filter(key -> !properties.values().getOrDefault(key, "").isEmpty())
                .findFirst();
    }

    /** Whether the key is there, even without a value. */
    boolean has(String key) {
        return properties.values().containsKey(key);
    }

    /** Empty also for an empty value. */
    Optional<String> value(String key) {
        return Optional.ofNullable(properties.values().get(key))
                .filter(value -> !value.isEmpty())
                .map(value -> substitute(key, value));
    }

    private String substitute(String key, String value) {
        if (has("config.providers")
                && FROM_PROVIDER
                        .matcher(FROM_FILE.matcher(value).replaceAll(""))
                        .find()) {
            throw invalid(key, "uses a config provider; only ${file:PATH:KEY} is supported");
        }
        return FROM_FILE.matcher(value).replaceAll(reference -> {
            String found;
            try {
                found = PropertiesFile.read(resolve(key, reference.group(1)), (any, written) -> true)
                        .values()
                        .get(reference.group(2));
            } catch (IOException e) {
                throw invalid(key, "names a file that cannot be used: " + whyUnreadable(e));
            }
            if (found == null) {
                throw invalid(key, "refers to a key that its file does not have");
            }
            return Matcher.quoteReplacement(found);
        });
    }

    /** The readable file that a key names. */
    Path file(String key) {
        return resolve(key, value(key).orElse(""));
    }

    /** A relative name is looked for beside this file, and then in the working directory, where Kafka's clients look. */
    Path resolve(String key, String name) {
        Path found;
        try {
            found = Files.exists(path.resolveSibling(name)) ? path.resolveSibling(name) : Path.of(name);
        } catch (InvalidPathException e) {
            throw invalid(key, "is not a file's name");
        }
        if (!Files.isRegularFile(found)) {
            throw invalid(
                    key,
                    Files.exists(found)
                            ? "does not name a regular file"
                            : "names a file that does not exist, or is in a directory that this process may not read");
        }
        if (!Files.isReadable(found)) {
            throw invalid(key, "names a file that this process may not read");
        }
        return found;
    }

    /** What may be wrong with how a key's line is written, as the end of a message; mostly empty. */
    String warning(String key) {
        String start = "line " + properties.line(key) + ":";
        return properties.warnings().stream()
                .filter(warning -> warning.startsWith(start))
                .findFirst()
                .map(warning -> " (" + warning + ")")
                .orElse("");
    }

    /** @param problem continues a sentence that begins with the key */
    SourceException invalid(String key, String problem) {
        int line = properties.line(key);
        return misconfigured(path + (line == 0 ? "" : ", line " + line) + ": " + key + " " + problem + warning(key));
    }

    private static SourceException misconfigured(String message) {
        return new SourceException(SourceException.Kind.MISCONFIGURED, Escapes.printable(message));
    }
}
