package io.tidemark.sim.mirror;

import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.coordination.zookeeper.ZkCodec;
import io.tidemark.coordination.zookeeper.ZkNode;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.deletion.DeleteRecords;
import io.tidemark.replication.partition.Partition;
import io.tidemark.sim.ClusterLevers;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.plan.MirrorFault;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.IntStream;

/** A cluster of the shipped brokers as a source. Its history is what its own checks see committed. */
final class ClusterSource implements Source {
    private static final int ID = 550;
    private static final int TRIM_TIMEOUT_MS = 300;

    private final SimCluster cluster;
    private final KafkaNetwork network;
    private final ClusterWrites writes;
    private final boolean isCompacted;
    private final SeededRandomness random;
    private final List<SourceHistory> histories = new ArrayList<>();

    /** By partition, how many of its committed batches the history has. */
    private final SortedMap<Integer, Integer> seen = new TreeMap<>();

    private boolean isOver;

    /** @param network leads to the cluster */
    ClusterSource(SimCluster cluster, KafkaNetwork network, ClusterWrites writes, boolean isCompacted) {
        this.cluster = cluster;
        this.network = network;
        this.writes = writes;
        this.isCompacted = isCompacted;
        this.random = cluster.world().fork("client/" + ID);
        cluster.world().afterEach(this::afterEvent);
    }

    SimCluster cluster() {
        return cluster;
    }

    @Override
    public void create(int partitions, SortedMap<String, String> configs) {
        cluster.startAll(MirrorWorkload.STARTED);
        cluster.createTopic(new TopicSpec(TOPIC, partitions, cluster.brokerIds().size(), configs));
        while (histories.size() < partitions) {
            SourceHistory history = new SourceHistory();
            history.created(topicId());
            histories.add(history);
        }
    }

    /** Its topic was a mirror of these, and has taken over from them. Its replicas must be at rest. */
    void takeOver(List<CopiedLog> logs) {
        for (CopiedLog log : logs) {
            Partition leader = log.leader().orElseThrow();
            List<BatchMark> committed = cluster.checks().durability().committed(log.partition(), 0);
            long start = Math.min(log.history().startOffset(), leader.view().highWatermark());
            log.history().takenOver(topicId(), committed, log::isOwn);
            log.history().trimmed(Math.max(start, leader.tier().logStartOffset()));
            committed.stream().filter(batch -> isCompacted).forEach(log.history()::superseded);
            seen.put(histories.size(), committed.size());
            histories.add(log.history());
        }
    }

    /** Another cluster has taken over, and its history goes on there. */
    void end() {
        isOver = true;
    }

    UUID topicId() {
        return Objects.requireNonNull(cluster.checks().recorded(SimCluster.PARTITION))
                .topicId()
                .toUuid();
    }

    private void afterEvent() {
        for (int number = 0; number < histories.size() && !isOver; number++) {
            SourceHistory history = histories.get(number);
            TopicPartition partition = new TopicPartition(TOPIC, number);
            List<BatchMark> more = cluster.checks().durability().committed(partition, seen.getOrDefault(number, 0));
            seen.merge(number, more.size(), Integer::sum);
            for (BatchMark batch : more) {
                history.committed(batch);
                if (isCompacted) {
                    history.superseded(batch);
                }
            }
            if (cluster.checks().durability().excused() > 0) {
                cluster.currentLeader(partition)
                        .ifPresent(
                                leader -> history.truncated(leader.log().end().offset()));
            }
        }
    }

    @Override
    public KafkaNetwork network() {
        return network;
    }

    @Override
    public Writable writes() {
        return writes;
    }

    @Override
    public String clusterId() {
        ZkNode node = Objects.requireNonNull(
                cluster.zooKeeper().tree().get(ZkPaths.CLUSTER_ID).value());
        return ZkCodec.decodeClusterId(node.data()).orThrow();
    }

    @Override
    public List<SourceHistory> histories() {
        return histories;
    }

    @Override
    public void fence() {
        if (!isFenced()) {
            SortedMap<String, String> set = new TreeMap<>();
            set.put("read.only", "true");
            cluster.ask(token -> new ClusterEvent.TopicConfigsRequested(
                    token, TOPIC, set, new TreeSet<>(), ClusterEvent.Effect.APPLIED));
        }
    }

    @Override
    public void unfence(Runnable done) {
        SortedMap<String, String> set = new TreeMap<>();
        set.put("read.only", "false");
        for (SimHost host : cluster.hosts().values()) {
            Optional.ofNullable(host.threads())
                    .ifPresent(threads -> threads.enter(() -> host.running()
                            .ask(
                                    token -> new ClusterEvent.TopicConfigsRequested(
                                            token, TOPIC, set, new TreeSet<>(), ClusterEvent.Effect.APPLIED),
                                    answer -> {
                                        if (answer instanceof Answer.TopicConfigs) {
                                            done.run();
                                        }
                                    })));
        }
    }

    @Override
    public boolean isFenced() {
        return cluster.hosts().values().stream()
                .map(SimHost::process)
                .filter(Objects::nonNull)
                .map(process -> process.metadata().view().topics().get(TOPIC))
                .allMatch(
                        topic -> topic != null && "true".equals(topic.configs().get("read.only")));
    }

    @Override
    public Runnable strike(MirrorFault.Trouble trouble) {
        int leader = cluster.leader().orElse(1);
        switch (trouble) {
            case CRASH -> {
                cluster.crash(leader);
                return () -> cluster.start(leader);
            }
            case DOWN -> {
                cluster.brokerIds().forEach(cluster::crash);
                return () -> cluster.brokerIds().forEach(cluster::start);
            }
            case STALE -> {
                Runnable reconnect = new ClusterLevers(cluster).cutZooKeeperReplies(leader);
                Runnable unblock =
                        cluster.network().block(leader, kind -> kind == MessageKind.PUSH || kind == MessageKind.FETCH);
                cluster.expireSession(leader);
                return () -> {
                    unblock.run();
                    reconnect.run();
                };
            }
            case LAG -> {
                return cluster.network().block(leader, kind -> kind == MessageKind.FETCH);
            }
            case STALL -> {
                return writes.stall();
            }
            case ELECT -> cluster.transferLeader(random.pick(cluster.brokerIds()));
            case ELECT_UNCLEAN -> {
                cluster.brokerIds().forEach(cluster::powerLoss);
                cluster.brokerIds().forEach(cluster::start);
            }
            case TRIM, TRIM_ALL -> {
                if (isCompacted) { // It refuses to trim such a topic.
                    return () -> {};
                }
                long end = cluster.currentLeader(SimCluster.PARTITION)
                        .map(current -> current.view().highWatermark())
                        .orElse(0L);
                histories
                        .getFirst()
                        .trimmed(trouble == MirrorFault.Trouble.TRIM_ALL ? end : end * random.nextInt(100) / 100);
                hasTrimmed(0);
            }
            default -> {}
        }
        return () -> {};
    }

    /** Whether the leader's log starts where the history does. If not, it is asked to. */
    private boolean hasTrimmed(int number) {
        TopicPartition partition = new TopicPartition(TOPIC, number);
        Partition leader = cluster.currentLeader(partition).orElse(null);
        if (leader == null) {
            return false;
        }
        long offset =
                Math.min(histories.get(number).startOffset(), leader.view().highWatermark());
        if (leader.tier().logStartOffset() >= offset) {
            return true;
        }
        SimHost host = cluster.machine(leader.view().leader());
        Objects.requireNonNull(host.threads()).enter(() -> {
            var _ = host.running()
                    .replication()
                    .deletions()
                    .delete(new DeleteRecords.Request(partition, offset, TRIM_TIMEOUT_MS), result -> {});
        });
        return false;
    }

    /** It repeats the trims that a change of leader has undone. */
    @Override
    public boolean isAtRest() {
        if (!cluster.checks().isAtRest()) {
            return false;
        }
        if (histories.getFirst().hasLost()) {
            cluster.currentLeader(SimCluster.PARTITION)
                    .ifPresent(leader ->
                            histories.getFirst().endsAt(leader.log().end().offset()));
        }
        return IntStream.range(0, histories.size()).allMatch(this::hasTrimmed);
    }
}
