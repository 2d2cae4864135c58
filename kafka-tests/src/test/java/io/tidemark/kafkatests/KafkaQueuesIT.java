package io.tidemark.kafkatests;

import static io.tidemark.kafkatests.JavaQueue.accept;
import static io.tidemark.kafkatests.JavaQueue.counted;
import static io.tidemark.kafkatests.JavaQueue.take;
import static io.tidemark.kafkatests.JavaQueue.work;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ListTopicsOptions;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.errors.InvalidRecordStateException;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Java's share consumer on three brokers. The short form is in {@link KafkaToolsIT}. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
final class KafkaQueuesIT {
    private static final Map<String, Object> FIVE_AT_A_TIME =
            Map.of("share.acquire.mode", "record_limit", "max.poll.records", 5);

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private static Path directory;

    private static TidemarkCluster cluster;
    private static Admin admin;

    @BeforeAll
    static void start() {
        cluster = new TidemarkCluster(
                directory,
                3,
                Map.of(
                        "offsets.topic.num.partitions", "3",
                        "transaction.state.log.num.partitions", "1",
                        // A frozen broker stays registered for at least 40 s.
                        "zookeeper.session.timeout.ms", "60000",
                        "group.share.min.record.lock.duration.ms", "1000"));
        admin = cluster.admin();
    }

    @AfterAll
    static void stop() {
        if (cluster != null) {
            cluster.close();
            admin.close(Duration.ZERO);
        }
    }

    @Test
    void shouldDeliverEachRecordOnceWithImplicitAcknowledgements() throws Exception {
        try (JavaQueue queue = create("implicit", 6)) {
            for (int batch = 0; batch < 24; batch++) {
                queue.produce(batch % 6, 600);
            }
            var member = queue.join(Map.of("share.acknowledgement.mode", "implicit"));
            List<Integer> seen = new ArrayList<>();
            while (seen.size() < 24 * 600) {
                take(member).forEach(record -> seen.add(Integer.valueOf(record.value())));
            }
            assertThat(member.commitSync().values()).containsOnly(Optional.empty());

            assertThat(seen.stream().sorted().toList()).isEqualTo(queue.produced());
            // Kafka's client sends the acknowledgements of earlier polls with its next fetch, and commitSync does not
            // flush them.
            queue.pollUntilFinished(member);
        }
    }

    @Test
    void shouldCopyWhatIsRejectedOrKeepsFailingToTheDeadLetterTopic() throws Exception {
        var topic = new NewTopic("dlq.failing", 1, (short) 3)
                .configs(Map.of("errors.deadletterqueue.group.enable", "true"));
        try (JavaQueue letters = new JavaQueue(cluster, admin, topic);
                JavaQueue queue = create("failing", 1)) {
            queue.set("errors.deadletterqueue.topic.name", letters.name);
            queue.set("errors.deadletterqueue.copy.record.enable", "true");
            queue.produce(0, 3);
            var verdicts = List.of(AcknowledgeType.ACCEPT, AcknowledgeType.REJECT, AcknowledgeType.RELEASE);

            assertThat(counted(work(queue.join(Map.of()), 7, record -> verdicts.get((int) record.offset()))))
                    .containsExactly("0#1", "1#1", "2#1", "2#2", "2#3", "2#4", "2#5");

            assertThat(accept(letters.join(Map.of()), 2)).containsExactly("1#1", "2#1");
            queue.awaitFinished();
        }
    }

    @Test
    void shouldPassOnTheRecordsOfAMemberThatClosesOrIsTooSlow() throws Exception {
        try (JavaQueue queue = create("slow", 1)) {
            queue.set("share.record.lock.duration.ms", "4000");
            queue.produce(0, 1);
            var closing = queue.join(Map.of());
            assertThat(counted(take(closing))).containsExactly("0#1");
            closing.close();
            var slow = queue.join(Map.of());
            ConsumerRecord<String, String> late = take(slow).get(0);
            var third = queue.join(Map.of());

            assertThat(counted(take(third))).containsExactly("0#3");

            slow.acknowledge(late);
            assertThat(slow.commitSync().values())
                    .singleElement()
                    .matches(failure -> failure.orElseThrow() instanceof InvalidRecordStateException);
        }
    }

    @Test
    void shouldKeepARenewedRecordBeyondItsLock() throws Exception {
        try (JavaQueue queue = create("renewed", 1)) {
            queue.set("share.record.lock.duration.ms", "4000");
            queue.produce(0, 1);
            var member = queue.join(Map.of());
            work(member, 1, record -> AcknowledgeType.RENEW);
            assertThat(member.acquisitionLockTimeoutMs()).contains(4000);

            // Without a commit, a renewal goes with the next fetch.
            await().pollInSameThread()
                    .during(Duration.ofSeconds(6))
                    .atMost(Duration.ofSeconds(30))
                    .until(() -> {
                        ConsumerRecord<String, String> held = take(member).get(0);
                        member.acknowledge(held, AcknowledgeType.RENEW);
                        return held.deliveryCount().orElseThrow() == 1;
                    });

            assertThat(accept(member, 1)).containsExactly("0#1");
        }
    }

    @Test
    void shouldSkipMarkersAndAbortedRecords() throws Exception {
        Map<String, Object> settings = Map.of("bootstrap.servers", cluster.bootstrap(), "transactional.id", "writer");
        try (JavaQueue queue = create("committed", 1);
                var producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer())) {
            queue.set("share.isolation.level", "read_committed");
            producer.initTransactions();
            for (String value : List.of("aborted", "first", "aborted", "second", "aborted")) {
                producer.beginTransaction();
                producer.send(new ProducerRecord<>(queue.name, value)).get();
                if (value.equals("aborted")) {
                    producer.abortTransaction();
                } else {
                    producer.commitTransaction();
                }
            }

            assertThat(accept(queue.join(Map.of()), 2)).containsExactly("first#1", "second#1");
        }
    }

    /** KAFKA-20742. */
    @Test
    void shouldDeliverAllOfAPartitionThatIsAdded() throws Exception {
        try (JavaQueue queue = create("grown", 1)) {
            queue.produce(0, 1);
            var member = queue.join(Map.of());
            accept(member, 1);
            queue.set("share.auto.offset.reset", "latest");

            admin.createPartitions(Map.of(queue.name, NewPartitions.increaseTo(2)))
                    .all()
                    .get();
            queue.produce(1, 2);

            assertThat(accept(member, 2)).containsExactly("1#1", "2#1");
        }
    }

    @Test
    void shouldStartAtTheEndWithLatest() throws Exception {
        try (JavaQueue queue = create("latest", 1)) {
            queue.set("share.auto.offset.reset", "latest");
            queue.produce(0, 2);
            var member = queue.join(Map.of());
            queue.pollUntilFinished(member);
            queue.produce(0, 1);

            assertThat(accept(member, 1)).containsExactly("2#1");
        }
    }

    /** KAFKA-19632, KAFKA-19954: the leader changes within a batch. */
    @ParameterizedTest
    @ValueSource(strings = {"restarted", "killed", "frozen"})
    @Order(Integer.MAX_VALUE)
    void shouldContinueWithinABatchAtTheNextLeader(String fault) throws Exception {
        Patience.until("all replicas are in sync", KafkaQueuesIT::isInSync);
        try (JavaQueue queue = create(fault, 1)) {
            queue.produce(0, 100);
            Map<String, Object> settings = new HashMap<>(FIVE_AT_A_TIME);
            settings.putAll(Map.of("request.timeout.ms", 5_000, "socket.connection.setup.timeout.ms", 2_000));
            var member = queue.join(settings);
            assertThat(accept(member, 5)).hasSize(5);
            List<ConsumerRecord<String, String>> held = take(member);
            Node leader = partitions(fault).findFirst().orElseThrow().leader();

            switch (fault) {
                case "restarted" -> cluster.local().restart(leader.idString());
                case "killed" -> cluster.local().kill(leader.idString());
                default -> cluster.local().pause(leader.idString());
            }
            long faultNs = System.nanoTime();
            held.forEach(member::acknowledge);

            assertThat(accept(member, 95))
                    .containsExactlyElementsOf(IntStream.range(5, 100)
                            .mapToObj(n -> n + (n < 10 ? "#2" : "#1"))
                            .toList());
            assertThat(Duration.ofNanos(System.nanoTime() - faultNs)).isLessThan(Duration.ofSeconds(40));
            if (fault.equals("killed")) {
                cluster.local().launch(leader.id());
            }
        }
    }

    private static boolean isInSync() throws Exception {
        Set<String> topics = admin.listTopics(new ListTopicsOptions().listInternal(true))
                .names()
                .get();
        return admin.describeTopics(topics).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(each -> each.isr().size() == 3);
    }

    private static Stream<TopicPartitionInfo> partitions(String topic) throws Exception {
        return admin.describeTopics(List.of(topic)).allTopicNames().get().get(topic).partitions().stream();
    }

    private static JavaQueue create(String name, int partitions) throws Exception {
        return new JavaQueue(cluster, admin, new NewTopic(name, partitions, (short) 3));
    }
}
