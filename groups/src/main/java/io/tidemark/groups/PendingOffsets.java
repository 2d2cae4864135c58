package io.tidemark.groups;

import io.tidemark.groups.GroupEvent.CommitInTransaction;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupRecord.EndedTransaction;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.PendingOffset;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.Timers.Timer;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/** Offsets in transactions. Of two offsets for a partition the one that was written later wins, whichever takes effect first. */
final class PendingOffsets {
    /** For each partition of a group. Bounds what {@link #resolve} must write in one batch. */
    static final int MAX_PRODUCERS = 8;

    /** How long the number of a marker is kept: far longer than a request can be on its way. */
    static final long ENDED_RETENTION_MS = Duration.ofHours(1).toMillis();

    private final ShardContext shard;
    private final Offsets offsets;

    PendingOffsets(ShardContext shard, Offsets offsets) {
        this.shard = shard;
        this.offsets = offsets;
    }

    Response commit(Group group, CommitInTransaction request) {
        Refusal.unless(
                request.number() > shard.transactions.lastEndedNumber(request.producerId()),
                GroupError.INVALID_TXN_STATE,
                "the transaction has ended");
        CommitOffsets commit = request.commit();
        // Before KIP-447 a producer did not name the member, and its transactional id alone fenced it.
        if (commit.epoch() >= 0 || !commit.member().equals(Identity.NONE)) {
            group.admitCommitInTransaction(commit);
        }
        if (!shard.rules.keeps(SafetyRule.OFFSETS_PENDING_UNTIL_MARKER)) {
            return offsets.store(
                    group, commit, (partition, offset) -> Offsets.replacing(group.stored, partition, offset));
        }
        return offsets.store(
                group, commit, (partition, offset) -> List.of(pending(group.stored, request, partition, offset)));
    }

    private static GroupRecord pending(
            StoredGroup group, CommitInTransaction request, TopicPartition partition, Offset offset) {
        RecordKey key = RecordKey.pendingOffset(group.id, partition, request.producerId());
        SortedMap<RecordKey, PendingOffset> others = group.pending(partition);
        // There is room once one of the others ends. Clients retry this code at the same coordinator.
        Refusal.unless(
                others.size() < MAX_PRODUCERS || others.containsKey(key),
                GroupError.COORDINATOR_LOAD_IN_PROGRESS,
                MAX_PRODUCERS + " open transactions have an offset for one partition of the group");
        long order =
                others.values().stream().mapToLong(PendingOffset::order).max().orElse(0) + 1;
        return new GroupRecord(key, new PendingOffset(offset, request.number(), order));
    }

    /** The oldest pending offset of each partition. Those of deleted topics count, because they are unstable too. */
    static SortedMap<TopicPartition, Offset> oldestOf(StoredGroup group) {
        BinaryOperator<Offset> older = BinaryOperator.minBy(Comparator.comparingLong(Offset::commitTimeMs));
        SortedMap<TopicPartition, Offset> oldest = new TreeMap<>();
        group.pending().forEach((key, pending) -> oldest.merge(key.topicPartition(), pending.offset(), older));
        return oldest;
    }

    /** Refuses the transaction's further offsets. */
    void fence(TxnMarker marker) {
        long producerId = marker.producer().id();
        if (marker.number() > shard.transactions.lastEndedNumber(producerId)) {
            shard.write(new GroupRecord(RecordKey.endedTransaction(producerId), new EndedTransaction(marker.number())));
            scheduleExpiry(producerId);
        }
    }

    /** Applies a marker to one pending offset of its producer. Returns false if the batch is full. */
    boolean resolve(StoredGroup group, RecordKey key, TxnMarker marker) {
        PendingOffset pending = Objects.requireNonNull(group.pending().get(key));
        List<GroupRecord> records = new ArrayList<>();
        if (pending.number() == marker.number() && marker.commit()) {
            records.add(new GroupRecord(RecordKey.offset(group.id, key.topicPartition()), pending.offset()));
            group.pending(key.topicPartition()).forEach((other, value) -> {
                if (value.order() <= pending.order()) {
                    records.add(new GroupRecord(other, null));
                }
            });
        } else if (pending.number() <= marker.number()) {
            records.add(new GroupRecord(key, null));
        }
        if (!shard.fits(records)) {
            return false;
        }
        records.forEach(record -> shard.write(group, record));
        return true;
    }

    void scheduleExpiry(long producerId) {
        shard.timers.set(
                new Timer("", Timers.Kind.ENDED_TRANSACTION, Long.toString(producerId)),
                shard.now.monotonicMs() + ENDED_RETENTION_MS);
    }

    void expire(Timer timer) {
        shard.write(new GroupRecord(RecordKey.endedTransaction(Long.parseLong(timer.memberId())), null));
    }
}
