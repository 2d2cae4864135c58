package io.tidemark.cli.console.groups;

import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.group.LagReport;
import io.tidemark.cli.support.Units;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The totals of a {@link LagReport}, as pages show them.
 *
 * @param hasFailures whether a leader gave no figures
 * @param note what the totals exclude, or why there are none
 */
record Lag(Amount records, Amount seconds, boolean hasFailures, String note) {
    private static final String UNKNOWN = "unknown";
    private static final double TENTHS_BELOW_SECONDS = 10;

    /** @param value NaN if there is none */
    record Amount(double value, String text) {}

    static Lag of(List<LagReport.Row> rows) {
        if (rows.isEmpty()) {
            return without(Figures.UNKNOWN, false, "no committed offsets");
        }
        LagReport report = new LagReport("", rows);
        boolean hasFailures = report.failures() > 0;
        long records = report.totalRecords();
        if (report.unknown() == rows.size() || (hasFailures && records == 0)) {
            String why = "no figures for " + Figures.count(report.failures(), "partition");
            String early = report.queueCounts().isPresent() ? "no member has fetched yet" : "nothing is committed yet";
            return without(UNKNOWN, hasFailures, hasFailures ? why : early);
        }
        Long ms = report.maxMs();
        return new Lag(
                amount((double) records, report.unknown() > 0, records(records)),
                ms == null
                        ? new Amount(Double.NaN, UNKNOWN)
                        : amount(ms / 1e3, rows.stream().anyMatch(row -> row.ms() == null), seconds(ms)),
                hasFailures,
                report.note());
    }

    static Lag unknown(String why) {
        return without(UNKNOWN, false, why);
    }

    static String records(@Nullable Long records) {
        return records == null ? UNKNOWN : Units.count(records);
    }

    static String seconds(@Nullable Long ms) {
        if (ms == null) {
            return UNKNOWN;
        }
        return ms > 0 && ms / 1e3 < TENTHS_BELOW_SECONDS
                ? String.format(Locale.ROOT, "%.1f s", ms / 1e3)
                : Units.seconds(Math.round(ms / 1e3));
    }

    boolean isUnknown() {
        return records.text.equals(UNKNOWN);
    }

    private static Amount amount(double value, boolean isLowerBound, String text) {
        return new Amount(value, isLowerBound ? "≥ " + text : text);
    }

    private static Lag without(String text, boolean hasFailures, String note) {
        Amount none = new Amount(Double.NaN, text);
        return new Lag(none, none, hasFailures, note);
    }
}
