package io.tidemark.kafkatests;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.StringDeserializer;
import org.apache.kafka.common.serialization.StringSerializer;

/** The command {@code transact} of {@link JavaDriver}. */
final class JavaTransactions implements AutoCloseable {
    private final String bootstrap;
    /** The first is the current one. */
    private final List<KafkaProducer<String, String>> producers = new ArrayList<>();

    JavaTransactions(String bootstrap) {
        this.bootstrap = bootstrap;
    }

    String run(String command) {
        List<String> words = List.of(command.split(" "));
        try {
            for (String step : words.subList(3, words.size())) {
                run(words.get(1), Integer.parseInt(words.get(2)), step.split("=", 2));
            }
            return "ok";
        } catch (ExecutionException e) {
            return e.getCause().getClass().getSimpleName();
        } catch (KafkaException | InterruptedException e) {
            return e.getClass().getSimpleName();
        }
    }

    private void run(String topic, int partitions, String[] step) throws ExecutionException, InterruptedException {
        switch (step[0]) {
            case "init" -> {
                Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "transactional.id", topic);
                producers.add(0, new KafkaProducer<>(settings, new StringSerializer(), new StringSerializer()));
                producers.get(0).initTransactions();
            }
            case "zombie" -> Collections.swap(producers, 0, 1);
            case "begin" -> producers.get(0).beginTransaction();
            case "send" -> {
                for (int partition = 0; partition < partitions; partition++) {
                    producers
                            .get(0)
                            .send(new ProducerRecord<>(topic, partition, null, step[1]))
                            .get();
                }
            }
            case "offset" -> sendOffset(topic, Long.parseLong(step[1]));
            case "commit" -> producers.get(0).commitTransaction();
            case "abort" -> producers.get(0).abortTransaction();
            default -> throw new IllegalArgumentException("unknown step " + step[0]);
        }
    }

    private void sendOffset(String topic, long offset) {
        Map<String, Object> settings = Map.of("bootstrap.servers", bootstrap, "group.id", topic);
        try (var consumer = new KafkaConsumer<>(settings, new StringDeserializer(), new StringDeserializer())) {
            producers
                    .get(0)
                    .sendOffsetsToTransaction(
                            Map.of(new TopicPartition(topic, 0), new OffsetAndMetadata(offset)),
                            consumer.groupMetadata());
        }
    }

    @Override
    public void close() {
        producers.forEach(producer -> producer.close(Duration.ZERO));
    }
}
