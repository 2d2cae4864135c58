package io.tidemark.systemtests.autopilot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.TopicPartition;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** On four broker processes under load, the autopilot fills a new broker, relieves a disk, evens out leaders, and then holds still. */
@Tag("slow")
final class SelfBalancingIT {
    private static final Duration SETTLE = Duration.ofMillis(500);
    private static final Duration DAY = SETTLE.multipliedBy(144);
    private static final int PARTITIONS = 24;

    @TempDir
    private Path directory;

    private final List<Process> brokers = new ArrayList<>();
    private LocalCluster cluster;
    private Admin admin;

    @AfterEach
    void stop() throws InterruptedException {
        if (admin != null) {
            admin.close();
        }
        for (Process broker : brokers) {
            broker.destroyForcibly().waitFor();
        }
        cluster.killAll();
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldBalanceAndThenHoldStill() throws Exception {
        startThreeBrokers();
        try (var load = new PacedLoad(cluster.bootstrapEndpoints(), "orders", PARTITIONS)) {
            fillANewBroker();
            relieveADisk();
            evenOutLeaders(load);
            int made = moves().size();
            within(DAY.multipliedBy(4)).during(DAY.multipliedBy(3)).until(() -> moves().size() == made);
            load.endAndRequireNothingLost();
        } finally {
            System.out.println(admin.describeAutopilot(false).join());
        }
    }

    private void startThreeBrokers() throws Exception {
        cluster = LocalCluster.openOrCreate(directory, LocalCluster.Plan.of(4), line -> {});
        cluster.startZooKeeper();
        for (int id = 1; id <= 3; id++) {
            launch(id);
        }
        admin = Tidemark.admin(new Admin.Settings(cluster.bootstrapEndpoints(), Duration.ofSeconds(30)));
        patiently().ignoreExceptions().until(() -> metadata().brokers().size() == 3);
        run("topic create orders -r 3 -p " + PARTITIONS);
        run("topic create archive -r 2 -c file.delete.delay.ms=10000 -p " + PARTITIONS);
        try (Producer producer = Tidemark.producer(ProducerConfig.of(cluster.bootstrapEndpoints()))) {
            IntStream.range(0, 30 * PARTITIONS)
                    .mapToObj(number -> producer.send(new ProducerRecord(
                            "archive", number % PARTITIONS, null, null, ByteBuffer.allocate(100_000), List.of())))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        // Demotions on a busy machine would move leaders too.
        run("config set cluster broker.silence.timeout.ms=0 broker.slow.threshold.ms=0");
        run("config set cluster autopilot.mode=on autopilot.settle.ms=" + SETTLE.toMillis());
    }

    private void fillANewBroker() throws Exception {
        launch(4);
        patiently().until(() -> !moves().isEmpty() && isIdle());

        for (Metadata.Topic topic : metadata().topics().values()) {
            List<Integer> replicas = topic.partitions().values().stream()
                    .flatMap(each -> each.replicas().stream())
                    .toList();
            double share = Collections.frequency(replicas, 4) * 4.0 / replicas.size();
            System.out.printf("the new broker has %.2f of its share of %s%n", share, topic.name());
            assertThat(share).isBetween(0.9, 1.1);
        }
    }

    private void relieveADisk() throws IOException {
        patiently().until(() -> disk().deletingBytes() == 0);
        try (var ballast =
                new RandomAccessFile(home(1).resolve(SmallDiskBroker.BALLAST).toFile(), "rw")) {
            ballast.setLength(disk().usableBytes() - SmallDiskBroker.DISK_BYTES * 15 / 100);
        }
        patiently().until(() -> disk().deletingBytes() > 0);
        patiently().until(() -> isIdle() && disk().deletingBytes() == 0);

        double percent = 100 - 100.0 * disk().usableBytes() / SmallDiskBroker.DISK_BYTES;
        System.out.printf("the disk fell from 85 to %.1f %%%n", percent);
        assertThat(percent).isBetween(73.0, 75.0);
    }

    private void evenOutLeaders(PacedLoad load) {
        long copies = copies();
        // Traffic counts from a tenth of the throttle on. No leader may change before the hot spot is measured.
        run("config set cluster autopilot.mode=advise autopilot.throttle.bytes.per.second=10000");
        List<TopicPartition> hot = IntStream.rangeClosed(1, 4)
                .mapToObj(id -> led(id).map(BrokerReplicas.Replica::partition).toList())
                .max(Comparator.comparingInt(List::size))
                .orElseThrow();
        long start = System.nanoTime();
        IntStream.range(0, 4).forEach(reader -> load.follow(hot));
        assertThat(busiestByMean(load)).isBetween(1.8, 4.0);
        run("config set cluster autopilot.mode=on");

        Duration left = DAY.multipliedBy(3).dividedBy(2).minusNanos(System.nanoTime() - start);
        within(left).until(() -> busiestByMean(load) <= 1.25);

        System.out.printf("even after %.2f days%n", (double) (System.nanoTime() - start) / DAY.toNanos());
        // The last steps towards 1.1 follow while the long mean catches up.
        patiently().until(() -> System.nanoTime() - start > DAY.toNanos() * 3 / 2);
        assertThat(copies()).isEqualTo(copies);
    }

    /** What the busiest broker sends during some rounds of the load; infinite if a leader changed meanwhile. */
    private double busiestByMean(PacedLoad load) {
        Metadata.Topic orders = metadata().topics().get("orders");
        long[] before = sent();
        long end = load.rounds() + 16;
        patiently().until(() -> load.rounds() >= end);
        long[] after = sent();
        if (!Objects.equals(orders, metadata().topics().get("orders"))) {
            return Double.POSITIVE_INFINITY;
        }
        var bytes = IntStream.range(0, 4).mapToLong(i -> after[i] - before[i]).summaryStatistics();
        double ratio = bytes.getMax() / bytes.getAverage();
        System.out.printf("the busiest broker sends %.2f times the mean%n", ratio);
        return ratio;
    }

    private long[] sent() {
        return IntStream.rangeClosed(1, 4)
                .mapToLong(id -> led(id).mapToLong(copy -> copy.readBytes() + 2 * copy.endPosition())
                        .sum())
                .toArray();
    }

    private Stream<BrokerReplicas.Replica> led(int broker) {
        return report(broker).replicas().stream()
                .filter(copy -> copy.role() == BrokerReplicas.Role.LEADER
                        && copy.partition().topic().equals("orders"));
    }

    private BrokerReplicas.Directory disk() {
        return report(1).directories().get(0);
    }

    private BrokerReplicas report(int broker) {
        return admin.describeReplicas(cluster.bootstrapEndpoints().get(broker - 1))
                .join();
    }

    private Metadata metadata() {
        return admin.describeCluster().join();
    }

    private List<ReassignmentStatus.Move> moves() {
        return admin.listReassignments().join().stream()
                .flatMap(each -> each.moves().stream())
                .toList();
    }

    private long copies() {
        return moves().stream().mapToLong(each -> each.move().adding().size()).sum();
    }

    private boolean isIdle() {
        return admin.listReassignments().join().stream()
                .allMatch(each -> each.state().hasEnded());
    }

    private void run(String command) {
        String[] arguments = (command + " -b " + cluster.bootstrap()).split(" ", -1);
        assertThat(io.tidemark.cli.Tidemark.commandLine().execute(arguments))
                .as(command)
                .isZero();
    }

    private void launch(int id) throws Exception {
        Path tests = Path.of(SmallDiskBroker.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toURI());
        Path libraries =
                Path.of(System.getProperty("tidemark.home"), "lib", "*").toAbsolutePath();
        brokers.add(new ProcessBuilder(
                        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                        "-Xmx" + LocalCluster.DEFAULT_BROKER_HEAP,
                        "-cp",
                        libraries + File.pathSeparator + tests,
                        SmallDiskBroker.class.getName(),
                        "--config",
                        home(id).resolve("server.properties").toString())
                .directory(home(id).toFile())
                .redirectErrorStream(true)
                .redirectOutput(home(id).resolve("out.log").toFile())
                .start());
    }

    private Path home(int broker) {
        return directory.resolve("broker-" + broker);
    }

    private static ConditionFactory patiently() {
        return within(Duration.ofMinutes(3));
    }

    private static ConditionFactory within(Duration time) {
        return await().pollInterval(Duration.ofSeconds(1)).atMost(time);
    }
}
