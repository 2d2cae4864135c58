package io.tidemark.chaos.libraries;

import io.tidemark.chaos.model.Account;
import io.tidemark.chaos.model.ClientEvent.Kind;
import io.tidemark.chaos.model.GroupEvent.Delivery;
import io.tidemark.chaos.model.Login;
import io.tidemark.chaos.model.Role;
import io.tidemark.cli.support.Pause;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.Consumer;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;

/** The final read of a library's topic, with the harness's own Kafka client. */
final class TopicRead {
    private static final Duration POLL = Duration.ofMillis(100);

    private TopicRead() {}

    /** Records the committed records, and whether it has reached the high watermarks within the limit. */
    static void run(Journal journal, String bootstrap, Duration limit) {
        List<TopicPartition> partitions = Role.HARNESS.partitions().stream()
                .map(number -> new TopicPartition(journal.library().topic(), number))
                .toList();
        Login login = journal.recording().login(Account.LIBRARY);
        try (Consumer<String, String> uncommitted = open(bootstrap, login, "read_uncommitted");
                Consumer<String, String> reader = open(bootstrap, login, "read_committed")) {
            Map<TopicPartition, Long> ends = uncommitted.endOffsets(partitions);
            reader.assign(partitions);
            reader.seekToBeginning(partitions);
            if (Pause.until(() -> readOn(reader, ends, journal), limit)) {
                journal.add(Role.HARNESS, Kind.AT_END, "");
            } else {
                journal.add(Role.HARNESS, Kind.FATAL, "did not reach " + ends + " in " + limit.toSeconds() + " s");
            }
        } catch (KafkaException e) {
            journal.add(Role.HARNESS, Kind.FATAL, e.toString());
        }
    }

    private static boolean readOn(Consumer<String, String> reader, Map<TopicPartition, Long> ends, Journal journal) {
        long beganNanos = journal.recording().nowNanos();
        List<Delivery> records = new ArrayList<>();
        reader.poll(POLL)
                .forEach(read -> records.add(
                        new Delivery(read.partition(), read.offset(), Reply.value(String.valueOf(read.value())))));
        if (!records.isEmpty()) {
            journal.add(Role.HARNESS, Kind.READ, beganNanos, records, "");
        }
        return ends.entrySet().stream().allMatch(end -> reader.position(end.getKey()) >= end.getValue());
    }

    private static Consumer<String, String> open(String bootstrap, Login login, String isolation) {
        return new KafkaConsumer<>(
                login.kafka(Map.of(
                        "bootstrap.servers", bootstrap, "isolation.level", isolation, "max.poll.records", 10_000)),
                new StringDeserializer(),
                new StringDeserializer());
    }
}
