package io.tidemark.bench.compare;

import io.tidemark.bench.compare.Summary.Figures;
import io.tidemark.bench.report.Columns;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToDoubleFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** One table for each phase, with notes: columns for a terminal, or Markdown. Pure. */
final class Table {
    private static final List<String> HEADER = List.of(
            "row",
            "unit",
            "Kafka median (min-max)",
            "Tidemark median (min-max)",
            "ratio (min-max)",
            "target",
            "met",
            "compilers % K/T",
            "other load % K/T");
    private static final String NOTHING = "-";

    private final List<Row> rows;
    private final List<Sample> samples;

    Table(List<Row> rows, List<Sample> samples) {
        this.rows = rows;
        this.samples = samples;
    }

    private static List<String> cells(Summary summary) {
        Metric metric = summary.row().metric();
        return List.of(
                summary.row().title(),
                metric.unit(),
                figures(summary.reference(), metric),
                figures(summary.tidemark(), metric),
                summary.ratio()
                        .map(ratio -> String.format(
                                Locale.ROOT, "%.2fx (%.2f-%.2f)", ratio.median(), ratio.min(), ratio.max()))
                        .orElse(NOTHING),
                summary.row().target().text(metric),
                summary.isMet().map(met -> met ? "yes" : "no").orElse(NOTHING),
                percents(summary, Figures::maxCompilerPercent),
                percents(summary, Figures::maxOtherPercent));
    }

    private static String figures(Optional<Figures> figures, Metric metric) {
        return figures.map(each -> metric.format(each.median()) + " (" + metric.format(each.min()) + "-"
                        + metric.format(each.max()) + ")"
                        + (each.failed() == 0 ? "" : ", " + each.failed() + " failed"))
                .orElse(NOTHING);
    }

    private static String percents(Summary summary, ToDoubleFunction<Figures> percent) {
        return Stream.of(summary.reference(), summary.tidemark())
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
            Columns columns = new Columns(
                    HEADER, Summary.of(own, samples).stream().map(Table::cells).toList());
            text.append(heading + phase.title + "\n\n" + format.apply(columns) + "\n");
            String notes = samples.stream()
                    .filter(sample -> sample.id().phase() == phase)
                    .flatMap(Table::note)
                    .collect(Collectors.joining());
            text.append(notes.isEmpty() ? "" : notes + "\n");
        }
        return text.toString();
    }

    private static Stream<String> note(Sample sample) {
        Sample.Id id = sample.id();
        if (sample.failure() != null) {
            return Stream.of("- " + id.key() + " failed: " + sample.failure() + "\n");
        }
        if (id.job() == Job.WARM_UP) {
            return Stream.of(String.format(
                    Locale.ROOT,
                    "- %s was %s after %.0f s of warm-up: compiler threads at %.1f %%.\n",
                    id.system(),
                    sample.usage().isSteady() ? "steady" : "NOT steady",
                    sample.values().get(Metric.WARM_UP_SECONDS),
                    sample.usage().compilerPercent()));
        }
        return id.job() == Job.LATENCY
                ? Stream.of(String.format(
                        Locale.ROOT,
                        "- Half load, repetition %d: %s acknowledged %,.0f records/s.\n",
                        id.repetition(),
                        id.system(),
                        sample.values().get(Metric.RECORDS_PER_SECOND)))
                : Stream.empty();
    }
}
