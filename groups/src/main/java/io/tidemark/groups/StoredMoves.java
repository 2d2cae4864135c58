package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.Moved;
import io.tidemark.groups.GroupRecord.RecordKey;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/** Which groups have moved here from which links. A mark is no part of its group, and outlasts its deletion. */
final class StoredMoves {
    private final SortedMap<RecordKey, Moved> marks = new TreeMap<>();

    /** Returns by how much the {@link Footprint} has changed. */
    long apply(GroupRecord record) {
        RecordKey key = record.key();
        Moved old = record.value() instanceof Moved mark ? marks.put(key, mark) : marks.remove(key);
        return Footprint.of(key, record.value()) - Footprint.of(key, old);
    }

    boolean hasMoved(String group, String link) {
        return marks.containsKey(RecordKey.moved(group, link));
    }

    /** A copy. */
    SortedMap<RecordKey, Moved> of(String group) {
        return new TreeMap<>(marks.subMap(RecordKey.moved(group, ""), RecordKey.head(group + '\0')));
    }

    SortedMap<RecordKey, Moved> all() {
        return Collections.unmodifiableSortedMap(marks);
    }
}
