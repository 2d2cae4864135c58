package io.tidemark.chaos.check;

import io.tidemark.chaos.check.TimedHistory.Write;
import io.tidemark.chaos.model.FaultSpan;
import io.tidemark.history.SendMode;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;

/** When each partition acknowledged records: with acks=all, or with acks=1 where nobody asked for more. Pure. */
final class Availability {
    /** For each partition its acknowledged writes, by the time of their end. */
    private final List<NavigableMap<Long, Write>> partitions = new ArrayList<>();

    Availability(List<Write> writes) {
        Map<Integer, List<Write>> byKey = writes.stream()
                .filter(write -> write.acks() != SendMode.Acks.NONE)
                .collect(Collectors.groupingBy(Write::key));
        for (List<Write> ofKey : byKey.values()) {
            SendMode.Acks strongest =
                    Collections.max(ofKey, Comparator.comparing(Write::acks)).acks();
            NavigableMap<Long, Write> acknowledged = new TreeMap<>();
            ofKey.stream()
                    .filter(write -> write.isAcknowledged() && write.acks() == strongest)
                    .forEach(write -> acknowledged.put(write.endedNanos(), write));
            partitions.add(acknowledged);
        }
    }

    /** How long it took until every partition had acknowledged a record that was sent after that time. */
    long nextAckMs(long sinceNanos) {
        return worst(acknowledged -> acknowledged.tailMap(sinceNanos).values().stream()
                .filter(write -> write.beganNanos() >= sinceNanos)
                .map(write -> TimeUnit.NANOSECONDS.toMillis(write.endedNanos() - sinceNanos))
                .findFirst()
                .orElse(Outage.NEVER));
    }

    List<Outage> outages(List<FaultSpan> faults) {
        List<Outage> outages = new ArrayList<>();
        for (FaultSpan fault : faults) {
            long nextAckMs = nextAckMs(fault.beganNanos());
            long overNanos =
                    Math.max(fault.healedNanos(), fault.beganNanos() + TimeUnit.MILLISECONDS.toNanos(nextAckMs));
            long inForce = faults.stream()
                    .filter(any -> any.beganNanos() <= overNanos && any.healedNanos() >= fault.beganNanos())
                    .count();
            outages.add(new Outage(
                    fault.nemesis()
                            + (fault.hosts().size() > 1 ? " of " + fault.hosts().size() : ""),
                    nextAckMs,
                    worst(acknowledged -> longestGapMs(acknowledged, fault)),
                    inForce == 1));
        }
        return outages;
    }

    private static long longestGapMs(NavigableMap<Long, Write> acknowledged, FaultSpan fault) {
        long lastNanos = fault.beganNanos();
        long longestNanos = 0;
        for (long nextNanos : acknowledged.tailMap(lastNanos).keySet()) {
            longestNanos = Math.max(longestNanos, nextNanos - lastNanos);
            if (nextNanos >= fault.healedNanos()) {
                return TimeUnit.NANOSECONDS.toMillis(longestNanos);
            }
            lastNanos = nextNanos;
        }
        return Outage.NEVER;
    }

    private long worst(Function<NavigableMap<Long, Write>, Long> length) {
        return partitions.stream().map(length).max(Outage.BY_LENGTH).orElse(0L);
    }
}
