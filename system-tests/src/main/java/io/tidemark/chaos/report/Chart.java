package io.tidemark.chaos.report;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.IntToDoubleFunction;
import java.util.stream.LongStream;

/**
 * An SVG of rows that share one time axis, built from top to bottom. Time is cut into a bounded number of columns, so the size
 * does not depend on the length of the run. Styles are classes of {@code report.css}.
 */
final class Chart {
    private static final int MAX_COLUMNS = 360;
    private static final long MIN_COLUMN_NANOS = 500_000_000;
    private static final int LEFT = 190;
    private static final int WIDTH = 940;
    private static final int MARGIN = 30;
    private static final int ROW = 17;
    private static final int PLOT = 90;
    private static final int BASELINE = 12;
    private static final int CHAR_WIDTH = 8;
    private static final int MAX_TICKS = 12;

    private final long columnNanos;
    private final int columns;
    private final StringBuilder body = new StringBuilder();
    private int top = ROW;

    /** What a band shows in one column; equal neighbours are drawn as one. */
    record Cell(String style, String label) {}

    Chart(long endNanos) {
        this.columnNanos = Math.max(MIN_COLUMN_NANOS, endNanos / MAX_COLUMNS + 1);
        this.columns = (int) (endNanos / columnNanos) + 1;
    }

    int columns() {
        return columns;
    }

    int column(long timeNanos) {
        return (int) Math.max(0, Math.min(columns - 1, timeNanos / columnNanos));
    }

    double columnSeconds() {
        return columnNanos / 1e9;
    }

    void heading(String title) {
        top += ROW / 2;
        text("heading", 0, top, title);
        top += ROW + ROW / 2;
    }

    /** One row of coloured stretches; columns without a cell stay empty. */
    void band(String name, Map<Integer, Cell> cells) {
        text("name", LEFT - CHAR_WIDTH, top, name);
        int from = 0;
        for (int to = 1; to <= columns; to++) {
            Cell cell = cells.get(from);
            if (to < columns && Objects.equals(cell, cells.get(to))) {
                continue;
            }
            if (cell != null) {
                stretch(cell, x(from), x(to) - x(from));
            }
            from = to;
        }
        top += ROW;
    }

    /**
     * Adds bars to the current plot, in front of those that it has.
     *
     * @param height of each column, from 0 to 1
     */
    void bars(String style, IntToDoubleFunction height) {
        body.append("<path class='" + style + "' d='M" + LEFT + " " + (top + PLOT));
        for (int column = 0; column < columns; column++) {
            body.append("V" + (top + PLOT - Math.round(PLOT * height.applyAsDouble(column))) + "H" + x(column + 1));
        }
        body.append("V" + (top + PLOT) + "Z'/>\n");
    }

    /** Ends the current plot with its scale, from the bottom up at equal distances. */
    void scale(List<String> labels) {
        for (int i = 0; i < labels.size(); i++) {
            int y = top + PLOT - PLOT * i / (labels.size() - 1);
            body.append("<path class='grid' d='M" + LEFT + " " + y + "h" + WIDTH + "'/>");
            text("name", LEFT - CHAR_WIDTH, y - ROW / 2, labels.get(i));
        }
        top += PLOT + ROW / 2;
    }

    /** Adds the time axis and answers the whole; to be called once. */
    String finish() {
        double seconds = columns * columnSeconds();
        long step = roundUp(seconds / MAX_TICKS);
        for (long second = 0; second <= seconds; second += step) {
            int x = LEFT + (int) (WIDTH * second / seconds);
            body.append("<path class='grid' d='M" + x + " " + ROW + "V" + top + "'/>");
            text("mid", x, 0, second + " s");
            text("mid", x, top, second + " s");
        }
        return "<svg role='img' aria-label='Timeline of the run' viewBox='0 0 " + (LEFT + WIDTH + MARGIN) + " "
                + (top + ROW) + "'>\n" + body + "</svg>\n";
    }

    /** The least of 1, 2, 3, 5, 10, 20, ... that is not below the value. */
    static long roundUp(double value) {
        return LongStream.iterate(1, power -> power * 10)
                .flatMap(power -> LongStream.of(power, 2 * power, 3 * power, 5 * power))
                .filter(round -> round >= value)
                .findFirst()
                .orElseThrow();
    }

    private void stretch(Cell cell, int x, int width) {
        body.append("<path class='" + cell.style() + "' d='M" + x + " " + top + "h" + width + "v" + (ROW - 2) + "H" + x
                + "'/>");
        if (!cell.label().isEmpty() && cell.label().length() * CHAR_WIDTH <= width) {
            text("mid", x + width / 2, top, cell.label());
        }
    }

    private void text(String style, int x, int y, String content) {
        body.append("<text class='" + style + "' x='" + x + "' y='" + (y + BASELINE) + "'>" + Html.text(content)
                + "</text>");
    }

    private int x(int column) {
        return LEFT + WIDTH * column / columns;
    }
}
