package io.tidemark.system.threebrokers;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.client.Tidemark;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Endpoint;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The commands about brokers and settings, from the command line to ZooKeeper and back. */
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Timeout(value = 3, unit = TimeUnit.MINUTES)
final class BrokerCommandsIT {
    @TempDir
    private static Path directory;

    private static ThreeBrokers cluster;

    private record Result(int status, String out, String err) {}

    @BeforeAll
    static void start() throws Exception {
        cluster = new ThreeBrokers(
                directory, Map.of("controlled.shutdown.max.retries", "0", "controlled.shutdown.retry.backoff.ms", "0"));
        eventually("broker list -o name", "1\n2\n3\n");
        cluster.createTopic("t", 3, Map.of("min.insync.replicas", "2"));
    }

    @AfterAll
    static void stop() {
        cluster.close();
    }

    @Test
    void shouldKeepADrainUnderAnotherController() {
        assertThat(expect(0, "broker drain 2 --dry-run")).contains("would be drained; it currently leads 1");
        expect(0, "broker can-stop 1");
        assertThat(expect(2, "broker can-stop 1 2")).contains("t/0 would have 1 in sync");

        assertThat(expect(0, "broker drain 2 --wait")).contains("is drained; it currently leads 0");
        String controller = expect(0, "cluster controller show -o name");
        assertThat(expect(0, "cluster controller resign -o name")).isNotEqualTo(controller);

        assertThat(expect(0, "broker describe 2")).contains("live,drained");
        assertThat(expect(2, "broker can-stop 1")).contains("broker 2 is drained");
        eventually("broker list", "drained");
        eventually("cluster health", "drained: broker 2");
        assertThat(expect(0, "broker undrain 2")).contains("it currently leads 1");
    }

    @Test
    void shouldNameWhatOnlyTheDrainedBrokerCanLead() {
        expect(0, "broker drain 2");
        expect(0, "broker drain 3");

        assertThat(expect(3, "broker drain 1 --wait --timeout 1")).contains("still leads t/0 t/1 t/2");

        List.of(1, 2, 3).forEach(id -> expect(0, "broker undrain " + id));
    }

    @Test
    void shouldApplyOverridesToRunningLogs() throws Exception {
        assertThat(expect(1, "config set cluster num.replica.fetchers=2")).contains("restart");
        expect(4, "config set cluster log.retention.ms=1");
        expect(0, "config set cluster log.retention.ms=1 --dry-run");
        expect(64, "config set broker log.segment.bytes=1024");
        expect(0, "config diff topic t t");
        assertThat(expect(2, "config diff cluster -o name"))
                .as("each has its own cable")
                .isEqualTo("zookeeper.connect\n");

        assertThat(expect(0, "config set cluster log.segment.bytes=1024")).contains("has {log.segment.bytes=1024}");
        expect(0, "config set broker 3 log.segment.bytes=1000000");

        eventually("config diff cluster -o jsonl", "{\"1\":\"1024\",\"2\":\"1024\",\"3\":\"1000000\"}");
        assertThat(expect(0, "config get topic t segment.bytes")).isEqualTo("1024\n");
        assertThat(expect(0, "broker config 3")).containsPattern("log.segment.bytes +broker +live +1000000");
        try (Producer producer = Tidemark.producer(ProducerConfig.of(cluster.bootstrap()))) {
            patiently().until(() -> {
                producer.send(new ProducerRecord("t", 0, null, null, ByteBuffer.allocate(600), List.of()))
                        .join();
                return segments(1) > 2 && segments(2) > 2;
            });
        }
        assertThat(segments(3)).isEqualTo(1);
        expect(0, "config unset broker 3 log.segment.bytes");
        eventually("config get broker 3 log.segment.bytes", "1024");
        expect(0, "config set topic t segment.bytes=2048");
        eventually("config get topic t segment.bytes", "2048");
    }

    @Test
    void shouldChangeTheSettingsOfAGroupAndTheLogLevelsOfABroker() {
        expect(0, "config set group tuned consumer.session.timeout.ms=50s");
        eventually("config describe group tuned -o jsonl", "\"value\":\"50000\",\"source\":\"group\"");
        eventually("config groups", "tuned");
        assertThat(expect(0, "config unset group tuned consumer.session.timeout.ms"))
                .contains("no overrides");

        assertThat(expect(0, "config set loggers 2 root=debug io.tidemark.server=trace"))
                .contains("has {io.tidemark.server=TRACE, root=DEBUG}");
        assertThat(expect(0, "config describe loggers 2"))
                .containsPattern("io.tidemark.server.boot +default +live +TRACE")
                .doesNotContainPattern("(?m)^(?!io\\.tidemark|root).* (DEBUG|TRACE)");
        assertThat(expect(0, "config unset loggers 2 root io.tidemark.server")).contains("no overrides");
    }

    @Test
    void shouldResumeARollingRestartWhereItFailed() throws Exception {
        String restart =
                "broker rolling-restart --checks 1 --interval 0 -o name --journal " + directory.resolve("journal");
        String ask = "touch " + directory + "/restart-{id}";
        expect(4, restart + " --exec", ask);
        assertThat(expect(4, restart + " -y --exec", "false {host}")).contains("share a host");
        String controller = expect(0, "cluster controller show -o name");
        Result dryRun = run(restart + " --controller-last --dry-run --exec", ask);
        assertThat(dryRun.status()).as("%s", dryRun).isZero();
        assertThat(dryRun.out()).hasLineCount(3).endsWith(controller);
        assertThat(dryRun.err()).isEqualTo("warning: These brokers will be restarted in this order.\n");
        assertThat(directory.resolve("restart-1")).doesNotExist();

        var failing = CompletableFuture.supplyAsync(() -> expect(1, restart + " -y --exec", "test {id} = 1 && " + ask));
        restartWhenAsked(1);
        assertThat(failing.get()).contains("stopped at broker 2", "--skip-done");
        assertThat(expect(4, restart + " -y --exec", ask)).contains("broker 2 is drained");
        assertThat(expect(3, restart + " -y --skip-done --step-timeout 1 --exec", "true {id}"))
                .contains("no new process of broker 2");

        var resumed = CompletableFuture.supplyAsync(() -> expect(0, restart + " -y --skip-done --exec", ask));
        restartWhenAsked(2);
        restartWhenAsked(3);
        assertThat(resumed.get()).startsWith("2\n3\n");
        assertThat(expect(0, "broker list --all -o jsonl").lines())
                .hasSize(3)
                .allSatisfy(line -> assertThat(line).contains("\"drained\":false", "\"outOfSync\":0", "\"leaders\":1"));
        assertThat(directory.resolve("journal")).doesNotExist();
    }

    @Test
    void shouldNotEndADrainThatBeginsDuringARollingRestart() throws Exception {
        var rolling = CompletableFuture.supplyAsync(() -> expect(
                4,
                "broker rolling-restart -y --checks 1 --interval 0 --step-timeout 30 --journal "
                        + directory.resolve("other") + " --exec",
                "touch " + directory + "/restart-{id}"));
        patiently().until(() -> Files.deleteIfExists(directory.resolve("restart-1")));
        expect(0, "broker drain 2");
        cluster.stop(1);
        cluster.start(1);

        assertThat(rolling.get()).contains("stopped at broker 2: broker 2 is drained");
        assertThat(expect(0, "broker describe 2")).contains("live,drained");
        expect(0, "broker undrain 2");
    }

    @Test
    void shouldPrintTheHealthWheneverItChangesUntilInterrupted() throws Exception {
        StringWriter out = new StringWriter();
        FutureTask<Integer> watch = new FutureTask<>(() -> io.tidemark.cli.Tidemark.commandLine()
                .setOut(new PrintWriter(out))
                .execute(
                        "cluster",
                        "health",
                        "--watch",
                        "-b",
                        cluster.listenerOf(1).toString()));
        Thread watcher = new Thread(watch, "health-watch");
        watcher.start();
        try {
            patiently().until(() -> out.toString().contains("healthy"));
            expect(0, "broker drain 3");
            patiently().until(() -> out.toString().contains("drained: broker 3"));
        } finally {
            watcher.interrupt();
            expect(0, "broker undrain 3");
        }
        assertThat(watch.get(30, TimeUnit.SECONDS)).isEqualTo(130);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void shouldKeepARemovedBrokerOut() throws Exception {
        assertThat(expect(4, "broker remove 3 -y")).contains("still holds 3 replicas");
        expect(0, "topic delete t -y --confirm-name t");
        cluster.stop(3);
        eventually("broker can-stop 1", "broker 3 is down");
        assertThat(expect(4, "broker remove 3")).contains("not confirmed");
        assertThat(expect(0, "broker decommission 3 -y --wait")).contains("holds no replicas");
        expect(0, "broker remove 3 --dry-run");
        expect(2, "broker can-stop 1");

        expect(0, "broker remove 3 -y");
        cluster.start(3);

        patiently()
                .untilAsserted(() -> assertThat(cluster.halts())
                        .extracting(ThreeBrokers.Halt::broker)
                        .containsExactly(3));
        cluster.mend(3);
        expect(0, "broker can-stop 1");
        expect(0, "cluster health --wait-healthy");
    }

    private static void restartWhenAsked(int id) throws Exception {
        patiently().until(() -> Files.deleteIfExists(directory.resolve("restart-" + id)));
        expect(0, "broker can-stop " + id);
        assertThat(expect(0, "broker describe -o json " + id)).contains("\"leaders\":0");
        cluster.stop(id);
        cluster.start(id);
    }

    private static long segments(int id) throws IOException {
        try (Stream<Path> files = Files.list(directory.resolve("log-" + id + "/t-0"))) {
            return files.filter(file -> file.toString().endsWith(".log")).count();
        }
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofSeconds(60));
    }

    private static void eventually(String words, String part) {
        patiently().untilAsserted(() -> assertThat(run(words).out()).contains(part));
    }

    /** Answers standard output, followed by standard error. */
    private static String expect(int status, String words, String... more) {
        Result result = run(words, more);
        assertThat(result.status()).as("%s: %s", words, result).isEqualTo(status);
        return result.out() + result.err();
    }

    private static Result run(String words, String... more) {
        List<String> all = new ArrayList<>(List.of(words.split(" ")));
        all.addAll(List.of(more));
        all.add(cluster.bootstrap().stream()
                .map(Endpoint::toString)
                .collect(Collectors.joining(",", "--bootstrap=", "")));
        StringWriter out = new StringWriter();
        StringWriter err = new StringWriter();
        int status = io.tidemark.cli.Tidemark.commandLine(all.get(0))
                .setOut(new PrintWriter(out))
                .setErr(new PrintWriter(err))
                .execute(all.toArray(String[]::new));
        return new Result(status, out.toString(), err.toString());
    }
}
