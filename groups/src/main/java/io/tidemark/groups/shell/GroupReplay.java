package io.tidemark.groups.shell;

import io.tidemark.groups.Footprint;
import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.Now;
import io.tidemark.groups.store.RecordCodec;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import java.nio.ByteBuffer;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Keeps the last value of each key of the offsets topic. */
final class GroupReplay implements Replay<GroupDecider> {
    private final SafetyRules rules;
    private final BiFunction<SortedMap<RecordKey, Value>, Now, GroupDecider> load;
    private final NavigableMap<RecordKey, Value> values = new TreeMap<>();
    private long heapBytes;

    GroupReplay(SafetyRules rules, BiFunction<SortedMap<RecordKey, Value>, Now, GroupDecider> load) {
        this.rules = rules;
        this.load = load;
    }

    @Override
    public boolean apply(ByteBuffer keyBytes, @Nullable ByteBuffer valueBytes) {
        GroupRecord record = RecordCodec.decode(keyBytes, valueBytes);
        if (record == null || (valueBytes == null && !rules.keeps(SafetyRule.LOAD_APPLIES_TOMBSTONES))) {
            return false;
        }
        RecordKey key = sharingGroupId(record.key());
        Value old = record.value() == null ? values.remove(key) : values.put(key, record.value());
        heapBytes += Footprint.of(key, record.value()) - Footprint.of(key, old);
        return true;
    }

    /** The {@link Footprint} counts a group's id once; a copy in each key could take eight times the estimate. */
    private RecordKey sharingGroupId(RecordKey key) {
        RecordKey first = values.ceilingKey(RecordKey.head(key.group()));
        return first != null && first.group().equals(key.group())
                ? new RecordKey(first.group(), key.kind(), key.name(), key.partition(), key.producerId())
                : key;
    }

    @Override
    public SortedMap<RecordKey, Value> values() {
        return values;
    }

    @Override
    public long heapBytes() {
        return heapBytes;
    }

    @Override
    public GroupDecider finish(Now now) {
        return load.apply(values, now);
    }
}
