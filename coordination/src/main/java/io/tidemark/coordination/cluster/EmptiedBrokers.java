package io.tidemark.coordination.cluster;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ClusterMark;
import java.util.SortedSet;
import java.util.TreeSet;

/**
 * Keeps {@link BrokerPolicy#emptied}: the gone brokers without replicas, for which neither {@link StopCheck} nor a restore waits. It is
 * stored, because a rolling restart and a restore both bring a new controller, which counts the time down afresh.
 */
final class EmptiedBrokers {
    private EmptiedBrokers() {}

    static void review(ClusterDraft draft) {
        AutopilotTimes times = draft.times();
        ReplicaCounts counts = draft.topicTable().counts();
        SortedSet<Integer> emptied = new TreeSet<>(draft.policy().emptied());
        // During a restore the assignments are the backup's: a broker that looks empty may hold the only copies.
        if (times.settings().mode().runs(Duty.REBUILD) && counts.fenced() == 0) {
            emptied.addAll(times.gone());
            times.brokers().forEach((id, time) -> {
                if (time.rebuilding()) {
                    emptied.add(id);
                }
            });
        }
        emptied.removeIf(id -> counts.hasReplicas(id)
                || draft.registrations.now().containsKey(id)
                || draft.policy().removed().contains(id));
        store(draft, emptied);
    }

    /** A broker's mark names an emptied broker only if that has returned since the backup, and so may hold records again (I23). */
    static void onRestore(ClusterDraft draft, ClusterMark reported) {
        SortedSet<Integer> emptied = new TreeSet<>(draft.policy().emptied());
        emptied.removeAll(reported.brokers());
        store(draft, emptied);
    }

    /** The known brokers that may hold records. */
    static SortedSet<Integer> others(BrokerView view) {
        SortedSet<Integer> others = view.known();
        others.removeAll(view.brokers().stored().policy().emptied());
        return others;
    }

    private static void store(ClusterDraft draft, SortedSet<Integer> emptied) {
        if (!emptied.equals(draft.policy().emptied())) {
            draft.putPolicy(draft.policy().withEmptied(emptied));
        }
    }
}
