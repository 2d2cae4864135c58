package io.tidemark.bench.queues;

import io.tidemark.bench.groups.Testbed;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.ByteArraySerializer;
import org.jspecify.annotations.Nullable;

/** A new topic and its producer. Each record has its number and the time at which it was sent. One thread writes at a time. */
final class Jobs implements Scope.Resource {
    final Cluster cluster;
    final String topic;
    private final int partitions;
    private final KafkaProducer<byte[], byte[]> producer;
    private int sent;
    private volatile @Nullable Exception failure;

    /**
     * @param leader of the first partition; the others follow in turn
     * @param lingerMs high enough, it gives both systems the same full batches
     */
    Jobs(Cluster cluster, int partitions, int leader, int lingerMs) throws Exception {
        this.cluster = cluster;
        this.partitions = partitions;
        topic = cluster.newName();
        cluster.site.create(topic, partitions, Testbed.BROKERS, leader, List.of());
        producer = new KafkaProducer<>(
                Map.of("bootstrap.servers", cluster.site.brokers.kafkaBootstrap(), "linger.ms", lingerMs),
                new ByteArraySerializer(),
                new ByteArraySerializer());
    }

    static Jobs inFullBatches(Cluster cluster, int partitions) throws Exception {
        return new Jobs(cluster, partitions, 1, 1000);
    }

    int sent() {
        return sent;
    }

    void send() {
        byte[] value = Ledger.value(sent, cluster.nowNs());
        var _ = producer.send(new ProducerRecord<>(topic, sent++ % partitions, null, value), (done, error) -> {
            if (error != null) {
                failure = error;
            }
        });
    }

    /** Returns when these and all earlier records are acknowledged. */
    void write(int records) {
        for (int i = 0; i < records; i++) {
            send();
        }
        producer.flush();
        if (failure != null) {
            throw new IllegalStateException("a write to " + topic + " failed", failure);
        }
    }

    /** Keeps about so many records undelivered, until the result is closed. */
    Repeater feed(Ledger ledger, int backlog) {
        return new Repeater("feeder", () -> {
            if (sent - ledger.delivered() < backlog) {
                write(backlog / 4);
            } else {
                cluster.sleep(Duration.ofMillis(5));
            }
        });
    }

    @Override
    public void close() {
        producer.close(Duration.ZERO);
        cluster.testbed
                .admin
                .deleteTopics(List.of(topic))
                .all()
                .toCompletionStage()
                .toCompletableFuture()
                .join();
    }
}
