package io.tidemark.chaos.schedule;

import io.tidemark.chaos.cluster.ClusterPlan;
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
    EACH_NEMESIS("every nemesis once and alone, to measure how long each stops writes"),
    BAD_DISK_LEADER("a leader's disk is full, then read-only: it halts, the others carry on, it returns"),
    BAD_DISK_NEW_FOLLOWER("the same on a deposed leader that is about to cut its log"),
    POWER_LOSS_SYNC("one, a minority and all brokers lose power in sync mode: nothing is lost"),
    POWER_LOSS_ASYNC("one and a minority lose power in async mode: nothing is lost"),
    BLACKOUT_ASYNC("all lose power in async mode: records may be lost, the cluster must recover"),
    DAMAGED_REPLICA("bit flips and truncations of one replica are detected, never served, and healed"),
    PLANTED_HW_TRUNCATION("must fail: replica.truncation=high-watermark"),
    PLANTED_UNCLEAN_ELECTION("must fail: min ISR 1 with unclean election"),
    PLANTED_ACKS_1("must fail: acks=1 is held to the promise of acks=all while leaders die"),
    PLANTED_EARLY_ACK("must fail: brokers answer acks=all without waiting for followers"),
    PLANTED_SKIPPING_CONSUMER("must fail: a consumer drops records");

    private static final Map<String, String> RARE_CHECKPOINTS =
            Map.of("replica.high.watermark.checkpoint.interval.ms", "3600000");
    private static final long REST_MS = 8_000;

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
            case RANDOM, EACH_NEMESIS -> List.of(Nemesis.values());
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
        long durationMs =
                isMix() ? duration.toMillis() : rounds.get(rounds.size() - 1).endMs();
        return new Schedule(this, seed, durationMs, recordsPerSecond, cluster.withDefaults(brokerConfigs()), rounds);
    }

    WorkloadPlan workload(WorkloadPlan standard) {
        return switch (this) {
            case PLANTED_UNCLEAN_ELECTION ->
                standard.withTopicConfigs(Map.of("min.insync.replicas", "1", "unclean.leader.election.enable", "true"));
            case PLANTED_ACKS_1 -> standard.withProducers(List.of(ProducerKind.ACKS_LEADER, ProducerKind.IDEMPOTENT));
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

    private Map<String, String> brokerConfigs() {
        return switch (this) {
            case POWER_LOSS_SYNC -> Map.of("log.flush.mode", "sync");
            case PLANTED_HW_TRUNCATION -> Map.of("replica.truncation", "high-watermark");
            // Or a checkpoint would meet the bad disk before the follower does.
            case BAD_DISK_NEW_FOLLOWER -> RARE_CHECKPOINTS;
            default -> Map.of();
        };
    }

    private List<List<Fault>> script(List<Nemesis> nemeses) {
        return switch (this) {
            case RANDOM, SMOKE -> throw new IllegalStateException(this + " has no script");
            case EACH_NEMESIS ->
                nemeses.stream()
                        .map(nemesis ->
                                alone(nemesis, RandomMix.targets(nemesis).get(0), 9_000))
                        .toList();
            case BAD_DISK_LEADER ->
                List.of(
                        alone(Nemesis.DISK_FULL, Target.LEADER, 15_000),
                        alone(Nemesis.DISK_READ_ONLY, Target.LEADER, 15_000));
            case BAD_DISK_NEW_FOLLOWER -> List.of(deposedOnto(Nemesis.DISK_FULL), deposedOnto(Nemesis.DISK_READ_ONLY));
            case POWER_LOSS_SYNC -> powerLosses(Target.LEADER, Target.MINORITY, Target.ALL);
            case POWER_LOSS_ASYNC -> powerLosses(Target.LEADER, Target.MINORITY);
            case BLACKOUT_ASYNC -> powerLosses(Target.ALL);
            case DAMAGED_REPLICA ->
                List.of(damagedReturnsFirst(Nemesis.BIT_FLIP), damagedReturnsFirst(Nemesis.TRUNCATE));
            // I1: followers cut their logs for a new leader, which dies before they can fetch from it.
            // The cut outlasts the election, or the dead leader's last answers would still arrive.
            case PLANTED_HW_TRUNCATION ->
                Collections.nCopies(
                        2,
                        List.of(
                                new Fault(Nemesis.PARTITION_ONE_WAY, Target.FOLLOWER, 0, 11_000),
                                new Fault(Nemesis.LEADER_TRANSFER, Target.FOLLOWER, 0, 1),
                                new Fault(Nemesis.KILL, Target.FOLLOWER, 2_000, 12_000)));
            // I14: the leader acknowledges alone and dies; the others return before it does.
            case PLANTED_UNCLEAN_ELECTION ->
                List.of(List.of(
                        new Fault(Nemesis.KILL, Target.FOLLOWERS, 0, 12_100),
                        new Fault(Nemesis.KILL, Target.LEADER, 12_000, 40_000)));
            // The leader dies with records that no follower has.
            case PLANTED_ACKS_1, PLANTED_EARLY_ACK ->
                Collections.nCopies(
                        2,
                        List.of(
                                new Fault(Nemesis.PARTITION_PEERS, Target.LEADER, 0, 2_100),
                                new Fault(Nemesis.KILL, Target.LEADER, 2_000, 10_000)));
            case PLANTED_SKIPPING_CONSUMER -> List.of(alone(Nemesis.LEADER_TRANSFER, Target.FOLLOWER, 10_000));
        };
    }

    /** The leader diverges and is deposed. Its disk fails while nothing reaches it, so it next writes as a follower. */
    private static List<Fault> deposedOnto(Nemesis badDisk) {
        return List.of(
                new Fault(Nemesis.PARTITION_PEERS, Target.LEADER, 0, 3_100),
                new Fault(Nemesis.PARTITION_CLIENTS, Target.LEADER, 1_000, 6_000),
                new Fault(Nemesis.LEADER_TRANSFER, Target.FOLLOWER, 1_500, 1_501),
                new Fault(badDisk, Target.LEADER, 3_000, 20_000));
    }

    /** All replicas die, and the damaged one starts first: its best chance to be elected. */
    private static List<Fault> damagedReturnsFirst(Nemesis damage) {
        return List.of(
                new Fault(Nemesis.KILL, Target.ALL, 0, 100),
                new Fault(Nemesis.KILL, Target.FOLLOWERS, 0, 8_000),
                new Fault(damage, Target.LEADER, 0, 500));
    }

    private static List<List<Fault>> powerLosses(Target... targets) {
        return Stream.of(targets)
                .map(target -> alone(Nemesis.POWER_LOSS, target, 2_000))
                .toList();
    }

    private static List<Fault> alone(Nemesis nemesis, Target target, long forMs) {
        return List.of(new Fault(nemesis, target, 0, forMs));
    }

    private static List<Round> inTurn(List<List<Fault>> script, long seed) {
        Random random = new Random(seed);
        List<Round> rounds = new ArrayList<>();
        long atMs = Round.WARM_UP_MS;
        for (List<Fault> faults : script) {
            Round round = new Round(atMs, true, random.nextLong(), faults);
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
