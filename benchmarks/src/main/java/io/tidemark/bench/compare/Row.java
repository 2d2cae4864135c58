package io.tidemark.bench.compare;

import static io.tidemark.bench.compare.Metric.BROKER_CPU_MS_PER_SECOND;
import static io.tidemark.bench.compare.Metric.BROKER_CPU_SECONDS_PER_GB;
import static io.tidemark.bench.compare.Metric.BROKER_RSS_MIB;
import static io.tidemark.bench.compare.Metric.BUSIEST_THREAD_PERCENT;
import static io.tidemark.bench.compare.Metric.IN_SYNC_SECONDS;
import static io.tidemark.bench.compare.Metric.MEASURED_MS;
import static io.tidemark.bench.compare.Metric.MEBIBYTES_PER_SECOND;
import static io.tidemark.bench.compare.Metric.P50_MS;
import static io.tidemark.bench.compare.Metric.P99_MS;
import static io.tidemark.bench.compare.Metric.RECORDS_PER_SECOND;
import static io.tidemark.bench.compare.Settings.KAFKA;
import static io.tidemark.bench.compare.Settings.TIDEMARK;
import static io.tidemark.bench.compare.Target.valueAtMost;

import java.util.List;
import java.util.stream.Stream;

/**
 * A row of a table: one figure of one of Tidemark's jobs, and what it must reach.
 *
 * @param key by which it is selected
 * @param reference what the figure is divided by: Kafka's figure of the same job, unless the title says otherwise
 */
record Row(Phase phase, String key, String title, Job job, Metric metric, Target target, Series reference) {
    /** The samples of one job on one system. */
    record Series(String system, Job job) {}

    private static final List<Row> MAIN = List.of(
            of("produce-100b-16k", "produce 100 B, 16 KiB batches", Job.PRODUCE_100B_16K, RECORDS_PER_SECOND)
                    .toReach(2.5),
            of("produce-1k-16k", "produce 1 KiB, 16 KiB batches", Job.PRODUCE_1K_16K, MEBIBYTES_PER_SECOND)
                    .toReach(2.5),
            of("produce-100b-256k", "produce 100 B, 256 KiB batches", Job.PRODUCE_100B_256K, RECORDS_PER_SECOND)
                    .toReach(1.25),
            of("produce-1k-256k", "produce 1 KiB, 256 KiB batches", Job.PRODUCE_1K_256K, MEBIBYTES_PER_SECOND)
                    .toReach(1.25),
            cpu("cpu-100b-16k", "100 B, 16 KiB batches", Job.PRODUCE_100B_16K).toReach(0.35),
            cpu("cpu-1k-16k", "1 KiB, 16 KiB batches", Job.PRODUCE_1K_16K).toReach(0.35),
            cpu("cpu-100b-256k", "100 B, 256 KiB batches", Job.PRODUCE_100B_256K)
                    .toReach(0.7),
            cpu("cpu-1k-256k", "1 KiB, 256 KiB batches", Job.PRODUCE_1K_256K).toReach(0.7),
            of("consume-hot", "consume, active segment", Job.CONSUME_HOT, MEBIBYTES_PER_SECOND)
                    .toReach(1),
            cpu("consume-hot-cpu", "consume, active segment", Job.CONSUME_HOT).toReach(0.8),
            of("latency-p50", "p50 at half load", Job.LATENCY, P50_MS),
            of("latency-p99", "p99 at half load", Job.LATENCY, P99_MS),
            of("peak-rss", "peak RSS of the largest broker", Job.MEMORY, BROKER_RSS_MIB));

    private static final List<Row> STEADY_ONLY = List.of(
            cpu("floor", "1 KiB, 256 KiB batches, against the floor", Job.PRODUCE_1K_256K)
                    .against(Floor.NAME, Job.FLOOR),
            of("consume-sealed", "consume, sealed segments", Job.CONSUME_SEALED, MEBIBYTES_PER_SECOND)
                    .toReach(1),
            cpu("consume-sealed-cpu", "consume, sealed segments", Job.CONSUME_SEALED)
                    .toReach(0.8),
            of("zstd", "produce with zstd", Job.ZSTD, MEBIBYTES_PER_SECOND),
            cpu("zstd-cpu", "zstd", Job.ZSTD),
            of("partitions", "produce, 1,000 partitions, 102 connections", Job.PARTITIONS, MEBIBYTES_PER_SECOND),
            cpu("partitions-cpu", "1,000 partitions", Job.PARTITIONS),
            cpu("partitions-scaling", "1,000 partitions, against our 6", Job.PARTITIONS)
                    .against(TIDEMARK, Job.PRODUCE_1K_16K),
            of(
                    "sparse-cpu",
                    "broker CPU, consumer of 5,000 partitions, 10 written",
                    Job.SPARSE,
                    BROKER_CPU_MS_PER_SECOND),
            of("fan-out-p99", "64 producers, 8 groups: end-to-end p99 at half load", Job.FAN_OUT, P99_MS),
            of("grpc-produce-100b", "our client: produce 100 B", Job.GRPC_100B_16K, RECORDS_PER_SECOND)
                    .against(KAFKA, Job.PRODUCE_100B_16K),
            of("grpc-produce-1k", "our client: produce 1 KiB", Job.GRPC_1K_16K, MEBIBYTES_PER_SECOND)
                    .against(KAFKA, Job.PRODUCE_1K_16K),
            of("grpc-consume", "our client: consume, active segment", Job.GRPC_CONSUME, MEBIBYTES_PER_SECOND)
                    .toReach(1)
                    .against(KAFKA, Job.CONSUME_HOT),
            of("grpc-latency-p50", "our client: p50 at half load", Job.GRPC_LATENCY, P50_MS)
                    .against(KAFKA, Job.LATENCY),
            of("grpc-latency-p99", "our client: p99 at half load", Job.GRPC_LATENCY, P99_MS)
                    .against(KAFKA, Job.LATENCY));

    private static final List<Row> COLD_DISK = List.of(
            of("cold-consume", "consume, alone", Job.CATCH_UP, MEBIBYTES_PER_SECOND)
                    .toReach(1),
            cpu("cold-consume-cpu", "consume, alone", Job.CATCH_UP).toReach(0.8),
            of("cold-beside", "consume, beside producers", Job.CATCH_UP_BESIDE_PRODUCERS, MEBIBYTES_PER_SECOND)
                    .toReach(1),
            cpu("cold-beside-cpu", "consumer and producers", Job.CATCH_UP_BESIDE_PRODUCERS)
                    .toReach(0.8),
            of("cold-beside-p99", "produce p99 beside the consumer", Job.CATCH_UP_BESIDE_PRODUCERS, P99_MS)
                    .toReach(0.5));

    private static final List<Row> TLS = List.of(
            of("tls-16k", "produce 1 KiB, 16 KiB batches", Job.PRODUCE_1K_16K, MEBIBYTES_PER_SECOND)
                    .toReach(2.5),
            cpu("tls-16k-cpu", "1 KiB, 16 KiB batches", Job.PRODUCE_1K_16K).toReach(0.35),
            of("tls-produce", "produce 1 KiB, 256 KiB batches", Job.PRODUCE_1K_256K, MEBIBYTES_PER_SECOND)
                    .toReach(1.25),
            cpu("tls-produce-cpu", "1 KiB, 256 KiB batches", Job.PRODUCE_1K_256K)
                    .toReach(0.7),
            of("tls-consume", "consume, active segment", Job.CONSUME_HOT, MEBIBYTES_PER_SECOND)
                    .toReach(1),
            cpu("tls-consume-cpu", "consume, active segment", Job.CONSUME_HOT).toReach(0.8));

    private static final List<Row> SYNC = List.of(
            of("sync-produce", "produce 1 KiB, 16 KiB batches", Job.PRODUCE_1K_16K, MEBIBYTES_PER_SECOND)
                    .toReach(2),
            cpu("sync-produce-cpu", "1 KiB, 16 KiB batches", Job.PRODUCE_1K_16K).toReach(1));

    private static final Row TIERING = of(
                    "tiering", "produce with tiering, against ours without", Job.TIERED, MEBIBYTES_PER_SECOND)
            .toReach(0.85)
            .against(TIDEMARK, Job.UNTIERED);

    private static final List<Row> RECOVERY = List.of(
            of("recovery-restart", "from its start after a kill until it is in sync", Job.RESTART, IN_SYNC_SECONDS)
                    .toReach(0.5),
            of("recovery-rebuild", "the same with an empty disk", Job.REBUILD, IN_SYNC_SECONDS)
                    .toReach(0.8));

    private static final List<Row> FAILOVER = List.of(
            failover("leader killed, to the next acknowledgement", Job.FAILOVER_LEADER, 1_000),
            failover("leader killed that is also controller", Job.FAILOVER_CONTROLLER, 1_000),
            failover("follower killed, longest produce", Job.FAILOVER_FOLLOWER, 500));

    private static final List<Row> THREADS = List.of(
            threads("produce", Job.THREADS_PRODUCE),
            threads("consume", Job.THREADS_CONSUME),
            threads("produce with mutual TLS", Job.THREADS_TLS),
            threads("transactions", Job.THREADS_TRANSACTIONS));

    static final List<Row> ALL = Stream.of(
                    MAIN.stream().map(row -> row.toReach(1).in(Phase.COLD)),
                    MAIN.stream(),
                    STEADY_ONLY.stream(),
                    COLD_DISK.stream().map(row -> row.in(Phase.COLD_DISK)),
                    TLS.stream().map(row -> row.in(Phase.TLS)),
                    SYNC.stream().map(row -> row.in(Phase.SYNC)),
                    Stream.of(TIERING.in(Phase.TIERING)),
                    RECOVERY.stream().map(row -> row.in(Phase.RECOVERY)),
                    FAILOVER.stream(),
                    THREADS.stream())
            .flatMap(rows -> rows)
            .toList();

    /** A row of the steady phase that must be no worse than the baseline's. */
    private static Row of(String key, String title, Job job, Metric metric) {
        return new Row(Phase.STEADY, key, title, job, metric, Target.baseline(metric), new Series(KAFKA, job));
    }

    private static Row cpu(String key, String title, Job job) {
        return of(key, "broker CPU, " + title, job, BROKER_CPU_SECONDS_PER_GB);
    }

    private static Row threads(String load, Job job) {
        String title = "busiest thread, " + load;
        Series kafka = new Series(KAFKA, job);
        return new Row(Phase.THREADS, job.key(), title, job, BUSIEST_THREAD_PERCENT, valueAtMost(10), kafka);
    }

    private static Row failover(String title, Job job, double ms) {
        return new Row(Phase.FAILOVER, job.key(), title, job, MEASURED_MS, valueAtMost(ms), new Series(KAFKA, job));
    }

    private Row toReach(double ratio) {
        return new Row(phase, key, title, job, metric, Target.ratio(metric, ratio), reference);
    }

    private Row against(String system, Job other) {
        return new Row(phase, key, title, job, metric, target, new Series(system, other));
    }

    private Row in(Phase other) {
        return new Row(other, key, title, job, metric, target, reference);
    }

    static List<String> keys() {
        return ALL.stream().map(Row::key).distinct().toList();
    }

    /**
     * The rows of these phases whose key one of {@code names} is or begins.
     *
     * @throws IllegalArgumentException if a name fits none
     */
    static List<Row> select(List<String> names, List<Phase> phases) {
        for (String name : names) {
            if (ALL.stream().noneMatch(row -> row.isCalled(name))) {
                throw new IllegalArgumentException("there is no row " + name + "; rows: " + String.join(" ", keys()));
            }
        }
        return ALL.stream()
                .filter(row -> phases.contains(row.phase) && names.stream().anyMatch(row::isCalled))
                .toList();
    }

    /** What the rows of a phase need, in the order in which it runs. */
    static List<Job> jobs(List<Row> rows, Phase phase) {
        return rows.stream()
                .filter(row -> row.phase == phase)
                .flatMap(row -> Stream.concat(Stream.of(row.job, row.reference.job), row.job.prerequisites().stream()))
                .distinct()
                .sorted()
                .toList();
    }

    private boolean isCalled(String name) {
        return key.equals(name) || key.startsWith(name + "-");
    }
}
