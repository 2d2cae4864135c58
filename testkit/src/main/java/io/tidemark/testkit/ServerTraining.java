package io.tidemark.testkit;

import io.tidemark.client.Tidemark;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerConfig;
import io.tidemark.client.consumer.GroupConfig;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Endpoint;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/**
 * Takes a cluster through its start, traffic, a failover and a stop, so that the JVM can archive the classes that servers need. Run by
 * the distribution's {@code libexec/archive-classes.sh}.
 */
final class ServerTraining {
    private static final String TOPIC = "training";
    private static final int RECORDS = 2_000;
    private static final Duration POLL = Duration.ofMillis(100);
    private static final int MAX_POLLS = 600;

    private ServerTraining() {}

    public static void main(String[] arguments) {
        try (TidemarkCluster cluster = TidemarkCluster.builder().brokers(3).start()) {
            List<Endpoint> bootstrap = Stream.of(cluster.bootstrap().split(","))
                    .map(Endpoint::parse)
                    .toList();
            cluster.createTopic(TOPIC, 3);
            try (Producer producer = Tidemark.producer(ProducerConfig.of(bootstrap));
                    Consumer consumer = Tidemark.consumer(ConsumerConfig.of(bootstrap))) {
                consumer.subscribe(GroupConfig.of(TOPIC), List.of(TOPIC));
                exchange(producer, consumer);
                int leader = cluster.leaderOf(TOPIC, 0);
                cluster.kill(leader);
                exchange(producer, consumer);
                cluster.start(leader);
                cluster.stop(leader);
            }
        }
    }

    private static void exchange(Producer producer, Consumer consumer) {
        for (int i = 0; i < RECORDS; i++) {
            var _ = producer.send(ProducerRecord.of(TOPIC, null, ByteBuffer.allocate(1_000)));
        }
        producer.flush();
        int left = RECORDS;
        for (int polls = 0; left > 0 && polls < MAX_POLLS; polls++) {
            left -= consumer.poll(POLL).size();
        }
        consumer.commit();
    }
}
