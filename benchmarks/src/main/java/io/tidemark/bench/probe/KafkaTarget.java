package io.tidemark.bench.probe;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.TopicDescription;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.KafkaException;
import org.apache.kafka.common.KafkaFuture;
import org.apache.kafka.common.Node;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.TopicPartitionInfo;
import org.apache.kafka.common.serialization.ByteArrayDeserializer;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** Either system through Kafka's client. Any thread may open producers and consumers. */
final class KafkaTarget implements ProbeTarget {
    private final Address address;
    private final Admin admin;

    KafkaTarget(Address address) {
        this.address = address;
        Map<String, Object> config = address.kafkaConfig();
        config.put("request.timeout.ms", "10000");
        config.put("default.api.timeout.ms", "25000");
        this.admin = Admin.create(config);
    }

    /** What is quick to find the next leader here is quick in Tidemark's client by default. */
    @Override
    public RecordSink open(SinkSettings settings) {
        Map<String, Object> config = address.kafkaConfig();
        config.put("batch.size", settings.batching().batchBytes());
        config.put("buffer.memory", settings.batching().bufferBytes());
        config.put("compression.type", settings.batching().zstd() ? "zstd" : "none");
        config.put("acks", "all");
        config.put("linger.ms", Integer.toString(settings.lingerMs()));
        if (settings.idempotence() == Idempotence.OFF) {
            config.put("enable.idempotence", "false");
            config.put("request.timeout.ms", millis(settings.request()));
            config.put("delivery.timeout.ms", millis(settings.delivery()));
            config.put("max.block.ms", millis(settings.delivery()));
            config.put("retry.backoff.ms", "20");
            config.put("retry.backoff.max.ms", "50");
            config.put("reconnect.backoff.ms", "20");
            config.put("reconnect.backoff.max.ms", "100");
            config.put("socket.connection.setup.timeout.ms", "300");
            config.put("metadata.max.age.ms", "500");
        }
        return new Sink(new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer()));
    }

    @Override
    public RecordSource read(String topic, int partitions) {
        return read(topic, IntStream.range(0, partitions).boxed().toList());
    }

    RecordSource read(String topic, List<Integer> partitions) {
        var consumer =
                new KafkaConsumer<>(address.kafkaConfig(), new ByteArrayDeserializer(), new ByteArrayDeserializer());
        consumer.assign(
                partitions.stream().map(each -> new TopicPartition(topic, each)).toList());
        consumer.assignment().forEach(each -> consumer.seek(each, 0));
        return new Source(consumer, topic);
    }

    /** A transactional producer with the client's default settings. */
    KafkaProducer<byte[], byte[]> transactional(String id) {
        Map<String, Object> config = address.kafkaConfig();
        config.put("transactional.id", id);
        return new KafkaProducer<>(config, new ByteArraySerializer(), new ByteArraySerializer());
    }

    /** {@code describeCluster} names any broker as controller; the quorum knows. */
    @Override
    public int controller() throws ExecutionException, InterruptedException, TimeoutException {
        return await(admin.describeMetadataQuorum().quorumInfo()).leaderId();
    }

    @Override
    public List<PartitionView> partitions(String topic)
            throws ExecutionException, InterruptedException, TimeoutException {
        TopicDescription description =
                await(admin.describeTopics(List.of(topic)).allTopicNames()).get(topic);
        return description == null
                ? List.of()
                : description.partitions().stream().map(KafkaTarget::view).toList();
    }

    private static PartitionView view(TopicPartitionInfo info) {
        Integer leader = Optional.ofNullable(info.leader())
                .filter(node -> !node.isEmpty())
                .map(Node::id)
                .orElse(null);
        return new PartitionView(
                info.partition(), leader, info.isr().stream().map(Node::id).toList());
    }

    @Override
    public void close() {
        admin.close(PATIENCE);
    }

    private static <T> T await(KafkaFuture<T> future)
            throws ExecutionException, InterruptedException, TimeoutException {
        return future.get(PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
    }

    private static String millis(Duration duration) {
        return Long.toString(duration.toMillis());
    }

    /** Its consumer. */
    private record Source(KafkaConsumer<byte[], byte[]> consumer, String topic) implements RecordSource {
        @Override
        public void poll(Handler handler) {
            for (var each : consumer.poll(POLL)) {
                handler.accept(each.partition(), each.offset(), each.value().length);
            }
        }

        @Override
        public void rewind(int partition) {
            consumer.seek(new TopicPartition(topic, partition), 0);
        }

        @Override
        public void close() {
            consumer.close();
        }
    }

    /** Its producer. */
    private record Sink(KafkaProducer<byte[], byte[]> producer) implements RecordSink {
        @Override
        public void send(String topic, int partition, byte[] value, Answer answer) {
            try {
                var ignored = producer.send(
                        new ProducerRecord<>(topic, partition == ANY_PARTITION ? null : partition, null, value),
                        (written, failure) -> answer.done(failure));
            } catch (KafkaException refused) {
                answer.done(refused);
            }
        }

        @Override
        public void close() {
            producer.close(PATIENCE);
        }
    }
}
