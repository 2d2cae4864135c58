package io.tidemark.kafkatests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Future;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.AlterConfigOp;
import org.apache.kafka.clients.admin.ConfigEntry;
import org.apache.kafka.clients.admin.ListShareGroupOffsetsSpec;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.SharePartitionOffsetInfo;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.config.ConfigResource;
import org.apache.kafka.common.serialization.StringSerializer;

/** A share group and a topic of the same name, through Kafka's Java clients. The records are the numbers from 0. Not thread-safe. */
final class JavaQueue implements AutoCloseable {
    final String name;

    private final String bootstrap;
    private final Admin admin;
    private final KafkaProducer<String, String> producer;
    private final List<KafkaShareConsumer<String, String>> members = new ArrayList<>();
    private int sent;

    /** The group starts at the first record. */
    JavaQueue(Cluster cluster, Admin admin, NewTopic topic) throws Exception {
        this.name = topic.name();
        this.bootstrap = cluster.bootstrap();
        this.admin = admin;
        admin.createTopics(List.of(topic)).all().get();
        set("share.auto.offset.reset", "earliest");
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap, "linger.ms", 10_000, "compression.type", "gzip"),
                new StringSerializer(),
                new StringSerializer());
    }

    void set(String key, String value) throws Exception {
        var change = new AlterConfigOp(new ConfigEntry(key, value), AlterConfigOp.OpType.SET);
        admin.incrementalAlterConfigs(Map.of(new ConfigResource(ConfigResource.Type.GROUP, name), List.of(change)))
                .all()
                .get();
    }

    /** Writes the next numbers, as one batch. */
    void produce(int partition, int count) throws Exception {
        List<Future<?>> results = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            results.add(producer.send(new ProducerRecord<>(name, partition, null, Integer.toString(sent++))));
        }
        producer.flush();
        for (Future<?> result : results) {
            result.get();
        }
    }

    List<Integer> produced() {
        return IntStream.range(0, sent).boxed().toList();
    }

    KafkaShareConsumer<String, String> join(Map<String, Object> settings) {
        KafkaShareConsumer<String, String> member = QueueWorker.join(bootstrap, name, settings);
        members.add(member);
        return member;
    }

    /** The next records. An exception of {@code poll} fails the test. */
    static List<ConsumerRecord<String, String>> take(KafkaShareConsumer<String, String> member) {
        List<ConsumerRecord<String, String>> taken = new ArrayList<>();
        for (int polls = 0; polls < 600 && taken.isEmpty(); polls++) {
            member.poll(Duration.ofMillis(100)).forEach(taken::add);
        }
        assertThat(taken).as("the records of a minute").isNotEmpty();
        return taken;
    }

    /** Takes and acknowledges until it has had so many deliveries, and returns them. Each commit must succeed. */
    static List<ConsumerRecord<String, String>> work(
            KafkaShareConsumer<String, String> member,
            int deliveries,
            Function<ConsumerRecord<String, String>, AcknowledgeType> verdict) {
        List<ConsumerRecord<String, String>> all = new ArrayList<>();
        while (all.size() < deliveries) {
            for (ConsumerRecord<String, String> record : take(member)) {
                member.acknowledge(record, verdict.apply(record));
                all.add(record);
            }
            assertThat(member.commitSync().values()).containsOnly(Optional.empty());
        }
        return all;
    }

    /** As {@link #work}; gives each delivery as NUMBER#COUNT. */
    static List<String> accept(KafkaShareConsumer<String, String> member, int deliveries) {
        return counted(work(member, deliveries, record -> AcknowledgeType.ACCEPT));
    }

    static List<String> counted(List<ConsumerRecord<String, String>> records) {
        return records.stream()
                .map(each -> each.value() + "#" + each.deliveryCount().orElseThrow())
                .toList();
    }

    void awaitFinished() {
        Patience.until(name + " has no lag", this::isFinished);
    }

    /** A record that is delivered meanwhile fails the test. */
    void pollUntilFinished(KafkaShareConsumer<String, String> member) {
        await(name + " has no lag")
                .pollInSameThread()
                .atMost(Duration.ofMinutes(1))
                .until(() -> {
                    assertThat(member.poll(Duration.ofMillis(100))).isEmpty();
                    return isFinished();
                });
    }

    private boolean isFinished() throws Exception {
        Collection<SharePartitionOffsetInfo> partitions = admin.listShareGroupOffsets(
                        Map.of(name, new ListShareGroupOffsetsSpec()))
                .partitionsToOffsetInfo(name)
                .get()
                .values();
        return !partitions.isEmpty()
                && partitions.stream()
                        .allMatch(each -> each != null && each.lag().equals(Optional.of(0L)));
    }

    @Override
    public void close() {
        members.forEach(member -> member.close(Duration.ofSeconds(5)));
        producer.close(Duration.ZERO);
    }
}
