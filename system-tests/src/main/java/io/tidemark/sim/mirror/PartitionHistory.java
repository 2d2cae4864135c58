package io.tidemark.sim.mirror;

import io.tidemark.history.Action;
import io.tidemark.history.History;
import io.tidemark.history.Operation;
import io.tidemark.history.Phase;
import io.tidemark.history.ReadRecords;
import io.tidemark.history.SendMode;
import io.tidemark.history.Step;
import io.tidemark.model.Acks;
import io.tidemark.model.Isolation;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.client.HistoryVerdict;
import io.tidemark.sim.mirror.ClientHistory.Read;
import io.tidemark.sim.mirror.ClientHistory.Write;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * One partition's part of a {@link ClientHistory}, in the checker's terms. It has the values that were acknowledged for all replicas or read as
 * committed. Tombstones have no value to know them by; {@link RevivedKeys} judges them.
 */
final class PartitionHistory {
    private final List<Write> writes;
    private final List<Read> reads;
    private final MissingRecords missing;

    /** By value, where clients have learned that it is. */
    private final SortedMap<String, SortedSet<RecordMark>> places = new TreeMap<>();

    /** Of values and keys. */
    private final SortedMap<String, Long> numbers = new TreeMap<>();

    /** @param reads the last one is the final read */
    PartitionHistory(List<Write> writes, List<Read> reads, MissingRecords missing) {
        this.writes = writes;
        this.reads = reads;
        this.missing = missing;
        SortedSet<String> transactional = new TreeSet<>();
        for (Write write : writes) {
            for (RecordMark record : write.batch.records()) {
                if (write.isTransactional()) {
                    transactional.add(valueOf(record));
                }
                if (write.outcome == Phase.OK) {
                    place(new RecordMark(write.baseOffset + record.offset(), record.key(), record.value()));
                }
            }
        }
        recordsOf(Isolation.READ_COMMITTED).forEach(this::place);
        recordsOf(Isolation.READ_UNCOMMITTED)
                .filter(record -> isJudged(record) || !transactional.contains(valueOf(record)))
                .forEach(this::place);
    }

    private Stream<RecordMark> recordsOf(Isolation isolation) {
        return reads.stream().filter(read -> read.isolation() == isolation).flatMap(read -> read.records().stream());
    }

    private void place(RecordMark record) {
        String value = record.value();
        if (value != null && !value.equals(Writable.STALLED)) {
            places.computeIfAbsent(value, first -> new TreeSet<>(Comparator.comparingLong(RecordMark::offset)))
                    .add(record);
        }
    }

    /** Leaves out these values, and adds to them those that may be gone now. */
    void writeOff(SortedSet<String> values, Counts counts) {
        places.keySet().removeAll(values);
        List<SortedSet<RecordMark>> latestFirst = places.values().stream()
                .sorted(Comparator.comparingLong(each -> -each.last().offset()))
                .toList();
        // The checker knows that compaction removes a record for a later one, if the history has that one.
        SortedSet<String> keysWithLater = new TreeSet<>();
        for (SortedSet<RecordMark> each : latestFirst) {
            String key = String.valueOf(each.last().key());
            boolean isExcused =
                    each.stream().anyMatch(missing::excuses) || (!keysWithLater.contains(key) && mayBeCompacted(each));
            counts.add(isExcused ? MirrorCoverage.EXCUSED_RECORDS : MirrorCoverage.JUDGED_RECORDS);
            if (isExcused) {
                values.add(valueOf(each.last()));
            } else {
                keysWithLater.add(key);
            }
        }
        places.keySet().removeAll(values);
    }

    /** Compaction does not excuse an idempotent producer's duplicate. */
    private boolean mayBeCompacted(SortedSet<RecordMark> ofValue) {
        return (ofValue.size() == 1 || valueOf(ofValue.first()).startsWith(MirrorWorkload.PLAIN))
                && missing.mayBeCompacted(ofValue.first());
    }

    void requireValid() {
        List<Operation> operations = new ArrayList<>();
        writes.forEach(write -> operations.add(send(write)));
        reads.forEach(read -> operations.add(poll(read)));
        Read last = reads.getLast();
        Action assignment =
                new Action.Assignment(Action.Via.ASSIGN, List.of(last.partition()), Action.Start.FINAL_READ);
        operations.add(new Operation(last.process(), Phase.OK, last.at() - 2, last.at() - 1, assignment));
        operations.sort(Comparator.comparingLong(Operation::completedAt));
        try {
            HistoryVerdict.requireValid(new History(operations, List.of(), last.at() + 2));
        } catch (IllegalStateException e) {
            places.forEach((value, where) -> missing.log()
                    .cluster()
                    .world()
                    .note(() -> "the history's value " + number(value) + " is " + where));
            throw e;
        }
    }

    private Operation send(Write write) {
        List<Step.Send> sends = write.batch.records().stream()
                .filter(this::isJudged)
                .map(record -> new Step.Send(
                        write.partition,
                        number(valueOf(record)),
                        write.outcome == Phase.OK ? write.baseOffset + record.offset() : Step.Send.UNKNOWN_OFFSET,
                        missing.log().isCompacted() ? number(String.valueOf(record.key())) : Step.Send.NO_RECORD_KEY))
                .toList();
        SendMode mode = new SendMode(
                write.acks == Acks.ALL ? SendMode.Acks.ALL : SendMode.Acks.LEADER,
                write.batch.stamp().producerId() < 0 ? SendMode.Idempotence.OFF : SendMode.Idempotence.ON);
        Action action = Action.Transfer.of(Action.Function.SEND, sends).under(mode);
        return new Operation(write.process, write.outcome, write.invokedAt, write.completedAt, action);
    }

    private Operation poll(Read read) {
        List<RecordMark> judged = read.records().stream().filter(this::isJudged).toList();
        ReadRecords records = ReadRecords.of(
                read.partition(),
                judged.stream().mapToLong(RecordMark::offset).toArray(),
                judged.stream().mapToLong(record -> number(valueOf(record))).toArray());
        Action action = Action.Transfer.of(Action.Function.POLL, List.of(new Step.Poll(List.of(records))));
        return new Operation(read.process(), Phase.OK, read.at(), read.at() + 1, action);
    }

    private boolean isJudged(RecordMark record) {
        return places.containsKey(valueOf(record));
    }

    private long number(String text) {
        return numbers.computeIfAbsent(text, unseen -> (long) numbers.size());
    }

    private static String valueOf(RecordMark record) {
        return Objects.requireNonNullElse(record.value(), "");
    }
}
