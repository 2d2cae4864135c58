package io.tidemark.sim.check;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;

/** The committed tombstones of one partition. Pure. */
final class Tombstones {
    /** Only looked up, never walked. */
    private final Map<String, NavigableSet<Long>> offsetsByKey = new HashMap<>();

    void addFrom(BatchMark batch) {
        for (RecordMark record : batch.records()) {
            String key = record.key();
            if (key != null && record.value() == null) {
                offsetsByKey.computeIfAbsent(key, unseen -> new TreeSet<>()).add(record.offset());
            }
        }
    }

    /** Whether the record is a tombstone below the offset, or one below the offset has deleted it. */
    boolean isDeleted(RecordMark record, long endOffset) {
        Long next = offsetsByKey
                .getOrDefault(record.key(), Collections.emptyNavigableSet())
                .ceiling(record.offset());
        return next != null && next < endOffset;
    }
}
