package io.tidemark.client.reassign;

import io.tidemark.client.reassign.Draft.Entry;
import io.tidemark.client.reassign.Draft.Load;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Fills brokers with their share of each topic, so that they get typical traffic before any is known. Topics take turns in
 * proportion to their replicas, so a plan that is cut short is in proportion too.
 */
final class TopicShares {
    private final Draft draft;
    private final TrafficShifts shifts;
    private final List<Turn> turns = new ArrayList<>();
    private final double meanReplicas;
    private final double meanLeaders;

    /** Where a topic's replicas are. */
    private static final class Topic {
        /** Each list starts out ordered by size. */
        private final Map<Load, List<Entry>> held = new LinkedHashMap<>();

        private int replicas;

        private List<Entry> on(Load load) {
            return held.getOrDefault(load, List.of());
        }

        private void add(Load load, Entry entry) {
            held.computeIfAbsent(load, key -> new ArrayList<>()).add(entry);
        }
    }

    /** A broker that has exactly {@code held} replicas of the topic may take another. */
    private record Turn(Topic topic, int held) {}

    private record Receiver(Load load, Set<Load> donors, Iterator<Turn> turns) {}

    TopicShares(TrafficShifts shifts) {
        this.draft = shifts.draft();
        this.shifts = shifts;
        List<Load> ready = draft.ready();
        this.meanReplicas =
                ready.stream().mapToInt(load -> load.replicas.size()).average().orElse(0);
        this.meanLeaders =
                ready.stream().mapToInt(load -> load.leaders).average().orElse(0);
        // The order of the names' hashes favours neither large topics nor a family of names.
        Map<String, Topic> topics = new HashMap<>();
        for (Load load : ready) {
            for (Entry entry : load.replicas) {
                Topic topic = topics.computeIfAbsent(entry.partition.name().topic(), name -> new Topic());
                topic.add(load, entry);
                topic.replicas++;
            }
        }
        for (Topic topic : topics.values()) {
            for (int held = 0; held * ready.size() < topic.replicas; held++) {
                turns.add(new Turn(topic, held));
            }
        }
        turns.sort(Comparator.comparingDouble(turn -> (turn.held() + 0.5) / turn.topic().replicas));
    }

    void fill(List<Load> brokers) {
        Queue<Receiver> emptiestFirst = new PriorityQueue<>(
                Comparator.<Receiver>comparingInt(each -> each.load().replicas.size())
                        .thenComparingInt(each -> each.load().broker));
        for (Load to : brokers) {
            Set<Load> donors = draft.ready().stream()
                    .filter(from -> hasMore(from, to) && draft.mayGive(from, to))
                    .collect(Collectors.toSet());
            if (!donors.isEmpty()) {
                emptiestFirst.add(new Receiver(to, donors, turns.iterator()));
            }
        }
        while (!emptiestFirst.isEmpty() && draft.movesLeft() > 0) {
            Receiver receiver = emptiestFirst.remove();
            if (receiver.load().replicas.size() < meanReplicas && takeOne(receiver)) {
                emptiestFirst.add(receiver);
            }
        }
    }

    private boolean takeOne(Receiver receiver) {
        while (receiver.turns().hasNext()) {
            Turn turn = receiver.turns().next();
            if (turn.topic().on(receiver.load()).size() == turn.held() && takeOf(turn.topic(), receiver)) {
                return true;
            }
        }
        return false;
    }

    private boolean takeOf(Topic topic, Receiver receiver) {
        Load to = receiver.load();
        List<Load> donors = topic.held.keySet().stream()
                .filter(from -> receiver.donors().contains(from) && hasMore(from, to))
                .sorted(Comparator.<Load, Boolean>comparing(from -> from.replicas.size() <= meanReplicas)
                        .thenComparingInt(from -> -topic.on(from).size())
                        .thenComparingInt(from -> -from.replicas.size()))
                .toList();
        for (Load from : donors) {
            Entry entry = typical(topic.on(from), from, to);
            if (entry != null) {
                shifts.shift(entry, from, to, "fill broker " + to.broker);
                topic.on(from).remove(entry);
                topic.add(to, entry);
                return true;
            }
        }
        return false;
    }

    /** One near the median size; if possible a leader exactly when the receiver lacks its share of those. */
    private @Nullable Entry typical(List<Entry> bySize, Load from, Load to) {
        boolean leader = from.leaders > meanLeaders && to.leaders * meanReplicas <= to.replicas.size() * meanLeaders;
        Entry other = null;
        for (int i = 0; i < bySize.size(); i++) {
            Entry entry = bySize.get(bySize.size() / 2 + (i % 2 == 0 ? i / 2 : -(i + 1) / 2));
            boolean suits = entry.isLedBy(from) == leader;
            if ((suits || other == null)
                    && shifts.mayShift(entry, from, to)
                    && !shifts.received().heats(shifts.received().of(entry), to)) {
                if (suits) {
                    return entry;
                }
                other = entry;
            }
        }
        return other;
    }

    private static boolean hasMore(Load from, Load to) {
        return from.replicas.size() - to.replicas.size() > 1;
    }
}
