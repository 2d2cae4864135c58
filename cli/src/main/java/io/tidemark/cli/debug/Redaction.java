package io.tidemark.cli.debug;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ConfigKey;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Removes what may be a secret. In doubt it removes too much. Every pattern takes time linear in the text. Pure. */
final class Redaction {
    static final String REDACTED = "<redacted>";

    private static final String SECRET_NAME =
            "(?i:passw|passphrase|pwd|secret|token|credential|jaas|digest|verifier|salt"
                    + "|authorization(?!_failed)|user_|auth(?![a-z])|(?:api|access|private|stored|server|store)[._-]?key)";
    private static final Pattern SECRET_KEY = Pattern.compile(SECRET_NAME);

    /** Group 1 of a match is kept. */
    private static final List<Pattern> SECRETS = List.of(
                    // A value may hold spaces and quotes, so the rest of the line goes.
                    "(" + SECRET_NAME + "[\\w.-]{0,64}+[\"']?\\s{0,8}+[=:]).+",
                    "(--[\\w-]{0,32}" + SECRET_NAME + "[\\w-]{0,32}+\\s).+",
                    "(LoginModule\\b|-----BEGIN |\\b(?:Bearer|Basic) ).+",
                    // A JWT
                    "()(?<![\\w-])eyJ[\\w-]++\\.[\\w.-]*+",
                    // JVM arguments and environment variables
                    "((?<!\\S)-(?:D|javaagent:|agentlib:)[\\w.-]{1,128}+=|\\b[A-Z][A-Z0-9_]{2,64}+=).+",
                    // user:password@host, with or without a scheme, and the query of a URL
                    "()(?<![\\w.%+-])[\\w.%+-]++:\\S{0,512}(?=@)",
                    "(://[^\\s?]{1,512}+\\?)\\S++")
            .stream()
            .map(regex -> Pattern.compile(regex, Pattern.DOTALL))
            .toList();

    /** The lines of a PEM block, SCRAM verifiers and other keys. Paths and hexadecimal ids are not in mixed case. */
    private static final Pattern BASE64 = Pattern.compile("^\\s*+[A-Za-z0-9+/]++=*+\\s*+$|(?<![A-Za-z0-9+/])"
            + "(?=[a-z0-9+/]*+[A-Z])(?=[A-Z0-9+/]*+[a-z])(?=[A-Za-z+/]*+[0-9+])[A-Za-z0-9+/]{40,}+=*+");

    private static final Set<String> BROKER_KEYS =
            BrokerConfig.definition().keys().stream().map(ConfigKey::name).collect(Collectors.toSet());
    private static final Pattern DOTTED_KEY = Pattern.compile("[a-z]++(\\.[a-z0-9_-]++){1,16}");
    private static final Pattern NUMBER_OR_BOOLEAN = Pattern.compile("-?\\d{1,19}|true|false");

    private Redaction() {}

    /** For a message, a name or a value. */
    static String text(String text) {
        String safe = text;
        for (Pattern secret : SECRETS) {
            safe = secret.matcher(safe).replaceAll("$1" + REDACTED);
        }
        return safe;
    }

    /** For a line of a log or of a thread dump. */
    static String logLine(String line) {
        return BASE64.matcher(text(line)).replaceAll(REDACTED);
    }

    /** For the value of a setting that a broker reports. */
    static String value(String key, String value) {
        return SECRET_KEY.matcher(key).find() && !value.isEmpty() ? REDACTED : text(value);
    }

    /** A line for an entry of a settings file. Anything may be under an unknown key, and a stray line is read as a key. */
    static String setting(String key, String written) {
        String value = written.replaceFirst("(?s)\\s[#!].*", "");
        if (BROKER_KEYS.contains(key)) {
            return key + "=" + value(key, value);
        }
        if (value.isEmpty() || !DOTTED_KEY.matcher(key).matches()) {
            return "# " + REDACTED;
        }
        return key + "=" + (NUMBER_OR_BOOLEAN.matcher(value).matches() ? value(key, value) : REDACTED);
    }
}
