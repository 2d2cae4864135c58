package io.tidemark.cli.console.groups;

import io.tidemark.cli.console.sample.Histories;
import io.tidemark.cli.console.sample.History;
import io.tidemark.client.admin.GroupDescription;
import io.tidemark.client.admin.GroupDescription.Summary;
import io.tidemark.client.admin.GroupList;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The latest totals of every group, and the histories of its lag. It keeps nothing for single partitions or members. Thread-safe. */
final class KnownGroups {
    /** With many groups or slow brokers, a group's turn comes only every few rounds. */
    private static final Duration GAP = Duration.ofMinutes(5);

    private final SortedMap<String, Entry> entries = new TreeMap<>();
    private final Histories<String> records = new Histories<>(GAP);
    private final Histories<String> seconds = new Histories<>(GAP);
    private long attempts;

    /** What is kept of a reading. */
    record Totals(int members, Lag lag, Map<String, Lag> byTopic, long atMs) {}

    /**
     * @param isListed false while the group is missing from an incomplete list
     * @param totals of the last reading that succeeded
     * @param failure why the last reading failed; empty if it did not
     * @param attempt rises with each reading of any group; 0 before this one's first
     */
    record Entry(
            Summary summary, boolean isListed, @Nullable Totals totals, String failure, long attempt) {
        private Entry listed(Summary now, boolean isInList) {
            return new Entry(now, isInList, totals, failure, attempt);
        }
    }

    /** Only a complete list shows that a group is gone. */
    synchronized void listed(GroupList list, long atMs) {
        Set<String> ids = list.groups().stream().map(Summary::group).collect(Collectors.toSet());
        if (list.problems().isEmpty()) {
            entries.keySet().retainAll(ids);
            records.retain(ids::contains);
            seconds.retain(ids::contains);
        } else {
            entries.forEach((id, entry) -> {
                if (entry.isListed && !ids.contains(id)) {
                    addGap(id, atMs);
                }
            });
            entries.replaceAll((id, entry) -> entry.listed(entry.summary, false));
        }
        list.groups().forEach(group -> entries.put(group.group(), entry(group).listed(group, true)));
    }

    void measured(Group group, long atMs) {
        GroupDescription description = group.description();
        Lag lag = Lag.of(group.partitions());
        Totals totals = new Totals(description.members().size(), lag, group.lagByTopic(), atMs);
        synchronized (this) {
            Entry before = entry(description.summary());
            entries.put(group.id(), new Entry(before.summary, before.isListed, totals, "", ++attempts));
        }
        // A sum without a silent leader's partitions would look as if the group had caught up.
        records.add(
                group.id(), atMs, lag.hasFailures() ? Double.NaN : lag.records().value());
        seconds.add(
                group.id(), atMs, lag.hasFailures() ? Double.NaN : lag.seconds().value());
    }

    synchronized void failed(String id, String why, long atMs) {
        Entry before = entries.get(id);
        if (before != null) {
            entries.put(id, new Entry(before.summary, before.isListed, before.totals, why, ++attempts));
            addGap(id, atMs);
        }
    }

    /** The groups whose coordinators respond, beginning with the one that has waited longest for a reading. */
    synchronized List<Summary> inTurn() {
        return entries.values().stream()
                .filter(Entry::isListed)
                .sorted(Comparator.comparingLong(Entry::attempt))
                .map(Entry::summary)
                .toList();
    }

    /** By id. */
    synchronized List<Entry> entries() {
        return List.copyOf(entries.values());
    }

    List<History.Point> records(String id) {
        return records.points(id);
    }

    List<History.Point> seconds(String id) {
        return seconds.points(id);
    }

    private void addGap(String id, long atMs) {
        records.add(id, atMs, Double.NaN);
        seconds.add(id, atMs, Double.NaN);
    }

    private Entry entry(Summary group) {
        return entries.getOrDefault(group.group(), new Entry(group, true, null, "", 0));
    }
}
