package io.tidemark.cli.console.records;

import io.tidemark.cli.records.ConsumeRun.Range;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Plans the rounds of a live tail. Each reads what has been written since the last. Pure; not thread-safe. */
final class Tail {
    /** Where the last round ended, by partition. */
    private final Map<Integer, Long> ends = new HashMap<>();

    /** Where the first round began, by partition. */
    private final Map<Integer, Long> starts = new HashMap<>();

    /** These start at their end, and those that are added later at their start. Null before the first round. */
    private @Nullable Set<Integer> firstPartitions;

    /** Has the next round cover all earlier ones too. */
    void rewind() {
        ends.putAll(starts);
    }

    Plan next(Extent extent) {
        if (firstPartitions == null) {
            firstPartitions = new TreeSet<>(extent.logs().keySet());
            firstPartitions.addAll(extent.offline());
        }
        SortedMap<Integer, Range> ranges = new TreeMap<>();
        List<Integer> heldBack = new ArrayList<>();
        for (Map.Entry<Integer, Extent.Log> each : extent.logs().entrySet()) {
            int partition = each.getKey();
            Extent.Log log = each.getValue();
            long first = ends.getOrDefault(partition, firstPartitions.contains(partition) ? log.end() : log.start());
            starts.putIfAbsent(partition, first);
            // Short transactions are open all the time; only one that outlasts a round is worth a note.
            if (log.isHeldBack() && ends.containsKey(partition) && first == log.end()) {
                heldBack.add(partition);
            }
            ranges.put(partition, new Range(Math.max(first, log.start()), log.end()));
            ends.put(partition, Math.max(first, log.end()));
        }
        List<String> notes = new ArrayList<>(Extent.heldBack(heldBack));
        notes.addAll(Extent.notRead(extent.offline()));
        return new Plan(extent.topicId(), ranges, notes);
    }
}
