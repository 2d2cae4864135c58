package io.tidemark.bench.compare;

import io.tidemark.bench.probe.Address;
import io.tidemark.bench.probe.Consume;
import io.tidemark.bench.probe.EndToEnd;
import io.tidemark.bench.probe.Kill;
import io.tidemark.bench.probe.Produce;
import io.tidemark.bench.probe.Window;
import java.io.IOException;
import java.util.Collection;
import java.util.EnumMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.OptionalDouble;
import java.util.Set;
import java.util.TreeMap;

/** Runs jobs on one running cluster. A topic that is written in a window is deleted afterwards, except those of many partitions. */
final class JobRunner {
    /** Each connects to all three brokers. */
    private static final int MANY_PRODUCERS = 34;

    /** A consumer reads this share of a partition. The rest is longer than a sealed segment, and than a prefetch. */
    private static final double READ_SHARE = 0.8;

    private static final String MANY_TOPIC = "many";
    private static final String FAN_OUT_TOPIC = "fan-out";
    private static final String SPARSE_TOPIC = "sparse";

    /** Each has a partition of its own. */
    private static final int FAN_OUT_PRODUCERS = 64;

    private static final int FAN_OUT_GROUPS = 8;
    private static final int SPARSE_WRITTEN_PARTITIONS = 10;

    /** So few that each record is a produce and a fetch of its own, in both systems. */
    private static final int SPARSE_PER_SECOND = 100;

    private static final int FOLLOWER_WATCH_SECONDS = 8;

    private final Contender contender;
    private final Client client;
    private final Tool tool;
    private final Instruments instruments;
    private final ClusterAdmin admin;
    private final CatchUpRunner catchUp;
    private final RecoveryRunner recovery;
    private final Set<String> keptTopics = new HashSet<>();
    private final Map<Integer, Long> sparedUntilMs = new TreeMap<>();
    private final Map<Job, Double> rates = new EnumMap<>(Job.class);
    private final long startedNs;
    private int topics;

    /**
     * One run of a job.
     *
     * @param perSecond of a job at half load
     * @param counts false while warming up: then nothing is profiled, and nobody waits for a quiet machine
     */
    record Run(Sample.Id id, Workload workload, int perSecond, boolean counts) {
        Job job() {
            return id.job();
        }
    }

    /** @param producers a second client, for a load beside the measured one */
    JobRunner(Contender contender, Client client, Client producers, Tool tool, Instruments instruments) {
        this.contender = contender;
        this.client = client;
        this.tool = tool;
        this.instruments = instruments;
        this.admin = new ClusterAdmin(contender.address(false), instruments.clock());
        this.catchUp = new CatchUpRunner(contender, client, producers, tool, instruments, admin);
        this.recovery = new RecoveryRunner(contender, client, tool, instruments);
        this.startedNs = instruments.clock().monotonicNs();
    }

    Contender contender() {
        return contender;
    }

    /** Records per second in the latest run of the job; 0 before the first. */
    double rate(Job job) {
        return rates.getOrDefault(job, 0.0);
    }

    CpuMeter meter() throws IOException {
        return instruments.meter(contender.pids(), client.pid());
    }

    /** @throws JobFailure if it gives no sample */
    Sample run(Run run) throws IOException, InterruptedException {
        return switch (run.job()) {
            case CONSUME_HOT, GRPC_CONSUME -> consume(run, "hot", Map.of());
            case CONSUME_SEALED ->
                consume(
                        run,
                        "sealed",
                        Map.of("segment.bytes", "" + run.workload().sealedSegmentBytes()));
            case CATCH_UP, CATCH_UP_BESIDE_PRODUCERS -> catchUp.run(run);
            case UNTIERED, TIERED -> new TieringRunner(admin, load -> measure(run, "produce", load)).run(run.job());
            case RESTART, REBUILD -> recovery.run(run);
            case PARTITIONS -> produceToMany(run);
            case FAN_OUT_FULL, FAN_OUT -> fanOut(run);
            case SPARSE -> sparse(run);
            case THREADS_CONSUME, THREADS_PRODUCE, THREADS_TRANSACTIONS, THREADS_TLS ->
                new ThreadsRunner(contender, client, tool, instruments, admin).run(run.id(), run.workload());
            case MEMORY -> memory(run);
            case FAILOVER_LEADER -> failover(run, "LEADER");
            case FAILOVER_CONTROLLER -> failover(run, "LEADER_AND_CONTROLLER");
            case FAILOVER_FOLLOWER -> failover(run, "FOLLOWER");
            default -> produce(run);
        };
    }

    /** Deletes the topics of many partitions, so that the next job does not pay for their replication. */
    void deleteLargeTopics() throws IOException, InterruptedException {
        for (String topic : List.of(FAN_OUT_TOPIC, MANY_TOPIC, SPARSE_TOPIC)) {
            if (keptTopics.remove(topic)) {
                delete(topic);
            }
        }
    }

    /** 0 for full speed. */
    private static int perSecond(Run run) {
        if (run.job().isAtHalfLoad() && run.perSecond() == 0) {
            throw new JobFailure(
                    "half load is unknown, because " + run.job().fullLoad().key() + " failed");
        }
        return run.job().isAtHalfLoad() ? run.perSecond() : 0;
    }

    private Sample produce(Run run) throws IOException, InterruptedException {
        int perSecond = perSecond(run);
        String topic = newTopic(Workload.PARTITIONS);
        try {
            return measure(run, "produce", new Produce(topic, 0, 1, run.job().shape(), perSecond, Long.MAX_VALUE));
        } finally {
            delete(topic);
        }
    }

    private Sample produceToMany(Run run) throws IOException, InterruptedException {
        int partitions = run.workload().manyPartitions();
        Produce load =
                new Produce(MANY_TOPIC, partitions, MANY_PRODUCERS, run.job().shape(), 0, Long.MAX_VALUE);
        if (keptTopics.add(load.topic())) {
            admin.create(load.topic(), partitions, Map.of());
            // The first batch of a partition costs more, and the warm-up had no such load.
            measure(new Run(run.id(), run.workload(), 0, false), "produce", load);
        }
        return measure(run, "produce", load);
    }

    private Sample fanOut(Run run) throws IOException, InterruptedException {
        Produce.Shape shape = run.job().shape();
        int partitions = FAN_OUT_PRODUCERS;
        var load = new EndToEnd.Load(
                FAN_OUT_TOPIC,
                partitions,
                partitions,
                shape.recordsPerBatch(),
                FAN_OUT_PRODUCERS,
                FAN_OUT_GROUPS,
                shape,
                perSecond(run));
        if (keptTopics.add(load.topic())) {
            admin.create(load.topic(), partitions, Map.of());
        }
        return measure(run, "end-to-end", load);
    }

    /** With one replica, so that the figure is of the consumer's fetches and not of the followers'. */
    private Sample sparse(Run run) throws IOException, InterruptedException {
        int partitions = run.workload().sparsePartitions();
        var load = new EndToEnd.Load(
                SPARSE_TOPIC,
                partitions,
                SPARSE_WRITTEN_PARTITIONS,
                1,
                1,
                0,
                run.job().shape(),
                SPARSE_PER_SECOND);
        if (keptTopics.add(load.topic())) {
            admin.create(load.topic(), partitions, 1, Map.of("min.insync.replicas", "1"));
            measure(new Run(run.id(), run.workload().forFirstRun(), 0, false), "end-to-end", load);
        }
        return measure(run, "end-to-end", load);
    }

    private Sample consume(Run run, String topic, Map<String, String> configs)
            throws IOException, InterruptedException {
        Produce.Shape shape = run.job().shape();
        long stored = run.workload().storedRecords();
        if (!keptTopics.contains(topic)) {
            admin.create(topic, Workload.PARTITIONS, configs);
            client.fill(contender.address(false), topic, Workload.PARTITIONS, shape, stored);
            keptTopics.add(topic);
        }
        long rewindAt = (long) (stored * READ_SHARE);
        return measure(run, "consume", new Consume(topic, Workload.PARTITIONS, shape.recordBytes(), rewindAt));
    }

    private Sample measure(Run run, String command, Object load) throws IOException, InterruptedException {
        long profiled = contender.brokerPids().values().iterator().next();
        if (run.counts()) {
            tool.sync(contender.logDirectories().getFirst());
        }
        // Waiting would let cold brokers finish compiling.
        if (run.counts() && run.id().phase() != Phase.COLD) {
            instruments.awaitQuiet(contender.pids(), client.pid());
        }
        client.call(command, contender.address(run.job().usesGrpc()), load);
        instruments.sleep(run.workload().settle());
        if (run.counts()) {
            instruments.profiler().start(profiled);
        }
        client.call("begin");
        CpuMeter meter = meter();
        instruments.sleep(run.workload().window());
        client.call("end");
        Usage usage = meter.usage();
        double ageSeconds = instruments.secondsSince(startedNs);
        if (run.counts()) {
            instruments.profiler().stop(profiled, run.id().key());
        }
        Window.Result result = client.result();
        if (result.records() == 0 && run.counts()) {
            throw new JobFailure("no record was acknowledged or received within the window");
        }
        rates.put(run.job(), result.records() / result.seconds());
        Map<Metric, Double> values = Metric.of(run.job(), result, usage);
        values.put(Metric.AGE_SECONDS, ageSeconds);
        return new Sample(run.id(), values, usage);
    }

    private Sample failover(Run run, String kind) throws IOException, InterruptedException {
        // Each broker leads one partition.
        String topic = newTopic(Workload.REPLICAS);
        Kill kill =
                new Kill(topic, kind, Workload.REPLICAS, FOLLOWER_WATCH_SECONDS, contender.brokerPids(), sparedUntilMs);
        Address address = contender.address(!contender.name().equals(Settings.KAFKA));
        Kill.Result result;
        Usage usage;
        try {
            instruments.awaitQuiet(contender.pids(), client.pid());
            CpuMeter meter = meter();
            result = client.call(Kill.Result.class, meter::sample, "kill", address, kill);
            usage = meter.usage();
        } finally {
            restartTheDead();
            delete(topic);
        }
        spare(result.victim(), result.killedAtMs());
        if (result.measuredMs() < 0) {
            throw new JobFailure("nothing was acknowledged after the kill: " + result);
        }
        return new Sample(
                run.id(),
                Map.of(Metric.MEASURED_MS, result.measuredMs(), Metric.FAILED_TRIES, (double) result.failedTries()),
                usage);
    }

    private void spare(int broker, long killedAtMs) {
        sparedUntilMs.put(broker, killedAtMs + contender.betweenDeaths().toMillis());
    }

    private void restartTheDead() throws IOException, InterruptedException {
        for (Map.Entry<Integer, Long> broker : new TreeMap<>(contender.brokerPids()).entrySet()) {
            if (instruments.proc().commandLine(broker.getValue()).isEmpty()) {
                // For a probe that failed, and cannot say when it killed.
                spare(broker.getKey(), instruments.clock().wallMs());
                contender.restart(broker.getKey());
            }
        }
    }

    private Sample memory(Run run) {
        Map<Metric, Double> values = new EnumMap<>(Metric.class);
        values.put(
                Metric.BROKER_RSS_MIB,
                peakRssMib(contender.brokerPids().values()).orElseThrow(() -> new JobFailure("no broker is running")));
        peakRssMib(contender.coordinationPids())
                .ifPresent(mebibytes -> values.put(Metric.COORDINATION_RSS_MIB, mebibytes));
        return new Sample(run.id(), values, Usage.NONE);
    }

    private OptionalDouble peakRssMib(Collection<Long> pids) {
        return pids.stream()
                .map(instruments.proc()::peakRssMib)
                .filter(OptionalDouble::isPresent)
                .mapToDouble(OptionalDouble::getAsDouble)
                .max();
    }

    private String newTopic(int partitions) throws IOException, InterruptedException {
        String topic = "load" + ++topics;
        admin.create(topic, partitions, Map.of());
        return topic;
    }

    /** A topic that stays only costs space: the figure that was measured on it counts. */
    private void delete(String topic) throws IOException, InterruptedException {
        tool.requireOpen();
        try {
            admin.delete(topic, contender.logDirectories());
        } catch (JobFailure failure) {
            System.err.println("compare: " + failure.getMessage());
        }
    }
}
