package io.tidemark.bench.report;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** The figures of all rounds, by row and column, both in the order of their first figure. Pure. */
public final class Figures {
    private final Map<String, Map<String, List<Double>>> rows = new LinkedHashMap<>();

    public void add(String row, String column, double value) {
        rows.computeIfAbsent(row, _ -> new LinkedHashMap<>())
                .computeIfAbsent(column, _ -> new ArrayList<>())
                .add(value);
    }

    public Columns table() {
        List<String> columns = rows.values().stream()
                .flatMap(row -> row.keySet().stream())
                .distinct()
                .toList();
        List<List<String>> lines = new ArrayList<>();
        rows.forEach((title, row) ->
                lines.add(line(title, columns.stream().map(column -> cell(row.getOrDefault(column, List.of()))))));
        return new Columns(line("median (min-max)", columns.stream()), lines);
    }

    private static List<String> line(String first, Stream<String> others) {
        return Stream.concat(Stream.of(first), others).toList();
    }

    private static String cell(List<Double> values) {
        if (values.isEmpty()) {
            return "";
        }
        Spread spread = Spread.of(values.stream().mapToDouble(value -> value).toArray());
        String format = spread.median() < 100 ? "%.2f (%.2f-%.2f)" : "%,.0f (%,.0f-%,.0f)";
        return String.format(Locale.ROOT, format, spread.median(), spread.min(), spread.max());
    }
}
