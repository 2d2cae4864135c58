package io.tidemark.kafkatests.apps;

import io.tidemark.kafkatests.Clients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ClassicGroupDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ClassicGroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Instances of {@code apps/Collect.java}. They share no state directory, so a task that moves is restored from its changelog. */
public final class StreamsApplication extends Application {
    /** Of all records, so that they fall into one window. */
    private static final long TIMESTAMP = System.currentTimeMillis();

    private final String repartition;
    private final String group;
    private final TopicPartition output;
    private final boolean exactlyOnce;

    private final Map<String, String> latestLists = new HashMap<>();
    private final String bootstrap;
    private final KafkaProducer<String, String> producer;
    private final KafkaConsumer<String, String> consumer;
    private int sent;

    /** @param group the application's id, for which {@link #createTopics} was called */
    public StreamsApplication(Path directory, Admin admin, String bootstrap, String group, boolean exactlyOnce)
            throws Exception {
        super(directory.resolve(group), admin);
        this.bootstrap = bootstrap;
        this.group = group;
        this.exactlyOnce = exactlyOnce;
        repartition = group + "-lists-repartition";
        output = new TopicPartition(group + ".lists", 0);
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", bootstrap), new StringSerializer(), new StringSerializer());
        consumer = new KafkaConsumer<>(
                Map.of("bootstrap.servers", bootstrap, "isolation.level", "read_committed"),
                new StringDeserializer(),
                new StringDeserializer());
        consumer.assign(List.of(output));
        consumer.seek(output, 0);
    }

    /** With the cluster's default replication factor. */
    public static void createTopics(Admin admin, String id) throws Exception {
        admin.createTopics(List.of(
                        new NewTopic(id + ".numbers", Optional.of(4), Optional.empty()),
                        new NewTopic(id + ".lists", Optional.of(1), Optional.empty())))
                .all()
                .get();
    }

    @Override
    List<String> command(int instance, Path home) {
        List<String> command = command(group, bootstrap, home);
        if (exactlyOnce) {
            // With that mode's own interval, so that a kill meets transactions at every step.
            command.addAll(List.of("processing.guarantee=exactly_once_v2", "commit.interval.ms=100"));
        }
        return command;
    }

    static List<String> command(String id, String bootstrap, Path home) {
        return Clients.kafka(
                VERSION,
                Path.of("src/test/resources/apps/Collect.java").toString(),
                "application.id=" + id,
                "bootstrap.servers=" + bootstrap,
                "state.dir=" + home.resolve("state"),
                // The defaults of these are 30 to 45 s.
                "commit.interval.ms=1000",
                "repartition.purge.interval.ms=1000",
                "session.timeout.ms=10000");
    }

    @Override
    boolean balanced() throws Exception {
        ClassicGroupDescription found =
                admin.describeClassicGroups(List.of(group)).all().get().get(group);
        return found.state() == ClassicGroupState.STABLE
                && found.members().size() == instances.size()
                && found.members().stream()
                        .allMatch(member -> member.assignment().topicPartitions().stream()
                                .anyMatch(partition -> partition.topic().equals(repartition)));
    }

    @Override
    String group(int round) {
        return group;
    }

    @Override
    int victim(int round) {
        return instances.firstKey();
    }

    @Override
    public void send(int number) {
        sent++;
        producer.send(new ProducerRecord<>(group + ".numbers", null, TIMESTAMP, "" + number, "" + number));
    }

    /** Returns when all that was sent is in the input topic. */
    public void flush() {
        producer.flush();
    }

    @Override
    boolean committed() throws Exception {
        flush();
        // A group's offset need not pass the marker that ends a partition. But the output is committed together with
        // the offsets.
        return consumed(group, group + ".numbers")
                && (exactlyOnce ? output().size() >= sent : consumed(group, repartition));
    }

    @Override
    public List<Integer> output() {
        long end = consumer.endOffsets(List.of(output)).get(output);
        while (consumer.position(output) < end) {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> latestLists.put(record.key(), record.value()));
        }
        return latestLists.values().stream()
                .flatMap(list -> Stream.of(list.split(" ")))
                .map(Integer::valueOf)
                .toList();
    }

    /** Whether each partition of the repartition topic has lost its first records. */
    public boolean hasPurged() throws Exception {
        return !offsets(repartition, OffsetSpec.earliest()).containsValue(0L);
    }

    @Override
    public void close() {
        super.close();
        producer.close(Duration.ZERO);
        consumer.close();
    }
}
