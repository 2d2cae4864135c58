package io.tidemark.systemtests;

import static org.awaitility.Awaitility.await;

import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * Three real brokers with ten topics of replication factor 3, {@code -Dtidemark.partitions} (10,000) partitions in all, each
 * with records. Prints every figure before it judges any; the limits are for a machine that does nothing else.
 */
@Tag("slow")
final class ManyPartitionsIT {
    private static final int TOPICS = 10;
    private static final int PER_TOPIC = Integer.getInteger("tidemark.partitions", 10_000) / TOPICS;
    private static final int ALL = TOPICS * PER_TOPIC;
    private static final int FIRST_PARTITIONS = 100;
    private static final String LEADERS = "tidemark_replica_leaders";
    private static final String REPLICAS = "tidemark_replica_partitions";
    private static final Duration PATIENCE = Duration.ofMinutes(3);

    private final SoftAssertions limits = new SoftAssertions();
    private final SortedMap<Integer, Metadata.Broker> living = new TreeMap<>();
    private LocalCluster cluster;
    private Admin admin;

    @BeforeEach
    void start(@TempDir Path directory) {
        Map<String, String> config = Map.of("auto.leader.rebalance.enable", "false");
        cluster = LocalCluster.openOrCreate(directory, new LocalCluster.Plan(3, "1g", config, ""), progress -> {});
        admin = Tidemark.admin(new Admin.Settings(cluster.bootstrapEndpoints(), PATIENCE));
        cluster.start();
        awaitAllBrokers();
        // The limits are for a cluster in service. Processes that never had a partition load 800 classes for their
        // first.
        admin.createTopic(new Wire.TopicCreation("first", FIRST_PARTITIONS, 3, new TreeMap<>()))
                .join();
        awaitSum(LEADERS, FIRST_PARTITIONS);
        admin.deleteTopic("first").join();
        awaitSum(REPLICAS, 0);
    }

    @AfterEach
    void stop() {
        cluster.killAll();
        admin.close();
    }

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldCreateAndFailOverInTime() {
        IntStream.range(0, TOPICS).forEach(this::create);
        writeToAll();

        int follower = controller() % 3 + 1;
        limits.assertThat(kill(follower, "a broker")).as("all led again").isLessThan(Duration.ofSeconds(3));
        writeToAll();
        restart(follower);

        limits.assertThat(kill(controller(), "the controller"))
                .as("controller failover")
                .isLessThan(Duration.ofSeconds(5));
        writeToAll();
        timed("a topic deleted", () -> admin.deleteTopic("many-0").join());
        limits.assertAll();
    }

    private void create(int number) {
        Duration took = timed("topic " + number + " of " + PER_TOPIC + " partitions created, all logs open", () -> {
            admin.createTopic(new Wire.TopicCreation("many-" + number, PER_TOPIC, 3, new TreeMap<>()))
                    .join();
            // One after the other, since each look at a broker's metrics takes from the processors that it needs.
            living.values()
                    .forEach(broker -> polling(REPLICAS)
                            .until(() -> BrokerMetrics.sum(broker, REPLICAS) == (number + 1L) * PER_TOPIC));
        });
        limits.assertThat(took).as("creation of topic %d", number).isLessThan(Duration.ofSeconds(5));
    }

    /** From SIGKILL until the others have taken the leader's role in all partitions. */
    private Duration kill(int broker, String who) {
        long led = BrokerMetrics.sum(living.remove(broker), LEADERS);
        return timed(who + " that led " + led + " killed, all led again", () -> {
            cluster.kill(Integer.toString(broker));
            awaitSum(LEADERS, ALL);
        });
    }

    private void restart(int broker) {
        timed("restarted and registered", () -> {
            cluster.launch(broker);
            awaitAllBrokers();
        });
        timed("in all in-sync sets again", () -> awaitSum("tidemark_replica_under_replicated_partitions", 0));
    }

    private void writeToAll() {
        try (Producer producer = Tidemark.producer(ProducerConfig.of(cluster.bootstrapEndpoints()))) {
            timed(
                    "a record acknowledged by every partition",
                    () -> IntStream.range(0, ALL)
                            .mapToObj(each -> send(producer, each))
                            .toList()
                            .forEach(CompletableFuture::join));
        }
        List<Long> descriptors = ofEach("process_open_fds");
        System.out.println("open file descriptors: " + descriptors);
        limits.assertThat(descriptors).allMatch(open -> open < 20_000);
    }

    private static CompletableFuture<?> send(Producer producer, int number) {
        return producer.send(new ProducerRecord(
                "many-" + number / PER_TOPIC, number % PER_TOPIC, null, null, ByteBuffer.allocate(1), List.of()));
    }

    private int controller() {
        return admin.describeTopic("many-0").join().controllerId();
    }

    private void awaitAllBrokers() {
        living.putAll(await().atMost(PATIENCE)
                .until(() -> admin.describeTopic("none").join().brokers(), brokers -> brokers.size() == 3));
    }

    private void awaitSum(String metric, long wanted) {
        polling(metric)
                .until(() -> ofEach(metric).stream().mapToLong(Long::longValue).sum(), sum -> sum == wanted);
    }

    private static ConditionFactory polling(String metric) {
        return await(metric).atMost(PATIENCE).pollInterval(Duration.ofMillis(200));
    }

    private List<Long> ofEach(String metric) {
        return living.values().stream()
                .map(broker -> BrokerMetrics.sum(broker, metric))
                .toList();
    }

    private static Duration timed(String what, Runnable work) {
        long beganNs = System.nanoTime();
        work.run();
        Duration took = Duration.ofNanos(System.nanoTime() - beganNs);
        System.out.println(what + ": " + took.toMillis() + " ms");
        return took;
    }
}
