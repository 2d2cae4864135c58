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
import java.util.function.IntFunction;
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
        SortedMap<Integer, Client> clients = new TreeMap<>();
        IntFunction<Client> byId = id -> clients.computeIfAbsent(id, unseen -> new Client());
        emptyTails.stream()
                .filter(this::isLost)
                .forEach(tail -> byId.apply(tail.process()).lostTails.add(tail));
        List<Operation> left = new ArrayList<>();
        for (Operation operation : history.operations()) {
            Action action = byId.apply(operation.process()).withoutLost(operation.action());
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

    /** One process of the history, which is given its actions in order. */
    private final class Client {
        private final List<EmptyTail> lostTails = new ArrayList<>();

        /** The partitions in which it was given a lost record. */
        private final SortedSet<Integer> doubtful = new TreeSet<>();

        private Action withoutLost(Action action) {
            if (action instanceof Assignment assignment) {
                return withoutDoubtful(assignment);
            }
            return action instanceof Transfer transfer ? withoutLostSteps(transfer) : action;
        }

        private Assignment withoutDoubtful(Assignment assignment) {
            if (assignment.start() != Start.KEPT) {
                doubtful.clear();
            }
            List<Integer> sound = assignment.keys().stream()
                    .filter(key -> !doubtful.contains(key))
                    .toList();
            return new Assignment(assignment.via(), sound, assignment.start());
        }

        private Transfer withoutLostSteps(Transfer transfer) {
            List<Step> steps = new ArrayList<>();
            for (Step step : transfer.steps()) {
                if (step instanceof Step.Poll poll) {
                    steps.add(new Step.Poll(poll.records().stream()
                            .map(this::withoutLostRecords)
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

        private ReadRecords withoutLostRecords(ReadRecords read) {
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
}
