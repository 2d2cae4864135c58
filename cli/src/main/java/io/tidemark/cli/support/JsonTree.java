package io.tidemark.cli.support;

import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import io.tidemark.cli.support.Document.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Parses JSON as people write it: also with comments, trailing commas, single or no quotes, and text around it. Gson cannot do this:
 * it has no line numbers, and its lenient mode reads a trailing comma as a null.
 */
final class JsonTree {
    private static final String GAP = "(?:[\\s\\p{Z}\\p{Cf}]++|(?:#|//)[^\\n]*+|/\\*(?s:.*?)\\*/)*+";
    private static final Pattern SPACE = Pattern.compile(GAP);
    private static final Pattern FIRST = Pattern.compile(GAP + "(?=\\{|\\[\\s*+[{\"\\]])");
    private static final Pattern AFTER_TEXT = Pattern.compile("(?m)^\\{");
    private static final Pattern SCALAR =
            Pattern.compile("\"(?:[^\"\\\\\\n]++|\\\\.)*+\"|'(?:[^'\\\\\\n]++|\\\\.)*+'|[\\w.+-]++");

    private final String text;
    private final Document document;
    private int position;
    private int line = 1;

    private JsonTree(String text, Document document) {
        this.text = text;
        this.document = document;
    }

    /** Where the JSON begins, or -1 if the text is not JSON. After other text, its brace must be the first character of a line. */
    static int start(String text) {
        Matcher first = FIRST.matcher(text);
        if (first.lookingAt()) {
            return first.end();
        }
        Matcher brace = AFTER_TEXT.matcher(text);
        if (!brace.find()) {
            return -1;
        }
        // Such a brace can also be an item of a YAML list in brackets.
        String before = text.substring(0, brace.start()).stripTrailing();
        return before.endsWith("[") || before.endsWith(",") ? -1 : brace.start();
    }

    static Value parse(String text, int start, Document document) {
        JsonTree parser = new JsonTree(text, document);
        parser.skipSpace();
        if (parser.position < start) {
            document.warn("ignoring the text before the JSON", parser.line);
            parser.moveTo(start);
        }
        Value root = parser.value(0);
        if (parser.position < text.length()) {
            if (text.indexOf('{', parser.position) >= 0 || text.indexOf('}', parser.position) >= 0) {
                throw parser.malformed("more JSON follows the end of the document; keep one, or check the brackets");
            }
            document.warn("ignoring the text after the JSON", parser.line);
        }
        return root;
    }

    private Value value(int depth) {
        int first = line;
        document.admit(first, depth);
        if (take('{')) {
            Map<String, Value> fields = new LinkedHashMap<>();
            until('}', () -> field(fields, depth + 1));
            return new Value(first, null, null, fields);
        }
        if (take('[')) {
            List<Value> items = new ArrayList<>();
            until(']', () -> items.add(value(depth + 1)));
            return new Value(first, null, items, null);
        }
        boolean isBare = text.startsWith("null", position);
        String scalar = scalar("a value");
        return new Value(first, isBare && scalar.equals("null") ? null : scalar, null, null);
    }

    private void until(char end, Runnable item) {
        while (!take(end)) {
            item.run();
            if (!take(',') && !isAt(end)) {
                throw malformed("expected a comma or " + end);
            }
        }
    }

    private void field(Map<String, Value> fields, int depth) {
        int first = line;
        String key = scalar("a key");
        Document.requireNew(fields, key, first);
        if (!take(':')) {
            throw malformed("expected a colon");
        }
        fields.put(key, value(depth));
    }

    private String scalar(String expected) {
        boolean isQuoted = isAt('"') || isAt('\'');
        Matcher token = SCALAR.matcher(text).region(position, text.length());
        if (!token.lookingAt()) {
            throw malformed(isQuoted ? "the string has no closing quote" : "expected " + expected);
        }
        String scalar = token.group();
        try {
            scalar = isQuoted ? JsonParser.parseString(scalar).getAsString() : scalar;
        } catch (JsonParseException e) {
            throw malformed("the string has an invalid escape; write a backslash as \\\\");
        }
        moveTo(token.end());
        skipSpace();
        return scalar;
    }

    private boolean isAt(char symbol) {
        return position < text.length() && text.charAt(position) == symbol;
    }

    private boolean take(char symbol) {
        if (!isAt(symbol)) {
            return false;
        }
        position++;
        skipSpace();
        return true;
    }

    private void skipSpace() {
        Matcher space = SPACE.matcher(text).region(position, text.length());
        moveTo(space.lookingAt() ? space.end() : position);
    }

    private void moveTo(int end) {
        for (; position < end; position++) {
            line += text.charAt(position) == '\n' ? 1 : 0;
        }
    }

    private IllegalArgumentException malformed(String problem) {
        int lineStart = text.lastIndexOf('\n', position - 1) + 1;
        int lineEnd = text.indexOf('\n', position);
        // A typographic closing quote does not end its string, so the error shows elsewhere on the line.
        Matcher quote =
                Document.TYPOGRAPHIC_QUOTE.matcher(text).region(lineStart, lineEnd < 0 ? text.length() : lineEnd);
        if (quote.find()) {
            return Document.typographicQuote(line, quote.start() - lineStart + 1);
        }
        return new IllegalArgumentException("malformed JSON at line " + line + " column " + (position - lineStart + 1)
                + ": " + (position < text.length() ? problem : "the file ends too early"));
    }
}
