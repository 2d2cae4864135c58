package io.tidemark.bench.compare;

import io.tidemark.bench.compare.JobRunner.Run;
import io.tidemark.bench.probe.Consume;
import io.tidemark.bench.probe.Produce;
import io.tidemark.bench.probe.Window;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** Runs the jobs of {@link Phase#COLD_DISK} on one running cluster: a new consumer reads a backlog that is not in the page cache. */
final class CatchUpRunner {
    private static final String BACKLOG = "backlog";
    private static final String TAIL = "tail";
    private static final int SEGMENTS = 10;
    private static final int PRODUCERS = 3;

    /** Of all producers together; far below what either system can take. */
    private static final int PER_SECOND = 5_000;

    /** The window ends early at this share of the backlog, before fetches begin to wait for new records. */
    private static final double READ_SHARE = 0.9;

    private static final int LEAST_DISK_READ_PERCENT = 95;

    private final Contender contender;
    private final Client consumer;
    private final Client producers;
    private final Tool tool;
    private final Instruments instruments;
    private final ClusterAdmin admin;
    private boolean isFilled;

    /** @param producers a process of their own, so that the consumer's garbage is no part of their latency */
    CatchUpRunner(
            Contender contender,
            Client consumer,
            Client producers,
            Tool tool,
            Instruments instruments,
            ClusterAdmin admin) {
        this.contender = contender;
        this.consumer = consumer;
        this.producers = producers;
        this.tool = tool;
        this.instruments = instruments;
        this.admin = admin;
    }

    /** @throws JobFailure if it gives no sample, or the brokers did not read the disk */
    Sample run(Run run) throws IOException, InterruptedException {
        if (!isFilled) {
            fill(run);
            isFilled = true;
        }
        evict();
        if (run.counts()) {
            instruments.awaitQuiet(contender.pids(), consumer.pid());
        }
        return run.job() == Job.CATCH_UP ? catchUp(run, List.of(consumer)) : besideProducers(run);
    }

    /** The backlog has one replica, because only its leaders are read. */
    private void fill(Run run) throws IOException, InterruptedException {
        long records = run.workload().backlogRecords();
        long segmentBytes = records * run.job().shape().recordBytes() / SEGMENTS;
        admin.create(TAIL, Workload.PARTITIONS, Map.of());
        admin.create(
                BACKLOG,
                Workload.PARTITIONS,
                1,
                Map.of("min.insync.replicas", "1", "segment.bytes", Long.toString(segmentBytes)));
        consumer.fill(
                contender.address(false),
                BACKLOG,
                Workload.PARTITIONS,
                run.job().shape(),
                records);
    }

    /** Drops the backlog's segments from the page cache, and nothing else. Java has no posix_fadvise, and dirty pages would stay. */
    private void evict() throws IOException, InterruptedException {
        tool.sync(contender.logDirectories().getFirst());
        List<String> command = new ArrayList<>(List.of("find"));
        for (Path directory : contender.logDirectories()) {
            try (DirectoryStream<Path> logs = Files.newDirectoryStream(directory, BACKLOG + "-*")) {
                logs.forEach(log -> command.add(log.toString()));
            }
        }
        if (command.size() != 1 + Workload.PARTITIONS) {
            throw new JobFailure("the backlog's logs are not in " + contender.logDirectories());
        }
        command.addAll(
                List.of("-name", "*.log", "-exec", "dd", "if={}", "iflag=nocache", "count=0", "status=none", ";"));
        tool.run("evict", command, Duration.ofMinutes(2));
    }

    private Sample besideProducers(Run run) throws IOException, InterruptedException {
        Produce load =
                new Produce(TAIL, Workload.PARTITIONS, PRODUCERS, Job.FULL_LOAD.shape(), PER_SECOND, Long.MAX_VALUE);
        producers.call("produce", contender.address(false), load);
        Sample sample;
        Window.Result produced;
        try {
            instruments.sleep(run.workload().settle());
            sample = catchUp(run, List.of(producers, consumer));
        } finally {
            producers.call("end");
            produced = producers.result();
        }
        Map<Metric, Double> values = new EnumMap<>(sample.values());
        values.putAll(Metric.latencies(produced));
        values.put(Metric.PRODUCED_PER_SECOND, produced.records() / produced.seconds());
        return new Sample(run.id(), values, sample.usage());
    }

    /** The window begins with the consumer's first record. */
    private Sample catchUp(Run run, List<Client> clients) throws IOException, InterruptedException {
        int recordBytes = run.job().shape().recordBytes();
        long profiled = contender.brokerPids().values().iterator().next();
        if (run.counts()) {
            instruments.profiler().start(profiled);
        }
        long readBefore = diskReadBytes();
        consumer.call(
                "consume",
                contender.address(false),
                new Consume(BACKLOG, Workload.PARTITIONS, recordBytes, Long.MAX_VALUE));
        Usage usage = window(run.workload(), clients);
        long readBytes = diskReadBytes() - readBefore;
        if (run.counts()) {
            instruments.profiler().stop(profiled, run.id().key());
        }
        Window.Result result = consumer.result();
        Map<Metric, Double> values = Metric.of(run.job(), result, usage);
        if (run.counts()) {
            values.put(Metric.DISK_READ_PERCENT, diskReadPercent(readBytes, result.records() * recordBytes));
        }
        return new Sample(run.id(), values, usage);
    }

    private Usage window(Workload workload, List<Client> clients) throws IOException, InterruptedException {
        CpuMeter beside = instruments.meter(List.of(), producers.pid());
        for (Client client : clients) {
            client.call("begin");
        }
        CpuMeter meter = instruments.meter(contender.pids(), consumer.pid());
        long records = (long) (READ_SHARE * workload.backlogRecords() * Workload.PARTITIONS);
        consumer.call("await", records, workload.window().toMillis());
        for (Client client : clients) {
            client.call("end");
        }
        return meter.usage()
                .withClient(
                        beside.usage().clientSeconds(), instruments.machine().cores());
    }

    /** @throws JobFailure unless what was consumed came from the disk */
    static double diskReadPercent(long readBytes, long consumedBytes) {
        if (consumedBytes == 0) {
            throw new JobFailure("no record was received within the window");
        }
        double percent = 100.0 * readBytes / consumedBytes;
        if (percent < LEAST_DISK_READ_PERCENT) {
            throw new JobFailure("the backlog was not cold: the brokers read " + readBytes + " bytes from the disk for "
                    + consumedBytes + " that were consumed; --dir must be on a disk");
        }
        return percent;
    }

    private long diskReadBytes() throws IOException {
        long bytes = 0;
        for (long pid : contender.brokerPids().values()) {
            bytes += instruments.proc().diskReadBytes(pid);
        }
        return bytes;
    }
}
