package io.tidemark.chaos.report;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Pieces of markup. Every text passes through {@link #text}: logs and errors may hold anything. */
final class Html {
    private static final int MAX_CHARS = 500;

    private Html() {}

    /** Escaped, and shortened if it is long. */
    static String text(String raw) {
        String bounded = raw.length() > MAX_CHARS ? raw.substring(0, MAX_CHARS) + "..." : raw;
        return bounded.replace("&", "&amp;").replace("<", "&lt;").replace(">", "&gt;");
    }

    static String element(String name, String content) {
        return "<" + name + ">" + text(content) + "</" + name + ">";
    }

    static String table(List<String> header, List<List<String>> rows) {
        return rows.stream()
                .map(row -> row("td", row))
                .collect(Collectors.joining("", "<div class=wide><table>" + row("th", header), "</table></div>\n"));
    }

    /** A time of the run. */
    static String time(long nanos) {
        return String.format(Locale.ROOT, "%.1f s", nanos / 1e9);
    }

    static String number(long number) {
        return String.format(Locale.ROOT, "%,d", number);
    }

    private static String row(String cell, List<String> contents) {
        return contents.stream()
                .map(content -> element(cell, content))
                .collect(Collectors.joining("", "<tr>", "</tr>\n"));
    }
}
