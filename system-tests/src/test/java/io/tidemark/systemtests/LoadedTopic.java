package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.LongSupplier;

/** One partition on three real brokers, with a producer that writes to it with acks=all from the start. For one thread. */
final class LoadedTopic implements AutoCloseable {
    private final TopicPartition partition;
    private final List<Endpoint> bootstrap;
    private final LongSupplier nowNs;
    private final long beganNs;
    private final Admin admin;
    private final AckGaps load;
    private final Patience patience;

    /** How the test waits for a condition. */
    @FunctionalInterface
    interface Patience {
        void until(Callable<Boolean> condition);
    }

    /** Waits for the brokers, and creates the topic. */
    LoadedTopic(List<Endpoint> bootstrap, LongSupplier nowNs, Patience patience) {
        this("loaded", bootstrap, nowNs, patience);
    }

    LoadedTopic(String name, List<Endpoint> bootstrap, LongSupplier nowNs, Patience patience) {
        this.partition = new TopicPartition(name, 0);
        this.patience = patience;
        this.bootstrap = bootstrap;
        this.nowNs = nowNs;
        beganNs = nowNs.getAsLong();
        admin = Tidemark.admin(new Admin.Settings(bootstrap, Duration.ofSeconds(20)));
        patience.until(() -> admin.describeCluster().join().brokers().size() == 3);
        admin.createTopic(new Wire.TopicCreation(
                        partition.topic(), 1, 3, new TreeMap<>(Map.of("min.insync.replicas", "2"))))
                .join();
        load = new AckGaps(ProducerConfig.of(bootstrap), partition.topic(), nowNs);
        awaitAcks();
    }

    /** What that broker, counted from 1, was last told. */
    Metadata viewOf(int broker) {
        return admin.describeClusterAt(bootstrap.get(broker - 1)).join();
    }

    Metadata.Partition stateAt(int broker) {
        return Objects.requireNonNull(viewOf(broker).partition(partition));
    }

    void leadBy(int broker) {
        if (stateAt(broker).leader() != broker) {
            admin.transferLeader(partition, broker).join();
        }
        patience.until(() -> stateAt(broker).leader() == broker);
        awaitAcks();
    }

    /** Returns when the producer has made progress. */
    void awaitAcks() {
        long fromNs = nowNs.getAsLong();
        patience.until(() -> load.since(fromNs) >= 50);
    }

    Duration longestPauseSince(long timeNs) {
        return load.longestGapSince(timeNs);
    }

    /** The producer saw no error, and all that was acknowledged so far is read once and in order. */
    void requireWhole() {
        long acknowledged = load.since(beganNs);
        assertThat(load.failures()).isEmpty();
        try (Consumer consumer = Tidemark.consumer(ConsumerConfig.of(bootstrap))) {
            consumer.assign(new TreeMap<>(Map.of(partition, 0L)));
            long read = 0;
            while (read < acknowledged) {
                List<ConsumerRecord> records = consumer.poll(Duration.ofSeconds(30));
                assertThat(records)
                        .as("records from %d of %d", read, acknowledged)
                        .isNotEmpty();
                for (ConsumerRecord each : records) {
                    assertThat(StandardCharsets.UTF_8
                                    .decode(each.record().value().duplicate())
                                    .toString())
                            .isEqualTo("r" + read);
                    read++;
                }
            }
        }
    }

    @Override
    public void close() throws InterruptedException {
        load.close();
        admin.close();
    }
}
