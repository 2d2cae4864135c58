package io.tidemark.sim.mirror;

import io.tidemark.model.MirrorState;
import io.tidemark.sim.check.RecordMark;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Compares a partition with its source at the end of a run (M1, M3, M4). Of a compacted one, only the last record of each key counts.
 *
 * @param read with read_committed, from the log start on
 */
record Comparison(CopiedLog log, List<RecordMark> read) {
    /** Returns whether anything is promised. */
    boolean check(boolean isPromoted) {
        SourceHistory history = log.history();
        // A cleaner on either side may have removed a record for one that the source has lost since.
        if (history.isAmbiguous() || (history.hasLost() && (log.isCompacted() || isPromoted))) {
            return false;
        }
        List<RecordMark> here = read.stream()
                .filter(record -> record.offset() >= history.startOffset())
                .toList();
        if (log.state().mode() == MirrorState.Mode.COPYING) {
            List<RecordMark> there = history.visible();
            if (!kept(here).equals(kept(there))) {
                throw MirrorRule.M1.violation(
                        log.partition() + " has caught up with " + kept(here) + ", and its source has " + kept(there));
            }
            return true;
        }
        if (isPromoted && log.isIntact()) {
            checkPromoted(here, history.visible());
            return true;
        }
        return false;
    }

    private void checkPromoted(List<RecordMark> here, List<RecordMark> there) {
        for (RecordMark record : kept(there)) {
            boolean mayBeSuperseded = log.isCompacted() && log.isWrittenHere(record.key());
            if (!here.contains(record) && !mayBeSuperseded) {
                throw MirrorRule.M3.violation("the promoted " + log.partition() + " lacks " + record);
            }
        }
        SortedSet<String> values = new TreeSet<>();
        for (RecordMark record : here) {
            String value = record.value();
            if (value != null && !value.startsWith(MirrorWorkload.PLAIN) && !values.add(value)) {
                throw MirrorRule.M3.violation(
                        "the promoted " + log.partition() + " has " + record + " for the second time");
            }
        }
    }

    /** In offset order. */
    private List<RecordMark> kept(List<RecordMark> records) {
        if (!log.isCompacted()) {
            return records;
        }
        SortedMap<String, RecordMark> latest = new TreeMap<>();
        records.forEach(record -> latest.put(String.valueOf(record.key()), record));
        return latest.values().stream()
                .filter(record -> record.value() != null)
                .sorted(Comparator.comparingLong(RecordMark::offset))
                .toList();
    }
}
