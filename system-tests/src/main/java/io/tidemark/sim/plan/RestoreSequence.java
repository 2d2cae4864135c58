package io.tidemark.sim.plan;

import io.tidemark.core.config.TruncationMode;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.SafetyRules;
import java.util.List;
import java.util.TreeSet;

/** Restores of ZooKeeper in which one mechanism of docs/recovery.md is all that prevents a violation. Drawn faults rarely line up so. */
public enum RestoreSequence {
    /** Broker 3 is down from the backup on, starts first, and takes writes before the others return. */
    STALE_LEADER_WRITES("""
            client 100 acks all idempotence on partition 0 rate 30
            length 7s
            at 10ms transfer 3
            at 600ms zk-backup
            at 601ms crash 3 down 2500ms
            at 2s transfer 1
            at 2300ms transfer 2
            at 3s zk-restore unannounced down 1ms
            at 3003ms crash 1 down 3500ms
            at 3003ms crash 2 down 3500ms
            """),

    /** The same, but no client reaches it: it only commits its old log. */
    STALE_LEADER_IDLES("""
            client 100 acks all idempotence on partition 0 rate 30
            length 9s
            at 10ms transfer 1
            at 600ms zk-backup
            at 601ms crash 3 down 2500ms
            at 2300ms transfer 2
            at 3s zk-restore unannounced down 1ms
            at 3003ms crash 1 down 3s
            at 3003ms crash 2 down 3s
            at 3050ms unreachable 3 client for 5s
            """),

    /** The stale broker leads the offsets topic alone, where a coordinator would write without a client. */
    STALE_COORDINATOR("""
            member 200 group a eager instance 0 start 0ms
            length 6s
            at 600ms zk-backup
            at 601ms crash 3 down 2500ms
            at 3s zk-restore unannounced down 1ms
            at 3003ms crash 1 down 2500ms
            at 3003ms crash 2 down 2500ms
            at 3050ms unreachable 3 client for 2500ms
            """),

    /** The backup's retention would delete everything. The controller changes and a broker restarts before the operator acts. */
    OLDER_RETENTION("""
            client 100 acks all idempotence on partition 0 rate 30
            length 3s
            at 10ms zk-backup
            at 600ms zk-restore outdated down 100ms
            at 2100ms resign
            at 2200ms stop 2 down 100ms
            """),

    /** The brokers die before any of them has written its mark. */
    ONLY_LOGS_KNOW("""
            client 100 acks all idempotence on partition 0 rate 100
            length 3s
            at 10ms transfer 1
            at 600ms zk-backup
            at 610ms transfer 2
            at 790ms zk-restore unannounced down 100ms
            """),

    /** The disks that knew the forgotten epochs are gone. */
    DISKS_LOST("""
            length 3s
            at 10ms zk-backup
            at 100ms transfer 1
            at 200ms transfer 2
            at 300ms transfer 3
            at 400ms transfer 1
            at 700ms wipe 1 down 500ms
            at 700ms wipe 2 down 500ms
            at 700ms wipe 3 down 500ms
            at 800ms zk-restore announced down 100ms
            """),

    /** A mirror's epochs are ahead of the clock, and its last ones are in no mark and no log. */
    AHEAD_OF_CLOCK("""
            mirror-of kafka-4 first-epoch 900000000 backlog 300ms lane 800 uncommitted 500 retention 0ms repairs
            length 3s
            at 1s zk-backup
            at 1010ms transfer 1
            at 1040ms transfer 2
            at 1070ms transfer 3
            at 1100ms transfer 1
            at 1150ms zk-restore announced down 100ms
            """),

    /** Producer ids are given just before the restore. */
    IDS_IN_NO_MARK("""
            client 100 acks all idempotence on partition 0 rate 100
            length 3s
            at 0ms zk-backup
            at 120ms zk-restore announced down 100ms
            """),

    /** Controllers change just before the restore. */
    CONTROLLERS_IN_NO_MARK("""
            length 3s
            at 600ms zk-backup
            at 610ms resign
            at 660ms resign
            at 710ms transfer 1
            at 730ms transfer 2
            at 780ms zk-restore announced down 100ms
            """),

    /** The same backup is restored again, just after the brokers have announced the first restore. */
    TWICE("""
            length 3s
            at 10ms zk-backup
            at 100ms transfer 1
            at 150ms transfer 2
            at 800ms zk-restore announced down 140ms
            at 990ms zk-restore unannounced down 100ms
            """),

    /** The backup lacks the offsets topic, whose last leaders have left nothing in its logs. */
    ADOPTION("""
            member 200 group a eager instance 0 start 2500ms
            length 3s
            at 0ms zk-early-backup
            at 600ms unreachable 1 client for 1s
            at 600ms unreachable 2 client for 1s
            at 600ms unreachable 3 client for 1s
            at 610ms stop 2 down 1s
            at 610ms stop 3 down 1s
            at 750ms zk-restore announced down 100ms
            """),

    /** Broker 2 leads between two epochs of broker 1 and keeps what it wrote, while broker 1 commits its older batches and writes none. */
    INHERITED_COMMIT("""
            client 100 acks leader idempotence off partition 0 rate 50
            length 5s
            at 10ms transfer 1
            at 100ms zk-backup
            at 500ms hold fetch-answer 1 -> 2 for 2500ms
            at 500ms hold fetch 1 -> 2 for 2500ms
            at 500ms hold fetch 3 -> 2 for 2500ms
            at 650ms transfer 2
            at 950ms unreachable 1 client for 2500ms
            at 980ms transfer 1
            at 2500ms zk-restore announced down 100ms
            """),

    /** A mirror skips to its source's start and gets no batch there. Broker 3 is down meanwhile, and keeps the older ones. */
    MIRROR_SKIPS("""
            mirror-of kafka-4 first-epoch 0 backlog 300ms lane 800 uncommitted 500 retention 0ms repairs
            length 4s
            at 10ms transfer 1
            at 500ms zk-backup
            at 600ms stop 3 down 2200ms
            at 1s source cut for 400ms
            at 1300ms source trim-all
            at 1350ms source quota for 2s
            at 2600ms zk-restore announced down 300ms
            """),

    /** Broker 3 is down from the backup on. The others announce the restore, and their restarts leave it alone in the stale in-sync set. */
    STALE_LEADER_STARTS_LAST("""
            client 100 acks all idempotence on partition 0 rate 30
            length 5s
            at 10ms transfer 3
            at 600ms zk-backup
            at 601ms crash 3 down 2700ms
            at 3s zk-restore unannounced down 1ms
            at 3003ms crash 3 down 300ms
            """),

    /** The backup has a mirror's epochs ahead of the clock. Broker 3 is down from then on, and starts first. */
    STALE_LEADER_IS_AHEAD("""
            mirror-of kafka-4 first-epoch 900000000 backlog 300ms lane 800 uncommitted 500 retention 0ms repairs
            length 6s
            at 10ms transfer 3
            at 1s zk-backup
            at 1001ms crash 3 down 2100ms
            at 2s transfer 1
            at 2300ms transfer 2
            at 3s zk-restore unannounced down 1ms
            at 3003ms crash 1 down 2500ms
            at 3003ms crash 2 down 2500ms
            """),

    /** The same, but the source drives the epochs ahead only after the backup, and again under the stale leader. */
    STALE_LEADER_GOES_AHEAD("""
            mirror-of kafka-4 first-epoch 900000000 backlog 300ms lane 800 uncommitted 500 retention 0ms repairs
            length 6s
            at 0ms zk-backup
            at 1ms crash 3 down 3100ms
            at 3s zk-restore unannounced down 1ms
            at 3003ms crash 1 down 2500ms
            at 3003ms crash 2 down 2500ms
            """);

    /** Has only these plans. */
    public static final Mix MIX = new Mix(
            new TreeSet<>(List.of(FaultFamily.RESTORE)),
            Mix.ORDINARY.steps(),
            SafetyRules.ALL,
            TruncationMode.LEADER_EPOCH);

    private final String statements;

    RestoreSequence(String statements) {
        this.statements = statements;
    }

    /** The seeds take turns. */
    static SimPlan draw(long seed, SafetyRules rules) {
        return values()[Math.floorMod(seed, values().length)].plan(seed, rules);
    }

    /** The seed decides the flush mode and the latencies. */
    public SimPlan plan(long seed, SafetyRules rules) {
        String flush = new SeededRandomness(seed).fork("flush").pick(List.of("sync", "async"));
        String shape = "brokers 3 min.insync.replicas 1 session 1s lag 600ms flush " + flush + "\n";
        return RareSequence.planOf(shape + statements, seed, rules);
    }
}
