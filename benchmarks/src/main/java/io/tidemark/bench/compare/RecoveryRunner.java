package io.tidemark.bench.compare;

import io.tidemark.bench.compare.JobRunner.Run;
import io.tidemark.bench.probe.Address;
import io.tidemark.bench.probe.Produce;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** Runs the jobs of {@link Phase#RECOVERY} on one running cluster. A job that fails may leave the cluster without its third broker. */
final class RecoveryRunner {
    private static final int VICTIM = 3;
    private static final int SURVIVOR = 1;
    private static final int SMALL_TOPICS = 20;
    private static final String LARGE_TOPIC = "large";

    /** The large topic has so many times the records of one that is consumed. */
    private static final int LARGE_FACTOR = 3;

    private final Contender contender;
    private final Client client;
    private final Tool tool;
    private final Instruments instruments;
    private final Address survivors;
    private final ClusterAdmin admin;
    private final List<String> topics = new ArrayList<>();

    RecoveryRunner(Contender contender, Client client, Tool tool, Instruments instruments) {
        this.contender = contender;
        this.client = client;
        this.tool = tool;
        this.instruments = instruments;
        this.survivors = contender.address(false).without(VICTIM);
        this.admin = new ClusterAdmin(survivors, instruments.clock());
    }

    /** @throws JobFailure if it gives no sample */
    Sample run(Run run) throws IOException, InterruptedException {
        prepare(run);
        long killedNs = instruments.clock().monotonicNs();
        contender.killBroker(VICTIM);
        if (run.job() == Job.REBUILD) {
            contender.wipe(VICTIM);
        }
        admin.awaitInSync(topics, VICTIM, false);
        double outSeconds = instruments.secondsSince(killedNs);
        if (run.job() == Job.RESTART) {
            // It also makes the unflushed end of each log at the next kill.
            writeToEachPartition(run);
        }
        tool.sync(contender.logDirectories().getFirst());
        instruments.awaitQuiet(contender.pids(), client.pid());
        return measure(run.id(), outSeconds);
    }

    private void prepare(Run run) throws IOException, InterruptedException {
        if (topics.isEmpty()) {
            for (int i = 0; i < SMALL_TOPICS; i++) {
                topics.add("small" + i);
            }
            writeToEachPartition(run);
        }
        if (run.job() == Job.REBUILD && !topics.contains(LARGE_TOPIC)) {
            // First, because it is the cheapest to ask for.
            topics.add(0, LARGE_TOPIC);
            admin.create(LARGE_TOPIC, Workload.PARTITIONS, Map.of());
            long records = (long) LARGE_FACTOR * run.workload().storedRecords();
            client.fill(survivors, LARGE_TOPIC, Workload.PARTITIONS, Job.PRODUCE_1K_256K.shape(), records);
        }
        admin.awaitInSync(topics, VICTIM, true);
    }

    /** One batch each. */
    private void writeToEachPartition(Run run) throws IOException, InterruptedException {
        int partitions = run.workload().recoveryPartitions() / SMALL_TOPICS;
        Produce.Shape shape = run.job().shape();
        for (String topic : topics) {
            // For a topic that exists, this waits for its new leaders.
            admin.create(topic, partitions, Map.of());
            client.fill(survivors, topic, partitions, shape, shape.recordsPerBatch());
        }
    }

    private Sample measure(Sample.Id id, double outSeconds) throws IOException, InterruptedException {
        Profiler profiler = instruments.profiler();
        profiler.start(pid(SURVIVOR));
        tool.requireOpen();
        long startNs = instruments.clock().monotonicNs();
        contender.launch(VICTIM, profiler.startFlags());
        // This process is the client: it asks for the in-sync sets.
        CpuMeter meter =
                instruments.meter(contender.pids(), ProcessHandle.current().pid());
        admin.awaitInSync(topics, VICTIM, true);
        double seconds = instruments.secondsSince(startNs);
        Usage usage = meter.usage();
        profiler.stop(pid(VICTIM), id.key() + "-restarted");
        profiler.stop(pid(SURVIVOR), id.key());
        return new Sample(
                id,
                Map.of(
                        Metric.IN_SYNC_SECONDS,
                        seconds,
                        Metric.OUT_OF_SYNC_SECONDS,
                        outSeconds,
                        Metric.BROKER_CPU_SECONDS,
                        usage.cluster().total()),
                usage);
    }

    private long pid(int broker) {
        return Objects.requireNonNull(contender.brokerPids().get(broker));
    }
}
