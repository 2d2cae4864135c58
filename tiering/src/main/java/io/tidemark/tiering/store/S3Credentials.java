package io.tidemark.tiering.store;

import io.tidemark.text.TextFile;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The keys for a bucket. Their file has {@code aws_access_key_id=...}, {@code aws_secret_access_key=...} and perhaps
 * {@code aws_session_token=...}: alone, under its only profile, or under {@code [default]}. No error quotes the file.
 *
 * @param sessionToken empty for keys that do not expire
 */
public record S3Credentials(String keyId, String secret, String sessionToken) {
    private static final int MAX_BYTES = 64 << 10;
    private static final Pattern BLANK_OR_COMMENT = Pattern.compile("(?s)|([#;!]|//).*");
    private static final Pattern PROFILE = Pattern.compile("(?s)\\[ *(?:profile +)?([^\\]]*?) *]( *[#;].*)?");
    private static final Pattern SETTING = Pattern.compile("(?s)(?:export +)?([\\w.-]+) *[=:] *(.*)");
    private static final Pattern QUOTED = Pattern.compile("(?s)([\"'])(.*?)\\1( +([#;]|//).*)?");

    private record Setting(int line, String profile, String name, String value) {}

    /** @throws IOException with a message for the operator, which names the file */
    public static S3Credentials read(Path file) throws IOException {
        try {
            return parse(TextFile.read(file, MAX_BYTES).text());
        } catch (IOException | IllegalArgumentException e) {
            String cause = e instanceof NoSuchFileException
                    ? "there is no such file"
                    : e instanceof AccessDeniedException ? "permission denied" : e.getMessage();
            throw new IOException("cannot read the credentials in " + file + ": " + cause, e);
        }
    }

    private static S3Credentials parse(String text) {
        List<Setting> settings = ofOneProfile(settings(text));
        return new S3Credentials(
                value(settings, "accesskey(id)?", "[\\w.:@+=$-]+").orElseThrow(() -> missing("aws_access_key_id")),
                value(settings, "secret(access)?key", "[!-~]+").orElseThrow(() -> missing("aws_secret_access_key")),
                value(settings, "(session|security)token", "[!-~]+").orElse(""));
    }

    private static List<Setting> settings(String text) {
        List<Setting> settings = new ArrayList<>();
        List<String> lines = text.lines().toList();
        String profile = "default";
        for (int number = 1; number <= lines.size(); number++) {
            String line = lines.get(number - 1)
                    .replaceAll("\\p{Cf}", "")
                    .replaceAll("[\\s\\p{Z}]", " ")
                    .strip();
            Matcher header = PROFILE.matcher(line);
            Matcher setting = SETTING.matcher(line);
            if (header.matches()) {
                profile = header.group(1);
            } else if (setting.matches()) {
                String name = setting.group(1).toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
                settings.add(new Setting(number, profile, name.replaceFirst("^aws", ""), bare(setting.group(2))));
            } else if (!BLANK_OR_COMMENT.matcher(line).matches()) {
                throw new IllegalArgumentException("line " + number + ": expected key=value, [profile] or a comment");
            }
        }
        return settings;
    }

    private static String bare(String value) {
        Matcher quoted = QUOTED.matcher(value);
        return quoted.matches() ? quoted.group(2) : value.replaceFirst("(?s) +([#;]|//).*", "");
    }

    private static List<Setting> ofOneProfile(List<Setting> all) {
        if (all.stream().map(Setting::profile).distinct().count() <= 1) {
            return all;
        }
        List<Setting> ofDefault = all.stream()
                .filter(setting -> setting.profile().equals("default"))
                .toList();
        if (ofDefault.isEmpty()) {
            throw new IllegalArgumentException("it has several profiles, and none is [default]");
        }
        return ofDefault;
    }

    private static Optional<String> value(List<Setting> settings, String name, String form) {
        Optional<String> found = Optional.empty();
        for (Setting setting : settings) {
            String value = setting.value();
            if (!setting.name().matches(name) || value.isEmpty()) {
                continue;
            }
            if (!value.matches(form) || value.matches("[\"'`].*|.*[,;]")) {
                throw new IllegalArgumentException("line " + setting.line()
                        + ": the value has a space, a stray quote or another character that no key has there");
            }
            if (found.isPresent() && !found.get().equals(value)) {
                throw new IllegalArgumentException("line " + setting.line() + ": an earlier line has another value");
            }
            found = Optional.of(value);
        }
        return found;
    }

    private static IllegalArgumentException missing(String key) {
        return new IllegalArgumentException("it has no " + key);
    }

    /** The text without these credentials: a store's error may quote a request. */
    String redact(String text) {
        String redacted = text;
        for (String value : List.of(sessionToken, secret, keyId)) {
            redacted = value.isEmpty() ? redacted : redacted.replace(value, "[redacted]");
        }
        return redacted;
    }

    @Override
    public String toString() {
        return "S3Credentials[redacted]";
    }
}
