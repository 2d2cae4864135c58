package io.tidemark.sim.plan;

import io.tidemark.model.SafetyRules;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Faults that drawn plans seldom line up. The seed decides the latencies, the controller, and what clients do. */
public enum RareSequence {
    /** Broker 1 leads again, with records that broker 3 had confirmed and has truncated meanwhile. */
    LEADER_RETURNS("""
            brokers 3 session 600ms lag 600ms
            client 100 acks all idempotence off partition 0 rate 100
            length 600ms
            at 0ms transfer 1
            at 200ms hold fetch-answer 1 -> 2 for 180ms
            at 300ms hold fetch 3 -> 1 for 200ms
            at 310ms hold push controller -> 1 for 60ms
            at 310ms hold fetch 1 -> 2 for 100ms
            at 310ms transfer 2
            at 350ms transfer 1
            """),

    /** The same, but the fetch that confirms them arrives in the new epoch. */
    LATE_FETCH("""
            brokers 3 session 600ms lag 600ms
            client 100 acks all idempotence off partition 0 rate 100
            length 600ms
            at 0ms transfer 1
            at 200ms hold fetch-answer 1 -> 2 for 180ms
            at 200ms hold fetch 3 -> 1 for 90ms
            at 280ms hold fetch-answer 1 -> 3 for 25ms
            at 300ms hold fetch 3 -> 1 for 200ms
            at 310ms hold push controller -> 1 for 60ms
            at 310ms hold fetch 1 -> 2 for 100ms
            at 310ms transfer 2
            at 350ms transfer 1
            """),

    /** A replica catches up, and gets a new disk while the proposal for it is on its way. */
    WIPED_WHILE_PROPOSED("""
            brokers 3 session 600ms lag 400ms detection fast
            client 100 acks all idempotence on partition 0 rate 100
            length 1800ms
            at 0ms transfer 1
            at 100ms hold fetch 3 -> 1 for 800ms
            at 850ms hold propose 1 -> controller for 600ms
            at 950ms wipe 3 down 10ms
            at 950ms hold fetch 3 -> 1 for 800ms
            """),

    /** Workers outlast their locks, and acknowledge records that others hold by then. */
    LOCKS_EXPIRE("""
            brokers 3 session 600ms lag 400ms
            client 100 acks all idempotence on partition 0 rate 60
            queue lock 40ms deliveries 5 unfinished 30 backoff 0ms
            worker 400 kafka records 2 start 0ms
            worker 401 kafka records 2 start 0ms
            worker 402 kafka records 2 start 0ms
            worker 403 native records 2 start 0ms
            length 1000ms
            """),
    /** Each leader is deposed while its last save is on its way, and other saves arrive twice. */
    LATE_SAVES("""
            brokers 3 session 600ms lag 400ms
            client 100 acks all idempotence on partition 0 rate 120
            queue lock 300ms deliveries 4 unfinished 50 backoff 0ms
            worker 400 kafka records 2 start 0ms
            worker 401 kafka records 2 start 0ms
            worker 402 kafka records 2 start 0ms
            worker 403 kafka records 2 start 0ms
            length 1000ms
            at 100ms duplicate leader -> coordinator permille 500 late 100ms for 200ms
            at 300ms hold save-queue leader -> coordinator for 200ms
            at 370ms transfer follower
            at 450ms duplicate leader -> coordinator permille 500 late 100ms for 150ms
            at 600ms hold save-queue leader -> coordinator for 200ms
            at 670ms transfer follower
            at 850ms hold save-queue leader -> coordinator for 150ms
            at 900ms transfer follower
            """),
    /** Each new leader finds delayed records, last attempts that are held, and dead letters on their way. */
    QUEUE_CHANGES_LEADERS("""
            brokers 3 session 600ms lag 400ms
            client 100 acks all idempotence on partition 0 rate 150
            queue lock 300ms deliveries 2 unfinished 50 backoff 150ms dead-letters
            worker 400 kafka records 10 start 0ms
            worker 401 kafka records 10 start 0ms
            worker 402 native records 10 start 0ms
            length 1000ms
            at 100ms hold kafka-produce leader -> follower for 200ms
            at 300ms transfer follower
            at 350ms hold kafka-produce leader -> follower for 200ms
            at 450ms transfer follower
            at 500ms hold kafka-produce leader -> follower for 200ms
            at 600ms transfer follower
            at 750ms transfer follower
            at 900ms transfer follower
            """),
    /** A member's heartbeats arrive again while it has to give up partitions. */
    LATE_HEARTBEATS("""
            brokers 3 session 600ms lag 400ms
            client 100 acks all idempotence on partition 5 rate 3
            length 1200ms
            member 200 group a consumer instance 0 start 0ms
            member 201 group a consumer instance 0 start 200ms
            member 202 group a consumer instance 0 start 450ms
            at 200ms duplicate 201 -> coordinator permille 1000 late 600ms for 1s
            at 450ms hold group-answer coordinator -> 201 for 750ms
            """),

    /** A coordinator is deposed while a join waits for a paused member. */
    DEPOSED_DURING_JOIN("""
            brokers 3 session 600ms lag 400ms
            length 1200ms
            member 200 group a eager instance 0 start 0ms pause 600ms resume 1100ms
            member 201 group a eager instance 0 start 650ms
            at 0ms reassign-all 1 2 3 throttle 0
            at 50ms elect-preferred
            at 750ms reassign-all 2 1 3 throttle 0
            at 850ms elect-preferred
            """),

    /** Markers arrive again during the next transaction. */
    REPEATED_MARKERS(producers(6, "v1") + """
            brokers 3 session 600ms lag 400ms
            length 1500ms
            at 0ms duplicate txn-coordinator -> 1 permille 900 late 150ms for 2s
            at 0ms duplicate txn-coordinator -> 2 permille 900 late 150ms for 2s
            at 0ms duplicate txn-coordinator -> 3 permille 900 late 150ms for 2s
            """),

    /** A coordinator dies with decisions that no follower has. */
    LOST_DECISIONS(producers(6, "v1") + """
            brokers 3 session 600ms lag 400ms
            length 1500ms
            at 500ms hold fetch 1 -> txn-coordinator for 200ms
            at 500ms hold fetch 2 -> txn-coordinator for 200ms
            at 500ms hold fetch 3 -> txn-coordinator for 200ms
            at 690ms crash txn-coordinator down 900ms
            """),

    /** Producers abort while their last batches wait for the coordinator's response. */
    LATE_VERIFICATIONS(producers(6, "v1") + """
            brokers 3 session 600ms lag 400ms
            length 700ms
            at 400ms hold verify-answer txn-coordinator -> 1 for 300ms
            at 400ms hold verify-answer txn-coordinator -> 2 for 300ms
            at 400ms hold verify-answer txn-coordinator -> 3 for 300ms
            """),

    /** A replica stops inside transactions, and returns when the cleaner could have removed their markers. */
    AWAY_FOR_MARKERS(producers(3, "v2") + """
            brokers 3 session 600ms lag 400ms
            txn-consumer 350 kafka bytes 10000
            length 2100ms
            at 0ms reassign-all 3 1 2 throttle 0
            at 0ms hold kafka-fetch 350 -> 1 for 1940ms
            at 0ms hold kafka-fetch 350 -> 3 for 1940ms
            at 50ms elect-preferred
            at 150ms hold txn 300 -> 3 for 700ms
            at 150ms hold txn 301 -> 3 for 700ms
            at 150ms hold txn 302 -> 3 for 700ms
            at 300ms stop 3 down 1600ms
            at 1935ms elect-preferred
            """),

    /** Coordinators are deposed with uncommitted writes, and the same processes lead again. */
    COORDINATOR_RETURNS(producers(4, "v2") + """
            brokers 3 session 600ms lag 400ms
            length 800ms
            at 0ms reassign-all 1 2 3 throttle 0
            at 50ms elect-preferred
            at 200ms reassign-all 2 1 3 throttle 0
            at 250ms hold fetch-answer 1 -> 3 for 100ms
            at 300ms elect-preferred
            at 600ms reassign-all 1 2 3 throttle 0
            at 650ms hold fetch-answer 2 -> 3 for 100ms
            at 700ms elect-preferred
            """),

    /** A deposed leader uploads its last records after its successor has opened the tier. */
    DEPOSED_UPLOADER("""
            brokers 3 segment.bytes 1024 session 600ms lag 2s
            tiering part 4000 block 100 page 3 catch-up 900 cache 8192 upload 200ms local 1 0ms
            client 100 acks all idempotence on partition 0 rate 60
            length 1000ms
            at 0ms transfer 1
            at 600ms hold push controller -> 1 for 400ms
            at 600ms transfer 2
            """),

    /** A deposed leader uploads a backlog, while its successor can list the tier but cannot put. */
    OVERTAKEN_UPLOADER("""
            brokers 3 segment.bytes 1024 session 600ms lag 2s
            tiering part 200 block 100 page 3 catch-up 900 cache 8192 upload 50ms local 1 0ms
            client 100 acks all idempotence on partition 0 rate 60
            length 1400ms
            at 0ms transfer 1
            at 200ms store down 1 for 500ms
            at 600ms hold push controller -> 1 for 800ms
            at 600ms transfer 2
            at 600ms store full 2 for 600ms
            """),

    /** The mode is turned off while a lost broker is rebuilt. */
    REBUILD_TURNED_OFF(rebuild() + """
            at 2000ms autopilot-mode off
            """),
    /** An upgrade begins meanwhile. */
    UPGRADE_IN_REBUILD(rebuild() + """
            at 1900ms install 5 build 1
            at 1900ms add 5
            """),
    /** The controller's wall clock jumps ahead before the broker is gone. */
    CLOCK_JUMPS_IN_OUTAGE(rebuild() + """
            at 850ms wall-jump controller by 9s
            """),
    /** An operator wants the partition that is being rebuilt. */
    OPERATOR_JOINS_REBUILD(rebuild() + """
            at 2000ms reassign-all 1 2 throttle 0
            """),
    /** The broker that gets the new copy is lost too. */
    RECEIVER_IS_LOST(rebuild() + """
            at 2000ms lose receiver
            at 2000ms add 5
            """),
    /** A replica dies while another leaves a full disk, and the move is cancelled when its new copy is in sync. */
    SECOND_LOSS_IN_RELIEF("""
            brokers 4 session 600ms lag 400ms
            autopilot repair gone 3s throttle 8000
            fleet spares 0 disk 200000 cargo on 1 2 3 bytes 12000 rate 0
            length 4800ms
            at 0ms fill-disk 2 percent 85
            at 700ms lose 3
            """),
    /** The only broker that could take a tiered replica has room for its tail, but not for its local log. */
    NO_ROOM_FOR_LOCAL_LOG("""
            brokers 4 session 600ms lag 400ms
            tiering part 4000 block 400 page 3 catch-up 900 cache 8192 upload 100ms local 100000 0ms
            autopilot repair gone 1s
            fleet spares 1 disk 100000
            client 100 acks all idempotence on partition 0 rate 200
            length 2800ms
            at 0ms fill-disk 4 percent 86
            at 0ms add 4
            at 800ms lose 3
            """),
    /** Two brokers send the same, and one's partition changes its leader and back just before tuning begins. */
    LEADER_RETURNS_BEFORE_TUNING("""
            brokers 3 session 6s lag 2s
            autopilot on throttle 1000
            fleet spares 0 disk 100000000 cargo on 1 2 bytes 0 rate 1000 cargo on 1 2 bytes 0 rate 500 cargo on 2 3 bytes 0 rate 1500 cargo on 3 1 bytes 0 rate 0
            length 73s
            at 71300ms drain 2
            at 71400ms undrain 2
            at 71450ms elect-preferred
            """),
    /** The source's response to a mirror's new leader has one wrong offset. */
    WRONG_EPOCH_END("""
            brokers 3 session 600ms lag 400ms
            mirror-of kafka-2.8 first-epoch 0 backlog 900ms lane 8000 uncommitted 8000 retention 0ms
            length 600ms
            at 0ms transfer 1
            at 300ms source damage-offset
            at 300ms transfer 2
            """),
    /** The source's epoch is 30 above the floor at a run's start. Any other lead lets the clock give the mirror a margin. */
    SOURCE_JUST_AHEAD("""
            brokers 3 session 600ms lag 400ms
            mirror-of kafka-2.8 first-epoch 23241630 backlog 300ms lane 800 uncommitted 500 retention 0ms
            length 600ms
            """);

    private static final int FIRST_PRODUCER = 300;

    private final String statements;

    RareSequence(String statements) {
        this.statements = statements;
    }

    /** Broker 3 is lost, and its cargo is being copied from about 1.8 s on. */
    private static String rebuild() {
        return """
                brokers 5 session 600ms lag 400ms
                autopilot repair gone 1s throttle 8000
                fleet spares 1 disk 200000 cargo on 1 2 3 bytes 12000 rate 0
                length 2400ms
                at 0ms lose 3
                """;
    }

    private static String producers(int count, String protocol) {
        return IntStream.range(FIRST_PRODUCER, FIRST_PRODUCER + count)
                .mapToObj(id -> "txn-producer " + id + " " + protocol + " timeout 300ms\n")
                .collect(Collectors.joining());
    }

    /** For brokers that keep those rules. */
    public SimPlan plan(long seed, SafetyRules rules) {
        return planOf(statements, seed, rules);
    }

    /** The same for any statements of a plan but its seed. */
    public static SimPlan planOf(String statements, long seed, SafetyRules rules) {
        String waived =
                rules.waived().stream().map(rule -> "without " + rule + "\n").collect(Collectors.joining());
        PlanText.Parsed parsed = PlanText.parse("seed " + seed + "\n" + statements + waived);
        if (parsed instanceof PlanText.Parsed.Plan read) {
            return read.plan();
        }
        throw new IllegalArgumentException(parsed + " in\n" + statements);
    }
}
