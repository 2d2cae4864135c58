package io.tidemark.kafkatests.mirror;

import static io.tidemark.kafkatests.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafkatests.Cluster;
import io.tidemark.kafkatests.KafkaCluster;
import io.tidemark.kafkatests.TidemarkCluster;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.IntegerDeserializer;
import org.apache.kafka.common.serialization.IntegerSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A queue of Kafka's share consumers moves over a link. Job n is in partition n % 2, at offset n / 2. */
@Tag("slow")
@Timeout(900)
final class QueueMigrationIT {
    private static final String TOPIC = "jobs";
    private static final String QUEUE = "workers";
    private static final int NONE = -1;

    /** The job that is still being worked on when the source's last member stops. */
    private static final int UNFINISHED = 34;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    @Test
    void shouldMoveAQueueInFromKafkaWithNoRecordSkipped() throws Exception {
        Map<String, String> settings = Map.of(
                "offsets.topic.num.partitions", "1",
                "share.coordinator.state.topic.num.partitions", "1",
                "share.coordinator.state.topic.replication.factor", "1",
                "share.coordinator.state.topic.min.isr", "1");
        try (KafkaCluster kafka = new KafkaCluster(directory, 1, settings);
                TidemarkCluster here = tidemark("here")) {
            move(kafka, here);
            operator(here).run("mirror promote old --producers-stopped --yes").succeeded();
            produce(here, 60, 70);
            assertDelivers(here, jobs(60, 70));
        }
    }

    @Test
    void shouldMoveAQueueFromTidemarkThroughAResetAndBack() throws Exception {
        try (TidemarkCluster east = tidemark("east");
                TidemarkCluster west = tidemark("west")) {
            move(east, west);
            String save = " --yes --save-dir " + directory;
            operator(west).run("mirror reset old jobs --to 25" + save).succeeded();
            assertDelivers(west, jobs(50, 60));

            operator(west).run("mirror promote old --yes").succeeded();
            produce(west, 60, 70);
            Operator.writeSource(sources(), "west", Map.of("bootstrap.servers", west.bootstrap()));
            assertThat(operator(east).run("mirror reverse west" + save).succeeded())
                    .contains("the groups " + QUEUE);
            assertDelivers(east, jobs(60, 70));
        }
    }

    /** The target keeps the start policy {@code latest}, so only the copied offsets give it the backlog. */
    private void move(Cluster source, TidemarkCluster target) throws Exception {
        Operator operator = operator(target);
        createQueue(source);
        Operator.writeSource(sources(), "old", Map.of("bootstrap.servers", source.bootstrap()));
        try (Worker moved = new Worker(target, NONE)) {
            try (Worker old = new Worker(source, UNFINISHED)) {
                produce(source, 0, 20);
                until("the source has delivered", () -> old.work().size() == 20);
                assertThat(operator.run("mirror check old --topics jobs").succeeded())
                        .contains("first unfinished record", "share.auto.offset.reset=earliest is not copied");
                operator.run("mirror create old --topics jobs").succeeded();
                until("the starts are copied", () -> starts(target).equals(starts(source)));
                until(
                        "the new member waits",
                        () -> moved.work().isEmpty()
                                && operator.run("mirror status old").out().contains("still has members at the source"));
                produce(source, 20, 40);
                until("the source has delivered more", () -> old.work().size() == 39);
                produce(source, 40, 60);
                assertThat(moved.work()).isEmpty();
            }
            // Kafka stores a start offset only with the next acknowledgement, so it may be below the first unfinished
            // job.
            Map<Integer, Long> starts = starts(source);
            List<Integer> expected = jobs(0, 60).stream()
                    .filter(job -> job / 2 >= starts.get(job % 2))
                    .toList();
            assertThat(expected)
                    .contains(UNFINISHED)
                    .containsAll(jobs(40, 60))
                    .doesNotContainAnyElementsOf(jobs(0, 20));
            moved.assertGets(expected);
        }
        assertThat(starts(target)).isEqualTo(Map.of(0, 30L, 1, 30L));
    }

    private static void createQueue(Cluster cluster) throws Exception {
        try (Admin admin = cluster.admin()) {
            admin.createTopics(List.of(new NewTopic(TOPIC, 2, (short) 1))).all().get();
            var earliest =
                    new AlterConfigOp(new ConfigEntry("share.auto.offset.reset", "earliest"), AlterConfigOp.OpType.SET);
            admin.incrementalAlterConfigs(
                            Map.of(new ConfigResource(ConfigResource.Type.GROUP, QUEUE), List.of(earliest)))
                    .all()
                    .get();
        }
    }

    private static Map<Integer, Long> starts(Cluster cluster) throws Exception {
        try (Admin admin = cluster.admin()) {
            Map<Integer, Long> starts = new TreeMap<>();
            admin.listShareGroupOffsets(Map.of(QUEUE, new ListShareGroupOffsetsSpec()))
                    .partitionsToOffsetInfo(QUEUE)
                    .get()
                    .forEach((partition, info) -> starts.put(partition.partition(), info.startOffset()));
            return starts;
        }
    }

    private static void assertDelivers(Cluster cluster, List<Integer> jobs) {
        try (Worker worker = new Worker(cluster, NONE)) {
            worker.assertGets(jobs);
        }
    }

    private static void produce(Cluster cluster, int from, int until) throws Exception {
        try (var producer = new KafkaProducer<>(
                Map.<String, Object>of("bootstrap.servers", cluster.bootstrap()),
                new IntegerSerializer(),
                new IntegerSerializer())) {
            for (int job : jobs(from, until)) {
                producer.send(new ProducerRecord<>(TOPIC, job % 2, job, job)).get();
            }
        }
    }

    private static List<Integer> jobs(int from, int until) {
        return IntStream.range(from, until).boxed().toList();
    }

    private TidemarkCluster tidemark(String name) throws Exception {
        return new TidemarkCluster(
                directory.resolve(name),
                1,
                Map.of("mirror.sources.dir", sources().toString(), "offsets.topic.num.partitions", "1"));
    }

    private Path sources() throws Exception {
        return Files.createDirectories(directory.resolve("sources"));
    }

    private static Operator operator(TidemarkCluster cluster) {
        return Operator.at(cluster.local().bootstrap());
    }

    /** Joins at its first {@link #work}, and accepts each job but one, which it holds until it closes. */
    private static final class Worker implements AutoCloseable {
        private final KafkaShareConsumer<Integer, Integer> consumer;
        private final Set<Integer> accepted = new TreeSet<>();
        private final int held;

        Worker(Cluster cluster, int held) {
            this.held = held;
            consumer = new KafkaShareConsumer<>(
                    Map.<String, Object>of(
                            "bootstrap.servers",
                            cluster.bootstrap(),
                            "group.id",
                            QUEUE,
                            "share.acknowledgement.mode",
                            "explicit"),
                    new IntegerDeserializer(),
                    new IntegerDeserializer());
        }

        /** Polls once, and returns all jobs that it has accepted. */
        Set<Integer> work() {
            if (consumer.subscription().isEmpty()) {
                consumer.subscribe(List.of(TOPIC));
            }
            for (ConsumerRecord<Integer, Integer> job : consumer.poll(Duration.ofSeconds(1))) {
                consumer.acknowledge(job, job.value() == held ? AcknowledgeType.RENEW : AcknowledgeType.ACCEPT);
                accepted.add(job.value());
            }
            accepted.remove(held);
            consumer.commitSync();
            return accepted;
        }

        void assertGets(List<Integer> jobs) {
            until("a member has got " + jobs, () -> work().containsAll(jobs));
            assertThat(accepted).containsExactlyElementsOf(jobs);
        }

        @Override
        public void close() {
            consumer.close();
        }
    }
}
