package io.tidemark.cli.console.view;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.console.sample.History;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Units;
import java.util.List;
import java.util.function.DoubleFunction;

/**
 * One or two figures over time, for the template {@code chart}. The caption has the latest values as text.
 *
 * @param id unique in its page
 */
public record Chart(String id, String title, Unit unit, List<Line> lines) {
    /** How values are written; {@code charts.js} has the same for the axes. */
    public enum Unit {
        BYTES_PER_SECOND,
        PER_SECOND,
        COUNT,
        SECONDS;

        private DoubleFunction<String> format() {
            return switch (this) {
                case BYTES_PER_SECOND -> Figures::bytesPerSecond;
                case PER_SECOND -> Figures::perSecond;
                case COUNT -> value -> Units.count(Math.round(value));
                case SECONDS -> value -> Units.seconds(Math.round(value));
            };
        }
    }

    /** One figure. */
    public record Line(String label, List<History.Point> points) {}

    record Key(String label, String latest) {}

    public static Chart of(String id, String title, Unit unit, List<History.Point> points) {
        return new Chart(id, title, unit, List.of(new Line("now", points)));
    }

    List<Key> legend() {
        return lines.stream()
                .map(line -> new Key(line.label, latest(line.points)))
                .toList();
    }

    private String latest(List<History.Point> points) {
        double value = points.isEmpty() ? Double.NaN : points.getLast().value();
        return Double.isNaN(value) ? Figures.UNKNOWN : unit.format().apply(value);
    }

    String json() {
        JsonArray series = new JsonArray();
        for (Line line : lines) {
            JsonArray seconds = new JsonArray();
            JsonArray values = new JsonArray();
            for (History.Point point : line.points) {
                seconds.add(point.atMs() / 1000.0);
                values.add(Double.isNaN(point.value()) ? null : Float.valueOf((float) point.value()));
            }
            JsonObject each = new JsonObject();
            each.addProperty("label", line.label);
            each.add("seconds", seconds);
            each.add("values", values);
            series.add(each);
        }
        JsonObject json = new JsonObject();
        json.addProperty("unit", Output.word(unit));
        json.add("lines", series);
        return Output.Json.text(json);
    }
}
