package io.tidemark.sim.mirror;

import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.excuse.Excuse;
import java.util.Comparator;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Compares a partition with its source at the end of a run (M1, M3, M4). Of a compacted one, only the last record of each key counts.
 *
 * @param read with read_committed, from the log start on
 * @param stableOffset up to which it was read
 */
record Comparison(CopiedLog log, List<RecordMark> read, long stableOffset, MissingRecords missing) {
    void check(boolean isPromoted) {
        if (log.copies()) {
            checkCaughtUp();
            return;
        }
        checkCopiedPart();
        if (isPromoted) {
            checkPromoted();
        }
        if (log.wasSwitched()) {
            checkOnce();
        }
    }

    private void checkCaughtUp() {
        SourceHistory history = log.history();
        Predicate<RecordMark> isJudged =
                mayBeCompactedForLost(history.last()).negate().and(record -> record.offset() >= history.startOffset());
        List<RecordMark> here = kept(read.stream().filter(isJudged).toList());
        List<RecordMark> there = kept(
                SourceHistory.visible(history.last()).stream().filter(isJudged).toList());
        if (!here.equals(there)) {
            throw MirrorRule.M1.violation(
                    log.partition() + " has caught up with " + here + ", and its source has " + there);
        }
    }

    /** A stopped or switched partition reads as its source did when it had the last batch that was copied. */
    private void checkCopiedPart() {
        SourceHistory.Batch last = log.lastCopied().orElse(null);
        long end = Math.min(log.copiedEnd(), stableOffset);
        Predicate<RecordMark> isJudged = mayBeCompactedForLost(last)
                .negate()
                .and(record -> record.offset() >= log.releasedBelow() && record.offset() < end);
        List<RecordMark> there =
                SourceHistory.visible(last).stream().filter(isJudged).toList();
        for (RecordMark record : kept(there)) {
            if (lacks(record) && !log.mayBeCompactedAway(record) && !missing.isTakenByDisaster(record)) {
                throw MirrorRule.M1.violation(log.partition() + " has copied up to " + end + ", and lacks " + record);
            }
        }
        read.stream()
                .filter(isJudged)
                .filter(record -> !there.contains(record) && !outlivesItsCommit(record))
                .findFirst()
                .ifPresent(record -> {
                    throw MirrorRule.M4.violation(
                            log.partition() + " shows " + record + ", whose commit was not copied");
                });
    }

    /** A tier keeps the outcome of a transaction that is open at its end, even if the disks then lose the copied marker. */
    private boolean outlivesItsCommit(RecordMark record) {
        return log.leader().filter(leader -> leader.tier().isTiered()).isPresent() && missing.hasLostItsCommit(record);
    }

    private void checkPromoted() {
        SourceHistory history = log.history();
        Predicate<RecordMark> isExcused = mayBeCompactedForLost(history.last())
                .or(this::hasTwoOutcomes)
                .or(missing::isTakenByDisaster)
                .or(missing::hasLostItsCommit);
        for (RecordMark record : kept(SourceHistory.visible(history.last()))) {
            if (record.offset() >= history.startOffset() && lacks(record) && !isExcused.test(record)) {
                throw MirrorRule.M3.violation("the promoted " + log.partition() + " lacks " + record);
            }
        }
    }

    private boolean lacks(RecordMark record) {
        return !read.contains(record) && !(log.isCompacted() && log.isWrittenHere(record.key()));
    }

    /** A cleaner on either side may have removed a record for one of its key that the source has lost since. */
    private Predicate<RecordMark> mayBeCompactedForLost(SourceHistory.@Nullable Batch last) {
        SortedSet<String> keys =
                log.isCompacted() && log.history().hasLost() ? log.history().keysOutside(last) : new TreeSet<>();
        return record -> log.excuses(Excuse.LOST_AT_SOURCE, keys.contains(String.valueOf(record.key())));
    }

    /** The source has lost its transaction's marker, and then written the other one. Markers pass a fence. */
    private boolean hasTwoOutcomes(RecordMark record) {
        return log.excuses(
                Excuse.LOST_AT_SOURCE,
                log.history().holding(record).stream().anyMatch(batch -> batch.wasAborted && batch.wasCommitted));
    }

    private void checkOnce() {
        SortedSet<String> values = new TreeSet<>();
        for (RecordMark record : read) {
            String value = record.value();
            if (value != null && !value.startsWith(MirrorWorkload.PLAIN) && !values.add(value)) {
                throw MirrorRule.M3.violation(
                        "the switched " + log.partition() + " has " + record + " for the second time");
            }
        }
    }

    /** In offset order. */
    private List<RecordMark> kept(List<RecordMark> records) {
        if (!log.isCompacted()) {
            return records;
        }
        SortedMap<String, RecordMark> latest = new TreeMap<>();
        records.forEach(record -> latest.put(String.valueOf(record.key()), record));
        return latest.values().stream()
                .filter(record -> record.value() != null)
                .sorted(Comparator.comparingLong(RecordMark::offset))
                .toList();
    }
}
