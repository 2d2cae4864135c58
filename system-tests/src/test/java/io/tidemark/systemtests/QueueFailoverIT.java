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
import java.nio.file.Path;
import java.time.Duration;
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

/** Tidemark's workers on three broker processes, which restart in turn. benchmarks/queues kills them, and measures the pause. */
@Tag("slow")
@Tag("alone")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class QueueFailoverIT {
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

        Worker(String topic) {
            done = inThread(() -> work(topic));
        }

        private void work(String topic) {
            try (QueueConsumer<String, String> queue = open(topic)) {
                while (!isClosed) {
                    List<QueueRecord<String, String>> records = queue.poll(Duration.ofMillis(500));
                    records.forEach(record -> delivered.add(record.value()));
                    records.forEach(queue::accept);
                    queue.commit();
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
