package io.tidemark.kafkatests;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.ConsumerRecords;
import org.apache.kafka.clients.consumer.KafkaShareConsumer;
import org.apache.kafka.common.serialization.StringDeserializer;

/** A share consumer as a process. It prints each delivery as "TYPE NUMBER COUNT", and again with CONFIRMED once the record has finished. */
final class QueueWorker {
    private QueueWorker() {}

    /** Takes the bootstrap servers and the queue's name. Runs until it is killed, or its parent ends. */
    public static void main(String[] arguments) {
        ProcessHandle parent = ProcessHandle.current().parent().orElseThrow();
        try (var member =
                join(arguments[0], arguments[1], Map.of("max.poll.records", 5, "share.acquire.mode", "record_limit"))) {
            while (parent.isAlive()) {
                work(member);
            }
        }
    }

    static KafkaShareConsumer<String, String> join(String bootstrap, String name, Map<String, Object> overrides) {
        Map<String, Object> settings = new HashMap<>(Map.of(
                "bootstrap.servers",
                bootstrap,
                "group.id",
                name,
                "share.acknowledgement.mode",
                "explicit",
                "fetch.max.wait.ms",
                100));
        settings.putAll(overrides);
        var member = new KafkaShareConsumer<>(settings, new StringDeserializer(), new StringDeserializer());
        member.subscribe(List.of(name));
        return member;
    }

    /** Some numbers are rejected, some always released, and some released at first. */
    static AcknowledgeType verdict(int number, int deliveries) {
        if (number % 10 == 3) {
            return AcknowledgeType.REJECT;
        }
        return number % 100 == 7 || (number % 10 == 5 && deliveries == 1)
                ? AcknowledgeType.RELEASE
                : AcknowledgeType.ACCEPT;
    }

    private static AcknowledgeType verdict(ConsumerRecord<String, String> record) {
        return verdict(Integer.parseInt(record.value()), record.deliveryCount().orElseThrow());
    }

    private static void work(KafkaShareConsumer<String, String> member) {
        ConsumerRecords<String, String> records = member.poll(Duration.ofSeconds(1));
        for (ConsumerRecord<String, String> record : records) {
            print(verdict(record).name(), record);
            member.acknowledge(record, verdict(record));
        }
        member.commitSync()
                .forEach((partition, failure) -> records.records(partition.topicPartition()).stream()
                        .filter(record -> failure.isEmpty() && verdict(record) != AcknowledgeType.RELEASE)
                        .forEach(record -> print("CONFIRMED", record)));
    }

    private static void print(String what, ConsumerRecord<String, String> record) {
        // One write, so that a kill leaves no half line.
        System.out.print(
                what + " " + record.value() + " " + record.deliveryCount().orElseThrow() + "\n");
    }
}
