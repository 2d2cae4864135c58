package io.tidemark.cli.console.moves;

import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.client.reassign.PlanEffect;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** What has become of a request for a plan. */
sealed interface Outcome {
    /** The command still runs. */
    record Pending() implements Outcome {}

    /** @param lines why there is no plan, and what to do */
    record Failed(List<String> lines) implements Outcome {}

    /**
     * A plan, and its effect on the cluster as it was then.
     *
     * @param live the ids of the brokers that were up
     * @param earlier the ids of the reassignments that existed already
     */
    record Made(Path file, Plan plan, PlanEffect effect, List<String> warnings, Set<Integer> live, Set<String> earlier)
            implements Outcome {
        static Made of(
                Path file, Plan plan, List<String> warnings, ClusterLayout layout, List<ReassignmentStatus> earlier) {
            return new Made(
                    file,
                    plan,
                    PlanEffect.of(plan, layout),
                    List.copyOf(warnings),
                    Set.copyOf(layout.brokers().keySet()),
                    earlier.stream().map(ReassignmentStatus::id).collect(Collectors.toSet()));
        }

        /**
         * The newest reassignment that was started from this plan, here or from its downloaded file. The controller keeps no plan, so it is
         * known by its moves, which are the plan's without those that were done already.
         *
         * @param reassignments the newest first
         */
        Optional<ReassignmentStatus> appliedAs(List<ReassignmentStatus> reassignments) {
            Map<TopicPartition, List<Integer>> targets = plan.moves().stream()
                    .collect(Collectors.toMap(
                            each -> each.move().partition(), each -> each.move().to()));
            return reassignments.stream()
                    .filter(each ->
                            !earlier.contains(each.id()) && !each.moves().isEmpty())
                    .filter(each -> each.moves().stream()
                            .map(ReassignmentStatus.Move::move)
                            .allMatch(move -> move.to().equals(targets.get(move.partition()))))
                    .findFirst();
        }
    }
}
