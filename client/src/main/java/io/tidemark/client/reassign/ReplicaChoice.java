package io.tidemark.client.reassign;

import io.tidemark.client.reassign.Draft.Entry;
import io.tidemark.client.reassign.Draft.Load;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;

/** Chooses the brokers that a partition of the draft gains and loses. */
record ReplicaChoice(ClusterLayout layout, PlacementRules rules, Draft draft) {
    private static final Comparator<Load> EMPTIEST_FIRST =
            Comparator.<Load>comparingInt(load -> load.replicas.size()).thenComparingLong(load -> load.weight);

    /**
     * Gives one replica to the best broker, and returns whether there was one. If the new racks have no room, it takes another
     * that the rules allow: a copy there is better than none.
     */
    boolean replace(Entry entry, int broker, Set<Integer> excluded, String reason) {
        List<Integer> staying = without(entry.target, Set.of(broker));
        Integer best = bestAddition(entry, staying, excluded).orElse(null);
        if (best == null) {
            draft.refuse(entry, "all usable brokers have it already, so none can replace broker " + broker);
            return false;
        }
        if (!draft.hasRoom(entry, draft.load(best))) {
            Load from = draft.load(broker);
            best = draft.ready().stream()
                    .filter(to -> draft.mayShift(entry, from, to) && !excluded.contains(to.broker))
                    .min(EMPTIEST_FIRST)
                    .map(to -> to.broker)
                    .orElse(best);
        }
        draft.assign(entry, Draft.replaced(entry.target, broker, best), reason);
        return !entry.target.contains(broker);
    }

    void evacuate(Entry entry, Set<Integer> leaving) {
        List<Integer> target = new ArrayList<>(entry.origin);
        for (Integer broker : entry.origin.stream().filter(leaving::contains).toList()) {
            Optional<Integer> successor = bestAddition(entry, without(target, leaving), leaving);
            if (successor.isPresent()) {
                target.set(target.indexOf(broker), successor.get());
            } else if (rules.waivers().contains(PlacementRules.Waiver.FEWER_REPLICAS)) {
                target.remove(/* element */ broker);
            } else {
                draft.refuse(
                        entry,
                        tooFewBrokers(
                                entry.origin.size(), without(target, leaving).size()));
                return;
            }
        }
        draft.assign(entry, target, "decommission");
    }

    void resize(Entry entry, int factor) {
        List<Integer> target = new ArrayList<>(entry.origin);
        while (target.size() > factor) {
            target.remove(/* element */ bestRemoval(entry, target));
        }
        while (target.size() < factor) {
            Optional<Integer> added = bestAddition(entry, target, Set.of());
            if (added.isEmpty()) {
                draft.refuse(entry, tooFewBrokers(factor, target.size()));
                return;
            }
            target.add(added.get());
        }
        draft.assign(entry, target, "replication factor " + factor);
    }

    void spread(Entry entry) {
        // The rack of a broker that is down is not known: its replica is neither counted nor moved.
        List<Integer> live = entry.origin.stream().filter(layout::isLive).toList();
        List<Integer> target = entry.origin;
        while (layout.racksOf(live) < live.size()) {
            int crowded = bestRemoval(entry, live);
            Integer added = bestAddition(entry, live, Set.of()).orElse(crowded);
            List<Integer> wider = Draft.replaced(live, crowded, added);
            if (layout.racksOf(wider) <= layout.racksOf(live)) {
                break;
            }
            live = wider;
            target = Draft.replaced(target, crowded, added);
        }
        draft.assign(entry, target, "repair racks");
    }

    /**
     * Picks the broker to add. Prefers a new rack, then room for the replica, then the lowest load. The rules may still
     * reject it.
     */
    private Optional<Integer> bestAddition(Entry entry, List<Integer> staying, Set<Integer> excluded) {
        Set<String> taken = new HashSet<>(Set.of(""));
        staying.forEach(broker -> taken.add(layout.rackOf(broker)));
        Load best = null;
        int bestRank = 0;
        for (Load load : draft.ready()) {
            int rank = (taken.contains(load.rack) ? 2 : 0) + (draft.hasRoom(entry, load) ? 0 : 1);
            if ((best == null || rank < bestRank || (rank == bestRank && EMPTIEST_FIRST.compare(load, best) < 0))
                    && !staying.contains(load.broker)
                    && !excluded.contains(load.broker)) {
                best = load;
                bestRank = rank;
            }
        }
        return Optional.ofNullable(best).map(load -> load.broker);
    }

    /**
     * Picks the replica to remove. Prefers, in this order, one that loses no rack, is out of sync, is on a drained
     * broker, is not the preferred leader, or is on the fullest broker.
     */
    private Integer bestRemoval(Entry entry, List<Integer> replicas) {
        return Collections.min(
                replicas,
                Comparator.<Integer>comparingInt(id -> -layout.racksOf(without(replicas, Set.of(id))))
                        .thenComparing(id -> entry.partition.state().isr().contains(id))
                        .thenComparing(id -> layout.isReady(id))
                        .thenComparing(id -> id.equals(entry.origin.getFirst()))
                        .thenComparingInt(id -> -draft.load(id).replicas.size()));
    }

    private static List<Integer> without(List<Integer> replicas, Set<Integer> excluded) {
        return replicas.stream().filter(id -> !excluded.contains(id)).toList();
    }

    private static String tooFewBrokers(int factor, int brokers) {
        return "replication factor " + factor + " needs more brokers than the " + brokers + " that can hold it";
    }
}
