package io.tidemark.coordination.cluster;

import io.tidemark.model.Member;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Where a move of the autopilot ends when a new replica is in sync but the whole target is not (I21). Going back would delete a good copy
 * just when another has failed. If [1,2,3] is becoming [1,2,4] and 2 dies, the move ends on [1,2,4] if 3 is out of sync, else on [1,3,4].
 *
 * <p>A rebuild may have put its new replica into a rack that is already used. If the old one has returned to the in-sync set, it stays (A4).
 */
final class BestReplicas {
    private BestReplicas() {}

    /** As many replicas as the target has. Empty while that would drop a copy that acknowledged records may depend on. */
    static Optional<List<Integer>> of(BrokerView view, PartitionState state, PartitionMove move) {
        List<Integer> inSync = state.isr().stream()
                .filter(view::isElectable)
                .map(Member::brokerId)
                .toList();
        List<Integer> countedOn = Stream.concat(state.isr().stream(), state.eligible().stream())
                .map(Member::brokerId)
                .toList();
        // The sort is stable, so the target wins ties. A partial copy comes last: once it is kept, nothing throttles
        // it.
        List<Integer> ranked = Stream.concat(move.to().stream(), move.removing().stream())
                .sorted(Comparator.comparing((Integer id) -> !inSync.contains(id))
                        .thenComparing(id -> !countedOn.contains(id))
                        .thenComparing(state::isCatchingUp)
                        .thenComparing(id -> hasSuccessor(move, id, inSync)))
                .toList();
        List<Integer> best = keepingRacks(view, move, ranked, inSync);
        if (Collections.disjoint(inSync, move.adding()) || !(best.containsAll(countedOn) || inSync.containsAll(best))) {
            return Optional.empty();
        }
        Iterator<Integer> standIns =
                move.removing().stream().filter(best::contains).iterator();
        List<Integer> replicas = new ArrayList<>(move.to());
        replicas.replaceAll(id -> best.contains(id) ? id : standIns.next());
        return Optional.of(List.copyOf(replicas));
    }

    /** The first of the ranked replicas, unless those are in sync in fewer racks than the origin's, which then go first. */
    private static List<Integer> keepingRacks(
            BrokerView view, PartitionMove move, List<Integer> ranked, List<Integer> inSync) {
        List<Integer> first = ranked.subList(0, move.to().size());
        List<Integer> ofOrigin = move.from().stream().filter(inSync::contains).toList();
        if (view.countRacks(first.stream().filter(inSync::contains).toList()) >= view.countRacks(ofOrigin)) {
            return first;
        }
        return Stream.concat(ofOrigin.stream(), ranked.stream())
                .distinct()
                .limit(first.size())
                .toList();
    }

    /** A plan puts a new replica at the position of the one that it replaces, and often in its rack. */
    private static boolean hasSuccessor(PartitionMove move, int broker, List<Integer> inSync) {
        int position = move.from().indexOf(broker);
        return !move.to().contains(broker)
                && position < move.to().size()
                && inSync.contains(move.to().get(position));
    }
}
