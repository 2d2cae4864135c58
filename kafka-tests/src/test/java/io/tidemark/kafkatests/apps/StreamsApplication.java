package io.tidemark.kafkatests.apps;

import io.tidemark.kafkatests.Clients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ClassicGroupDescription;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.ClassicGroupState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** Instances of {@code apps/Collect.java}. They share no state directory, so a task that moves is restored from its changelog. */
final class StreamsApplication extends Application {
    static final String REPARTITION = "collect-lists-repartition";
    private static final String GROUP = "collect";
    private static final TopicPartition OUTPUT = new TopicPartition("lists", 0);

    /** Of all records, so that they fall into one window. */
    private final long timestamp = System.currentTimeMillis();

    private final Map<String, String> latestLists = new HashMap<>();
    private final String bootstrap;
    private final KafkaProducer<String, String> producer;
    private final KafkaConsumer<String, String> consumer;

    StreamsApplication(Path directory, Admin admin, String bootstrap) throws Exception {
        super(directory, admin);
        this.bootstrap = bootstrap;
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap);
        producer = new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer());
        consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        consumer.assign(List.of(OUTPUT));
        consumer.seek(OUTPUT, 0);
    }

    static void createTopics(Admin admin) throws Exception {
        admin.createTopics(List.of(new NewTopic("numbers", 4, (short) 3), new NewTopic(OUTPUT.topic(), 1, (short) 3)))
                .all()
                .get();
    }

    @Override
    List<String> command(int instance, Path home) {
        return command(GROUP, bootstrap, home);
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
        ClassicGroupDescription group =
                admin.describeClassicGroups(List.of(GROUP)).all().get().get(GROUP);
        return group.state() == ClassicGroupState.STABLE
                && group.members().size() == instances.size()
                && group.members().stream()
                        .allMatch(member -> member.assignment().topicPartitions().stream()
                                .anyMatch(partition -> partition.topic().equals(REPARTITION)));
    }

    @Override
    String group(int round) {
        return GROUP;
    }

    @Override
    int victim(int round) {
        return instances.firstKey();
    }

    @Override
    void send(int number) {
        producer.send(new ProducerRecord<>("numbers", null, timestamp, "" + number, "" + number));
    }

    @Override
    boolean committed() throws Exception {
        producer.flush();
        return consumed(GROUP, "numbers") && consumed(GROUP, REPARTITION);
    }

    @Override
    List<Integer> output() {
        long end = consumer.endOffsets(List.of(OUTPUT)).get(OUTPUT);
        while (consumer.position(OUTPUT) < end) {
            consumer.poll(Duration.ofMillis(100)).forEach(record -> latestLists.put(record.key(), record.value()));
        }
        return latestLists.values().stream()
                .flatMap(list -> Stream.of(list.split(" ")))
                .map(Integer::valueOf)
                .toList();
    }

    @Override
    public void close() {
        super.close();
        producer.close(Duration.ZERO);
        consumer.close();
    }
}
