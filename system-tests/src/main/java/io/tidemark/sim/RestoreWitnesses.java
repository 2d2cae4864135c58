package io.tidemark.sim;

import io.tidemark.core.io.SimDisk;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.sim.plan.ClockFault;
import io.tidemark.sim.plan.DiskFault;
import io.tidemark.sim.plan.NetworkFault;
import io.tidemark.sim.plan.ProcessFault;
import io.tidemark.sim.plan.SimFault;
import io.tidemark.sim.plan.ZooKeeperFault;
import java.time.Duration;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Which brokers must be able to detect a restore of the last backup. That follows from their uptime and from the plan's faults, never
 * from their marks: a witness has run undisturbed for as long as docs/recovery.md gives it to write one, and still has that disk.
 */
public final class RestoreWitnesses {
    /** The documented 200 ms and 30 s, with time for the writes. */
    private static final long AFTER_CHANGE_NS = Duration.ofMillis(300).toNanos();

    private static final long WHEN_IDLE_NS = Duration.ofSeconds(31).toNanos();

    private final SimCluster cluster;
    private final SortedMap<Integer, Uptime> brokers = new TreeMap<>();
    private long targetDisturbedUntilNs;
    private long troubledUntilNs;
    private int faults;
    private boolean hadWrongClock;

    private static final class Uptime {
        private @Nullable SimProcess process;
        private @Nullable ClusterView view;
        private @Nullable SimDisk markedDisk;
        private long disturbedUntilNs;
        private long markDueNs = Long.MAX_VALUE;
    }

    RestoreWitnesses(SimCluster cluster) {
        this.cluster = cluster;
        cluster.brokerIds().forEach(id -> brokers.put(id, new Uptime()));
    }

    /** A fault of the plan is about to strike. */
    public void before(SimFault fault) {
        targetDisturbedUntilNs = 0;
        if (fault instanceof ZooKeeperFault.Backup || fault instanceof ZooKeeperFault.Restore) {
            return;
        }
        faults++;
        hadWrongClock |= fault instanceof ClockFault.WrongClock;
        boolean liesInWait = fault instanceof ZooKeeperFault.LoseReply
                || fault instanceof DiskFault.FailIo
                || fault instanceof ProcessFault.CrashInFileCall;
        long untilNs = liesInWait ? Long.MAX_VALUE : reconnectedNs(fault.lastsMs());
        targetDisturbedUntilNs = mayHoldUpMark(fault) ? untilNs : 0;
        if (mayHoldUpMark(fault) || liesInWait || fault instanceof NetworkFault) {
            troubledUntilNs = Math.max(troubledUntilNs, untilNs);
        }
    }

    /** That fault strikes this broker. */
    public void strikes(int brokerId) {
        Uptime broker = Objects.requireNonNull(brokers.get(brokerId));
        broker.disturbedUntilNs = Math.max(broker.disturbedUntilNs, targetDisturbedUntilNs);
    }

    private static boolean mayHoldUpMark(SimFault fault) {
        return (fault instanceof ZooKeeperFault && !(fault instanceof ZooKeeperFault.EarlyBackup))
                || fault instanceof ProcessFault.Pause
                || fault instanceof ProcessFault.Hang
                || fault instanceof DiskFault.FailIo
                || fault instanceof DiskFault.DiskFull
                || fault instanceof ClockFault;
    }

    private long reconnectedNs(int afterMs) {
        return nowNs()
                + cluster.settings()
                        .sessionTimeout()
                        .multipliedBy(2)
                        .plusMillis(afterMs)
                        .toNanos();
    }

    void onBackup() {
        afterEvent();
        for (Uptime broker : brokers.values()) {
            broker.markedDisk = null;
            broker.markDueNs = Long.MAX_VALUE;
        }
    }

    /** Brokers that keep running lose their connections to ZooKeeper. */
    void onRestore() {
        targetDisturbedUntilNs = reconnectedNs(0);
        brokers.keySet().stream().filter(cluster::isRunning).forEach(this::strikes);
    }

    void afterEvent() {
        brokers.forEach((id, broker) -> follow(cluster.machine(id), broker));
    }

    @SuppressWarnings("ReferenceEquality") // Each push makes another view.
    private void follow(SimHost host, Uptime broker) {
        SimProcess process = host.process();
        ClusterView view = process == null || process.isStopping()
                ? null
                : process.metadata().view();
        if (view == null || view.controllerId() < 0 || process != broker.process || nowNs() < broker.disturbedUntilNs) {
            broker.markDueNs = Long.MAX_VALUE;
        } else if (nowNs() >= broker.markDueNs) {
            broker.markedDisk = host.disk();
        } else {
            broker.markDueNs =
                    Math.min(broker.markDueNs, nowNs() + (view == broker.view ? WHEN_IDLE_NS : AFTER_CHANGE_NS));
        }
        broker.process = process;
        broker.view = view;
    }

    /** The witnesses, with the disks on which that depends. */
    SortedMap<Integer, SimDisk> disks() {
        SortedMap<Integer, SimDisk> disks = new TreeMap<>();
        brokers.forEach((id, broker) -> {
            if (cluster.machine(id).disk().equals(broker.markedDisk)) {
                disks.put(id, cluster.machine(id).disk());
            }
        });
        return disks;
    }

    /** Holds for as long as no fault strikes, if none is at work now. */
    BooleanSupplier calmFromNow() {
        int before = nowNs() >= troubledUntilNs ? faults : -1;
        return () -> faults == before;
    }

    /** Whether the floors that controllers take from their clocks can be relied on. */
    boolean isClockRight() {
        return !hadWrongClock && cluster.world().epochFloor() > 0;
    }

    private long nowNs() {
        return cluster.world().clock().monotonicNs();
    }
}
