package io.tidemark.sim.run;

import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.groups.Bytes;
import io.tidemark.groups.GroupEvent.Commit;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.ClassicMember;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.store.RecordCodec;
import io.tidemark.model.Acks;
import io.tidemark.model.Finding;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.produce.Produce;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimProcess;
import io.tidemark.sim.autopilot.Fleet;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RunChecks;
import io.tidemark.sim.check.Violation;
import io.tidemark.sim.excuse.Excuse;
import io.tidemark.sim.plan.DiskFault;
import io.tidemark.sim.plan.MoveRequest;
import io.tidemark.sim.plan.OperatorRequest.Deletions;
import io.tidemark.sim.plan.SimPlan;
import io.tidemark.sim.plan.TimedFault;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.shell.TxnLoop;
import io.tidemark.txn.store.TxnCodec;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes keys and deletes them, in a user's topic and in both internal ones, if the plan has {@link Deletions}. Its requests arise inside
 * the leaders' processes, and nobody waits for them: the invariants judge what was committed. Its own checks:
 *
 * <pre>
 *   ReplicasAgree     no broker reports that its keys differ from its leader's, unless records were lost
 *   DeletionsWait     while brokers wait, no replica is copied afresh that has kept its disk and its place
 *   CoordinatorsLoad  in the end both internal topics are served, despite a member without a group and records that cannot be decoded
 * </pre>
 */
final class DeletionWorkload {
    static final TopicPartition KEYS = new TopicPartition("deleted", 0);
    private static final String ORPHANED_GROUP = "orphaned";
    private static final String UNREADABLE = "unreadable";
    private static final Duration TURN = Duration.ofMillis(50);
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final int TIMEOUT_MS = 500;

    /** How many turns a key lives, so that an absent broker has values whose tombstones it lacks. */
    private static final int LIFE = 4;

    /** Two writes in each turn roll a segment every few turns. */
    private static final String PADDING = "-".repeat(150);

    private final SimCluster cluster;
    private final SimPlan plan;
    private final Optional<Fleet> fleet;
    private final Deletions deletions;
    private final RecopyOperator operator;
    private Cancellable timer = () -> {};
    private int turn;

    private DeletionWorkload(SimCluster cluster, SimPlan plan, Optional<Fleet> fleet, Deletions deletions) {
        this.cluster = cluster;
        this.plan = plan;
        this.fleet = fleet;
        this.deletions = deletions;
        this.operator = new RecopyOperator(cluster);
    }

    static Optional<Deletions> in(SimPlan plan) {
        return plan.faults().stream()
                .map(TimedFault::fault)
                .filter(Deletions.class::isInstance)
                .map(Deletions.class::cast)
                .findFirst();
    }

    /** Configures the brokers, which must not have started yet. */
    static Optional<DeletionWorkload> of(SimCluster cluster, SimPlan plan, Optional<Fleet> fleet) {
        Optional<DeletionWorkload> workload = in(plan).map(found -> new DeletionWorkload(cluster, plan, fleet, found));
        workload.ifPresent(DeletionWorkload::configure);
        return workload;
    }

    private void configure() {
        cluster.checks().durability().expectForgetting();
        for (SimHost host : cluster.hosts().values()) {
            host.configure("log.cleaner.delete.retention.ms", deletions.keptMs());
            host.configure("log.cleaner.replica.wait.max.ms", deletions.waitMs());
            host.configure("log.cleaner.compare.interval.ms", 600);
            host.configure("log.cleaner.min.cleanable.ratio", 0.01);
            // Below the lag time, as by default: otherwise a follower that waits for its turn seems to be away.
            host.configure("replica.fetch.backoff.ms", 200);
            if (plan.transactions().isEmpty()) {
                host.configure("transactional.id.expiration.ms", LIFE * TURN.toMillis());
            }
        }
    }

    /** Before any backup of ZooKeeper. */
    void createTopic() {
        SortedMap<String, String> configs = new TreeMap<>();
        configs.put("cleanup.policy", "compact");
        configs.put("segment.bytes", "1024");
        configs.put("min.insync.replicas", Integer.toString(plan.shape().minInsyncReplicas()));
        cluster.createTopic(new TopicSpec(KEYS.topic(), 1, cluster.replicationFactor(), configs));
    }

    /** Has the internal topics created, and stores what a replica is left with that has missed a member's tombstone, and a later version's records. */
    void prepare() {
        TopicPartition offsets = SimCluster.offsetsOf(ORPHANED_GROUP);
        Cancellable search = cluster.world()
                .scheduler()
                .scheduleEvery(
                        TURN,
                        () -> at(KEYS, broker -> {
                            broker.groups().find(ORPHANED_GROUP, response -> {});
                            broker.transactions().coordinator().find(ORPHANED_GROUP, response -> {});
                        }));
        cluster.await(
                "the internal topics have leaders",
                () -> cluster.leader(offsets).isPresent()
                        && cluster.leader(SimCluster.TRANSACTIONS).isPresent(),
                LIMIT);
        search.cancel();
        // With members, the checks of groups require that each record is its coordinator's.
        if (plan.members().isEmpty()) {
            ClassicMember member =
                    new ClassicMember(new GroupRecord.Client("", ""), null, 1_000, 1_000, List.of(), Bytes.EMPTY);
            produce(offsets, RecordCodec.encode(RecordKey.member(ORPHANED_GROUP, "m")), RecordCodec.encode(member));
            produce(SimCluster.offsetsOf(UNREADABLE), RecordCodec.encode(RecordKey.head(UNREADABLE)), laterVersion());
        }
        if (plan.transactions().isEmpty()) {
            produce(cluster.transactionsOf(UNREADABLE), TxnCodec.key(UNREADABLE), laterVersion());
        }
    }

    private static ByteBuffer laterVersion() {
        return ByteBuffer.wrap(new byte[] {0, 99});
    }

    void start() {
        timer = cluster.world().scheduler().scheduleEvery(TURN, this::takeTurn);
    }

    void stop() {
        timer.cancel();
        operator.start();
    }

    private void takeTurn() {
        turn++;
        boolean deletes = turn * TURN.toMillis() <= deletions.untilMs();
        String name = deletes ? "gone-" + turn : "kept";
        put(name);
        commit(name);
        if (plan.transactions().isEmpty()) {
            // An id is deleted when it expires.
            TxnRequest init = new TxnRequest.Init(name + PADDING, TIMEOUT_MS, null);
            at(
                    cluster.transactionsOf(init.transactionalId()),
                    broker -> broker.transactions().coordinator().submit(init, response -> {}));
        }
        if (deletes && turn > LIFE) {
            String old = "gone-" + (turn - LIFE);
            delete(old);
            at(SimCluster.offsetsOf(old), broker -> broker.groups().delete(old, response -> {}));
        }
        checkReplicas();
    }

    void put(String key) {
        produce(KEYS, LogContents.bytes(key), LogContents.bytes(turn + PADDING));
    }

    void delete(String key) {
        produce(KEYS, LogContents.bytes(key), null);
    }

    void commit(String group) {
        SortedMap<TopicPartition, Commit> offsets = new TreeMap<>();
        offsets.put(KEYS, new Commit(turn, -1, PADDING, null));
        at(
                SimCluster.offsetsOf(group),
                broker -> broker.groups()
                        .submit(
                                new CommitOffsets(broker.groups().newToken(), group, Identity.NONE, -1, offsets),
                                response -> {}));
    }

    private void produce(TopicPartition partition, ByteBuffer key, @Nullable ByteBuffer value) {
        RecordBatchBuilder batch = new RecordBatchBuilder(Codec.NONE, 1_024, 1_024);
        batch.tryAppend(cluster.world().clock().wallMs(), key, value, List.of());
        Produce.Part part = new Produce.Part(partition, -1, batch.build(ProducerStamp.NONE));
        at(
                partition,
                broker -> broker.replication()
                        .produces()
                        .produce(new Produce.Request(Acks.ALL, TIMEOUT_MS, List.of(part)), results -> {}));
    }

    /** Does nothing while the partition has no leader. */
    void at(TopicPartition partition, Consumer<BrokerAssembly> request) {
        Optional<SimHost> leader = cluster.leader(partition).map(cluster::machine);
        leader.map(SimHost::threads)
                .ifPresent(threads -> threads.enter(() -> {
                    SimProcess process = leader.orElseThrow().running();
                    if (process.servesClients()) {
                        request.accept(process.broker());
                    }
                }));
    }

    private void checkReplicas() {
        RunChecks checks = cluster.checks();
        for (TopicPartition partition : checks.partitions()) {
            if (checks.durability().isIntact(partition) && !checks.durability().wasRestored()) {
                cluster.brokerIds()
                        .forEach(id -> cluster.partitionOf(id, partition).ifPresent(replica -> check(id, replica)));
            }
        }
    }

    private void check(int brokerId, Partition replica) {
        // At time 0 no deletion is due, so the replica's lock is not taken from outside its process.
        for (Finding finding : replica.compaction().findings(0)) {
            if (finding.kind() == Finding.Kind.REPLICAS_DIFFER) {
                throw new Violation("ReplicasAgree", "I27: broker " + brokerId + " reports: " + finding.text());
            }
        }
        if (replica.compaction().restarts() > 0
                && deletions.waitMs() > plan.lengthMs() + LIMIT.toMillis()
                && !cluster.checks().excuses().useIf(Excuse.RESTARTED_COPY, mayBeBehind(brokerId, replica))) {
            throw new Violation(
                    "DeletionsWait",
                    "I27: broker " + brokerId + " was not waited for, and copied " + replica.partition() + " afresh");
        }
    }

    /** A replica that has lost its end, or is new, may be behind what the others forgot when it had everything. */
    private boolean mayBeBehind(int brokerId, Partition replica) {
        return fleet.filter(machines -> machines.wasLostOrAdded(brokerId, replica.partition()))
                        .isPresent()
                || plan.faults().stream()
                        .map(TimedFault::fault)
                        .anyMatch(fault -> fault instanceof DiskFault.PowerLoss
                                || fault instanceof DiskFault.Wipe
                                || fault instanceof DiskFault.FlipBits
                                || fault instanceof MoveRequest.Reassign
                                || fault instanceof MoveRequest.ReassignAll);
    }

    /** To be called when the cluster is healed and its replicas are in sync; lets time pass. */
    void finish() {
        checkReplicas();
        awaitLoad(SimCluster.offsetsOf(ORPHANED_GROUP));
        awaitLoad(SimCluster.offsetsOf(UNREADABLE));
        awaitLoad(cluster.transactionsOf(UNREADABLE));
        cluster.await("all replicas are at rest", cluster.checks()::isAtRest, LIMIT);
        operator.stop();
    }

    void awaitLoad(TopicPartition partition) {
        // A restore may have taken the topic away, and nobody asks for it any more.
        if (cluster.checks().recorded(partition) != null
                && !cluster.world().runUntil(() -> isLoaded(partition), LIMIT)) {
            throw new Violation("CoordinatorsLoad", "G6: no broker has loaded " + partition);
        }
    }

    private boolean isLoaded(TopicPartition partition) {
        int index = partition.partition();
        return cluster.leader(partition)
                .map(id -> cluster.machine(id).running().broker())
                .filter(broker -> partition.topic().equals(TopicNames.OFFSETS)
                        ? broker.groups().committedState(index).isPresent()
                        : broker.transactions().coordinator() instanceof TxnLoop loop
                                && loop.committedState(index).isPresent())
                .isPresent();
    }

    /** To be called last. The checks of groups, transactions and tiers expect no fault after their own end. */
    void playFinale() {
        if (plan.members().isEmpty()
                && plan.transactions().isEmpty()
                && plan.tiering().isEmpty()) {
            new AbsenceFinale(cluster, this, operator, plan).play(deletions.finale());
        }
    }
}
