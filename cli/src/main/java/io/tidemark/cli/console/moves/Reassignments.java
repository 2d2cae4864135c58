package io.tidemark.cli.console.moves;

import io.tidemark.cli.console.sample.Histories;
import io.tidemark.cli.console.view.Chart;
import io.tidemark.cli.reassign.Reading;
import io.tidemark.cli.reassign.StatusReport;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.CopyProgress;
import io.tidemark.client.reassign.CopyRate;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.runtime.Clock;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;

/** Follows all reassignments as {@code tidemark reassign status --watch} follows one. One thread reads; any may ask for a chart. */
final class Reassignments {
    private static final ClusterLayout NO_LAYOUT = new ClusterLayout("", new TreeMap<>(), new TreeMap<>());

    private final Clock clock;
    private final Histories<String> copied = new Histories<>();
    private final Histories<String> produced = new Histories<>();
    private Map<String, Reading> readings = Map.of();

    Reassignments(Clock clock) {
        this.clock = clock;
    }

    /**
     * Returns their reports, the newest first.
     *
     * @param statuses all that the controller knows
     * @param layout costly, so it is read only while one is active, and once for one that has ended
     */
    List<StatusReport> next(List<ReassignmentStatus> statuses, Supplier<ClusterLayout> layout) {
        Map<String, Reading> next = new HashMap<>();
        for (ReassignmentStatus status : statuses) {
            Reading last = readings.get(status.id());
            if (last != null && last.hasEnded() && last.report().status().equals(status)) {
                next.put(status.id(), last);
            }
        }
        if (next.size() < statuses.size()) {
            ClusterLayout now = layout.get();
            long nowNs = clock.monotonicNs();
            statuses.forEach(status -> next.computeIfAbsent(status.id(), _ -> read(status, now, nowNs)));
        }
        readings = next;
        copied.retain(next::containsKey);
        produced.retain(next::containsKey);
        return next.values().stream()
                .map(Reading::report)
                .sorted(Comparator.comparingLong(
                                (StatusReport each) -> -each.status().acceptedAtMs())
                        .thenComparing(each -> each.status().id()))
                .toList();
    }

    Chart chart(String id) {
        return new Chart(
                "copy-rate",
                "Copy rate",
                Chart.Unit.BYTES_PER_SECOND,
                List.of(
                        new Chart.Line("copied", copied.points(id)),
                        new Chart.Line("added by producers", produced.points(id))));
    }

    private Reading read(ReassignmentStatus status, ClusterLayout layout, long nowNs) {
        if (status.state().hasEnded()) {
            // Only a rate needs the layout, and each one that is kept is as large as the cluster.
            CopyProgress progress = new CopyProgress(
                    status, NO_LAYOUT, CopyProgress.of(status, layout).moves());
            return new Reading(new StatusReport(progress, CopyRate.UNKNOWN), nowNs);
        }
        Reading last = readings.get(status.id());
        if (last == null) {
            return Reading.first(status, layout, nowNs);
        }
        Reading now = last.next(status, layout, nowNs);
        if (now.report().rate().seconds() > 0) {
            // Of this interval alone: in the average, a pause would look like a slow decline.
            CopyRate rate = CopyRate.UNKNOWN.next(
                    last.report().progress(), now.report().progress(), (nowNs - last.atNs()) / 1e9);
            copied.add(status.id(), clock.wallMs(), (double) rate.bytesPerSecond());
            produced.add(status.id(), clock.wallMs(), (double) rate.inflowBytesPerSecond());
        }
        return now;
    }
}
