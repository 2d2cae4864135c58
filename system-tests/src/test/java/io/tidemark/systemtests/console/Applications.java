package io.tidemark.systemtests.console;

import java.util.HashMap;
import java.util.Map;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The clients that the console tells of. They are Kafka's, whose ids may have any character. */
record Applications(Map<String, Object> connection) {
    KafkaProducer<String, String> producer() {
        return producer(Map.of());
    }

    /** With a transaction begun, which does not time out during a test. */
    KafkaProducer<String, String> inTransaction(String clientId, String transactionalId) {
        KafkaProducer<String, String> producer = producer(
                Map.of("client.id", clientId, "transactional.id", transactionalId, "transaction.timeout.ms", 600_000));
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    /** It starts at the earliest record, and commits only when told. */
    KafkaConsumer<String, String> consumer(String clientId, String group) {
        Map<String, Object> settings = Map.of(
                "client.id", clientId, "group.id", group, "auto.offset.reset", "earliest", "enable.auto.commit", false);
        return new KafkaConsumer<>(connected(settings), new StringDeserializer(), new StringDeserializer());
    }

    private KafkaProducer<String, String> producer(Map<String, Object> settings) {
        return new KafkaProducer<>(connected(settings), new StringSerializer(), new StringSerializer());
    }

    private Map<String, Object> connected(Map<String, Object> settings) {
        Map<String, Object> all = new HashMap<>(connection);
        all.putAll(settings);
        return all;
    }
}
