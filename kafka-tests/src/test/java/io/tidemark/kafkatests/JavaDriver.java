package io.tidemark.kafkatests;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndTimestamp;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.clients.producer.RecordMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Kafka's Java client, in the version that the class path has. The records of one command form one batch. */
record JavaDriver(String bootstrap) implements Driver {
    public static void main(String[] arguments) throws IOException {
        List<String> commands =
                new String(System.in.readAllBytes(), UTF_8).lines().toList();
        new JavaDriver(arguments[0]).run(commands).forEach(System.out::println);
    }

    @Override
    public List<String> run(List<String> commands) {
        try (JavaTransactions transactions = new JavaTransactions(bootstrap)) {
            return commands.stream()
                    .map(command ->
                            command.startsWith("transact ") ? transactions.run(command) : run(command.split(" ", 6)))
                    .toList();
        }
    }

    private String run(String[] words) {
        TopicPartition partition = new TopicPartition(words[1], Integer.parseInt(words[2]));
        return switch (words[0]) {
            case "produce" -> Long.toString(produce(partition, words[3], words[4], TextRecord.parse(words[5])));
            case "consume" ->
                TextRecord.line(consume(partition, Long.parseLong(words[3]), words[4], "read_uncommitted"));
            case "read" -> TextRecord.line(consume(partition, 0, "1000000", words[3]));
            default -> Long.toString(offsetAt(partition, Long.parseLong(words[3])));
        };
    }

    private long produce(TopicPartition to, String codec, String acks, List<TextRecord> records) {
        boolean idempotent = acks.equals("idempotent");
        Map<String, Object> settings = Map.of(
                "bootstrap.servers", bootstrap,
                "compression.type", codec,
                "acks", idempotent ? "all" : acks,
                "enable.idempotence", idempotent,
                "linger.ms", 10_000);
        try (var producer = new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer())) {
            List<Future<RecordMetadata>> sent = records.stream()
                    .map(r -> new ProducerRecord<>(
                            to.topic(), to.partition(), r.timestampMs(), r.key(), r.value(), r.headers()))
                    .map(producer::send)
                    .toList();
            producer.flush();
            return sent.get(sent.size() - 1).get().offset();
        } catch (InterruptedException | ExecutionException e) {
            throw new IllegalStateException(e);
        }
    }

    private List<TextRecord> consume(TopicPartition from, long offset, String maxBytes, String isolation) {
        try (var consumer = consumer(maxBytes, isolation)) {
            consumer.assign(List.of(from));
            consumer.seek(from, offset);
            long end = consumer.endOffsets(List.of(from)).get(from);
            List<TextRecord> records = new ArrayList<>();
            while (consumer.position(from) < end) {
                for (var r : consumer.poll(Duration.ofMillis(20))) {
                    records.add(TextRecord.of(
                            r.offset(),
                            r.timestamp(),
                            r.key(),
                            r.value(),
                            r.headers().toArray()));
                }
            }
            return records;
        }
    }

    private long offsetAt(TopicPartition in, long timestampMs) {
        try (var consumer = consumer("1", "read_uncommitted")) {
            OffsetAndTimestamp found =
                    consumer.offsetsForTimes(Map.of(in, timestampMs)).get(in);
            return found == null ? -1 : found.offset();
        }
    }

    private KafkaConsumer<byte[], byte[]> consumer(String maxBytes, String isolation) {
        Map<String, Object> settings = Map.of(
                "bootstrap.servers",
                bootstrap,
                "max.partition.fetch.bytes",
                maxBytes,
                "isolation.level",
                isolation,
                "fetch.max.wait.ms",
                20,
                "auto.offset.reset",
                "none");
        return new KafkaConsumer<>(settings, new ByteArrayDeserializer(), new ByteArrayDeserializer());
    }
}
