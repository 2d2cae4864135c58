package io.tidemark.bench.flood;

import io.tidemark.bench.compare.Brokers;
import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.common.TopicPartitionInfo;

/** A running cluster with its topic, and a connected {@link Flood}. */
final class Site {
    static final String TOPIC = "records";
    static final int CLUSTER_SIZE = 3;

    /** Without it, a flood of large requests would fill the disk. */
    static final List<String> SETTINGS = List.of("log.retention.check.interval.ms=1000");

    private static final int PARTITIONS = 12;
    private static final String SEGMENT_BYTES = Integer.toString(64 << 20);
    private static final String FAIR_SHARE = "tidemark_throttle_seconds_total{reason=\"fair_share\"}";

    private final Brokers brokers;
    private final Clock clock;
    private final int lightPartition;
    private final Process flood;

    /** @param brokers that lead the partitions in use, and replicas of each */
    record Shape(int brokers, int connections, int batchBytes) {}

    /** The totals at one time. */
    record Reading(long atNs, long responses, Duration brokerCpu) {
        double requestsPerSecondSince(Reading before) {
            return (responses - before.responses) * 1e9 / (atNs - before.atNs);
        }

        double cpuMicrosPerRequestSince(Reading before) {
            return brokerCpu.minus(before.brokerCpu).toNanos() / 1e3 / (responses - before.responses);
        }
    }

    /** Starts the brokers. They and the flood end with this process at the latest. */
    Site(Brokers brokers, Shape shape, Clock clock) throws IOException, InterruptedException, ExecutionException {
        this.brokers = brokers;
        this.clock = clock;
        brokers.start();
        List<TopicPartitionInfo> partitions = createPartitions(brokers, shape.brokers());
        lightPartition = partitions.getFirst().partition();
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-Xmx64m",
                "-XX:MaxDirectMemorySize=2g",
                "-XX:+UseSerialGC",
                "-cp",
                System.getProperty("java.class.path"),
                Flood.class.getName(),
                Integer.toString(shape.connections()),
                Integer.toString(shape.batchBytes())));
        for (TopicPartitionInfo each : partitions.subList(1, partitions.size())) {
            command.add(each.partition() + ":" + each.leader().host() + ":"
                    + each.leader().port());
        }
        flood = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
    }

    /** Returns those that the first {@code count} brokers lead. */
    private static List<TopicPartitionInfo> createPartitions(Brokers brokers, int count)
            throws IOException, InterruptedException, ExecutionException {
        brokers.createTopic(
                TOPIC,
                PARTITIONS,
                count,
                Map.of(
                        "min.insync.replicas",
                        Integer.toString(Math.min(2, count)),
                        "segment.bytes",
                        SEGMENT_BYTES,
                        "retention.bytes",
                        SEGMENT_BYTES,
                        "retention.ms",
                        "-1",
                        "file.delete.delay.ms",
                        "0"));
        try (Admin admin = Admin.create(Map.of("bootstrap.servers", brokers.kafkaBootstrap()))) {
            var topics = admin.describeTopics(List.of(TOPIC)).allTopicNames().get();
            return Objects.requireNonNull(topics.get(TOPIC)).partitions().stream()
                    .filter(each -> each.leader().id() <= count)
                    .toList();
        }
    }

    LightClient lightClient() {
        return new LightClient(brokers.kafkaBootstrap(), lightPartition, clock);
    }

    /** Turns the flood on or off, or leaves it so. */
    Reading flood(boolean isOn) throws IOException {
        flood.outputWriter(StandardCharsets.US_ASCII).append(isOn + "\n").flush();
        String responses = flood.inputReader(StandardCharsets.US_ASCII).readLine();
        if (responses == null) {
            throw new IOException("the flood has failed");
        }
        return new Reading(clock.monotonicNs(), Long.parseLong(responses), brokers.cpu());
    }

    /** Has the flood run for so long, and leaves it on. */
    Reading floodFor(Duration duration) throws IOException {
        sleepUntil(clock, flood(true).atNs() + duration.toNanos());
        return flood(true);
    }

    /** How long Tidemark's fair shares have made connections wait, in all. */
    double fairShareSeconds() throws IOException {
        double seconds = 0;
        for (int broker = 1; broker <= CLUSTER_SIZE; broker++) {
            seconds += brokers.metrics(broker)
                    .lines()
                    .filter(line -> line.startsWith(FAIR_SHARE))
                    .mapToDouble(line -> Double.parseDouble(line.substring(FAIR_SHARE.length())))
                    .findFirst()
                    .orElseThrow(() -> new IllegalStateException("the broker has no metric " + FAIR_SHARE));
        }
        return seconds;
    }

    /** Ends the processes, and deletes the cluster's data and logs. */
    void remove() throws IOException, InterruptedException {
        flood.destroyForcibly().waitFor();
        brokers.remove();
    }

    static void sleepUntil(Clock clock, long atNs) {
        for (long nowNs = clock.monotonicNs(); nowNs < atNs; nowNs = clock.monotonicNs()) {
            LockSupport.parkNanos(atNs - nowNs);
        }
    }
}
