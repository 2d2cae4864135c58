package io.tidemark.server.health;

import io.tidemark.core.log.LogDamage;
import io.tidemark.model.Finding;
import io.tidemark.model.PartitionState;
import io.tidemark.replication.partition.Partition;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** Reports the replicas whose log is known to be corrupt. Reads nothing from the disk. */
public final class CorruptLogs implements HealthCheck {
    private final int brokerId;
    private final Supplier<? extends Collection<Partition>> replicas;

    public CorruptLogs(int brokerId, Supplier<? extends Collection<Partition>> replicas) {
        this.brokerId = brokerId;
        this.replicas = replicas;
    }

    @Override
    public List<Finding> findings() {
        return replicas.get().stream().map(this::of).flatMap(Optional::stream).toList();
    }

    private Optional<Finding> of(Partition replica) {
        return replica.log().damage().flatMap(damage -> replica.state().map(state -> finding(state, damage)));
    }

    private Finding finding(PartitionState state, LogDamage damage) {
        String subject = state.partition().topic() + "/" + state.partition().partition();
        String next = state.inIsr(brokerId) && state.isr().size() == 1
                ? "no other replica is in sync, so consumers and followers stop there. See the runbook TidemarkCorruptData"
                : "it will be copied again from another replica";
        return new Finding(Finding.Kind.LOG_CORRUPT, subject, subject + " is " + damage.message() + "; " + next);
    }
}
