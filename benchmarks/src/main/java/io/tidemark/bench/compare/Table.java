package io.tidemark.bench.compare;

import io.tidemark.bench.compare.Summary.Figures;
import io.tidemark.bench.report.Columns;
import io.tidemark.bench.report.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;

/** One table for each phase, with notes: columns for a terminal, or Markdown. Pure. */
final class Table {
    private static final String NOTHING = "-";

    private final List<Row> rows;
    private final List<Sample> samples;

    Table(List<Row> rows, List<Sample> samples) {
        this.rows = rows;
        this.samples = samples;
    }

    private static List<String> header(boolean withBaseline) {
        List<String> header = new ArrayList<>(
                List.of("row", "unit", "Kafka median (min-max)", "Tidemark median (min-max)", "ratio (min-max)"));
        if (withBaseline) {
            header.addAll(List.of("baseline median (min-max)", "ratio to baseline (min-max)"));
        }
        String systems = withBaseline ? "K/T/B" : "K/T";
        header.addAll(List.of("target", "met", "compilers % " + systems, "other load % " + systems));
        return header;
    }

    private static List<String> cells(Summary summary, boolean withBaseline) {
        Metric metric = summary.row().metric();
        List<Optional<Figures>> systems = new ArrayList<>(List.of(summary.reference(), summary.tidemark()));
        List<String> cells = new ArrayList<>(List.of(
                summary.row().title(),
                metric.unit(),
                figures(summary.reference(), metric),
                figures(summary.tidemark(), metric),
                ratio(summary.ratio())));
        if (withBaseline) {
            systems.add(summary.baseline());
            cells.addAll(List.of(figures(summary.baseline(), metric), ratio(summary.baselineRatio())));
        }
        cells.addAll(List.of(
                summary.target(),
                summary.isMet().map(met -> met ? "yes" : "no").orElse(NOTHING),
                percents(systems, Figures::maxCompilerPercent),
                percents(systems, Figures::maxOtherPercent)));
        return cells;
    }

    private static String ratio(Optional<Spread> ratio) {
        return ratio.map(each -> String.format(Locale.ROOT, "%.2fx (%.2f-%.2f)", each.median(), each.min(), each.max()))
                .orElse(NOTHING);
    }

    private static String figures(Optional<Figures> figures, Metric metric) {
        return figures.map(each -> metric.format(each.median()) + " (" + metric.format(each.min()) + "-"
                        + metric.format(each.max()) + ")"
                        + (each.failed() == 0 ? "" : ", " + each.failed() + " failed"))
                .orElse(NOTHING);
    }

    private static String percents(List<Optional<Figures>> systems, ToDoubleFunction<Figures> percent) {
        return systems.stream()
                .map(figures -> figures.map(each -> Long.toString(Math.round(percent.applyAsDouble(each))))
                        .orElse(NOTHING))
                .collect(Collectors.joining("/"));
    }

    String text() {
        return render("", Columns::text);
    }

    String markdown() {
        return render("### ", Columns::markdown);
    }

    private String render(String heading, Function<Columns, String> format) {
        StringBuilder text = new StringBuilder();
        for (Phase phase : rows.stream().map(Row::phase).distinct().toList()) {
            List<Row> own = rows.stream().filter(row -> row.phase() == phase).toList();
            List<Summary> summaries = Summary.of(own, samples);
            boolean withBaseline =
                    summaries.stream().anyMatch(each -> each.baseline().isPresent());
            Columns columns = new Columns(
                    header(withBaseline),
                    summaries.stream().map(each -> cells(each, withBaseline)).toList());
            text.append(heading + phase.title + "\n\n" + format.apply(columns) + "\n");
            String notes = samples.stream()
                    .filter(sample -> sample.id().phase() == phase)
                    .flatMap(Notes::of)
                    .collect(Collectors.joining());
            text.append(notes.isEmpty() ? "" : notes + "\n");
        }
        return text.toString();
    }
}
