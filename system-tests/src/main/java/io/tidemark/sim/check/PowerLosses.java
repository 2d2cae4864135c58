package io.tidemark.sim.check;

import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.store.RecordCodec;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Tells a power loss, which may take no batch of a transaction (T8), from the {@link Disasters} that may. */
final class PowerLosses {
    private final SortedMap<Integer, Long> lastDiskLoss = new TreeMap<>();
    private final SortedSet<Integer> sinceLastStart = new TreeSet<>();

    /** The machine's disk was wiped or damaged. */
    void diskLost(int brokerId, long moment) {
        lastDiskLoss.put(brokerId, moment);
        sinceLastStart.add(brokerId);
    }

    boolean lostDiskSince(int brokerId, long moment) {
        return lastDiskLoss.getOrDefault(brokerId, -1L) > moment;
    }

    /** Returns whether the machine has lost more than power since its last start. */
    boolean onStart(int brokerId) {
        return sinceLastStart.remove(brokerId);
    }

    static boolean mayTake(TopicPartition partition, BatchMark batch) {
        return switch (partition.topic()) {
            case TopicNames.TRANSACTIONS -> false;
            case TopicNames.OFFSETS -> batch.records().stream().noneMatch(PowerLosses::isOfTransaction);
            default -> batch.transaction() == null;
        };
    }

    private static boolean isOfTransaction(RecordMark mark) {
        GroupRecord record = RecordCodec.decode(LogContents.bytes(Objects.requireNonNull(mark.key())), null);
        return record != null
                && (record.key().kind() == RecordKey.Kind.PENDING_OFFSET
                        || record.key().kind() == RecordKey.Kind.ENDED_TRANSACTION);
    }
}
