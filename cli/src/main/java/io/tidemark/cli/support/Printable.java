package io.tidemark.cli.support;

import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Makes text that other users chose safe for a terminal. */
public final class Printable {
    /** Control characters, line separators, and the marks that reorder text. */
    private static final Pattern UNSAFE =
            Pattern.compile("[\\p{Cc}\\x{61c}\\x{200e}\\x{200f}\\x{2028}-\\x{202e}\\x{2066}-\\x{2069}]");

    private static final Pattern NOT_ASCII = Pattern.compile("[^\\x00-\\x7e]+");

    private Printable() {}

    /** Replaces unsafe characters with JSON's escapes, so a line of JSON keeps its meaning. */
    public static String of(String text) {
        return escape(UNSAFE, text);
    }

    /** The same JSON in ASCII, which no locale or editor can re-encode wrongly. */
    public static String asciiJson(String json) {
        return escape(NOT_ASCII, json);
    }

    private static String escape(Pattern characters, String text) {
        return characters
                .matcher(text)
                .replaceAll(found -> found.group()
                        .chars()
                        .mapToObj(unit -> "\\\\u" + HexFormat.of().toHexDigits((char) unit))
                        .collect(Collectors.joining()));
    }
}
