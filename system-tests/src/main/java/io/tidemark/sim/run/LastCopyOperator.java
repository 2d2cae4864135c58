package io.tidemark.sim.run;

import static io.tidemark.sim.SimCluster.PARTITION;

import io.tidemark.model.PartitionState;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.sim.ClusterLevers;
import io.tidemark.sim.Reassigner;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.RunChecks;
import io.tidemark.sim.excuse.Excuse;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Follows {@code docs/runbooks.md} if the last copy of a batch is corrupt: stops the leader, and has a follower elected uncleanly. */
final class LastCopyOperator {
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final long UNTHROTTLED = 0;

    private final SimCluster cluster;
    private final Reassigner reassigner;
    private final RunChecks checks;

    LastCopyOperator(SimCluster cluster, Reassigner reassigner) {
        this.reassigner = reassigner;
        this.cluster = cluster;
        this.checks = cluster.checks();
    }

    /** For a healed cluster; lets time pass. The follower that takes over may have damage of its own. */
    void repair() {
        for (int left = cluster.brokerIds().size(); left > 0 && staysStuck(); left--) {
            checks.excuses().use(Excuse.LAST_COPY_DAMAGED);
            replace(cluster.leader().orElseThrow());
        }
    }

    private boolean staysStuck() {
        for (long left = LIMIT.dividedBy(PATIENCE); left > 0 && checks.isDamaged(PARTITION); left--) {
            boolean wasStuck = checks.isLastCopyDamaged(PARTITION);
            cluster.world().runUntil(() -> !checks.isDamaged(PARTITION), PATIENCE);
            if (wasStuck && checks.isLastCopyDamaged(PARTITION)) {
                return true;
            }
        }
        return false;
    }

    private void replace(int leader) {
        cluster.world().note("the operator gives up the corrupt copy on broker " + leader);
        reassigner.undrainAll();
        if (recorded().replicas().size() == 1) {
            reassigner.alter(new ReassignmentAction.Cancel());
            cluster.await("no reassignment is under way", reassigner::isDone, LIMIT);
            reassigner.reassign(List.of(leader, leader % cluster.brokerIds().size() + 1), UNTHROTTLED);
            cluster.run(PATIENCE);
        }
        cluster.stopCleanly(leader);
        cluster.await("the corrupt leader has stopped", () -> !cluster.isRunning(leader), LIMIT);
        cluster.run(PATIENCE);
        new ClusterLevers(cluster).electUnclean();
        cluster.await("a follower has replaced the corrupt leader", () -> isLedByOtherThan(leader), LIMIT);
        cluster.start(leader);
    }

    private boolean isLedByOtherThan(int brokerId) {
        return recorded().hasLeader() && recorded().leader() != brokerId;
    }

    private PartitionState recorded() {
        return Objects.requireNonNull(checks.recorded(PARTITION));
    }
}
