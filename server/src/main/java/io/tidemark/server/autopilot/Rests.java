package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.coordination.internal.AutopilotView;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/**
 * Keeps tuning away from a partition for a day after anyone has moved it (A5). A new controller starts from the stored reassignments;
 * from then on a rest runs by monotonic time, and outlasts the record of its reassignment. Pure.
 */
final class Rests {
    /** When each resting partition was last moved. */
    private final Map<TopicPartition, Long> moved = new HashMap<>();

    /**
     * The same without the moves that took any broker with room. A fill undoes nothing there, and the replacement of a lost broker would
     * otherwise stay nearly empty for a day.
     */
    private final Map<TopicPartition, Long> placed = new HashMap<>();

    private Set<RunId> ended = new HashSet<>();
    private boolean isFirst = true;

    /** An operator may use an id again. */
    private record RunId(String id, long acceptedAtMs) {}

    void observe(Reading reading, Map<TopicPartition, Sighting> earlier) {
        moved.keySet().retainAll(earlier.keySet());
        placed.keySet().retainAll(earlier.keySet());
        Duration rest = reading.view().settings().scaled(TrafficMeans.DAY);
        Set<RunId> endedNow = new HashSet<>();
        Set<TopicPartition> explained = new HashSet<>();
        for (AutopilotView.Run run : reading.view().runs()) {
            RunId id = new RunId(run.status().id(), run.status().acceptedAtMs());
            long ageMs = 0;
            if (run.status().state().hasEnded()) {
                endedNow.add(id);
                ageMs = isFirst ? Math.max(0, reading.wallMs() - Math.max(run.endedAtMs(), id.acceptedAtMs())) : 0;
            }
            if (!ended.contains(id) && ageMs < rest.toMillis()) {
                note(
                        run,
                        reading.layout(),
                        reading.nanos() - Duration.ofMillis(ageMs).toNanos());
                run.status().moves().forEach(move -> explained.add(move.move().partition()));
            }
        }
        noteUnrecorded(earlier, reading, explained);
        ended = endedNow;
        isFirst = false;
        moved.values().removeIf(at -> reading.nanos() - at >= rest.toNanos());
        placed.values().removeIf(at -> reading.nanos() - at >= rest.toNanos());
    }

    boolean keepsFrom(Duty duty, TopicPartition partition) {
        return !duty.isRepair() && (duty == Duty.FILL ? placed : moved).containsKey(partition);
    }

    private void note(AutopilotView.Run run, ClusterLayout layout, long nanos) {
        boolean anywhere = run.duty()
                .filter(duty -> duty == Duty.REBUILD || duty == Duty.RACKS || duty == Duty.FILL)
                .isPresent();
        for (ReassignmentStatus.Move move : run.status().moves()) {
            if (move.step() == ReassignmentStatus.Step.DONE
                    && layout.partitionOf(move.move()).isPresent()) {
                moved.merge(move.move().partition(), nanos, Math::max);
                if (!anywhere) {
                    placed.merge(move.move().partition(), nanos, Math::max);
                }
            }
        }
    }

    /** A script may end more reassignments between two readings than the controller keeps. */
    private void noteUnrecorded(Map<TopicPartition, Sighting> earlier, Reading reading, Set<TopicPartition> explained) {
        for (ClusterLayout.Partition now : reading.layout().partitions().values()) {
            Sighting before = earlier.get(now.name());
            if (before != null && !before.hasReplicasOf(now) && !explained.contains(now.name())) {
                moved.put(now.name(), reading.nanos());
                placed.put(now.name(), reading.nanos());
            }
        }
    }
}
