package io.tidemark.sim.run;

import io.tidemark.sim.SimCluster;
import io.tidemark.sim.check.RunChecks;
import io.tidemark.sim.client.FinalDrain;
import io.tidemark.sim.client.HistoryVerdict;
import io.tidemark.sim.client.LostValues;
import io.tidemark.sim.client.Workload;
import java.time.Duration;
import java.util.Objects;

/** Reads the run's main topic once more, and checks that its clients saw what they were promised. */
final class HistoryCheck {
    private HistoryCheck() {}

    /** For a healed cluster; lets time pass, and throws at a violation. */
    static void judge(Workload workload, RunChecks checks, Duration limit) {
        LostValues lost = new LostValues();
        checks.partitions().stream()
                .filter(partition -> partition.topic().equals(SimCluster.PARTITION.topic()))
                .forEach(partition -> checks.durability()
                        .notInHistory(partition)
                        .forEach(record -> lost.add(
                                partition.partition(),
                                record.offset(),
                                Long.parseLong(Objects.requireNonNull(record.value())))));
        workload.writeOff(lost);
        FinalDrain.Drained drained = workload.finish(limit);
        if (!drained.isWhole()) {
            throw new IllegalStateException(
                    ViolationName.WAITED + " for the last reader, stuck at " + drained.behind());
        }

        HistoryVerdict.requireValid(lost.removeFrom(workload.history(), workload.emptyTails()));
    }
}
