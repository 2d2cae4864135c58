package io.tidemark.model.internal;

import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a broker knows about a partition's commits, for an election that has only the disks to go by.
 *
 * @param highWatermark of its log; it may be behind
 * @param committedEpoch of the last batch below that; -1 if there is none
 * @param epochEnds where the batches of that epoch and of each later one end
 * @param commit the last one that this broker has recorded, whether or not it still has the log
 * @param restartEpoch the last leader epoch in which the log was left empty at the partition's log start, or a mirror's was reset; else -1
 * @param isDamaged whether the log is known to have damage
 */
public record LogHistory(
        long highWatermark,
        int committedEpoch,
        SortedMap<Integer, Long> epochEnds,
        Optional<InheritedCommit> commit,
        int restartEpoch,
        boolean isDamaged) {
    /** Of a sound log that has never restarted. */
    public LogHistory(
            long highWatermark,
            int committedEpoch,
            SortedMap<Integer, Long> epochEnds,
            Optional<InheritedCommit> commit) {
        this(highWatermark, committedEpoch, epochEnds, commit, -1, false);
    }

    public LogHistory {
        epochEnds = Collections.unmodifiableSortedMap(new TreeMap<>(epochEnds));
    }
}
