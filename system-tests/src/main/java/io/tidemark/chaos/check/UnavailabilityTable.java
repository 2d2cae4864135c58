package io.tidemark.chaos.check;

import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The time from a fault to the next acknowledged record, by nemesis, over any number of runs. Pure. */
public final class UnavailabilityTable {
    /** The heads of the columns. */
    public static final List<String> HEADER = List.of(
            "fault", "times", "median", "worst", "times alone", "median alone", "worst alone", "longest gap alone");

    private UnavailabilityTable() {}

    /** One row for each nemesis and number of hosts, by name. */
    public static List<List<String>> rows(List<RunVerdict> verdicts) {
        return verdicts.stream()
                .flatMap(verdict -> verdict.outages().stream())
                .collect(Collectors.groupingBy(Outage::nemesis, TreeMap::new, Collectors.toList()))
                .values()
                .stream()
                .map(UnavailabilityTable::row)
                .toList();
    }

    /** The table in Markdown. */
    public static String markdown(List<RunVerdict> verdicts) {
        return Stream.concat(Stream.of(HEADER, Collections.nCopies(HEADER.size(), "---")), rows(verdicts).stream())
                .map(row -> "| " + String.join(" | ", row) + " |\n")
                .collect(Collectors.joining());
    }

    private static List<String> row(List<Outage> all) {
        List<Outage> alone = all.stream().filter(Outage::alone).toList();
        return List.of(
                all.getFirst().nemesis(),
                Integer.toString(all.size()),
                quantile(all, Outage::nextAckMs, 0.5),
                quantile(all, Outage::nextAckMs, 1),
                Integer.toString(alone.size()),
                quantile(alone, Outage::nextAckMs, 0.5),
                quantile(alone, Outage::nextAckMs, 1),
                quantile(alone, Outage::longestGapMs, 1));
    }

    private static String quantile(List<Outage> outages, Function<Outage, Long> length, double share) {
        List<Long> sorted =
                outages.stream().map(length).sorted(Outage.BY_LENGTH).toList();
        return sorted.isEmpty() ? "-" : Outage.text(sorted.get((int) Math.ceil(share * (sorted.size() - 1))));
    }
}
