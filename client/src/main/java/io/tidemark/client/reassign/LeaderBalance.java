package io.tidemark.client.reassign;

import io.tidemark.client.reassign.Draft.Entry;
import io.tidemark.client.reassign.Draft.Load;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/**
 * Evens out preferred leaders by reordering replicas, which copies nothing. A broker with too many may share no partition with one that has too few,
 * so leadership is passed along a shortest chain of brokers (an augmenting path); when none is left, no order is more even.
 */
final class LeaderBalance {
    private final Draft draft;
    private final List<Load> brokers;

    /** The partitions that each handover could be made with; those that move anyway come first. */
    private final Map<Handover, Set<Entry>> offers = new HashMap<>();

    private record Handover(int from, int to) {}

    LeaderBalance(Draft draft) {
        this.draft = draft;
        this.brokers = draft.ready();
        draft.entries().stream()
                .filter(draft::isSettled)
                .sorted(Comparator.comparing(entry -> !entry.isChanged()))
                .forEach(entry -> offersOf(entry).forEach(offer -> offer.add(entry)));
    }

    void even() {
        boolean passed = true;
        while (passed) {
            passed = brokers.stream()
                    .sorted(Comparator.comparingInt(load -> -load.leaders))
                    .anyMatch(this::passOneFrom);
        }
    }

    private boolean passOneFrom(Load source) {
        Map<Load, Load> reachedFrom = new HashMap<>(Map.of(source, source));
        List<Load> reached = new ArrayList<>(List.of(source));
        for (int i = 0; i < reached.size(); i++) {
            Load from = reached.get(i);
            for (Load to : brokers) {
                if (!reachedFrom.containsKey(to)
                        && !offer(from.broker, to.broker).isEmpty()) {
                    reachedFrom.put(to, from);
                    reached.add(to);
                }
            }
        }
        Load to = Collections.min(reached, Comparator.comparingInt(load -> load.leaders));
        if (source.leaders - to.leaders <= 1) {
            return false;
        }
        while (to.broker != source.broker) {
            Load from = Objects.requireNonNull(reachedFrom.get(to));
            prefer(offer(from.broker, to.broker).iterator().next(), to.broker);
            to = from;
        }
        return true;
    }

    private void prefer(Entry entry, int leader) {
        offersOf(entry).forEach(offer -> offer.remove(entry));
        draft.prefer(entry, leader, "balance leaders");
        offersOf(entry).forEach(offer -> offer.add(entry));
    }

    private Stream<Set<Entry>> offersOf(Entry entry) {
        return entry.target.stream().skip(1).map(follower -> offer(entry.target.getFirst(), follower));
    }

    private Set<Entry> offer(int from, int to) {
        return offers.computeIfAbsent(new Handover(from, to), handover -> new LinkedHashSet<>());
    }
}
