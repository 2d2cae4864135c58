package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import com.google.gson.JsonParser;
import io.tidemark.cli.ExitCode;
import io.tidemark.cli.Tidemark;
import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.system.threebrokers.Load;
import io.tidemark.system.threebrokers.Reading;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** An operator's whole way through OPERATIONS 1.3, on four broker processes under acks=all load. Commands and their output are printed. */
final class ReassignmentIT {
    private static final int PARTITIONS = 4;
    private static final long THROTTLE_BYTES_PER_SECOND = 2_000_000;

    @TempDir
    private Path directory;

    private LocalCluster cluster;
    private Load load;
    private Function<String[], CommandLine.Result> tidemark;
    private Path plan;

    @BeforeEach
    void start() {
        plan = directory.resolve("plan.json");
        cluster = LocalCluster.openOrCreate(directory.resolve("cluster"), LocalCluster.Plan.of(4), line -> {});
        cluster.start();
        load = new Load(ProducerConfig.of(cluster.bootstrapEndpoints()), 1, 1, "orders", PARTITIONS);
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

    /** Leaves broker 4 empty, as if it were new. */
    private void fill(int megabytes) {
        run(ExitCode.OK, "broker decommission 4 --yes");
        run(ExitCode.OK, "topic create orders -r 2 -c min.insync.replicas=1 -p " + PARTITIONS);
        run(ExitCode.OK, "topic create bulk -r 2 -p " + PARTITIONS);
        run(ExitCode.OK, "perf produce bulk --record-size 10000 --warm-up 0 --records " + megabytes * 100);
        run(ExitCode.OK, "broker recommission 4");
        load.begin();
        awaitAcks();
    }

    /** So slowly that it is still copying, however long the next steps take. */
    private String addBroker() {
        run(ExitCode.OK, "reassign plan add-broker 4 --topics bulk --disk-limit 100 -f " + plan);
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
        run(ExitCode.ANSWER_IS_NO, "reassign verify " + id);
        run(ExitCode.ANSWER_IS_NO, "reassign check --disk-limit 100 -f " + plan);
        return controller;
    }

    /** Broker 4 receives every copy, and nobody writes to the topic. The size of its files is the witness beside the command's own figure. */
    private void measureThrottle(String id) throws IOException {
        IntStream.rangeClosed(1, 4).forEach(cluster::awaitReady);
        run(ExitCode.OK, "reassign throttle " + id + " " + THROTTLE_BYTES_PER_SECOND + "B");
        run(ExitCode.OK, "reassign status");
        long startBytes = bulkBytesOf(4);
        long startNs = System.nanoTime();
        long told = json(ExitCode.TIMED_OUT, "reassign status --watch --timeout 15")
                .get("bytesPerSecond")
                .getAsLong();
        long seen = Math.round((bulkBytesOf(4) - startBytes) * 1e9 / (System.nanoTime() - startNs));
        System.out.println(
                "throttle " + THROTTLE_BYTES_PER_SECOND + " B/s: status says " + told + ", the files grew by " + seen);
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
        assertThat(apply(ExitCode.OK, "--yes")).contains("no moves");
        assertThat(json(ExitCode.ANSWER_IS_NO, "broker decommission-status 4")
                        .get("replicasLeft")
                        .getAsInt())
                .isEqualTo(2);
    }

    private void blockAndCancel() {
        run(ExitCode.OK, "reassign plan set-rf bulk=4 --disk-limit 100 -f " + plan);
        String id = applySlowly();
        cluster.kill("4");
        await().atMost(Duration.ofSeconds(60))
                .until(() -> run(ExitCode.OK, "reassign status").contains("blocked: target broker 4 is down"));
        run(ExitCode.OK, "reassign cancel --yes bulk/0");
        run(ExitCode.OK, "reassign cancel --yes --wait " + id);
        cluster.launch(4);
        awaitHealthy();
    }

    private void deleteAMovingTopic() {
        run(ExitCode.OK, "reassign plan set-rf bulk=3 --format kafka --disk-limit 100 -f " + plan);
        String id = applySlowly();
        run(ExitCode.OK, "topic delete bulk --yes");
        assertThat(json(ExitCode.FAILED, "reassign status --watch " + id)
                        .get("state")
                        .getAsString())
                .isEqualTo("cancelled");
        assertThat(apply(ExitCode.REFUSED, "--yes")).contains("there is no such partition");
    }

    private void changeReplicationFactor() {
        run(ExitCode.ANSWER_IS_NO, "reassign plan set-rf orders=5");
        run(ExitCode.OK, "reassign plan set-rf orders=3 --disk-limit 100 -f " + plan);
        String id = applyAndVerify();
        assertThat(json(ExitCode.OK, "reassign rollback " + id).getAsJsonArray("moves"))
                .hasSize(PARTITIONS);
        run(ExitCode.OK, "reassign plan set-rf orders=2 -f " + plan);
        applyAndVerify();
    }

    private void decommission() {
        run(ExitCode.OK, "broker decommission 2 --disk-limit 100 --yes --wait");
        run(ExitCode.OK, "reassign verify");
        run(ExitCode.OK, "broker decommission-status 2");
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
        Reading.of(cluster.bootstrapEndpoints(), "orders", last).requireWhole(load);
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

    private long bulkBytesOf(int broker) throws IOException {
        long bytes = 0;
        try (DirectoryStream<Path> logs =
                Files.newDirectoryStream(directory.resolve("cluster/broker-" + broker + "/data"), "bulk-?")) {
            for (Path log : logs) {
                bytes += Files.size(log.resolve("00000000000000000000.log"));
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
        int status = Tidemark.commandLine()
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(arguments);
        return new CommandLine.Result(status, out.toString(), err.toString());
    }
}
