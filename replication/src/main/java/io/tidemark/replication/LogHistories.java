package io.tidemark.replication;

import io.tidemark.core.log.LeaderEpochs;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogEnd;
import io.tidemark.model.internal.InheritedCommit;
import io.tidemark.model.internal.LogHistory;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Takes the {@link LogHistory} of a log. */
final class LogHistories {
    /** Bounds a response. Earlier epochs are reported as committed, so that no record of a commit overrules them. */
    private static final int MOST_EPOCHS = 32;

    private LogHistories() {}

    static LogHistory absent(Optional<InheritedCommit> commit) {
        return new LogHistory(0, -1, new TreeMap<>(), commit);
    }

    /** @param knownCommitted from the replica or its checkpoint; it may lie outside the log */
    static LogHistory of(Log log, long knownCommitted, Optional<InheritedCommit> commit) {
        LogEnd end = log.end();
        LeaderEpochs epochs = log.epochs();
        long highWatermark = Math.min(end.offset(), Math.max(log.startOffset(), knownCommitted));
        int committedEpoch = highWatermark == end.offset() ? end.lastEpoch() : epochs.epochAt(highWatermark - 1);
        SortedMap<Integer, Long> ends = new TreeMap<>();
        List<LeaderEpochs.EpochStart> starts = epochs.entries();
        long below = end.offset();
        for (int i = starts.size() - 1; i >= 0 && starts.get(i).epoch() >= committedEpoch; i--) {
            LeaderEpochs.EpochStart start = starts.get(i);
            if (start.startOffset() < below) {
                ends.put(start.epoch(), below);
                below = start.startOffset();
            }
            if (ends.size() == MOST_EPOCHS) {
                committedEpoch = start.epoch();
            }
        }
        return new LogHistory(
                highWatermark,
                committedEpoch,
                ends,
                commit,
                log.deletions().lastRestart().leaderEpoch(),
                log.damage().isPresent());
    }
}
