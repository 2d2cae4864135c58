package io.tidemark.registry;

import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** The little JSON that {@link TestRegistry} needs. Every module compiles it, and not all have a JSON library. */
final class JsonText {
    private static final Pattern TOKEN = Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|[{}\\[\\],:]");

    private JsonText() {}

    static String quoted(String text) {
        return text.chars().mapToObj(JsonText::escaped).collect(Collectors.joining("", "\"", "\""));
    }

    private static String escaped(int c) {
        return switch (c) {
            case '"', '\\' -> "\\" + (char) c;
            case '\n' -> "\\n";
            case '\r' -> "\\r";
            case '\t' -> "\\t";
            default -> c < ' ' ? String.format("\\u%04x", c) : String.valueOf((char) c);
        };
    }

    /** The members of an object that are not null, with their values as they are written. */
    static Map<String, String> members(String object) {
        Map<String, String> members = new LinkedHashMap<>();
        String previous = "";
        String name = "";
        int start = 0;
        int depth = 0;
        for (Matcher tokens = TOKEN.matcher(object); tokens.find(); previous = tokens.group()) {
            String token = tokens.group();
            if (depth == 1 && token.equals(":")) {
                name = previous.substring(1, previous.length() - 1);
                start = tokens.end();
            } else if (depth == 1 && ",}".contains(token)) {
                members.put(name, object.substring(start, tokens.start()).strip());
            }
            if ("{[".contains(token)) {
                depth++;
            } else if ("}]".contains(token)) {
                depth--;
            }
        }
        members.values().removeIf("null"::equals);
        return members;
    }
}
