package io.tidemark.groups;

import io.tidemark.groups.Decision.Reply;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.assign.Assignor;
import io.tidemark.model.SafetyRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** What the groups of a shard share, and the decision that they are building. */
final class ShardContext {
    final GroupSettings settings;
    final List<Assignor> assignors;
    final Timers timers = new Timers();
    final StoredTransactions transactions = new StoredTransactions();

    /** The group of each request that has no reply yet, by token. */
    final SortedMap<Long, String> deferred = new TreeMap<>();

    Topics topics = new Topics(Collections.emptySortedMap());
    long topicsVersion;
    SafetyRules rules = SafetyRules.ALL;
    Now now = new Now(0, 0, () -> "");

    /** The {@link Footprint} of this shard, and of the broker's other shards. */
    long heapBytes;

    long heapBytesElsewhere;
    long rebalances;

    /** While set, {@link #writeOrRefuse} checks its records and drops them. */
    boolean validateOnly;

    private final List<GroupRecord> records = new ArrayList<>();
    private final List<Reply> replies = new ArrayList<>();
    private long batchBytes;

    ShardContext(GroupSettings settings, List<Assignor> assignors) {
        this.settings = settings;
        this.assignors = List.copyOf(assignors);
    }

    boolean fits(List<GroupRecord> more) {
        return batchBytes + more.stream().mapToLong(GroupRecord::size).sum() <= settings.maxBatchBytes();
    }

    /** Applies all of the records, or refuses with this error if they would make the batch too large. Also checks the memory. */
    void writeOrRefuse(StoredGroup group, List<GroupRecord> more, GroupError error) {
        if (!fits(more)) {
            throw new Refusal(
                    error, "the change exceeds the limit of " + settings.maxBatchBytes() + " bytes for one write");
        }
        checkMemory(more.stream().mapToLong(group::growth).sum());
        if (!validateOnly) {
            more.forEach(record -> write(group, record));
        }
    }

    /** What does not grow is never refused, so that groups can commit, and shrink, at the limit. */
    void checkMemory(long growth) {
        if (growth > 0 && growth > freeHeapBytes()) {
            throw new Refusal(
                    GroupError.POLICY_VIOLATION,
                    "the coordinator's groups have reached group.memory.max.bytes, " + settings.maxHeapBytes()
                            + " bytes");
        }
    }

    long freeHeapBytes() {
        return settings.maxHeapBytes() - heapBytes - heapBytesElsewhere;
    }

    /** For a record that is known to fit. */
    void write(StoredGroup group, GroupRecord record) {
        add(record, group.growth(record));
        group.apply(record);
    }

    /** For a record that is known to fit and belongs to no group. */
    void write(GroupRecord record) {
        RecordKey key = record.key();
        add(
                record,
                Footprint.of(key, record.value())
                        - Footprint.of(key, transactions.ended().get(key)));
    }

    private void add(GroupRecord record, long growth) {
        records.add(record);
        batchBytes += record.size();
        heapBytes += growth;
        transactions.apply(record);
    }

    boolean hasRecords() {
        return !records.isEmpty();
    }

    void reply(Reply reply) {
        deferred.remove(reply.token());
        replies.add(reply);
    }

    Decision finish() {
        Decision decision = new Decision(List.copyOf(records), List.copyOf(replies), timers.next());
        records.clear();
        replies.clear();
        batchBytes = 0;
        return decision;
    }
}
