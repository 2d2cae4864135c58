package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.ShareRecords.Base;
import io.tidemark.groups.ShareRecords.Progress;
import io.tidemark.groups.ShareRecords.ShareMember;
import io.tidemark.model.TopicId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The part of a {@link StoredGroup} that only a queue has. */
final class StoredShares {
    private final SortedMap<String, ShareMember> members = new TreeMap<>();
    private final SortedMap<PartitionId, Progress> states = new TreeMap<>();
    private final SortedMap<PartitionId, Base> bases = new TreeMap<>();

    void apply(RecordKey key, @Nullable Value value) {
        if (key.kind() == RecordKey.Kind.MEMBER) {
            members.compute(key.name(), (id, old) -> (ShareMember) value);
        } else if (key.kind() == RecordKey.Kind.SHARE_STATE) {
            states.compute(key.partitionId(), (id, old) -> (Progress) value);
        } else {
            bases.compute(key.partitionId(), (id, old) -> (Base) value);
        }
    }

    @Nullable
    Value get(RecordKey key) {
        if (key.kind() == RecordKey.Kind.MEMBER) {
            return members.get(key.name());
        }
        return key.kind() == RecordKey.Kind.SHARE_STATE ? states.get(key.partitionId()) : bases.get(key.partitionId());
    }

    boolean isEmpty() {
        return members.isEmpty() && states.isEmpty() && bases.isEmpty();
    }

    SortedMap<String, ShareMember> members() {
        return Collections.unmodifiableSortedMap(members);
    }

    SortedMap<PartitionId, Progress> states() {
        return Collections.unmodifiableSortedMap(states);
    }

    SortedMap<PartitionId, Progress> states(TopicId topic) {
        return states().subMap(new PartitionId(topic, 0), new PartitionId(topic, Integer.MAX_VALUE));
    }

    SortedMap<PartitionId, Base> bases() {
        return Collections.unmodifiableSortedMap(bases);
    }

    void addTo(SortedMap<RecordKey, Value> values, String group) {
        members.forEach((id, member) -> values.put(RecordKey.member(group, id), member));
        states.forEach((partition, state) -> values.put(RecordKey.shareState(group, partition), state));
        bases.forEach((partition, base) -> values.put(RecordKey.shareBase(group, partition), base));
    }
}
