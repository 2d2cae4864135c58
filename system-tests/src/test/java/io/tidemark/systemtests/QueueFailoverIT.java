package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.cli.dev.LocalCluster;
import io.tidemark.client.ClientBuilder;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.client.queue.QueueConsumer;
import io.tidemark.client.queue.QueueRecord;
import io.tidemark.client.typed.Serdes;
import io.tidemark.client.typed.TypedProducer;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tidemark's workers on three broker processes, which restart and die. It prints the times that it measures. */
@Tag("slow")
@Tag("alone")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class QueueFailoverIT {
    private static final int KILLS = Integer.getInteger("tidemark.kills", 5);

    private static LocalCluster cluster;
    private static Admin admin;
    private static TypedProducer<String, String> producer;

    private final Queue<String> delivered = new ConcurrentLinkedQueue<>();
    private int produced;

    @BeforeAll
    static void start(@TempDir Path directory) {
        // With one partition of offsets, its leader is every queue's coordinator.
        Map<String, String> settings = Map.of(
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1",
                "auto.leader.rebalance.enable", "false");
        cluster = LocalCluster.openOrCreate(
                directory.resolve("cluster"),
                new LocalCluster.Plan(3, LocalCluster.DEFAULT_BROKER_HEAP, settings, ""),
                line -> {});
        cluster.start();
        admin = client().admin();
        producer = client().producer(Serdes.string(), Serdes.string());
    }

    @AfterAll
    static void stop() {
        cluster.killAll();
        admin.close();
        producer.close(Duration.ZERO);
    }

    @Test
    void shouldRepeatNoRecordInARollingRestart() {
        create("rolling", 6);
        produce("rolling", 10);
        try (QueueConsumer<String, String> slow = open("rolling")) {
            List<QueueRecord<String, String>> held = slow.poll(Duration.ofMinutes(1));
            assertThat(held).isNotEmpty().allSatisfy(record -> delivered.add(record.value()));
            try (Worker first = new Worker("rolling");
                    Worker second = new Worker("rolling")) {
                CompletableFuture<Void> restarts =
                        inThread(() -> List.of("1", "2", "3").forEach(id -> restart(id, "rolling")));
                patiently().until(() -> {
                    produce("rolling", 5);
                    return restarts.isDone();
                });
                restarts.join();
                held.forEach(slow::accept);
                slow.commit();
                awaitAll(first, second);
            }
        }
        System.out.println("rolling restart: " + produced + " records, " + delivered.size() + " deliveries");
        assertThat(delivered).doesNotHaveDuplicates();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldConfirmAnAcceptWithinASecondOfItsLeadersKill(boolean coordinates) {
        String topic = "kills-" + coordinates;
        create(topic, 1);
        List<Long> timesMs = new ArrayList<>();
        List<Long> writesMs = new ArrayList<>();
        try (Worker worker = new Worker(topic)) {
            for (int round = 0; round < KILLS; round++) {
                // Leaderships may move back to a broker that has just returned.
                int victim = patiently().until(() -> placeLeader(topic, coordinates), id -> id > 0);
                produce(topic, 3_000);
                producer.flush();
                patiently().pollInterval(Duration.ofMillis(2)).until(() -> delivered.size() > produced - 2_800);

                long killedNs = System.nanoTime();
                cluster.kill(Integer.toString(victim));
                CompletableFuture<Long> confirmedNs = new CompletableFuture<>();
                worker.nextConfirmation = confirmedNs;
                // The control: what the election alone costs on this machine.
                produce(topic, 1);
                producer.flush();
                writesMs.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - killedNs));
                timesMs.add(TimeUnit.NANOSECONDS.toMillis(
                        confirmedNs.orTimeout(1, TimeUnit.MINUTES).join() - killedNs));

                restart(Integer.toString(victim), topic);
                awaitAll(worker);
            }
        }
        System.out.println("from the kill of a leader" + (coordinates ? " and coordinator" : "")
                + " to an accept, in ms: " + timesMs + "; to a write: " + writesMs);
        assertThat(delivered).doesNotHaveDuplicates();
        assertThat(timesMs.stream().sorted().toList().get(KILLS / 2)).isLessThan(1_000);
    }

    /** The leader if it is in place, otherwise -1. */
    private static int placeLeader(String topic, boolean coordinates) {
        int coordinator = partitions(TopicNames.OFFSETS).get(0).leader();
        int wanted = coordinates ? coordinator : coordinator % 3 + 1;
        if (partitions(topic).get(0).leader() == wanted) {
            return wanted;
        }
        admin.transferLeader(new TopicPartition(topic, 0), wanted).join();
        return -1;
    }

    private static void restart(String broker, String topic) {
        cluster.restart(broker);
        awaitInSync(topic);
    }

    private static void create(String topic, int partitions) {
        admin.createTopic(new Wire.TopicCreation(topic, partitions, 3, new TreeMap<>()))
                .join();
        // The first request of a group creates the topic of offsets.
        admin.groups().describe(topic).join();
        awaitInSync(topic);
    }

    private static void awaitInSync(String topic) {
        for (String name : List.of(topic, TopicNames.OFFSETS)) {
            patiently()
                    .untilAsserted(() -> assertThat(partitions(name))
                            .isNotEmpty()
                            .allMatch(each -> each.isr().size() == 3));
        }
    }

    private static List<Metadata.Partition> partitions(String topic) {
        return List.copyOf(admin.describeTopic(topic)
                .join()
                .topics()
                .get(topic)
                .partitions()
                .values());
    }

    private void produce(String topic, int records) {
        for (int i = 0; i < records; i++) {
            String value = Integer.toString(produced++);
            var unused = producer.send(topic, value, value);
        }
    }

    private void awaitAll(Worker... workers) {
        patiently()
                .failFast(() -> Stream.of(workers).anyMatch(worker -> worker.done.isDone()))
                .until(() -> delivered.stream().distinct().count(), count -> count == produced);
    }

    private static ConditionFactory patiently() {
        return await().atMost(Duration.ofMinutes(10)).ignoreException(CompletionException.class);
    }

    private static ClientBuilder client() {
        return Tidemark.builder().bootstrap(cluster.bootstrap());
    }

    private static QueueConsumer<String, String> open(String topic) {
        return client().group(topic)
                .set("max.poll.interval.ms", Duration.ofMinutes(20))
                .queue(Serdes.string(), Serdes.string(), topic);
    }

    private static CompletableFuture<Void> inThread(Runnable task) {
        return CompletableFuture.runAsync(task, command -> new Thread(command).start());
    }

    /** Accepts and commits each poll. A commit that fails, fails the test. */
    private final class Worker implements AutoCloseable {
        private final CompletableFuture<Void> done;
        private volatile boolean isClosed;

        /** Gets the time at which records of a later poll are confirmed. */
        private volatile CompletableFuture<Long> nextConfirmation = new CompletableFuture<>();

        Worker(String topic) {
            done = inThread(() -> work(topic));
        }

        private void work(String topic) {
            try (QueueConsumer<String, String> queue = open(topic)) {
                while (!isClosed) {
                    CompletableFuture<Long> confirmation = nextConfirmation;
                    List<QueueRecord<String, String>> records = queue.poll(Duration.ofMillis(500));
                    records.forEach(record -> delivered.add(record.value()));
                    records.forEach(queue::accept);
                    queue.commit();
                    if (!records.isEmpty()) {
                        confirmation.complete(System.nanoTime());
                    }
                }
            }
        }

        @Override
        public void close() {
            isClosed = true;
            done.join();
        }
    }
}
