package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.TopicPartition;
import io.tidemark.system.threebrokers.Load;
import io.tidemark.system.threebrokers.Reading;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator's whole reassignment workflow, on four broker processes in two racks, under acks=all load on the topics that move. Commands and their output are printed. */
@Tag("main-path")
final class ReassignmentIT {
    private static final int PARTITIONS = 4;
    private static final long THROTTLE_BYTES_PER_SECOND = 2_000_000;
    private static final long LOG_START = 7;

    @TempDir
    private Path directory;

    private LocalCluster cluster;
    private Load load;
    private Function<String[], CommandLine.Result> tidemark;
    private Path plan;
    private int backlogEnd;

    @BeforeEach
    void start() throws IOException {
        plan = directory.resolve("plan.json");
        cluster = LocalCluster.openOrCreate(directory.resolve("cluster"), LocalCluster.Plan.of(4), line -> {});
        for (int id = 1; id <= 4; id++) {
            Files.writeString(
                    directory.resolve("cluster/broker-" + id + "/server.properties"),
                    "broker.rack=r" + id % 2 + "\n",
                    StandardOpenOption.APPEND);
        }
        cluster.start();
        load = new Load(ProducerConfig.of(cluster.bootstrapEndpoints()), 1, 1, "orders", PARTITIONS).padded(1_000);
    }

    @AfterEach
    void stop() {
        cluster.killAll();
        if (load != null) {
            load.close();
        }
    }

    /** The short form: commands run in this process, which saves a JVM's start for each. */
    @Test
    @Timeout(value = 4, unit = TimeUnit.MINUTES)
    void shouldLoseNothingWhileBrokersAreAddedAndEmptied() throws Exception {
        tidemark = ReassignmentIT::inThisProcess;
        fill(16);
        waitForAWindow();
        String id = addBroker();
        cluster.launch(killController(id));
        cancelAndApplyAgain(id);
        deleteAMovingTopic();
        decommission();
        requireNothingLost();
    }

    @Test
    @Tag("slow")
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldHoldTheThrottleAndLoseNothingThroughTheInstalledCommand() throws Exception {
        tidemark = new CommandLine(directory)::execute;
        fill(300);
        String id = addBroker();
        cluster.launch(killController(id));
        measureThrottle(id);
        cancelAndApplyAgain(id);
        blockAndCancel();
        deleteAMovingTopic();
        changeReplicationFactor();
        decommission();
        decommissionADeadBroker();
        requireNothingLost();
    }

    /** Leaves broker 4 empty, as if it were new, and the topic with a backlog that starts above offset 0. */
    private void fill(int megabytes) {
        run(ExitCode.OK, "broker decommission 4 --yes");
        run(ExitCode.OK, "topic create orders -r 2 -c min.insync.replicas=1 -p " + PARTITIONS);
        backlogEnd = megabytes * 100 / PARTITIONS;
        try (Producer producer = Tidemark.producer(ProducerConfig.of(cluster.bootstrapEndpoints()))) {
            IntStream.range(0, backlogEnd * PARTITIONS)
                    .mapToObj(number -> producer.send(new ProducerRecord(
                            "orders", number % PARTITIONS, null, null, backlog(number / PARTITIONS), List.of())))
                    .toList()
                    .forEach(CompletableFuture::join);
        }
        IntStream.range(0, PARTITIONS)
                .forEach(
                        each -> run(ExitCode.OK, "topic trim orders --yes --to " + LOG_START + " --partition " + each));
        requireReplicasInBothRacks(2);
        run(ExitCode.OK, "broker recommission 4");
        load.begin();
        awaitAcks();
    }

    private static ByteBuffer backlog(long offset) {
        return ByteBuffer.allocate(10_000).putLong(0, offset);
    }

    private void waitForAWindow() {
        int hour = LocalTime.now(ZoneOffset.UTC).getHour();
        run(ExitCode.OK, "reassign plan set-rf orders=3 --disk-limit 100 -f " + plan);
        String id = apply(
                        ExitCode.OK,
                        "--force --yes -o name --moves-per-broker 2 --window " + window(hour + 2, hour + 23))
                .strip();
        assertThat(run(ExitCode.TIMED_OUT, "reassign status --watch --interval 600 --timeout 1"))
                .contains("waiting: 0/4 done", "batch 10 (2 per broker)");
        run(ExitCode.OK, "reassign cancel --yes --wait " + id);
    }

    private static String window(int fromHour, int toHour) {
        return LocalTime.MIDNIGHT.plusHours(fromHour) + "-" + LocalTime.MIDNIGHT.plusHours(toHour);
    }

    /** So slowly that it is still copying, however long the next steps take. */
    private String addBroker() {
        run(ExitCode.OK, "reassign plan add-broker 4 --disk-limit 100 -f " + plan);
        apply(ExitCode.REFUSED, "--throttle none");
        apply(ExitCode.REFUSED, "--throttle 10kB --yes");
        apply(ExitCode.OK, "--throttle none --dry-run");
        assertThat(run(ExitCode.OK, "reassign list -o name")).isEmpty();
        return applySlowly();
    }

    private int killController(String id) {
        int controller = json(ExitCode.OK, "cluster info").get("controller").getAsInt();
        cluster.kill(String.valueOf(controller));
        JsonObject status = json(ExitCode.OK, "reassign status " + id);
        assertThat(status.get("throttleBytesPerSecond").getAsLong()).isEqualTo(10_000);
        assertThat(status.get("state").getAsString()).isIn("running", "blocked");
        run(ExitCode.CHECK_FAILED, "reassign verify " + id);
        run(ExitCode.CHECK_FAILED, "reassign check --disk-limit 100 -f " + plan);
        return controller;
    }

    /** Broker 4 receives every copy. The size of its files is the witness beside the command's own figure. */
    private void measureThrottle(String id) throws IOException {
        IntStream.rangeClosed(1, 4).forEach(cluster::awaitReady);
        run(ExitCode.OK, "reassign throttle " + id + " " + THROTTLE_BYTES_PER_SECOND + "B");
        run(ExitCode.OK, "reassign status");
        long startBytes = bytesOf(4);
        long startNs = System.nanoTime();
        JsonObject status = json(ExitCode.TIMED_OUT, "reassign status --watch --timeout 15");
        long told = status.get("bytesPerSecond").getAsLong();
        long seen = Math.round((bytesOf(4) - startBytes) * 1e9 / (System.nanoTime() - startNs));
        System.out.println(
                "throttle " + THROTTLE_BYTES_PER_SECOND + " B/s: status says " + told + ", the files grew by " + seen);
        assertThat(status.get("inflowBytesPerSecond").getAsLong()).isPositive();
        assertThat(List.of(told, seen))
                .allSatisfy(rate -> assertThat(rate).isCloseTo(THROTTLE_BYTES_PER_SECOND, withinPercentage(10)));
        run(ExitCode.OK, "reassign pause --hard " + id);
        await().atMost(Duration.ofSeconds(30))
                .until(() -> json(ExitCode.OK, "reassign status")
                                .get("bytesPerSecond")
                                .getAsLong()
                        == 0);
        run(ExitCode.OK, "reassign resume " + id);
    }

    private void cancelAndApplyAgain(String id) {
        run(ExitCode.REFUSED, "reassign cancel " + id);
        run(ExitCode.OK, "reassign cancel --yes --wait " + id);
        run(ExitCode.FAILED, "reassign verify " + id);
        awaitHealthy();
        applyAndVerify();
        requireReplicasInBothRacks(2);
        assertThat(apply(ExitCode.OK, "--yes")).contains("no moves");
        assertThat(json(ExitCode.CHECK_FAILED, "broker decommission-status 4")
                        .get("replicasLeft")
                        .getAsInt())
                .isEqualTo(2);
    }

    private void blockAndCancel() {
        run(ExitCode.OK, "reassign plan set-rf orders=4 --disk-limit 100 -f " + plan);
        String id = applySlowly();
        cluster.kill("4");
        await().atMost(Duration.ofSeconds(60))
                .until(() -> run(ExitCode.OK, "reassign status").contains("blocked: target broker 4 is down"));
        assertThat(run(ExitCode.OK, "reassign status")).contains("moves blocked for");
        run(ExitCode.OK, "reassign cancel --yes orders/0");
        run(ExitCode.OK, "reassign cancel --yes --wait " + id);
        cluster.launch(4);
        awaitHealthy();
    }

    private void deleteAMovingTopic() {
        run(ExitCode.OK, "topic create bulk -r 2 -p 1");
        run(ExitCode.OK, "perf produce bulk --record-size 10000 --warm-up 0 --records 500");
        run(ExitCode.OK, "reassign plan set-rf bulk=3 --format kafka --disk-limit 100 -f " + plan);
        String id = applySlowly();
        try (Load doomed = new Load(ProducerConfig.of(cluster.bootstrapEndpoints()), 1, 1, "bulk", 1)) {
            doomed.begin();
            await().atMost(Duration.ofSeconds(60)).until(() -> doomed.leastAcknowledged() > 0);
            run(ExitCode.OK, "topic delete bulk --yes");
        }
        assertThat(json(ExitCode.FAILED, "reassign status --watch " + id)
                        .get("state")
                        .getAsString())
                .isEqualTo("cancelled");
        assertThat(apply(ExitCode.REFUSED, "--yes")).contains("there is no such partition");
    }

    private void changeReplicationFactor() {
        run(ExitCode.CHECK_FAILED, "reassign plan set-rf orders=5");
        run(ExitCode.OK, "reassign plan set-rf orders=3 --disk-limit 100 -f " + plan);
        String id = applyAndVerify();
        requireReplicasInBothRacks(3);
        assertThat(json(ExitCode.OK, "reassign rollback " + id).getAsJsonArray("moves"))
                .hasSize(PARTITIONS);
        run(ExitCode.OK, "reassign plan set-rf orders=2 -f " + plan);
        applyAndVerify();
        requireReplicasInBothRacks(2);
    }

    private void decommission() {
        run(ExitCode.REFUSED, "broker remove 2 --yes");
        run(ExitCode.OK, "broker decommission 2 --disk-limit 100 --yes --wait");
        run(ExitCode.OK, "reassign verify");
        run(ExitCode.OK, "broker decommission-status 2");
        requireReplicasInBothRacks(2);
        requireNoThrottle();
        killAndAwaitItsLoss("2");
        run(ExitCode.OK, "broker remove 2 --yes");
        assertThat(run(ExitCode.OK, "reassign history")).contains("decommission-2-");
    }

    private void decommissionADeadBroker() {
        killAndAwaitItsLoss("3");
        run(ExitCode.OK, "broker decommission 3 --disk-limit 100 --yes --wait");
        run(ExitCode.OK, "reassign verify");
    }

    private void killAndAwaitItsLoss(String broker) {
        cluster.kill(broker);
        await().atMost(Duration.ofSeconds(60))
                .until(() -> !run(ExitCode.OK, "broker list -o name").contains(broker));
    }

    private void requireNothingLost() throws InterruptedException {
        awaitAcks();
        load.end();
        System.out.println(load);
        assertThat(load.failures()).isEmpty();
        SortedMap<Integer, Long> last = new TreeMap<>();
        IntStream.range(0, PARTITIONS)
                .forEach(partition ->
                        last.put(partition, load.acknowledged(partition).lastKey()));
        Reading.of(cluster.bootstrapEndpoints(), "orders", partition -> backlogEnd, last)
                .requireWhole(load);
        try (Consumer consumer = Tidemark.consumer(ConsumerConfig.of(cluster.bootstrapEndpoints()))) {
            last.keySet().forEach(partition -> requireBacklog(consumer, new TopicPartition("orders", partition)));
        }
    }

    private void requireBacklog(Consumer consumer, TopicPartition partition) {
        assertThat(consumer.endOf(partition, Wire.LogPosition.EARLIEST, Duration.ofSeconds(30)))
                .isEqualTo(LOG_START);
        consumer.assign(new TreeMap<>(Map.of(partition, LOG_START)));
        long next = LOG_START;
        while (next < backlogEnd) {
            List<ConsumerRecord> records = consumer.poll(Duration.ofSeconds(30));
            assertThat(records).isNotEmpty();
            for (ConsumerRecord each : records.stream().limit(backlogEnd - next).toList()) {
                assertThat(each.record().value())
                        .as("%s at %d", partition, next)
                        .isEqualTo(backlog(next));
                next++;
            }
        }
    }

    private void requireReplicasInBothRacks(int replicas) {
        try (Admin admin = admin()) {
            assertThat(admin.describeCluster()
                            .join()
                            .topics()
                            .get("orders")
                            .partitions()
                            .values())
                    .allSatisfy(each -> assertThat(each.replicas())
                            .hasSize(replicas)
                            .extracting(id -> id % 2)
                            .contains(0, 1));
        }
    }

    private void requireNoThrottle() {
        try (Admin admin = admin()) {
            assertThat(cluster.bootstrapEndpoints())
                    .allSatisfy(broker -> assertThat(
                                    admin.describeReplicas(broker).join().replicas())
                            .noneMatch(BrokerReplicas.Replica::throttled));
        }
    }

    private Admin admin() {
        return Tidemark.admin(new Admin.Settings(cluster.bootstrapEndpoints(), Duration.ofSeconds(30)));
    }

    private String applySlowly() {
        return apply(ExitCode.OK, "--throttle 10kB --force --yes -o name").strip();
    }

    private String applyAndVerify() {
        apply(ExitCode.OK, "--throttle 100MB --force --yes --wait --timeout 90");
        JsonObject verdict = json(ExitCode.OK, "reassign verify");
        assertThat(verdict.get("throttleBytesPerSecond").getAsLong()).isZero();
        return verdict.get("id").getAsString();
    }

    /** The disk of the machine that tests may be as full as it likes. */
    private String apply(int exitCode, String options) {
        return run(exitCode, "reassign apply --disk-limit 100 -f " + plan + " " + options);
    }

    private void awaitHealthy() {
        IntStream.rangeClosed(1, 4).forEach(cluster::awaitReady);
        run(ExitCode.OK, "cluster health --wait-healthy --timeout 60");
    }

    private void awaitAcks() {
        long before = load.leastAcknowledged();
        await().atMost(Duration.ofSeconds(60)).until(() -> load.leastAcknowledged() > before + PARTITIONS);
    }

    private long bytesOf(int broker) throws IOException {
        long bytes = 0;
        try (DirectoryStream<Path> logs =
                Files.newDirectoryStream(directory.resolve("cluster/broker-" + broker + "/data"), "orders-?")) {
            for (Path log : logs) {
                try (DirectoryStream<Path> segments = Files.newDirectoryStream(log, "*.log")) {
                    for (Path segment : segments) {
                        bytes += Files.size(segment);
                    }
                }
            }
        }
        return bytes;
    }

    private JsonObject json(int exitCode, String command) {
        return JsonParser.parseString(run(exitCode, command + " -o json")).getAsJsonObject();
    }

    private String run(int exitCode, String command) {
        long startNs = System.nanoTime();
        CommandLine.Result result = tidemark.apply((command + " -b " + cluster.bootstrap()).split(" "));
        System.out.printf(
                "$ tidemark %s%n%s%s[exit %d, %d ms]%n",
                command, result.out(), result.err(), result.status(), (System.nanoTime() - startNs) / 1_000_000);
        assertThat(result.status()).as("%s: %s", command, result).isEqualTo(exitCode);
        return result.out();
    }

    private static CommandLine.Result inThisProcess(String[] arguments) {
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = io.tidemark.cli.Tidemark.commandLine(arguments[0])
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        return new CommandLine.Result(status, out.toString(), err.toString());
    }
}
