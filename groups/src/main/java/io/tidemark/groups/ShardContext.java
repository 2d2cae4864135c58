package io.tidemark.groups;

import io.tidemark.groups.Decision.Reply;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.assign.Assignor;
import io.tidemark.model.SafetyRules;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/** What the groups of a shard share, and the decision that they are building. */
final class ShardContext {
    final GroupSettings settings;
    final List<Assignor> assignors;
    final Timers timers = new Timers();
    final StoredTransactions transactions = new StoredTransactions();
    final StoredMoves moves = new StoredMoves();
    final IdleEntries idle = new IdleEntries();
    final GroupMemory memory;

    /** The group of each request that has no reply yet, by token. */
    final SortedMap<Long, String> deferred = new TreeMap<>();

    /** What an operator should know of the last decision, by group. */
    final SortedMap<String, String> warnings = new TreeMap<>();

    Topics topics = new Topics(Collections.emptySortedMap());
    long topicsVersion;
    SafetyRules rules = SafetyRules.ALL;
    Now now = new Now(0, 0, () -> "");

    long rebalances;

    /** While set, {@link #writeOrRefuse} checks its records and drops them. */
    boolean validateOnly;

    private final List<GroupRecord> records = new ArrayList<>();
    private final List<Reply> replies = new ArrayList<>();
    private long batchBytes;

    ShardContext(GroupSettings settings, List<Assignor> assignors) {
        this.settings = settings;
        this.assignors = List.copyOf(assignors);
        this.memory = new GroupMemory(settings.maxHeapBytes());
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
        memory.checkGrowth(more.stream().mapToLong(group::growth).sum());
        if (!validateOnly) {
            more.forEach(record -> write(group, record));
        }
    }

    /** Applies records for the sake of a request that builds on them, and takes them back if that is refused. */
    Response writeFor(StoredGroup group, List<GroupRecord> first, Supplier<Response> request) {
        SortedMap<RecordKey, Value> before = group.snapshot();
        int count = records.size();
        long bytes = batchBytes;
        writeOrRefuse(group, first, GroupError.UNKNOWN_SERVER_ERROR);
        try {
            return request.get();
        } catch (Refusal refusal) {
            first.forEach(record -> write(group, new GroupRecord(record.key(), before.get(record.key()))));
            records.subList(count, records.size()).clear();
            batchBytes = bytes;
            throw refusal;
        }
    }

    /** Applies the records in order, and returns false if the batch filled up first. */
    boolean writeWhatFits(StoredGroup group, List<GroupRecord> more) {
        for (GroupRecord record : more) {
            if (!fits(List.of(record))) {
                return false;
            }
            write(group, record);
        }
        return true;
    }

    /** Deletes keys, however many. They may take several batches, so the group must be consistent after each of them. */
    void delete(StoredGroup group, List<RecordKey> keys) {
        if (!validateOnly) {
            keys.forEach(key -> write(group, new GroupRecord(key, null)));
        }
    }

    /** @param memberId of a pending member; empty for the whole group */
    void setIdle(StoredGroup group, String memberId, boolean isIdle) {
        idle.set(group.id, memberId, isIdle, now.monotonicMs());
    }

    /** For a record that is known to fit. */
    void write(StoredGroup group, GroupRecord record) {
        boolean wasBare = group.isBare();
        memory.charge(group, group.growth(record));
        add(record);
        group.apply(record);
        if (wasBare || group.isBare()) {
            setIdle(group, "", group.isBare());
        }
    }

    /** For a record that is known to fit and belongs to no group. */
    void write(GroupRecord record) {
        RecordKey key = record.key();
        memory.charge(Footprint.of(key, record.value())
                - Footprint.of(key, transactions.ended().get(key)));
        add(record);
    }

    /** Sets or deletes the mark of a group that has moved. */
    void writeMove(GroupRecord record) {
        memory.charge(moves.apply(record));
        add(record);
    }

    /** Deletes a key of the log whose value the shard has not loaded. */
    void deleteUnloaded(RecordKey key) {
        GroupRecord tombstone = new GroupRecord(key, null);
        records.add(tombstone);
        batchBytes += tombstone.size();
    }

    private void add(GroupRecord record) {
        records.add(record);
        batchBytes += record.size();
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
