package io.tidemark.cli.console.records;

import io.tidemark.cli.records.ConsumeRun.Range;
import io.tidemark.cli.support.Units;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Where the logs of a query's partitions begin and end. Pure.
 *
 * @param logs of the partitions that have a leader
 */
record Extent(String topicId, SortedMap<Integer, Log> logs, SortedSet<Integer> offline) {
    private static final int MAX_NAMED_PARTITIONS = 8;

    /**
     * @param wanted the offset of the query's start, which may lie outside the log
     * @param end for committed records the last stable offset, else the high watermark
     * @param highWatermark as it was before {@code end} was read, so that only an open transaction puts it above that
     */
    record Log(long start, long wanted, long end, long highWatermark) {
        boolean isHeldBack() {
            return end < highWatermark;
        }
    }

    /** What a search reads that is no live tail. */
    Plan plan(Query query) {
        SortedMap<Integer, Range> ranges = new TreeMap<>();
        logs.forEach((partition, log) -> {
            boolean isOneRecord = query.from() == Query.From.RECORD && log.wanted() < log.end();
            ranges.put(
                    partition,
                    new Range(Math.max(log.start(), log.wanted()), isOneRecord ? log.wanted() + 1 : log.end()));
        });
        List<String> notes = new ArrayList<>();
        if (query.start().position() == null) {
            notes.addAll(outsideTheLog(query.start().offset()));
        }
        notes.addAll(heldBack(partitionsWith(
                log -> log.isHeldBack() && (query.from() != Query.From.RECORD || log.wanted() >= log.end()))));
        notes.addAll(notRead(offline));
        return new Plan(topicId, ranges, notes);
    }

    private List<String> outsideTheLog(long offset) {
        List<String> notes = new ArrayList<>();
        Log only = logs.size() == 1 ? logs.get(logs.firstKey()) : null;
        notes.addAll(note(
                "Offset " + offset + " has been deleted from %s"
                        + (only == null ? "." : ", which starts at " + only.start() + "."),
                partitionsWith(log -> offset < log.start())));
        notes.addAll(note(
                "Offset " + offset + " has not been written yet in %s"
                        + (only == null
                                ? "."
                                : ", whose next offset is " + Math.max(only.end(), only.highWatermark()) + "."),
                partitionsWith(log -> offset >= Math.max(log.end(), log.highWatermark()))));
        return notes;
    }

    private List<Integer> partitionsWith(Predicate<Log> condition) {
        return logs.entrySet().stream()
                .filter(each -> condition.test(each.getValue()))
                .map(Map.Entry::getKey)
                .toList();
    }

    static List<String> heldBack(Collection<Integer> partitions) {
        return note(
                "An open transaction holds back the newest records of %s. Include uncommitted records to see them.",
                partitions);
    }

    static List<String> notRead(Collection<Integer> partitions) {
        return note("Records may be missing: there was no leader for %s.", partitions);
    }

    /** No note if there are no partitions. */
    private static List<String> note(String sentence, Collection<Integer> partitions) {
        if (partitions.isEmpty()) {
            return List.of();
        }
        int unnamed = partitions.size() - MAX_NAMED_PARTITIONS;
        String names = partitions.stream()
                .limit(MAX_NAMED_PARTITIONS)
                .map(String::valueOf)
                .collect(Collectors.joining(
                        ", ",
                        partitions.size() == 1 ? "partition " : "partitions ",
                        unnamed > 0 ? " and " + Units.count(unnamed) + " more" : ""));
        return List.of(sentence.replace("%s", names));
    }
}
