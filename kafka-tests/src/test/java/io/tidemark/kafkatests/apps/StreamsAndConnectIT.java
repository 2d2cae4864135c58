package io.tidemark.kafkatests.apps;

import static io.tidemark.kafkatests.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafkatests.Clients;
import io.tidemark.kafkatests.Program;
import io.tidemark.kafkatests.TidemarkCluster;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Kafka Streams and Kafka Connect, while a group's coordinator and one of two instances are killed together, several times.
 *
 * <p>Without transactions, delivery is at least once, so a number that is in flight may be repeated. A lost record or changelog shows as a missing number. A lost
 * offset shows as a repetition of a number whose offset was committed before the kill.
 */
@Tag("slow")
@Timeout(value = 10, unit = TimeUnit.MINUTES)
final class StreamsAndConnectIT {
    /** Enough for every partition and key to get some. */
    private static final int BATCH = 200;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private static TidemarkCluster cluster;
    private static Admin admin;

    private int sent;

    @BeforeAll
    static void start() throws Exception {
        Clients.jars(Application.VERSION);
        System.out.println("the logs are in " + directory);
        cluster = new TidemarkCluster(
                directory.resolve("cluster"), 3, Map.of("default.replication.factor", "3", "min.insync.replicas", "2"));
        admin = cluster.admin();
    }

    @BeforeEach
    void startKilledBroker() {
        cluster.local().start();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
            admin.close(Duration.ZERO);
        }
    }

    @Test
    void shouldKeepTheStateOfStreamsThroughKills() throws Exception {
        StreamsApplication.createTopics(admin, "collect");
        try (var streams = new StreamsApplication(directory, admin, cluster.bootstrap(), "collect", false)) {
            streams.startInstance();

            killAndCheck(streams, 0);
            killAndCheck(streams, 1);

            until("Streams purges its repartition topic", streams::hasPurged);
        }
    }

    @Test
    void shouldProcessEachNumberExactlyOnceThroughKills() throws Exception {
        StreamsApplication.createTopics(admin, "exact");
        try (var streams = new StreamsApplication(directory, admin, cluster.bootstrap(), "exact", true)) {
            streams.startInstance();

            for (int round = 0; round < Integer.getInteger("tidemark.rounds", 3); round++) {
                killAndCheck(streams, round);
                assertThat(streams.output()).doesNotHaveDuplicates().hasSize(sent);
            }
        }
    }

    @Test
    void shouldCopyAFileWithConnectThroughKills() throws Exception {
        try (var connect = new ConnectApplication(directory.resolve("connect"), admin, cluster.bootstrap())) {
            connect.startInstance();
            until("the connectors exist", () -> {
                connect.configure();
                return true;
            });

            killAndCheck(connect, 0);
            killAndCheck(connect, 1);
        }
    }

    @Test
    void shouldStopStreamsWithItsOwnGroupProtocol() throws Exception {
        StreamsApplication.createTopics(admin, "refused");
        List<String> command = StreamsApplication.command("refused", cluster.bootstrap(), directory.resolve("refused"));
        command.add("group.protocol=streams");
        String message = "The cluster does not support the STREAMS group protocol";

        assertThat(Program.run(command).err()).contains("UnsupportedVersionException", message, "to PENDING_ERROR");
        assertThat(Path.of("../docs/kafka-differences.md")).content().contains(message);
    }

    private void killAndCheck(Application application, int round) throws Exception {
        // given two instances and three brokers, and a batch whose offsets are committed
        application.startInstance();
        startKilledBroker();
        until("two instances share the work", application::balanced);
        List<Integer> before = sendBatchAndCheck(application);
        int committed = sent;
        String group = application.group(round);
        int coordinator = admin.describeClassicGroups(List.of(group))
                .all()
                .get()
                .get(group)
                .coordinator()
                .id();
        int victim = application.victim(round);

        // when both die while numbers flow
        whileSending(
                application, "new numbers arrive", () -> application.output().size() > before.size());
        cluster.local().kill(Integer.toString(coordinator));
        application.kill(victim);
        whileSending(application, "the survivor has all the work", application::balanced);

        // then
        List<Integer> after = sendBatchAndCheck(application);
        assertThat(after.stream().filter(number -> number < committed))
                .as("the numbers whose offsets were committed before the kill")
                .containsExactlyInAnyOrderElementsOf(before);
        System.out.printf(
                "killed broker %d and instance %d: %d numbers, %d duplicates%n",
                coordinator, victim, sent, after.size() - sent);
    }

    /** Returns the output, which must be complete as soon as the offsets are committed. */
    private List<Integer> sendBatchAndCheck(Application application) throws Exception {
        for (int i = 0; i < BATCH; i++) {
            application.send(sent++);
        }
        until("all offsets are committed", application::committed);
        List<Integer> output = application.output();
        assertThat(output).hasSameElementsAs(IntStream.range(0, sent).boxed().toList());
        return output;
    }

    private void whileSending(Application application, String what, Callable<Boolean> condition) {
        until(what, () -> {
            for (int i = 0; i < 10; i++) {
                application.send(sent++);
            }
            return condition.call();
        });
    }
}
