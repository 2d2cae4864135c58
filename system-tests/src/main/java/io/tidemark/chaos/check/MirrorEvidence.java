package io.tidemark.chaos.check;

import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.chaos.model.MirrorPlan;
import io.tidemark.history.Action;
import io.tidemark.history.Action.Transfer;
import io.tidemark.history.Operation;
import io.tidemark.history.SendMode;
import io.tidemark.history.Step;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * What the histories of a source and of its mirror say about the copy. Pure.
 *
 * @param committed at the source: acknowledged with acks=all, or read
 * @param written acknowledged by the promoted mirror
 * @param recordKeys of the values that were sent to a compacted topic
 * @param unplaced values that may be in a log at an offset that nobody has learned
 * @param followed what the reader that ran all the time got at the mirror, in its order
 * @param finalRead what a new reader got there at the end
 * @param readUnderFaults how many of {@code followed} came before the final heal
 * @param sourceFaults the nemeses that struck at the source
 * @param mirrorFaults those that struck at the mirror
 */
record MirrorEvidence(
        Set<Entry> committed,
        Set<Entry> written,
        Map<Long, Long> recordKeys,
        Set<Long> unplaced,
        List<Entry> followed,
        List<Entry> finalRead,
        long readUnderFaults,
        List<String> sourceFaults,
        List<String> mirrorFaults,
        boolean isPromoted) {
    /** A record at its place; {@code key} numbers the partition. */
    record Entry(int key, long offset, long value) {}

    /** Both histories must have their final read. */
    static MirrorEvidence of(
            TimedHistory source, List<FaultSpan> sourceFaults, TimedHistory mirror, List<FaultSpan> mirrorFaults) {
        Set<Entry> committed = acknowledged(source);
        source.history().operations().stream().flatMap(MirrorEvidence::entries).forEach(committed::add);
        Set<Entry> written = acknowledged(mirror);
        Map<Long, Long> recordKeys = new HashMap<>();
        Stream.concat(sends(source), sends(mirror))
                .filter(Step.Send::hasRecordKey)
                .forEach(send -> recordKeys.put(send.value(), send.recordKey()));
        // The source's final read has placed all that its cleaner has not removed.
        Set<Long> unplaced = new HashSet<>(recordKeys.keySet());
        sends(mirror).forEach(send -> unplaced.add(send.value()));
        Stream.of(committed, written).flatMap(Collection::stream).forEach(entry -> unplaced.remove(entry.value()));

        List<Entry> followed = new ArrayList<>();
        List<Entry> finalRead = new ArrayList<>();
        List<Entry> reader = followed;
        long healedNanos = mirror.healedNanos().orElseThrow();
        long readUnderFaults = 0;
        for (Operation operation : mirror.history().operations()) {
            if (operation.action() instanceof Action.Assignment assignment
                    && assignment.start() == Action.Start.FINAL_READ) {
                reader = finalRead;
            }
            entries(operation).forEach(reader::add);
            if (mirror.timeNanos(operation.index()) < healedNanos) {
                readUnderFaults = followed.size();
            }
        }
        return new MirrorEvidence(
                committed,
                written,
                recordKeys,
                unplaced,
                followed,
                finalRead,
                readUnderFaults,
                sourceFaults.stream().map(FaultSpan::nemesis).toList(),
                mirrorFaults.stream().map(FaultSpan::nemesis).toList(),
                mirror.notes(MirrorPlan.PROMOTED).findAny().isPresent());
    }

    private static Set<Entry> acknowledged(TimedHistory timed) {
        Set<Entry> entries = new HashSet<>();
        timed.history().operations().stream()
                .filter(operation -> operation.action() instanceof Transfer transfer
                        && transfer.mode().acks() == SendMode.Acks.ALL)
                .flatMap(TimedHistory::sends)
                .filter(Step.Send::hasOffset)
                .forEach(send -> entries.add(new Entry(send.key(), send.offset(), send.value())));
        return entries;
    }

    private static Stream<Step.Send> sends(TimedHistory timed) {
        return timed.history().operations().stream().flatMap(TimedHistory::sends);
    }

    private static Stream<Entry> entries(Operation operation) {
        return TimedHistory.reads(operation)
                .flatMap(read -> IntStream.range(0, read.size())
                        .mapToObj(i -> new Entry(read.key(), read.offset(i), read.value(i))));
    }
}
