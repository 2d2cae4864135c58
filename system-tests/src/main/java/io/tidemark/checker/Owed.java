package io.tidemark.checker;

import io.tidemark.history.Operation;
import io.tidemark.history.Phase;
import io.tidemark.history.Step.Send;
import java.util.HashMap;
import java.util.Map;

/**
 * Which records of a log a reader that passes is owed: the committed ones, but for those that compaction may have taken,
 * because a record with the same record key lies behind them, or may lie there.
 */
final class Owed {
    private static final long ANY_TIME = 0;

    private final KeyLog log;
    private final LongIntMap slots = new LongIntMap();
    /** For each record key: the highest rank of its values. */
    private final IntList highestRank = new IntList();
    /** For each record key with values that are nowhere in the log, yet may be: when the last of their sends ended. */
    private final Map<Long, Long> hiddenUntil = new HashMap<>();

    private Owed(Evidence evidence, KeyLog log) {
        this.log = log;
        for (int id = 0; id < log.valueCount(); id++) {
            if (log.recordKey(id) == Send.NO_RECORD_KEY) {
                continue;
            }
            int slot = slot(log.recordKey(id));
            highestRank.set(slot, Math.max(highestRank.get(slot), log.lastRank(id)));
            Operation writer = evidence.writer(log, id);
            if (log.lastRank(id) == KeyLog.NONE && writer != null && writer.outcome() != Phase.FAIL) {
                hiddenUntil.merge(log.recordKey(id), writer.completedAt(), Math::max);
            }
        }
    }

    /** For each rank whether a reader that passes it must have been given a record. */
    static boolean[] ranks(Evidence evidence, KeyLog log) {
        Owed owed = new Owed(evidence, log);
        boolean[] ranks = new boolean[log.rankCount()];
        for (int rank = 0; rank < ranks.length; rank++) {
            for (int i = 0; i < log.idCount(rank); i++) {
                int id = log.id(rank, i);
                ranks[rank] |= evidence.isCommitted(log, id)
                        && evidence.isFirm(log, rank, id)
                        && !owed.isSuperseded(id, ANY_TIME);
            }
        }
        return ranks;
    }

    /**
     * For each value whether it is committed and a final read must have it. A send that had ended unknown before the value was sent is
     * no excuse here: it may still have arrived behind the value, but then the final read has shown it or a later one.
     */
    static boolean[] values(Evidence evidence, KeyLog log) {
        Owed owed = new Owed(evidence, log);
        boolean[] values = new boolean[log.valueCount()];
        for (int id = 0; id < values.length; id++) {
            Operation writer = evidence.writer(log, id);
            values[id] = evidence.isCommitted(log, id)
                    && !owed.isSuperseded(id, writer == null ? ANY_TIME : writer.invokedAt());
        }
        return values;
    }

    /** Of the values that nobody saw, those count whose sends ended at {@code since} or later. */
    private boolean isSuperseded(int id, long since) {
        if (log.recordKey(id) == Send.NO_RECORD_KEY) {
            return false;
        }
        int slot = slot(log.recordKey(id));
        return highestRank.get(slot) > log.lastRank(id) || hiddenUntil.getOrDefault(log.recordKey(id), -1L) >= since;
    }

    private int slot(long recordKey) {
        int known = slots.get(recordKey);
        if (known != LongIntMap.ABSENT) {
            return known;
        }
        int slot = highestRank.size();
        slots.put(recordKey, slot);
        highestRank.add(KeyLog.NONE);
        return slot;
    }
}
