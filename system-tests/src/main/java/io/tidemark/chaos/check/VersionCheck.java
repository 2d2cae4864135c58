package io.tidemark.chaos.check;

import io.tidemark.chaos.model.Sample;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** What each version did in a run with two, by the brokers' own words. A process that never told its version does not count. Pure. */
record VersionCheck(Map<String, Long> counts, List<String> shortfalls) {
    /** The samples are in the order of time. */
    static VersionCheck of(List<Sample> samples) {
        Map<List<Long>, String> versions = new HashMap<>();
        for (Sample sample : samples) {
            sample.metrics().keySet().stream()
                    .filter(name -> name.startsWith(Sample.VERSION))
                    .forEach(name -> versions.put(process(sample), name.substring(Sample.VERSION.length())));
        }
        List<Sample> known = samples.stream()
                .filter(sample -> versions.containsKey(process(sample)))
                .toList();
        Set<String> names = new TreeSet<>(versions.values());
        Map<String, Long> counts = new LinkedHashMap<>();
        for (String name : names) {
            Predicate<Sample> runsIt = sample -> name.equals(versions.get(process(sample)));
            List<Sample> own = known.stream().filter(runsIt).toList();
            counts.put("leaders of " + name, leaders(own));
            counts.put("controllers of " + name, controllers(own));
            counts.put("changes to " + name, changes(known, runsIt));
        }
        List<String> shortfalls = new ArrayList<>(Counts.missing(counts));
        if (names.size() != 2) {
            shortfalls.add("versions: " + names + ", needed: two");
        }
        return new VersionCheck(counts, shortfalls);
    }

    /** The leader epochs in which the leader's high watermark rose. */
    private static long leaders(List<Sample> samples) {
        Map<List<Integer>, Set<Long>> marks = new HashMap<>();
        for (Sample sample : samples) {
            sample.partitions().stream()
                    .filter(led -> led.leader() == sample.broker() && led.highWatermark() >= 0)
                    .forEach(led -> marks.computeIfAbsent(List.of(led.key(), led.leaderEpoch()), any -> new HashSet<>())
                            .add(led.highWatermark()));
        }
        return marks.values().stream().filter(seen -> seen.size() > 1).count();
    }

    private static long controllers(List<Sample> samples) {
        return samples.stream()
                .filter(sample -> sample.controller() == sample.broker())
                .map(VersionCheck::process)
                .distinct()
                .count();
    }

    private static long changes(List<Sample> samples, Predicate<Sample> runsIt) {
        Map<Integer, Sample> latest = new HashMap<>();
        long changes = 0;
        for (Sample sample : samples) {
            Sample before = latest.put(sample.broker(), sample);
            if (before != null && !runsIt.test(before) && runsIt.test(sample)) {
                changes++;
            }
        }
        return changes;
    }

    private static List<Long> process(Sample sample) {
        return List.of((long) sample.broker(), sample.pid());
    }
}
