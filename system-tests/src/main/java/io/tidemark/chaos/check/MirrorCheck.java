package io.tidemark.chaos.check;

import io.tidemark.chaos.check.Finding.Example;
import io.tidemark.chaos.check.MirrorEvidence.Entry;
import io.tidemark.chaos.model.MirrorPlan;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Each reader of a mirror gets every record of the source once, at its offset, and nothing else. Pure. */
final class MirrorCheck {
    private final MirrorEvidence evidence;
    private final List<TopicPartition> partitions;

    /** The source's records and the mirror's own, by partition and offset. */
    private final List<Entry> known;

    /** A producer without idempotence may have stored a value more than once. */
    private final Map<Long, List<Entry>> byValue;

    private final List<Example> lost = new ArrayList<>();
    private final List<Example> moved = new ArrayList<>();
    private final List<Example> duplicated = new ArrayList<>();
    private final List<Example> foreign = new ArrayList<>();

    record Result(List<Finding> findings, List<String> shortfalls, Map<String, Long> counts) {}

    private record Place(int key, long offset) {
        static Place of(Entry entry) {
            return new Place(entry.key(), entry.offset());
        }
    }

    private record RecordKey(int key, long recordKey) {}

    private MirrorCheck(MirrorEvidence evidence, List<TopicPartition> partitions) {
        this.evidence = evidence;
        this.partitions = partitions;
        this.known = Stream.concat(evidence.committed().stream(), evidence.written().stream())
                .sorted(Comparator.comparingInt(Entry::key).thenComparingLong(Entry::offset))
                .toList();
        this.byValue = known.stream().collect(Collectors.groupingBy(Entry::value));
    }

    static Result check(MirrorEvidence evidence, List<TopicPartition> partitions) {
        MirrorCheck check = new MirrorCheck(evidence, partitions);
        // It is closed before the last of the mirror's own writes.
        check.judge("the following reader", evidence.followed(), evidence.committed()::contains);
        check.judge("the final read", evidence.finalRead(), any -> true);
        Map<String, Long> counts = counts(evidence);
        List<String> shortfalls = new ArrayList<>();
        counts.forEach((what, count) -> {
            if (count == 0) {
                shortfalls.add(what + ": 0, needed: 1");
            }
        });
        if (!evidence.isPromoted()) {
            shortfalls.add("the link was not verified and promoted");
        }
        return new Result(
                List.of(
                        Finding.of("lost", "a reader did not get a committed record at its offset", check.lost),
                        Finding.of("moved", "a record was read at another place than its own", check.moved),
                        Finding.of(
                                "duplicated",
                                "a reader got a record once more than the source has it",
                                check.duplicated),
                        Finding.of("foreign", "a record was read that the source does not have", check.foreign)),
                shortfalls,
                counts);
    }

    /** Without any one of these a run proves too little. */
    private static Map<String, Long> counts(MirrorEvidence evidence) {
        long carrying = ofLink(evidence.sourceFaults());
        long pausing = ofLink(evidence.mirrorFaults());
        Map<String, Long> counts = new LinkedHashMap<>();
        counts.put(
                "records copied",
                evidence.followed().stream()
                        .filter(evidence.committed()::contains)
                        .count());
        counts.put("read before the final heal", evidence.readUnderFaults());
        counts.put("written after the promotion", (long) evidence.written().size());
        counts.put("faults of the source", evidence.sourceFaults().size() - carrying);
        counts.put("faults of the mirror", evidence.mirrorFaults().size() - pausing);
        counts.put("faults of the link", carrying + pausing);
        return counts;
    }

    private static long ofLink(List<String> nemeses) {
        return nemeses.stream()
                .filter(name -> name.startsWith(MirrorPlan.NEMESIS_PREFIX))
                .count();
    }

    private void judge(String reader, List<Entry> reads, Predicate<Entry> isDue) {
        Set<Entry> got = new HashSet<>(reads);
        Set<Place> taken = known.stream().map(Place::of).collect(Collectors.toSet());
        Set<Entry> seen = new HashSet<>();
        Set<Long> placedHere = new HashSet<>();
        for (Entry read : reads) {
            List<Entry> originals = byValue.getOrDefault(read.value(), List.of());
            if (!seen.add(read)) {
                duplicated.add(example(reader + " got again", read));
            } else if (!originals.isEmpty()) {
                if (!originals.contains(read)) {
                    (got.containsAll(originals) ? duplicated : moved)
                            .add(example(reader + " got the record of " + place(originals.getFirst()) + " as", read));
                }
            } else if (!evidence.unplaced().contains(read.value()) || taken.contains(Place.of(read))) {
                foreign.add(example(reader + " got", read));
            } else if (!placedHere.add(read.value())) {
                duplicated.add(example(reader + " got a second", read));
            }
        }
        owed().filter(isDue)
                .filter(entry -> !got.contains(entry))
                .forEach(entry -> lost.add(example(reader + " lacks", entry)));
    }

    /** Both sides compact, so of each record key only the last record must be there. */
    private Stream<Entry> owed() {
        Map<RecordKey, Entry> last = new HashMap<>();
        Set<Entry> superseded = new HashSet<>();
        for (Entry entry : known) {
            Long recordKey = evidence.recordKeys().get(entry.value());
            Entry earlier = recordKey == null ? null : last.put(new RecordKey(entry.key(), recordKey), entry);
            if (earlier != null) {
                superseded.add(earlier);
            }
        }
        return known.stream().filter(entry -> !superseded.contains(entry));
    }

    private Example example(String what, Entry entry) {
        return Example.of(Example.NO_TIME, what + " value " + entry.value() + " in " + place(entry));
    }

    private String place(Entry entry) {
        return partitions.get(entry.key()) + " at offset " + entry.offset();
    }
}
