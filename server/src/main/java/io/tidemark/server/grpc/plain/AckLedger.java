package io.tidemark.server.grpc.plain;

import io.tidemark.model.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

/** What one call has sent of each partition, what is acknowledged, and what is committed. Offsets are those of the next record. Pure. */
final class AckLedger {
    private static final long NONE = -1;

    private final Map<TopicPartition, Owned> owned = new HashMap<>();

    /** Kept after a partition is given up, to tell a late ack from a wrong one. */
    private final Map<TopicPartition, Long> highestSent = new HashMap<>();

    /** What an ack does. */
    enum Verdict {
        ADVANCED,
        IGNORED,
        NEVER_SENT
    }

    /** Since the partition was assigned last. */
    private static final class Owned {
        private long committed;
        private long toCommit;
        private long acked = NONE;
        private long sentRecords = NONE;

        /** Beyond {@link #sentRecords} where the offsets that follow have no record to send. */
        private long sent = NONE;

        Owned(long committed) {
            this.committed = committed;
            this.toCommit = committed;
        }

        boolean awaitsAck() {
            return acked < sentRecords;
        }
    }

    /** @param committed of those partitions that have an offset */
    void assign(Collection<TopicPartition> partitions, Map<TopicPartition, Long> committed) {
        partitions.forEach(partition -> owned.put(partition, new Owned(committed.getOrDefault(partition, NONE))));
    }

    void release(Collection<TopicPartition> partitions) {
        partitions.forEach(owned::remove);
    }

    /** Proposes the start position of an owned partition that has no offset. */
    void startAt(TopicPartition partition, long offset) {
        Owned state = owned.get(partition);
        if (state != null && state.toCommit == NONE) {
            state.toCommit = offset;
        }
    }

    /** @param slice with at least one record */
    void sent(Plain.Slice slice) {
        Owned state = requireOwned(slice.partition());
        long firstOffset = slice.records().getFirst().offset();
        // The first condition excludes late acks from an earlier assignment. The second is a reset after an offset out
        // of range.
        if (state.sent == NONE || firstOffset < state.sent) {
            state.acked = firstOffset;
        }
        state.sentRecords = slice.records().getLast().offset() + 1;
        state.sent = slice.nextOffset();
        highestSent.merge(slice.partition(), state.sent, Math::max);
    }

    /** The offsets before {@code nextOffset} have no further record, so they count as processed once the earlier records are. */
    void skipped(TopicPartition partition, long nextOffset) {
        Owned state = requireOwned(partition);
        // The second condition is a reset after an offset out of range.
        if (!state.awaitsAck() || nextOffset < state.sent) {
            state.sentRecords = Math.min(state.sentRecords, nextOffset);
            state.acked = nextOffset;
            state.toCommit = nextOffset;
        }
        state.sent = nextOffset;
        highestSent.merge(partition, nextOffset, Math::max);
    }

    private Owned requireOwned(TopicPartition partition) {
        Owned state = owned.get(partition);
        if (state == null) {
            throw new IllegalStateException("records of " + partition + ", which is not owned");
        }
        return state;
    }

    Verdict ack(TopicPartition partition, long nextOffset) {
        if (nextOffset > highestSent.getOrDefault(partition, NONE)) {
            return Verdict.NEVER_SENT;
        }
        Owned state = owned.get(partition);
        if (state == null || nextOffset <= state.acked || nextOffset > state.sent) {
            return Verdict.IGNORED;
        }
        state.acked = nextOffset >= state.sentRecords ? state.sent : nextOffset;
        state.toCommit = state.acked;
        return Verdict.ADVANCED;
    }

    boolean awaitsAck() {
        return owned.values().stream().anyMatch(Owned::awaitsAck);
    }

    boolean awaitsAck(TopicPartition partition) {
        Owned state = owned.get(partition);
        return state != null && state.awaitsAck();
    }

    SortedMap<TopicPartition, Long> uncommitted() {
        SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
        owned.forEach((partition, state) -> {
            if (state.toCommit != state.committed) {
                offsets.put(partition, state.toCommit);
            }
        });
        return offsets;
    }

    /** Returns those of the offsets that are start positions: their partitions may be read now. */
    SortedMap<TopicPartition, Long> committed(Map<TopicPartition, Long> offsets) {
        SortedMap<TopicPartition, Long> starts = new TreeMap<>();
        offsets.forEach((partition, offset) -> {
            Owned state = owned.get(partition);
            if (state != null) {
                if (state.committed == NONE) {
                    starts.put(partition, offset);
                }
                state.committed = offset;
            }
        });
        return starts;
    }
}
