package io.tidemark.bench.queues;

import io.tidemark.bench.report.Columns;
import io.tidemark.bench.report.Spread;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The figures of all rounds, each beside its baseline. */
final class Scores {
    private static final List<String> HEADER =
            List.of("median (min-max)", "measured", "against", "baseline", "ratio", "target", "met");

    private final Consumer<String> progress;
    private final Map<QueueRow, List<Double>> measured = new EnumMap<>(QueueRow.class);
    private final Map<QueueRow, List<Double>> baselines = new EnumMap<>(QueueRow.class);

    /** @param progress gets a line for each figure */
    Scores(Consumer<String> progress) {
        this.progress = progress;
    }

    Scores blank() {
        return new Scores(progress);
    }

    /** For figures that are shown, and count for nothing. */
    Scores ofWarmUp() {
        return new Scores(line -> progress.accept("warm-up: " + line));
    }

    void add(QueueRow row, boolean isBaseline, double value) {
        (isBaseline ? baselines : measured)
                .computeIfAbsent(row, first -> new ArrayList<>())
                .add(value);
        progress.accept(
                String.format(Locale.ROOT, "%s%s: %.2f", row.title, isBaseline ? " (" + row.against + ")" : "", value));
    }

    void addPair(QueueRow row, double baseline, double value) {
        add(row, true, baseline);
        add(row, false, value);
    }

    void addAll(Scores other) {
        measured.putAll(other.measured);
        baselines.putAll(other.baselines);
    }

    Columns table() {
        List<List<String>> lines = new ArrayList<>();
        measured.forEach((row, values) -> lines.add(line(row, baselines.getOrDefault(row, List.of()), values)));
        return new Columns(HEADER, lines);
    }

    /** The ratio is that of the medians, and its range is that of the rounds' own ratios. */
    private static List<String> line(QueueRow row, List<Double> baseline, List<Double> values) {
        Spread ours = spread(values.stream());
        if (baseline.isEmpty()) {
            return List.of(row.title, cell(ours), "-", "-", "-", row.target(), row.verdict(Double.NaN, ours.median()));
        }
        Spread base = spread(baseline.stream());
        Spread ratios = spread(IntStream.range(0, values.size()).mapToObj(i -> values.get(i) / baseline.get(i)));
        return List.of(
                row.title,
                cell(ours),
                row.against,
                cell(base),
                String.format(
                        Locale.ROOT, "%.2fx (%.2f-%.2f)", ours.median() / base.median(), ratios.min(), ratios.max()),
                row.target(),
                row.verdict(base.median(), ours.median()));
    }

    private static Spread spread(Stream<Double> values) {
        return Spread.of(values.mapToDouble(value -> value).toArray());
    }

    private static String cell(Spread spread) {
        String format = spread.median() < 100 ? "%.2f (%.2f-%.2f)" : "%,.0f (%,.0f-%,.0f)";
        return String.format(Locale.ROOT, format, spread.median(), spread.min(), spread.max());
    }
}
