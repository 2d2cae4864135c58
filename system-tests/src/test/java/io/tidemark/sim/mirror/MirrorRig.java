package io.tidemark.sim.mirror;

import io.tidemark.mirror.MirrorSettings;
import io.tidemark.model.Acks;
import io.tidemark.model.Isolation;
import io.tidemark.model.MirrorState;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.ProducerStamp;
import io.tidemark.replication.partition.Partition;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimLinks;
import io.tidemark.sim.SimSettings;
import io.tidemark.sim.SimUpkeep;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.Trace;
import io.tidemark.sim.check.RecordMark;
import io.tidemark.sim.mirror.kafka.KafkaModel;
import io.tidemark.sim.plan.ClusterShape;
import io.tidemark.sim.plan.MirrorFault;
import io.tidemark.sim.plan.MirrorPlan;
import io.tidemark.sim.plan.MirrorPlan.Origin;
import io.tidemark.sim.plan.Words;
import io.tidemark.sim.run.SimRun;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Three brokers that mirror one partition of a model of Kafka, under all checks. Nobody repairs a mirror that stops. */
final class MirrorRig {
    static final TopicPartition PARTITION = SimCluster.PARTITION;
    private static final Duration PATIENCE = Duration.ofSeconds(20);
    private static final int RETENTION_MS = 500;

    final SimCluster cluster;
    final KafkaModel source;
    final Link link;
    final LinkOperator operator;
    final Counts counts;
    final KafkaNetwork clients;
    final ClusterWrites writes;
    private final SortedMap<String, String> configs = new TreeMap<>();
    private int readers;
    private int written;

    /** @param settings of the topic, as {@code key=value} */
    MirrorRig(Origin origin, int firstEpoch, String... settings) {
        this(SafetyRules.ALL, origin, firstEpoch, settings);
    }

    MirrorRig(SafetyRules rules, Origin origin, int firstEpoch, String... settings) {
        this(1, rules, origin, firstEpoch, settings);
    }

    MirrorRig(long seed, SafetyRules rules, Origin origin, int firstEpoch, String... settings) {
        configs.put("min.insync.replicas", "2");
        configs.put("segment.bytes", "1024");
        for (String setting : settings) {
            configs.put(setting.substring(0, setting.indexOf('=')), setting.substring(setting.indexOf('=') + 1));
        }
        boolean isCompacted = configs.containsValue("compact");
        SimWorld world = new SimWorld(seed, Trace.lastLines(60));
        ClusterShape shape =
                ClusterShape.read(Words.ofLine("brokers 3 session 1s lag 2s").get(0));
        SimSettings brokers = SimRun.settings(shape, rules);
        SimUpkeep upkeep = brokers.upkeep().withRetentionCheck(Duration.ofMillis(100));
        boolean cleans = configs.containsKey("min.cleanable.dirty.ratio");
        cluster = new SimCluster(
                world, 3, brokers.withUpkeep(cleans ? upkeep.withCleanerBackoff(Duration.ofMillis(200)) : upkeep));
        counts = new Counts(cluster.checks().excuses());
        source = new KafkaModel(world.part("source"), new MirrorPlan(origin, firstEpoch, 0, 1, 1, RETENTION_MS, false));
        clients = ClusterPeer.networkTo(cluster, world.part("clients"));
        writes = new ClusterWrites(cluster, isCompacted, counts);
        link = new Link(cluster, source, clients, isCompacted, counts, new ClientHistory());
        if (configs.containsKey("delete.retention.ms")) {
            link.expireTombstones();
        }
        operator = new LinkOperator(link, false);
        cluster.useLinks(new SimLinks(
                source.network()::sourcesOf, new MirrorSettings(1, 1 << 20, 1 << 20, MirrorWorkload.TIMES)));
        if (isCompacted) {
            cluster.expectCompacted(Source.TOPIC);
        }
        cluster.startAll(PATIENCE);
        source.create(1, configs);
    }

    /** Of Kafka 4, with a link. */
    static MirrorRig linked(String... settings) {
        MirrorRig rig = new MirrorRig(Origin.KAFKA_4, 0, settings);
        rig.createLink();
        return rig;
    }

    /** The values of the records with those numbers. */
    static List<String> values(int from, int to) {
        return IntStream.range(from, to).mapToObj(number -> "r" + number).toList();
    }

    /** @param groups those whose offsets it copies */
    void createLink(String... groups) {
        operator.start(configs, List.of(groups));
        await(
                "the mirror has a leader",
                () -> !link.logs().isEmpty() && cluster.leader().isPresent());
    }

    /** Writes batches of one record with a key of its own to the source, and lets it commit them. */
    void write(int count) {
        for (String value : values(written, written + count)) {
            ProducedBatch batch = batch(ProducedBatch.Kind.PLAIN, ProducerStamp.NONE, value, value);
            awaitCommit(() -> link.clientHistory().newWriter(0, Acks.LEADER).produce(source, batch, outcome -> {}));
        }
        written += count;
    }

    void write(ProducedBatch batch) {
        awaitCommit(() -> source.produce(0, batch, Acks.LEADER, reply -> {}));
    }

    private void awaitCommit(Runnable write) {
        long end = history().endOffset();
        write.run();
        await("the source commits", () -> history().endOffset() > end);
    }

    ProducedBatch batch(ProducedBatch.Kind kind, ProducerStamp stamp, String key, @Nullable String value) {
        return ProducedBatch.of(kind, stamp, cluster.world().clock().wallMs(), List.of(new RecordMark(0, key, value)));
    }

    /** One attempt. */
    Writable.Outcome writeHere(ProducedBatch batch) {
        return this.<Writable.Reply>call(done -> writes.produce(0, batch, Acks.ALL, done))
                .outcome();
    }

    long newProducerId() {
        return this.<OptionalLong>call(writes::newProducerId).orElseThrow();
    }

    /** Returns the task that resumes the link. */
    Runnable pause() {
        Runnable resume = operator.act(MirrorFault.Action.PAUSE);
        cluster.run(MirrorWorkload.QUIET);
        return resume;
    }

    void switchBy(MirrorFault.Action action) {
        var unused = operator.act(action);
        await("the topic is switched", link::wasSwitched);
        settle();
    }

    /** Until the mirror has caught up or is stopped. */
    void settle() {
        cluster.run(MirrorWorkload.QUIET);
        MirrorRule.M8.await(cluster, () -> link.unsettled().or(operator::unfinished));
    }

    /** Until the mirror is stopped; returns the reason. */
    String awaitStop() {
        await("the mirror stops", () -> log().state().mode() == MirrorState.Mode.STOPPED);
        settle();
        return log().state().reason();
    }

    void moveLeader() {
        int next = 1 + cluster.leader().orElseThrow() % 3;
        cluster.transferLeader(next);
        await("broker " + next + " leads", () -> cluster.leader().equals(Optional.of(next)));
    }

    CopiedLog log() {
        return link.logs().get(0);
    }

    SourceHistory history() {
        return source.histories().get(0);
    }

    Partition leader() {
        return log().leader().orElseThrow();
    }

    /** With read_committed, from the log start. */
    List<String> readAll() {
        return readFrom(-1, -1);
    }

    /** As a consumer with that committed offset and epoch. */
    List<String> readFrom(long offset, int epoch) {
        EpochReader reader = startReader(offset, epoch);
        await("all is read", () -> reader.position() >= leader().view().highWatermark());
        reader.stop();
        return reader.read().stream()
                .map(record -> String.valueOf(record.value()))
                .toList();
    }

    EpochReader startReader(long offset, int epoch) {
        int id = 600 + readers++;
        EpochReader reader = new EpochReader(
                new ProcessThreads(cluster.world(), id, "client/" + id),
                clients,
                log(),
                Isolation.READ_COMMITTED,
                counts);
        reader.seek(offset, epoch);
        reader.start();
        return reader;
    }

    void await(String what, BooleanSupplier condition) {
        cluster.await(what, condition, PATIENCE);
    }

    private <T> T call(Consumer<Consumer<T>> request) {
        List<T> results = new ArrayList<>();
        request.accept(results::add);
        await("a response", () -> !results.isEmpty());
        return results.get(0);
    }
}
