package io.tidemark.chaos.schedule;

import io.tidemark.chaos.cluster.ClusterPlan;
import io.tidemark.chaos.model.ClientKind;
import io.tidemark.chaos.model.ProducerKind;
import io.tidemark.chaos.model.Promises;
import io.tidemark.chaos.model.WorkloadPlan;
import io.tidemark.chaos.nemesis.Nemesis;
import io.tidemark.chaos.nemesis.Target;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Random;
import java.util.stream.Stream;

/** The runs that have a name: random mixes, scripts that must pass, and scripts with a planted fault that must be found. */
public enum Scenario {
    RANDOM("a random mix of all nemeses"),
    SMOKE("a random mix of kills, pauses and partitions"),
    EACH_NEMESIS("every nemesis alone, to measure how long each stops writes"),
    BOUNCE("a leader, the controller and a follower are stopped, then killed: the others carry on"),
    PARTITIONED_FOLLOWER("a follower is cut off: the ISR shrinks, and grows again"),
    FROZEN_LEADER("three times a leader is paused until others have taken over"),
    UNREACHABLE_LEADER("a leader, then the controller, can reach only ZooKeeper: the others take over"),
    BAD_DISK_LEADER("a leader's disk is full, then read-only: it halts, the others carry on, it returns"),
    BAD_DISK_NEW_FOLLOWER("a disk failure on a deposed leader that is about to truncate its log"),
    POWER_LOSS_SYNC("one, a minority and all brokers lose power in sync mode: nothing is lost"),
    POWER_LOSS_ASYNC("one and a minority lose power in async mode: nothing is lost"),
    BLACKOUT_ASYNC("all lose power in async mode: records may be lost, the cluster must recover"),
    DAMAGED_REPLICA("bit flips and truncations of one replica are detected, never served, and healed"),
    SILENT_DAMAGE("a replica without its last batches, or with a bit flip in a sealed segment, is not elected"),
    COMPACTED_DAMAGE("a replica that has lost whole batches of a cleaned segment is not elected"),
    RESTORED_ZOOKEEPER("ZooKeeper is restored from a backup that names a dead leader: nothing is lost"),
    PLANTED_HW_TRUNCATION("must fail: replica.truncation=high-watermark"),
    PLANTED_UNCLEAN_ELECTION("must fail: min ISR 1 with unclean election"),
    PLANTED_ACKS_1("must fail: acks=1 is checked against the guarantee of acks=all while leaders die"),
    PLANTED_EARLY_ACK("must fail: brokers acknowledge acks=all without waiting for followers"),
    PLANTED_SKIPPING_CONSUMER("must fail: a consumer drops records");

    private static final String CHECKPOINT_INTERVAL = "replica.high.watermark.checkpoint.interval.ms";
    private static final String LAG_TIME = "replica.lag.time.max.ms";
    private static final String REBALANCE = "auto.leader.rebalance.enable";
    private static final String NEVER_MS = "3600000";
    private static final List<ProducerKind> ACKS_ALL = List.of(ProducerKind.IDEMPOTENT, ProducerKind.PLAIN);
    private static final long REST_MS = 3_000;

    /** The compacted topic rolls every 10 s, and the cleaner looks every 2 s. */
    private static final long UNTIL_CLEANED_MS = 25_000;

    private final String description;

    Scenario(String description) {
        this.description = description;
    }

    /** One line for a person. */
    public String description() {
        return description;
    }

    /** Whether its rounds are drawn to fill a duration; the others take as long as their script. */
    public boolean isMix() {
        return this == RANDOM || this == SMOKE;
    }

    /** The nemeses that it chooses from, unless others are named; none if its script is fixed. */
    public List<Nemesis> nemeses() {
        return switch (this) {
            case RANDOM, EACH_NEMESIS -> Nemesis.general();
            case SMOKE ->
                List.of(
                        Nemesis.KILL,
                        Nemesis.PAUSE,
                        Nemesis.PARTITION,
                        Nemesis.PARTITION_HALVES,
                        Nemesis.PARTITION_ONE_WAY);
            default -> List.of();
        };
    }

    /** Plans a run: a function of the arguments alone. Only a mix heeds the duration. */
    public Schedule schedule(
            long seed, Duration duration, List<Nemesis> nemeses, int recordsPerSecond, ClusterPlan cluster) {
        List<Round> rounds = isMix() ? RandomMix.draw(nemeses, seed, duration) : inTurn(script(nemeses), seed);
        long durationMs = isMix() ? duration.toMillis() : rounds.getLast().endMs();
        return new Schedule(
                this,
                seed,
                durationMs,
                recordsPerSecond,
                cluster.withDefaults(brokerConfigs()).withDefaults(demotion()),
                rounds,
                ClientKind.NATIVE,
                false,
                false,
                false,
                false,
                false,
                null);
    }

    WorkloadPlan workload(WorkloadPlan standard) {
        return switch (this) {
            case PLANTED_UNCLEAN_ELECTION ->
                standard.withProducers(ACKS_ALL)
                        .withTopicConfigs(Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"));
            case PLANTED_HW_TRUNCATION, PLANTED_EARLY_ACK, DAMAGED_REPLICA -> standard.withProducers(ACKS_ALL);
            // The first segment is sealed between the two rounds.
            case SILENT_DAMAGE -> standard.withProducers(ACKS_ALL).withTopicConfigs(Map.of("segment.ms", "15000"));
            case COMPACTED_DAMAGE -> standard.withProducers(List.of(ProducerKind.KEYED));
            case PLANTED_ACKS_1, BAD_DISK_NEW_FOLLOWER ->
                standard.withProducers(List.of(ProducerKind.ACKS_LEADER, ProducerKind.IDEMPOTENT));
            case PLANTED_SKIPPING_CONSUMER -> standard.withConsumers(WorkloadPlan.Consumers.SKIPPING);
            default -> standard;
        };
    }

    Promises promises() {
        Promises promises = isMix() ? Promises.STANDARD : Promises.STANDARD.with(Promises.Minimum.NONE);
        return switch (this) {
            case BLACKOUT_ASYNC -> promises.with(Promises.Durability.MAY_LOSE);
            case PLANTED_ACKS_1 -> promises.with(Promises.Durability.ACKS_LEADER);
            default -> promises;
        };
    }

    /** Some scripts need a broker that is cut off to keep its roles. */
    private Map<String, String> demotion() {
        return switch (this) {
            case BAD_DISK_NEW_FOLLOWER, PLANTED_HW_TRUNCATION, PLANTED_ACKS_1, PLANTED_EARLY_ACK ->
                Map.of("broker.unresponsive.timeout.ms", "0");
            default -> Map.of();
        };
    }

    private Map<String, String> brokerConfigs() {
        return switch (this) {
            case POWER_LOSS_SYNC -> Map.of("log.flush.mode", "sync");
            // The checkpoint is certain to lag, and a follower that is cut off can still be made leader.
            case PLANTED_HW_TRUNCATION ->
                Map.of(
                        "replica.truncation",
                        "high-watermark",
                        CHECKPOINT_INTERVAL,
                        NEVER_MS,
                        LAG_TIME,
                        NEVER_MS,
                        REBALANCE,
                        "false");
            // The good copy is to lead for long enough that a sample sees it.
            case DAMAGED_REPLICA -> Map.of(REBALANCE, "false");
            // No high watermark tells of the lost end, and neither a recovery nor the scrubber reads the sealed
            // segment.
            case SILENT_DAMAGE ->
                Map.of(
                        CHECKPOINT_INTERVAL,
                        NEVER_MS,
                        "log.flush.offset.checkpoint.interval.ms",
                        "1000",
                        "log.scrub.bytes.per.second",
                        "0",
                        REBALANCE,
                        "false");
            // The recovery point stays in the first segment, so a start makes that one's indexes anew.
            case COMPACTED_DAMAGE ->
                Map.of(
                        CHECKPOINT_INTERVAL,
                        NEVER_MS,
                        "log.flush.offset.checkpoint.interval.ms",
                        NEVER_MS,
                        REBALANCE,
                        "false");
            // Nothing but the change of role writes to the bad disk.
            case BAD_DISK_NEW_FOLLOWER -> Map.of(CHECKPOINT_INTERVAL, NEVER_MS, LAG_TIME, NEVER_MS, REBALANCE, "false");
            // A leader that is the controller too would take its followers out of the ISR.
            case PLANTED_ACKS_1, PLANTED_EARLY_ACK -> Map.of(LAG_TIME, NEVER_MS);
            default -> Map.of();
        };
    }

    private List<Script> script(List<Nemesis> nemeses) {
        return switch (this) {
            case RANDOM, SMOKE -> throw new IllegalStateException(this + " has no script");
            case EACH_NEMESIS -> nemeses.stream().flatMap(Scenario::measured).toList();
            case BOUNCE ->
                Stream.of(Nemesis.RESTART, Nemesis.KILL)
                        .flatMap(end -> Stream.of(Target.LEADER, Target.CONTROLLER, Target.FOLLOWER)
                                .map(target -> survived(end, target)))
                        .toList();
            case PARTITIONED_FOLLOWER ->
                List.of(strike(Nemesis.PARTITION_PEERS, Target.FOLLOWER).await(Condition.ISR_SHRUNK));
            case FROZEN_LEADER -> Collections.nCopies(3, survived(Nemesis.PAUSE, Target.LEADER));
            case UNREACHABLE_LEADER ->
                List.of(survived(Nemesis.UNREACHABLE, Target.LEADER), survived(Nemesis.UNREACHABLE, Target.CONTROLLER));
            case BAD_DISK_LEADER -> List.of(leadsOn(Nemesis.DISK_FULL), leadsOn(Nemesis.DISK_READ_ONLY));
            case BAD_DISK_NEW_FOLLOWER -> List.of(deposedOnto(Nemesis.DISK_FULL), deposedOnto(Nemesis.DISK_READ_ONLY));
            case POWER_LOSS_SYNC -> powerLosses(Target.LEADER, Target.MINORITY, Target.ALL);
            case POWER_LOSS_ASYNC -> powerLosses(Target.LEADER, Target.MINORITY);
            case BLACKOUT_ASYNC -> powerLosses(Target.ALL);
            case DAMAGED_REPLICA ->
                List.of(damagedReturnsFirst(Nemesis.SEGMENT_FLIP), damagedReturnsFirst(Nemesis.SEGMENT_CUT));
            case SILENT_DAMAGE ->
                List.of(
                        damagedReturnsFirst(Nemesis.LOST_TAIL).rest(REST_MS).await(Condition.ALL_COMMIT),
                        damagedReturnsFirst(Nemesis.SEALED_FLIP));
            case COMPACTED_DAMAGE ->
                List.of(damagedReturnsFirst(new Script().rest(UNTIL_CLEANED_MS), Nemesis.SEALED_CUT));
            case RESTORED_ZOOKEEPER -> List.of(restored());
            // I1: followers cut their logs for a new leader, which is lost before they can fetch from it.
            case PLANTED_HW_TRUNCATION ->
                List.of(strike(Nemesis.PARTITION_PEERS, Target.FOLLOWER)
                        .strike(Nemesis.LEADER_TRANSFER, Target.FOLLOWER)
                        .strike(Nemesis.PAUSE, Target.FOLLOWER)
                        .await(Condition.ALL_COMMIT));
            // I14: the leader acknowledges alone and dies; the others return before it does.
            case PLANTED_UNCLEAN_ELECTION ->
                List.of(survived(Nemesis.PAUSE, Target.FOLLOWERS)
                        .strike(Nemesis.KILL, Target.LEADER)
                        .heal(Nemesis.PAUSE)
                        .await(Condition.ALL_COMMIT));
            // The leader dies with records that no follower has.
            case PLANTED_ACKS_1, PLANTED_EARLY_ACK ->
                List.of(strike(Nemesis.PARTITION_PEERS, Target.LEADER)
                        .await(Condition.LEADER_APPENDS)
                        .strike(Nemesis.KILL, Target.LEADER)
                        .heal(Nemesis.PARTITION_PEERS)
                        .await(Condition.ALL_COMMIT));
            case PLANTED_SKIPPING_CONSUMER -> List.of(survived(Nemesis.LEADER_TRANSFER, Target.FOLLOWER));
        };
    }

    /** A silent fault outlasts the session and a client's timeout, or its outage would end with the heal and not the failover. */
    private static Stream<Script> measured(Nemesis nemesis) {
        long forMs = switch (nemesis) {
            case PAUSE, PARTITION, PARTITION_HALVES, UNREACHABLE, THIN_LINKS -> 15_000;
            default -> nemesis.family() == Nemesis.Family.OPERATION ? 3_000 : 9_000;
        };
        Stream<Target> targets = switch (nemesis) {
            case KILL -> Stream.of(Target.LEADER, Target.CONTROLLER, Target.MAJORITY, Target.ALL);
            case ZOOKEEPER_KILL -> Stream.of(Target.ONE, Target.MAJORITY);
            default -> RandomMix.targets(nemesis).stream().limit(1);
        };
        return targets.map(target -> strike(nemesis, target).rest(forMs));
    }

    private static Script restored() {
        return survived(Nemesis.ZOOKEEPER_RESTORE, Target.LEADER)
                .heal(Nemesis.ZOOKEEPER_RESTORE)
                .await(Condition.ALL_COMMIT);
    }

    private static Script leadsOn(Nemesis badDisk) {
        return strike(badDisk, Target.LEADER).await(Condition.LEADER_EXITED).await(Condition.ALL_COMMIT);
    }

    /** The leader diverges and is deposed. No partition gets records meanwhile, so its next write is the cut of its log. */
    private static Script deposedOnto(Nemesis badDisk) {
        return strike(Nemesis.PARTITION_CLIENTS, Target.FOLLOWERS)
                .await(Condition.LEADER_COPIES_NOTHING)
                .strike(Nemesis.PARTITION_PEERS, Target.LEADER)
                .await(Condition.LEADER_APPENDS)
                .strike(Nemesis.PARTITION_CLIENTS, Target.LEADER)
                .await(Condition.LEADER_IDLE)
                .strike(badDisk, Target.LEADER)
                .strike(Nemesis.LEADER_TRANSFER, Target.FOLLOWER)
                .rest(500)
                .heal(Nemesis.PARTITION_PEERS)
                .await(Condition.LEADER_EXITED)
                .heal(Nemesis.PARTITION_CLIENTS)
                .await(Condition.ALL_COMMIT);
    }

    /** The damaged copy is the last in the ISR and returns before the good ones: its best chance to be elected. */
    private static Script damagedReturnsFirst(Nemesis damage) {
        return damagedReturnsFirst(new Script(), damage);
    }

    private static Script damagedReturnsFirst(Script before, Nemesis damage) {
        return before.strike(Nemesis.PAUSE, Target.FOLLOWERS)
                .await(Condition.LEADER_ALONE)
                .strike(damage, Target.LEADER)
                .heal(damage)
                .await(Condition.LEADER_IDLE)
                .heal(Nemesis.PAUSE)
                .await(Condition.ALL_COMMIT);
    }

    private static List<Script> powerLosses(Target... targets) {
        return Stream.of(targets)
                .map(target -> strike(Nemesis.POWER_LOSS, target)
                        .heal(Nemesis.POWER_LOSS)
                        .await(Condition.ALL_COMMIT))
                .toList();
    }

    /** The fault lasts until the other brokers have carried on. */
    private static Script survived(Nemesis nemesis, Target target) {
        return strike(nemesis, target).await(Condition.ALL_COMMIT);
    }

    private static Script strike(Nemesis nemesis, Target target) {
        return new Script().strike(nemesis, target);
    }

    private static List<Round> inTurn(List<Script> scripts, long seed) {
        Random random = new Random(seed);
        List<Round> rounds = new ArrayList<>();
        long atMs = REST_MS;
        for (Script script : scripts) {
            Round round = script.round(atMs, random.nextLong());
            rounds.add(round);
            atMs = round.endMs() + REST_MS;
        }
        return rounds;
    }

    /** The name on the command line and in reports, such as {@code bad-disk-leader}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
