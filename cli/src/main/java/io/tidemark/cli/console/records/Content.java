package io.tidemark.cli.console.records;

import io.tidemark.cli.support.Units;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A key or a value as a page shows it, for the templates {@code record-content} and {@code record-summary}. Pure.
 *
 * @param summary on one line
 * @param cut says how much is shown; empty if all is
 */
record Content(Kind kind, String summary, List<Line> lines, String cut) {
    private static final int SUMMARY_LENGTH = 200;
    private static final int BYTES_PER_LINE = 16;
    private static final HexFormat HEX = HexFormat.ofDelimiter(" ");

    enum Kind {
        NULL("null"),
        EMPTY("empty"),
        JSON("JSON"),
        TEXT("text"),
        BINARY("hex");

        private final String label;

        Kind(String label) {
            this.label = label;
        }
    }

    /** @param label stands out: the name of a JSON member, or the position in a hex dump */
    record Line(String indent, String label, String text) {}

    static Content of(@Nullable Preview preview) {
        if (preview == null || preview.sizeBytes() == 0) {
            return new Content(preview == null ? Kind.NULL : Kind.EMPTY, "", List.of(), "");
        }
        String text = preview.text().orElse(null);
        if (text == null) {
            byte[] bytes = new byte[preview.head().remaining()];
            preview.head().get(0, bytes);
            return of(preview, Kind.BINARY, HEX.formatHex(bytes), hexDump(bytes));
        }
        return JsonLines.of(text, preview.isCut())
                .map(lines -> of(preview, Kind.JSON, oneLine(lines), lines))
                .orElseGet(() -> of(preview, Kind.TEXT, text, textLines(text)));
    }

    private static Content of(Preview preview, Kind kind, String summary, List<Line> lines) {
        return new Content(
                kind,
                preview.isCut() ? summary + "…" : summary,
                lines,
                preview.isCut() ? "Only the first " + Units.bytes(preview.head().remaining()) + " are shown." : "");
    }

    private static String oneLine(List<Line> lines) {
        return lines.stream().map(line -> line.label() + line.text()).collect(Collectors.joining(" "));
    }

    private static List<Line> textLines(String text) {
        return Stream.of(text.split("\n", -1))
                .map(line -> new Line("", "", line))
                .toList();
    }

    private static List<Line> hexDump(byte[] bytes) {
        List<Line> lines = new ArrayList<>();
        for (int from = 0; from < bytes.length; from += BYTES_PER_LINE) {
            int to = Math.min(bytes.length, from + BYTES_PER_LINE);
            StringBuilder line = new StringBuilder("  ").append(HEX.formatHex(bytes, from, to));
            line.append("   ".repeat(from + BYTES_PER_LINE - to)).append("  ");
            for (int at = from; at < to; at++) {
                line.append(bytes[at] >= ' ' && bytes[at] <= '~' ? (char) bytes[at] : '.');
            }
            lines.add(new Line("", HEX.toHexDigits((short) from), line.toString()));
        }
        return lines;
    }

    /** With a summary that fits into a row. */
    Content abridged() {
        return new Content(kind, Preview.shortened(summary, SUMMARY_LENGTH), lines, cut);
    }

    String kindName() {
        return kind.label;
    }

    boolean isBinary() {
        return kind == Kind.BINARY;
    }
}
