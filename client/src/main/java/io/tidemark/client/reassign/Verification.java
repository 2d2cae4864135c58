package io.tidemark.client.reassign;

import io.tidemark.client.net.Metadata;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.ReassignmentStatus;
import java.util.ArrayList;
import java.util.List;

/**
 * Checks that a finished reassignment left the cluster as planned, using the brokers' reports rather than the
 * controller's.
 */
public final class Verification {
    private Verification() {}

    /** Returns all differences from the plan. Topics that have since been deleted are ignored. */
    public static List<Plan.Problem> problems(ReassignmentStatus status, ClusterLayout layout) {
        List<Plan.Problem> problems = new ArrayList<>();
        for (ReassignmentStatus.Move each : status.moves()) {
            layout.partitionOf(each.move())
                    .ifPresent(partition -> findings(each.move(), partition, layout)
                            .forEach(finding -> problems.add(new Plan.Problem(partition.name(), finding))));
        }
        return problems;
    }

    private static List<String> findings(PartitionMove move, ClusterLayout.Partition partition, ClusterLayout layout) {
        Metadata.Partition state = partition.state();
        List<String> findings = new ArrayList<>();
        if (!state.replicas().equals(move.to())) {
            findings.add("its replicas are " + state.replicas() + ", not the target " + move.to());
        }
        if (state.isUnderReplicated()) {
            findings.add("only " + state.isr() + " of " + state.replicas() + " are in sync");
        }
        if (state.isOffline()) {
            findings.add("it has no leader");
        } else if (state.isNotPreferred() && layout.isReady(state.replicas().getFirst())) {
            findings.add("its leader is broker " + state.leader() + ", not the preferred "
                    + state.replicas().getFirst());
        }
        partition.copies().forEach((broker, copy) -> {
            if (copy.throttled()) {
                findings.add("broker " + broker + " still throttles it");
            }
            if (!state.replicas().contains(broker)) {
                findings.add("broker " + broker + " still has a copy");
            }
        });
        for (ClusterLayout.Broker broker : layout.brokers().values()) {
            boolean concerned = move.from().contains(broker.id()) || move.to().contains(broker.id());
            if (concerned && broker.availability() == ClusterLayout.Availability.SILENT) {
                findings.add("broker " + broker.id() + " does not respond");
            }
        }
        return findings;
    }
}
