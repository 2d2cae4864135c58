package io.tidemark.sim.client;

import io.tidemark.history.Action;
import io.tidemark.history.Action.Assignment;
import io.tidemark.history.Action.Start;
import io.tidemark.history.Action.Transfer;
import io.tidemark.history.History;
import io.tidemark.history.Operation;
import io.tidemark.history.ReadRecords;
import io.tidemark.history.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;

/** The records of a workload whose loss is excused. A history without them must be as valid as if they had never been sent. */
public final class LostValues {
    /** No value is sent twice, not even to two partitions. */
    private final SortedSet<Long> values = new TreeSet<>();

    private final SortedMap<Integer, SortedSet<Long>> offsetsByPartition = new TreeMap<>();

    public void add(int partition, long offset, long value) {
        values.add(value);
        offsetsByPartition.computeIfAbsent(partition, unseen -> new TreeSet<>()).add(offset);
    }

    boolean contains(long value) {
        return values.contains(value);
    }

    /**
     * The history without these records. A consumer that was given one has a position that may be gone too. So it may be told of a
     * truncation of that partition, and may miss records there if it resumes by the offset alone, until it reads from the beginning.
     * One that has only passed the offset of such a record may be told of a truncation that removes this offset.
     */
    public History removeFrom(History history, List<EmptyTail> emptyTails) {
        List<EmptyTail> lostTails = emptyTails.stream().filter(this::isLost).toList();
        SortedMap<Integer, SortedSet<Integer>> doubtfulByProcess = new TreeMap<>();
        List<Operation> left = new ArrayList<>();
        for (Operation operation : history.operations()) {
            SortedSet<Integer> doubtful =
                    doubtfulByProcess.computeIfAbsent(operation.process(), unseen -> new TreeSet<>());
            Action action = operation.action();
            if (action instanceof Transfer transfer) {
                List<EmptyTail> own = lostTails.stream()
                        .filter(tail -> tail.process() == operation.process())
                        .toList();
                action = without(transfer, doubtful, own);
            } else if (action instanceof Assignment assignment) {
                if (assignment.start() != Start.KEPT) {
                    doubtful.clear();
                }
                List<Integer> sound = assignment.keys().stream()
                        .filter(key -> !doubtful.contains(key))
                        .toList();
                action = new Assignment(assignment.via(), sound, assignment.start());
            }
            left.add(new Operation(
                    operation.process(), operation.outcome(), operation.invokedAt(), operation.completedAt(), action));
        }
        return new History(left, history.notes(), history.eventCount());
    }

    private boolean isLost(EmptyTail tail) {
        long firstRemoved = Math.max(tail.firstOffset(), tail.truncatedAt());
        return offsetsByPartition.getOrDefault(tail.partition(), new TreeSet<>()).stream()
                .anyMatch(offset -> offset >= firstRemoved && offset < tail.endOffset());
    }

    private Transfer without(Transfer transfer, SortedSet<Integer> doubtful, List<EmptyTail> lostTails) {
        List<Step> steps = new ArrayList<>();
        for (Step step : transfer.steps()) {
            if (step instanceof Step.Poll poll) {
                steps.add(new Step.Poll(poll.records().stream()
                        .map(read -> without(read, doubtful))
                        .filter(read -> read.size() > 0)
                        .toList()));
            } else if (!(step instanceof Step.Send send && contains(send.value()))) {
                steps.add(step);
            }
        }
        SortedMap<Integer, Long> truncated = new TreeMap<>(transfer.truncated());
        truncated.keySet().removeAll(doubtful);
        lostTails.forEach(tail -> truncated.remove(tail.partition(), tail.truncatedAt()));
        return new Transfer(transfer.function(), steps, transfer.mode(), transfer.rebalanced(), truncated);
    }

    private ReadRecords without(ReadRecords read, SortedSet<Integer> doubtful) {
        int[] kept = IntStream.range(0, read.size())
                .filter(i -> !contains(read.value(i)))
                .toArray();
        if (kept.length < read.size()) {
            doubtful.add(read.key());
        }
        return ReadRecords.of(
                read.key(),
                IntStream.of(kept).mapToLong(read::offset).toArray(),
                IntStream.of(kept).mapToLong(read::value).toArray());
    }
}
