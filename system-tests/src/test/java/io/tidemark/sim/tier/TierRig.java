package io.tidemark.sim.tier;

import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.model.Isolation;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.replication.partition.Partition;
import io.tidemark.server.api.OffsetQuery;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimSettings;
import io.tidemark.sim.SimStore;
import io.tidemark.sim.SimWorld;
import io.tidemark.sim.Trace;
import io.tidemark.sim.client.Racks;
import io.tidemark.sim.plan.ClusterShape;
import io.tidemark.sim.plan.TierPlan;
import io.tidemark.sim.plan.Words;
import io.tidemark.sim.run.SimRun;
import io.tidemark.tiering.format.Manifest;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Three brokers with a tiered topic of two partitions, under all checks. A record is one batch, and its value is {@code r} and a number. */
final class TierRig {
    static final TopicPartition PARTITION = SimCluster.PARTITION;
    static final Duration PATIENCE = Duration.ofSeconds(20);

    /** Three batches to a part, and three parts to a page. */
    private static final TierPlan PLAN = new TierPlan(
            new TierPlan.Sizes(200, 80, 3, 1_000, 64 << 10),
            100,
            new TierPlan.Limit(1, 0),
            TierPlan.Limit.NONE,
            false,
            0,
            TierPlan.Finale.NONE);

    final SimCluster cluster;
    final SimStore store;
    final TierWorkload tiers;
    final TierOperator operator;
    final Probe probe;
    private int written;

    /** @param settings of the topic, as {@code key=value} */
    TierRig(String... settings) {
        this(SafetyRules.ALL, settings);
    }

    TierRig(SafetyRules rules, String... settings) {
        SimWorld world = new SimWorld(1, Trace.lastLines(60));
        ClusterShape shape =
                ClusterShape.read(Words.ofLine("brokers 3 session 1s lag 400ms").get(0));
        SimSettings brokers = SimRun.settings(shape, rules);
        store = TierSetup.store(world, PLAN);
        cluster = new SimCluster(
                world,
                3,
                brokers.withUpkeep(brokers.upkeep().withRetentionCheck(TierSetup.RETENTION_CHECK)),
                Optional.of(store));
        tiers = new TierWorkload(cluster, store, PLAN, Racks.NONE);
        operator = new TierOperator(cluster, tiers.checks(), PARTITION, PLAN, new Counts());
        probe = new Probe(cluster, 600);
        cluster.startAll(PATIENCE);
        SortedMap<String, String> configs = new TreeMap<>();
        configs.put("min.insync.replicas", "1");
        for (String setting : settings) {
            configs.put(setting.substring(0, setting.indexOf('=')), setting.substring(setting.indexOf('=') + 1));
        }
        tiers.topics()
                .create(new TopicSpec(PARTITION.topic(), 0, 0, configs, List.of(List.of(1, 2, 3), List.of(1, 2, 3))));
        awaitTiered(0);
    }

    /** The values of the records with those numbers. */
    static List<String> values(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(number -> "r" + (100 + number))
                .toList();
    }

    /** Writes records 10 ms apart, each after the one before is committed. */
    void write(int count) {
        values(written, written + count).forEach(this::write);
        written += count;
    }

    void write(String value) {
        await("a leader", () -> cluster.leader().isPresent());
        long end = leader().log().end().offset();
        cluster.produce(cluster.leader().orElseThrow(), value);
        await(value + " is committed", () -> leader().view().highWatermark() > end);
        cluster.run(Duration.ofMillis(10));
    }

    /** Until the leader has confirmed a manifest that ends there. */
    void awaitTiered(long end) {
        await(
                "the tier ends at " + end,
                () -> cluster.leader()
                        .flatMap(cluster::partitionOf)
                        .flatMap(leader -> leader.tier().range())
                        .filter(range -> range.endOffset() == end)
                        .isPresent());
    }

    /** Until no replica that runs has a record below the offset. */
    void awaitEvicted(long offset) {
        await(
                "all have evicted up to " + offset,
                () -> cluster.brokerIds().stream()
                        .flatMap(id -> cluster.partitionOf(id).stream())
                        .allMatch(replica -> replica.log().startOffset() >= offset));
    }

    void awaitLeader(int brokerId) {
        await("broker " + brokerId + " leads", () -> cluster.leader().equals(Optional.of(brokerId)));
    }

    void await(String what, BooleanSupplier condition) {
        cluster.await(what, condition, PATIENCE);
    }

    /** For all brokers. */
    Runnable fail(SimStore.Outage outage) {
        return store.fail(outage, OptionalInt.empty());
    }

    Partition leader() {
        return cluster.partitionOf(cluster.leader().orElseThrow()).orElseThrow();
    }

    StoredTier stored() {
        return tiers.checks().log(PARTITION).orElseThrow().stored();
    }

    Manifest head() {
        return Objects.requireNonNull(stored().head());
    }

    /** The keys of the first partition's parts and pages. */
    List<String> data() {
        return store.bucket().keys(stored().keys().dataPrefix());
    }

    /** The values from the log start to the high watermark. */
    List<String> readAll() {
        FullRead read =
                new FullRead(probe, PARTITION, tiers.checks().log(PARTITION).map(ReadChecks::new));
        await("all is read", read::isDone);
        return read.batches().stream()
                .flatMap(batch -> batch.records().stream())
                .map(record -> String.valueOf(record.value()))
                .toList();
    }

    /** One fetch of one batch at the leader. */
    Probe.Fetched fetch(TopicPartition partition, long offset, Isolation isolation) {
        return this.<Probe.Fetched>call(done -> probe.fetch(
                        probe.leader(partition), new Probe.Fetch(partition, offset, 1, isolation, ""), done))
                .orElseThrow();
    }

    /** Empty if the leader refuses. */
    Optional<Long> lookUp(OffsetQuery query) {
        return this.<OffsetLookup.Found>call(done -> probe.lookUp(query, done)).map(OffsetLookup.Found::offset);
    }

    /** Lets time pass until the call has its result. */
    <T> Optional<T> call(Consumer<Consumer<@Nullable T>> request) {
        List<Optional<T>> results = new ArrayList<>();
        request.accept(result -> results.add(Optional.ofNullable(result)));
        await("a response", () -> !results.isEmpty());
        return results.get(0);
    }
}
