package io.tidemark.sim.plan;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.sim.plan.ZooKeeperFault.Restore.Way;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;

/** Lays a backup of ZooKeeper and its restore over a plan, so that the plan's other faults strike before, between and after them. */
final class RestoreMix {
    private static final int PLANS_ONE_IN = 8;
    private static final int INTERNAL_REPLICAS = 3;
    private static final int TWICE_ONE_IN = 4;
    private static final int LONGEST_DOWN_MS = 2_500;

    /** The backup's sessions have to expire before a controller is elected, and clients are to write after that. */
    private static final int AFTERMATH_MS = 2_500;

    private RestoreMix() {}

    /** One plan in eight, if the mix has restores; at times the same backup is restored twice. */
    static SimPlan over(SimPlan plan, Mix mix, SeededRandomness chance) {
        if (!mix.families().contains(FaultFamily.RESTORE) || mix.steps() == 0 || !chance.oneIn(PLANS_ONE_IN)) {
            return plan;
        }
        List<TimedFault> all = new ArrayList<>(plan.faults());
        long backupMs = chance.nextInt((int) plan.lengthMs() / 2);
        long restoreMs = backupMs + 1 + chance.nextInt((int) (plan.lengthMs() - backupMs));
        // A partition that is added while the restore is unknown is a new one under an old name, which the checks
        // cannot tell apart.
        all.removeIf(timed -> timed.fault() == MoveRequest.Plain.ADD_PARTITION && timed.atMs() >= restoreMs);
        all.add(new TimedFault(backupMs, new ZooKeeperFault.Backup()));
        all.add(new TimedFault(restoreMs, restore(chance)));
        long lastMs = restoreMs;
        if (chance.oneIn(TWICE_ONE_IN)) {
            lastMs += 1 + chance.nextInt(AFTERMATH_MS);
            all.add(new TimedFault(lastMs, restore(chance)));
        }
        all.sort(Comparator.comparingLong(TimedFault::atMs));
        return plan.withFaults(all).withLengthMs(Math.max(plan.lengthMs(), lastMs + AFTERMATH_MS));
    }

    /** In every other plan with groups or transactions, a backup is older than their topics. */
    static SimPlan beforeInternalTopics(SimPlan plan, SeededRandomness chance) {
        if ((plan.members().isEmpty() && plan.transactions().isEmpty()) || mayWipeAllCopies(plan) || !chance.oneIn(2)) {
            return plan;
        }
        return plan.withFaults(plan.faults().stream()
                .map(timed -> timed.fault() instanceof ZooKeeperFault.Backup
                        ? new TimedFault(timed.atMs(), new ZooKeeperFault.EarlyBackup())
                        : timed)
                .toList());
    }

    /**
     * The brokers rightly create an internal topic anew if no disk has it. The checks know a partition by its name, and would take the new one for the old one.
     */
    private static boolean mayWipeAllCopies(SimPlan plan) {
        long wipes = count(plan, DiskFault.Wipe.class);
        return wipes >= INTERNAL_REPLICAS || (wipes > 0 && count(plan, MoveRequest.ReassignAll.class) > 0);
    }

    private static long count(SimPlan plan, Class<? extends SimFault> kind) {
        return plan.faults().stream()
                .map(TimedFault::fault)
                .filter(kind::isInstance)
                .count();
    }

    private static SimFault restore(SeededRandomness chance) {
        return new ZooKeeperFault.Restore(
                chance.pick(List.of(Way.ANNOUNCED, Way.UNANNOUNCED, Way.RUNNING)), 1 + chance.nextInt(LONGEST_DOWN_MS));
    }
}
