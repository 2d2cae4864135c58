package io.tidemark.sim.tier;

import io.tidemark.model.ActiveProducer;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.ReplicaMirror;
import io.tidemark.sim.excuse.Excuse;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** R7: a replica knows the producers of all batches that precede its log end, also of those that only the tier has. */
final class ProducerCheck {
    private static final long NONE_OPEN = -1;

    private final TieredLog log;
    private final ReplicaMirror replica;

    /** The replica's batches, after as many of the earlier ones as are certain. */
    private final Deque<BatchMark> history;

    /** For a replica that has batches. */
    ProducerCheck(TieredLog log, ReplicaMirror replica) {
        this.log = log;
        this.replica = replica;
        this.history = seenWithoutGap(replica);
        for (Optional<BatchMark> earlier = before(history.getFirst());
                earlier.isPresent();
                earlier = before(history.getFirst())) {
            history.addFirst(earlier.get());
        }
    }

    /**
     * The batches after the last one that the checks cannot see in the log. That is one with a flipped bit, or one that a follower has
     * appended and deleted in one event.
     */
    private static Deque<BatchMark> seenWithoutGap(ReplicaMirror replica) {
        Deque<BatchMark> seen = new ArrayDeque<>();
        for (BatchMark batch : replica.batches()) {
            boolean followsGap = !seen.isEmpty() && seen.getLast().lastOffset() + 1 < batch.baseOffset();
            long previous = batch.baseOffset() - 1;
            if (followsGap && (previous < replica.startOffset() || replica.isBehindDamage(previous))) {
                seen.clear();
            }
            seen.add(batch);
        }
        return seen;
    }

    private Optional<BatchMark> before(BatchMark batch) {
        long offset = batch.baseOffset() - 1;
        List<BatchMark> rivals = log.committed().endingAt(offset);
        return rivals.size() == 1
                ? Optional.of(rivals.getFirst())
                : log.tiered(offset).filter(rivals::contains);
    }

    void check(List<ActiveProducer> producers) {
        SortedMap<Long, ActiveProducer> known = new TreeMap<>();
        producers.forEach(each -> known.put(each.producer().id(), each));
        SortedSet<Long> ids = new TreeSet<>(known.keySet());
        history.forEach(batch -> ids.add(batch.details().producerId()));
        for (long id : ids.tailSet(0L)) {
            List<BatchMark> own = history.stream()
                    .filter(batch -> batch.details().producerId() == id)
                    .toList();
            if (!fits(known.get(id), own) && !excusesCorrupt()) {
                throw TierRule.R7.violation("broker " + replica.brokerId() + " of " + log.partition() + " has "
                        + known.get(id) + " for producer " + id + ", whose batches are "
                        + own.stream().map(BatchMark::text).toList());
            }
        }
    }

    private boolean fits(@Nullable ActiveProducer known, List<BatchMark> own) {
        if (own.isEmpty()) {
            return excusesUncertain(0);
        }
        BatchMark last = own.getLast();
        if (known == null) {
            return excusesForgotten(last);
        }
        if (last.transaction() == null) {
            return known.lastSequence() == last.details().lastSequence();
        }
        List<BatchMark> open = openTransaction(own);
        long first = known.openTxnFirstOffset();
        if (open.isEmpty() || first == NONE_OPEN) {
            return open.isEmpty() && first == NONE_OPEN;
        }
        if (open.stream().noneMatch(batch -> batch.baseOffset() == first)) {
            return open.size() == own.size() && excusesUncertain(first);
        }
        return open.stream().filter(batch -> batch.baseOffset() < first).allMatch(this::excusesForgotten);
    }

    /** The batches after the last marker. */
    private static List<BatchMark> openTransaction(List<BatchMark> own) {
        List<BatchMark> open = new ArrayList<>();
        for (BatchMark batch : own) {
            open.add(batch);
            if (batch.transaction() != null && batch.transaction().isControl()) {
                open.clear();
            }
        }
        return open;
    }

    /** Whether the replica has a flipped bit. Its repair is a truncation, after which it is checked again. */
    private boolean excusesCorrupt() {
        return log.excuses().useIf(Excuse.CORRUPT_PRODUCERS, replica.isBehindDamage(replica.logEnd() - 1));
    }

    /** Whether the batch is gone from both the replica and the tier. */
    private boolean excusesForgotten(BatchMark batch) {
        long offset = batch.baseOffset();
        return offset < replica.startOffset()
                && (log.excuses()
                                .useIf(
                                        Excuse.LOST_OBJECTS,
                                        offset < log.stored().unsoundEnd())
                        || log.excuses()
                                .useIf(
                                        Excuse.TRIMMED_PRODUCERS,
                                        offset < log.oracle().released()));
    }

    /** Whether the offset precedes the history, which begins after offsets that a mirror has skipped, or after deleted rivals. */
    private boolean excusesUncertain(long offset) {
        return log.excuses()
                .useIf(Excuse.TRIMMED_PRODUCERS, offset < history.getFirst().baseOffset());
    }
}
