package io.tidemark.text.internal;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The value of Kafka's {@code sasl.jaas.config}: one login module and its options, which hold secrets and are not printed. */
public record JaasEntry(String module, Map<String, String> options) {
    /** An entry that was copied from a web page has no-break spaces, so white space is Unicode's. */
    private static final Pattern ENTRY = Pattern.compile("(?sU)([\\w.$]++)\\s++\\w++(.*?)\\s*+;?");

    private static final Pattern OPTION =
            Pattern.compile("(?U)\\s*+([\\w.]++)\\s*+=\\s*+(?:\"((?:[^\"\\\\]|\\\\.)*+)\"|'([^']*+)'|([^\\s\"';]++))");

    /** Empty if the text has another form. */
    public static Optional<JaasEntry> parse(String text) {
        Matcher entry = ENTRY.matcher(text);
        if (!entry.matches()) {
            return Optional.empty();
        }
        String rest = entry.group(2);
        Map<String, String> options = new HashMap<>();
        for (int at = 0; at < rest.length(); ) {
            Matcher option = OPTION.matcher(rest).region(at, rest.length());
            if (!option.lookingAt()) {
                return Optional.empty();
            }
            options.put(
                    option.group(1),
                    option.group(2) != null
                            ? option.group(2).replaceAll("\\\\(.)", "$1")
                            : option.group(option.group(3) != null ? 3 : 4));
            at = option.end();
        }
        return Optional.of(new JaasEntry(entry.group(1), options));
    }

    @Override
    public String toString() {
        return module;
    }
}
