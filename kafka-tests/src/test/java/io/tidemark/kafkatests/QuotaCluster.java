package io.tidemark.kafkatests;

import io.tidemark.client.Tidemark;
import io.tidemark.kafkatests.GreedyClients.Greedy;
import io.tidemark.model.Endpoint;
import io.tidemark.model.QuotaKey;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.quota.ClientQuotaAlteration;
import org.apache.kafka.common.quota.ClientQuotaEntity;
import org.apache.kafka.common.serialization.ByteArraySerializer;

/** One broker, so that a quota is all that its client gets. Quotas are set with Kafka's admin client. */
final class QuotaCluster implements AutoCloseable {
    final TidemarkCluster brokers;
    final Admin admin;

    private final Endpoint http;

    QuotaCluster(Path directory) {
        brokers = new TidemarkCluster(
                directory, 1, Map.of("offsets.topic.num.partitions", "1", "group.initial.rebalance.delay.ms", "0"));
        admin = brokers.admin();
        try (var ours = ourAdmin("test")) {
            http = ours.describeCluster().join().brokers().get(1).http();
        }
    }

    io.tidemark.client.admin.Admin ourAdmin(String clientId) {
        return Tidemark.builder()
                .bootstrap(brokers.local().bootstrap())
                .clientId(clientId)
                .admin();
    }

    KafkaProducer<byte[], byte[]> producer(String clientId, String acks) {
        Map<String, Object> settings = new HashMap<>(settings(clientId));
        settings.put("acks", acks);
        settings.put("linger.ms", "0");
        return new KafkaProducer<>(settings, new ByteArraySerializer(), new ByteArraySerializer());
    }

    Map<String, Object> settings(String clientId) {
        return Map.of("bootstrap.servers", brokers.bootstrap(), "client.id", clientId);
    }

    void createTopic(String name) throws Exception {
        admin.createTopics(List.of(new NewTopic(name, 1, (short) 1))).all().get();
    }

    /** Creates the topics and quotas of {@link GreedyClients}, and so many bytes for them to read. */
    void prepareForGreedyClients(int bytes) throws Exception {
        createTopic(GreedyClients.SINK);
        createTopic(GreedyClients.SOURCE);
        admin.listConsumerGroupOffsets("first").all().get();
        try (var producer = producer("filler", "all")) {
            List<Future<?>> sent = new ArrayList<>();
            for (int i = 0; i < bytes / GreedyClients.VALUE_BYTES; i++) {
                sent.add(
                        producer.send(new ProducerRecord<>(GreedyClients.SOURCE, new byte[GreedyClients.VALUE_BYTES])));
            }
            for (Future<?> each : sent) {
                each.get();
            }
        }
        for (Greedy client : Greedy.values()) {
            limit(client.name(), client.key, (double) client.bytesPerSecond);
        }
    }

    /**
     * @param name of a client id, or of an address if the key is for those; null for the default
     * @param value null removes the quota
     */
    void limit(String name, QuotaKey key, Double value) throws Exception {
        String type = key == QuotaKey.CONNECTION_CREATION_RATE ? ClientQuotaEntity.IP : ClientQuotaEntity.CLIENT_ID;
        admin.alterClientQuotas(List.of(new ClientQuotaAlteration(
                        new ClientQuotaEntity(Collections.singletonMap(type, name)),
                        List.of(new ClientQuotaAlteration.Op(key.key(), value)))))
                .all()
                .get();
    }

    /** The sum of all waits that this quota has imposed. */
    double waitedSeconds(QuotaKey key) throws IOException {
        return metric("tidemark_throttle_seconds_total", "reason=\"" + key.key() + "\"");
    }

    /** The sum of the series that have the label. */
    double metric(String name, String label) throws IOException {
        try (InputStream page = URI.create("http://" + http + "/metrics")
                .toURL()
                .openConnection(Proxy.NO_PROXY)
                .getInputStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.startsWith(name + "{") && line.contains(label))
                    .mapToDouble(line -> Double.parseDouble(line.substring(line.lastIndexOf(' ') + 1)))
                    .sum();
        }
    }

    @Override
    public void close() {
        brokers.close();
        admin.close(Duration.ZERO);
    }
}
