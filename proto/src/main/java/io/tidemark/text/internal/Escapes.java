package io.tidemark.text.internal;

import java.util.HexFormat;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Makes text that other users chose safe to show. Escapes are those of JSON, except for a shell. */
public final class Escapes {
    /** Control characters, line separators, and the marks that reorder text. */
    private static final Pattern UNSAFE =
            Pattern.compile("[\\p{Cc}\\x{61c}\\x{200e}\\x{200f}\\x{2028}-\\x{202e}\\x{2066}-\\x{2069}]");

    private static final Pattern UNSAFE_OR_LIKE_AN_ESCAPE = Pattern.compile(UNSAFE + "|\\\\(?=u\\p{XDigit}{4})");
    private static final Pattern INVISIBLE = Pattern.compile("[\\p{Cc}\\p{Cf}\\p{Zl}\\p{Zp}]");
    private static final Pattern NOT_PRINTABLE_ASCII = Pattern.compile("[^ -~]");
    private static final Pattern NOT_ASCII = Pattern.compile("[^\\x00-\\x7e]+");
    private static final Pattern PLAIN_WORD = Pattern.compile("[a-zA-Z0-9._][a-zA-Z0-9._-]*");

    private Escapes() {}

    /** Escapes unsafe characters. A line of JSON keeps its meaning. */
    public static String printable(String text) {
        return escape(UNSAFE, text);
    }

    /** As {@link #printable}, but different texts stay different: a backslash that would read as an escape is escaped too. */
    public static String distinct(String text) {
        return escape(UNSAFE_OR_LIKE_AN_ESCAPE, text);
    }

    /** As {@link #printable}, and also escapes characters without width, which make different names look the same. */
    public static String visible(String text) {
        return escape(INVISIBLE, text);
    }

    /** For a log line or a label: at most {@code maxLength} characters, with "?" for all but printable ASCII. */
    public static String masked(String text, int maxLength) {
        return NOT_PRINTABLE_ASCII
                .matcher(text.substring(0, Math.min(text.length(), maxLength)))
                .replaceAll("?");
    }

    /** The same JSON in ASCII. */
    public static String asciiJson(String json) {
        return escape(NOT_ASCII, json);
    }

    /** One argument of a command that the reader may paste into a POSIX shell. */
    public static String shellWord(String text) {
        return PLAIN_WORD.matcher(text).matches() ? text : "'" + text.replace("'", "'\\''") + "'";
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
