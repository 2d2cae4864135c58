package io.tidemark.bench.groups;

import io.tidemark.bench.report.Columns;
import io.tidemark.bench.report.Spread;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Compares two series of figures, row by row. Pure. */
final class GroupTable {
    private static final String MISSING = "-";

    private GroupTable() {}

    /** Has the rows for which either series has a figure. The ratio is of the medians, {@code measured} to {@code baseline}. */
    static Columns of(List<Figure> figures, String baseline, String measured) {
        List<List<String>> lines = new ArrayList<>();
        for (GroupRow row : GroupRow.values()) {
            Spread base = spread(figures, row, baseline);
            Spread ours = spread(figures, row, measured);
            if (base != null || ours != null) {
                double ratio = base == null || ours == null ? Double.NaN : ours.median() / base.median();
                lines.add(List.of(
                        row.title,
                        cell(base),
                        cell(ours),
                        Double.isFinite(ratio) ? String.format(Locale.ROOT, "%.2fx", ratio) : MISSING,
                        row.target.text,
                        verdict(row.target, ours, ratio)));
            }
        }
        return new Columns(List.of("median (min-max)", baseline, measured, "ratio", "target", "met"), lines);
    }

    private static String verdict(GroupRow.Target target, @Nullable Spread ours, double ratio) {
        if (ours == null || (Double.isNaN(ratio) && target != GroupRow.Target.NONE_AT_ALL)) {
            return MISSING;
        }
        boolean isMet = switch (target) {
            case FIVE_TIMES_SOONER -> ratio <= 0.2;
            case NONE_AT_ALL -> ours.max() == 0;
            case NOT_BEHIND -> ratio >= 1;
            case NOT_SLOWER -> ratio <= 1;
            case LINEAR -> ratio <= LoadTime.GROWTH;
        };
        return isMet ? "yes" : "NO";
    }

    private static @Nullable Spread spread(List<Figure> figures, GroupRow row, String series) {
        double[] values = figures.stream()
                .filter(figure -> figure.row() == row && figure.series().equals(series))
                .mapToDouble(Figure::value)
                .toArray();
        return values.length == 0 ? null : Spread.of(values);
    }

    private static String cell(@Nullable Spread spread) {
        return spread == null
                ? MISSING
                : String.format(Locale.ROOT, "%,.0f (%,.0f-%,.0f)", spread.median(), spread.min(), spread.max());
    }
}
