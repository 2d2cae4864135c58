package io.tidemark.chaos.nemesis;

import io.tidemark.chaos.disk.DiskFault;
import io.tidemark.chaos.model.FaultSpan.Harm;
import io.tidemark.chaos.model.Host;
import java.util.EnumSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/** The kinds of faults. */
public enum Nemesis {
    KILL(Family.PROCESS, "kill -9; restarted when the fault is healed"),
    PAUSE(Family.PROCESS, "SIGSTOP for longer than the ZooKeeper session"),
    RESTART(Family.BROKER, "a clean stop; restarted when the fault is healed"),
    CLOCK_JUMP(Family.PROCESS, "the wall clock jumps by up to 50 minutes either way, and back"),
    CLOCK_AT_START(
            Family.OPERATION, "a broker restarts with its machine's clock hours to months off; needs libfaketime"),
    CLOCK_STEP(Family.BROKER, "one machine's clock steps by hours to months, and back; needs libfaketime"),
    PARTITION(Family.BROKER, "a broker is cut off from all servers; clients still reach it"),
    PARTITION_PEERS(Family.BROKER, "a broker is cut off from the other brokers only"),
    PARTITION_HALVES(Family.CLUSTER, "brokers and ZooKeeper servers are split into two sides"),
    PARTITION_MAJORITIES(Family.CLUSTER, "each broker reaches a majority, but not the same one"),
    PARTITION_ONE_WAY(Family.BROKER, "a broker's traffic to other brokers is dropped"),
    PARTITION_ZOOKEEPER(Family.PROCESS, "brokers are cut off from ZooKeeper only, for a time of any length"),
    PARTITION_CLIENTS(Family.BROKER, "a broker is cut off from the clients only"),
    UNREACHABLE(
            Family.BROKER, "a broker is cut off from brokers and clients but not from ZooKeeper, until it is demoted"),
    SLOW_LINKS(Family.BROKER, "delay, jitter and a rate limit on all links of a broker"),
    LOSSY_LINKS(Family.BROKER, "packet loss on all links of a broker"),
    DISK_FULL(Family.FAILING_DISK, "the disk has no space left"),
    DISK_READ_ONLY(Family.FAILING_DISK, "the log directory becomes read-only"),
    DISK_FAILING(Family.FAILING_DISK, "fsyncs and reads fail"),
    DISK_SLOW(Family.BROKER, "writes and fsyncs are slow"),
    DISK_LOW(Family.PROCESS, "the free space falls below the floor, or below half of it"),
    BIT_FLIP(Family.DATA_LOSS, "a kill, a stop or a reboot, then one bit of a partition's files is flipped"),
    TRUNCATE(Family.DATA_LOSS, "a kill, a stop or a reboot, then one of a partition's files is truncated"),
    SEGMENT_FLIP(Family.DATA_LOSS, "a kill, then a bit flip in a segment"),
    SEGMENT_CUT(Family.DATA_LOSS, "a kill, then a segment is truncated"),
    SEALED_FLIP(Family.DATA_LOSS, "a bit flip in a record of a sealed segment"),
    SEALED_CUT(Family.DATA_LOSS, "a sealed segment is truncated between two batches"),
    LOST_TAIL(Family.DATA_LOSS, "a truncation that removes a log's last batches entirely"),
    WIPE(Family.DATA_LOSS, "kill -9, then the log directory is emptied"),
    POWER_LOSS(Family.DATA_LOSS, "kill -9, unflushed writes are lost, and the boot id changes"),
    SESSION_LOSS(Family.PROCESS, "brokers are cut off from ZooKeeper until their sessions have expired"),
    ZOOKEEPER_KILL(Family.ZOOKEEPER, "kill -9 of one ZooKeeper server, a quorum or the whole ensemble"),
    ZOOKEEPER_PAUSE(Family.ZOOKEEPER, "SIGSTOP of one ZooKeeper server, a quorum or the whole ensemble"),
    ZOOKEEPER_SLOW(Family.ZOOKEEPER, "slow links to one ZooKeeper server, a quorum or the whole ensemble"),
    ZOOKEEPER_RESTORE(
            Family.BROKER, "a backup of ZooKeeper and kill -9 of a broker; healed by a restore with all servers down"),
    CLIENT_CRASH(Family.CLUSTER, "a producer or consumer ends abruptly, and a new one takes its place"),
    ROLLING_RESTART(Family.OPERATION, "each broker restarts cleanly, once the previous one is in sync"),
    REASSIGNMENT(Family.OPERATION, "a replica moves to a spare broker, or is dropped if there is none; then back"),
    LEADER_TRANSFER(Family.OPERATION, "a follower is made leader"),
    ELECTION(Family.OPERATION, "preferred leaders are elected, and the controller resigns"),
    TOPIC_CHURN(Family.OPERATION, "a topic is created, and deleted when it is healed"),
    CONFIG_CHANGE(Family.OPERATION, "a topic's min ISR, flush or roll setting changes, and changes back"),
    STORE_KILL(Family.STORE, "kill -9 of the object store; needs --tiering"),
    STORE_PAUSE(Family.STORE, "SIGSTOP of the object store; needs --tiering"),
    STORE_SLOW(Family.STORE, "slow links to the object store; needs --tiering"),
    STORE_ERRORS(
            Family.STORE, "the object store is failing, busy, full, or refuses credentials or bucket; needs --tiering"),
    STORE_PARTITION(Family.PROCESS, "brokers are cut off from the object store only; needs --tiering"),
    MIRROR_PARTITION(Family.PROCESS, "brokers of the source are cut off from the mirror only; needs --mirror"),
    MIRROR_SLOW(Family.PROCESS, "slow links between brokers of the source and the mirror; needs --mirror"),
    MIRROR_PAUSE(Family.OPERATION, "the link is paused, and resumed when it is healed; needs --mirror"),
    THIN_LINKS(Family.BROKER, "a broker's links to clients and brokers carry a few KiB a second, and never stop"),
    BROKER_LOSS(Family.DATA_LOSS, "kill -9 of a broker that never returns; --autopilot adds it"),
    BROKER_JOIN(Family.CLUSTER, "an empty broker with a new id starts; --autopilot adds it");

    /** Nemeses that are aimed and mixed alike, in the order in which they strike within a random round. */
    public enum Family {
        /** An operator's doing: it needs a controller, so it comes first and is undone last. */
        OPERATION,
        CLUSTER,
        /** Strikes one broker. */
        BROKER,
        FAILING_DISK,
        /** Strikes any number of brokers. */
        PROCESS,
        ZOOKEEPER,
        STORE,
        /** Destroys part of a copy. Records survive that only while the other copies are whole. */
        DATA_LOSS
    }

    private final Family family;
    private final String description;

    Nemesis(Family family, String description) {
        this.family = family;
        this.description = description;
    }

    /** All but those that are a special case of another, for scripts, and those that need libfaketime, a store, a mirror or the autopilot. */
    public static List<Nemesis> general() {
        Set<Nemesis> special =
                EnumSet.of(SEGMENT_FLIP, SEGMENT_CUT, SEALED_FLIP, SEALED_CUT, LOST_TAIL, BROKER_LOSS, BROKER_JOIN);
        return Stream.of(values())
                .filter(each ->
                        !special.contains(each) && !each.needsFakeTime() && !each.needsStore() && !each.needsMirror())
                .toList();
    }

    /**
     * As {@link #general}, but only one clock is wrong at a time. Brokers that all jump ahead agree on the time, and rightly forget
     * their producers if the jump is longer than {@code producer.id.expiration.ms}.
     */
    public static List<Nemesis> withOneWrongClock() {
        return Stream.concat(
                        general().stream().filter(each -> each != CLOCK_JUMP), Stream.of(CLOCK_AT_START, CLOCK_STEP))
                .toList();
    }

    /** Those of a run with a mirror. None loses a committed record or restores ZooKeeper, after which a mirror rightly stops. */
    public static List<Nemesis> withMirror() {
        return List.of(
                KILL,
                PAUSE,
                RESTART,
                PARTITION,
                PARTITION_PEERS,
                SESSION_LOSS,
                WIPE,
                POWER_LOSS,
                LEADER_TRANSFER,
                ELECTION,
                MIRROR_PARTITION,
                MIRROR_SLOW,
                MIRROR_PAUSE);
    }

    /**
     * Those of a run with the autopilot. None is an operator's doing, and none fills a disk: tuning would rightly avoid that broker for a
     * scaled day, so the run could not end balanced.
     */
    public static List<Nemesis> withAutopilot() {
        Set<Nemesis> unfit = EnumSet.of(ZOOKEEPER_RESTORE, DISK_LOW, DISK_FULL);
        return general().stream()
                .filter(each -> each.family != Family.OPERATION && !unfit.contains(each))
                .toList();
    }

    /** Whether it changes which brokers the cluster has. */
    public boolean needsAutopilot() {
        return this == BROKER_LOSS || this == BROKER_JOIN;
    }

    /** Whether it is a fault of the link to a mirror. */
    public boolean needsMirror() {
        return this == MIRROR_PARTITION || this == MIRROR_SLOW || this == MIRROR_PAUSE;
    }

    /** Whether the brokers must run under libfaketime for it. */
    public boolean needsFakeTime() {
        return this == CLOCK_AT_START || this == CLOCK_STEP;
    }

    /** Whether it is a fault of tiered storage. */
    public boolean needsStore() {
        return family == Family.STORE || this == STORE_PARTITION;
    }

    /** How it is aimed and mixed. */
    public Family family() {
        return family;
    }

    /** One line for a person. */
    public String description() {
        return description;
    }

    /** Among which hosts its target is chosen. */
    public Host.Role role() {
        return switch (family) {
            case ZOOKEEPER -> Host.Role.ZOOKEEPER;
            case STORE -> Host.Role.STORE;
            default -> Host.Role.BROKER;
        };
    }

    /** Which errors of the struck brokers it explains. */
    public Harm harm() {
        return switch (this) {
            case DISK_FULL, DISK_READ_ONLY, DISK_FAILING -> Harm.FAILING_DISK;
            case BIT_FLIP, TRUNCATE, SEGMENT_FLIP, SEGMENT_CUT, SEALED_FLIP, SEALED_CUT, LOST_TAIL ->
                Harm.DAMAGED_FILES;
            default -> Harm.NONE;
        };
    }

    /** Puts the fault into effect; empty if it found nothing to strike. */
    public Optional<ActiveFault> strike(Strike strike) {
        Random random = strike.random();
        return switch (this) {
            case KILL, ZOOKEEPER_KILL, STORE_KILL -> HostFaults.kill(strike);
            case PAUSE, ZOOKEEPER_PAUSE, STORE_PAUSE -> HostFaults.pause(strike);
            case RESTART -> HostFaults.stop(strike);
            case CLOCK_JUMP -> HostFaults.jumpClock(strike);
            case CLOCK_AT_START -> ClockFaults.atStart(strike);
            case CLOCK_STEP -> ClockFaults.step(strike);
            case PARTITION -> LinkFaults.isolate(strike, Host.Role.BROKER, Host.Role.ZOOKEEPER);
            case PARTITION_PEERS -> LinkFaults.isolate(strike, Host.Role.BROKER);
            case PARTITION_HALVES -> LinkFaults.halves(strike);
            case PARTITION_MAJORITIES -> LinkFaults.majorities(strike);
            case PARTITION_ONE_WAY -> LinkFaults.oneWay(strike);
            case PARTITION_ZOOKEEPER, SESSION_LOSS -> LinkFaults.isolate(strike, Host.Role.ZOOKEEPER);
            case PARTITION_CLIENTS -> LinkFaults.isolate(strike, Host.Role.CLIENT);
            case UNREACHABLE -> LinkFaults.isolate(strike, Host.Role.BROKER, Host.Role.CLIENT);
            case SLOW_LINKS, ZOOKEEPER_SLOW, STORE_SLOW -> LinkFaults.slow(strike);
            case THIN_LINKS -> LinkFaults.thin(strike);
            case LOSSY_LINKS -> LinkFaults.lossy(strike);
            case DISK_FULL -> HostFaults.failDisk(strike, DiskFault.FULL);
            case DISK_READ_ONLY -> HostFaults.failDisk(strike, DiskFault.READ_ONLY);
            case DISK_FAILING -> HostFaults.failDisk(strike, DiskFault.FAILING);
            case DISK_SLOW -> HostFaults.failDisk(strike, DiskFault.SLOW);
            case DISK_LOW -> HostFaults.lowerFreeSpace(strike);
            case BIT_FLIP -> HostFaults.damageAfterAnyEnd(strike, (disks, host) -> disks.flipBit(host, random));
            case TRUNCATE -> HostFaults.damageAfterAnyEnd(strike, (disks, host) -> disks.truncate(host, random));
            case SEGMENT_FLIP, SEGMENT_CUT, SEALED_FLIP, SEALED_CUT, LOST_TAIL -> damageLog(strike);
            case BROKER_LOSS -> HostFaults.lose(strike);
            case BROKER_JOIN -> HostFaults.join(strike);
            case WIPE -> HostFaults.wipe(strike);
            case POWER_LOSS -> HostFaults.losePower(strike);
            case ZOOKEEPER_RESTORE -> RestoreFault.strike(strike);
            case CLIENT_CRASH -> ActiveFault.momentary(strike.workload().crashClient());
            case ROLLING_RESTART -> Operations.rollingRestart(strike);
            case REASSIGNMENT -> Operations.reassign(strike);
            case LEADER_TRANSFER -> Operations.transferLeader(strike);
            case ELECTION -> Operations.elect(strike);
            case TOPIC_CHURN -> Operations.createTopic(strike);
            case CONFIG_CHANGE -> Operations.changeConfig(strike);
            case STORE_ERRORS -> StoreFaults.refuse(strike);
            case STORE_PARTITION -> LinkFaults.isolate(strike, Host.Role.STORE);
            case MIRROR_PARTITION -> LinkFaults.isolateFromMirror(strike);
            case MIRROR_SLOW -> LinkFaults.slowToMirror(strike);
            case MIRROR_PAUSE -> Operations.pauseLink(strike);
        };
    }

    private Optional<ActiveFault> damageLog(Strike strike) {
        return HostFaults.damage(strike, (disks, host) -> switch (this) {
            case SEGMENT_FLIP -> disks.flipSegmentBit(host, strike.random());
            case SEGMENT_CUT -> disks.truncateSegment(host, strike.random());
            case SEALED_FLIP -> disks.flipSealedBit(host, strike.partition(), strike.random());
            case SEALED_CUT -> disks.cutSealed(host, strike.partition());
            case LOST_TAIL -> disks.loseTail(host, strike.partition());
            default -> throw new IllegalStateException(this + " damages no log");
        });
    }

    /** The name on the command line and in reports, such as {@code disk-full}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
