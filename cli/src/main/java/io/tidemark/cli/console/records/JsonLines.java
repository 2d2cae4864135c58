package io.tidemark.cli.console.records;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Indents a JSON object or array. It changes only the white space between tokens, so numbers, escapes, the order of members and duplicate
 * names stay as they are. Unlike a parser it accepts a text that is cut off, and it does not recurse.
 */
final class JsonLines {
    /** Deeper levels stay on one line, so that the result is at most a fixed multiple of the text. */
    static final int MAX_INDENTED_DEPTH = 12;

    private static final Pattern LITERAL =
            Pattern.compile("true|false|null|-?(0|[1-9]\\d*+)(\\.\\d++)?([eE][+-]?\\d++)?");
    private static final String SPACE = " \t\r\n";
    private static final String PUNCTUATION = "{}[]:,";

    private enum Expected {
        VALUE,
        NAME,
        COLON,
        COMMA
    }

    private final String text;
    private final boolean isCut;
    private final List<Content.Line> lines = new ArrayList<>();
    private final StringBuilder line = new StringBuilder();

    /** The closing bracket of each open object and array, innermost first. */
    private final Deque<Character> open = new ArrayDeque<>();

    private Expected expected = Expected.VALUE;
    private boolean isJustOpened;
    private String indent = "";
    private String name = "";

    private JsonLines(String text, boolean isCut) {
        this.text = text;
        this.isCut = isCut;
    }

    /**
     * Empty if the text is no JSON object or array.
     *
     * @param isCut whether the text is only the start
     */
    static Optional<List<Content.Line>> of(String text, boolean isCut) {
        JsonLines json = new JsonLines(text, isCut);
        return json.read() ? Optional.of(json.lines) : Optional.empty();
    }

    private boolean read() {
        int at = skipSpace(0);
        if (!text.startsWith("{", at) && !text.startsWith("[", at)) {
            return false;
        }
        while (at < text.length()) {
            int end = endOfToken(at);
            if (!take(text.substring(at, end), isCut && end == text.length())) {
                return false;
            }
            at = skipSpace(end);
        }
        endLine();
        return isCut || open.isEmpty();
    }

    private int skipSpace(int from) {
        int at = from;
        while (at < text.length() && SPACE.indexOf(text.charAt(at)) >= 0) {
            at++;
        }
        return at;
    }

    private int endOfToken(int start) {
        int at = start + 1;
        if (text.charAt(start) == '"') {
            while (at < text.length() && text.charAt(at) != '"') {
                at += text.charAt(at) == '\\' ? 2 : 1;
            }
            return Math.min(text.length(), at + 1);
        }
        if (PUNCTUATION.indexOf(text.charAt(start)) < 0) {
            while (at < text.length() && (SPACE + PUNCTUATION).indexOf(text.charAt(at)) < 0) {
                at++;
            }
        }
        return at;
    }

    /** Returns whether the token may stand here. A string that lacks its end leaves a bracket open, which {@link #read} notices. */
    private boolean take(String token, boolean mayBeCut) {
        char first = token.charAt(0);
        if (first == '}' || first == ']') {
            return close(first);
        }
        if (isJustOpened) {
            isJustOpened = false;
            breakLine(open.size());
        }
        return switch (expected) {
            case VALUE -> value(token, mayBeCut);
            case NAME -> first == '"' && name(token);
            case COLON -> first == ':' && append(": ", Expected.VALUE);
            case COMMA -> first == ',' && !open.isEmpty() && comma();
        };
    }

    @SuppressWarnings("JdkObsolete") // Only hitEnd tells that a cut token is the beginning of a literal.
    private boolean value(String token, boolean mayBeCut) {
        char first = token.charAt(0);
        if (first == '{' || first == '[') {
            open.push(first == '{' ? '}' : ']');
            isJustOpened = true;
            return append(token, startOfElement());
        }
        Matcher literal = LITERAL.matcher(token);
        return (first == '"' || literal.matches() || (mayBeCut && literal.hitEnd())) && append(token, Expected.COMMA);
    }

    private boolean name(String token) {
        if (open.size() > MAX_INDENTED_DEPTH) {
            return append(token, Expected.COLON);
        }
        name = token;
        return append("", Expected.COLON);
    }

    private boolean comma() {
        append(",", startOfElement());
        breakLine(open.size());
        return true;
    }

    private boolean close(char bracket) {
        if (open.isEmpty() || open.pop() != bracket || (expected != Expected.COMMA && !isJustOpened)) {
            return false;
        }
        if (!isJustOpened) {
            breakLine(open.size() + 1);
        }
        isJustOpened = false;
        return append(String.valueOf(bracket), Expected.COMMA);
    }

    private Expected startOfElement() {
        return open.getFirst() == '}' ? Expected.NAME : Expected.VALUE;
    }

    private boolean append(String token, Expected next) {
        line.append(token);
        expected = next;
        return true;
    }

    /** @param depth of the object or array that the break is in */
    private void breakLine(int depth) {
        if (depth <= MAX_INDENTED_DEPTH) {
            endLine();
            indent = "  ".repeat(open.size());
        }
    }

    private void endLine() {
        lines.add(new Content.Line(indent, name, line.toString()));
        name = "";
        line.setLength(0);
    }
}
