package io.tidemark.kafkatests;

import java.nio.file.Path;
import java.util.Map;
import org.apache.kafka.clients.admin.Admin;

/** Running brokers that speak Kafka's protocol on loopback. Their ids count from 1. */
public interface Cluster extends AutoCloseable {
    /** Starts Tidemark; or Kafka if {@code -Dtidemark.kafka.peer=true}, which shows that a test expects what Kafka does. */
    static Cluster start(Path directory, int brokers, Map<String, String> settings) {
        return Boolean.getBoolean("tidemark.kafka.peer")
                ? new KafkaCluster(directory, brokers, settings)
                : new TidemarkCluster(directory, brokers, settings);
    }

    /** The value of {@code bootstrap.servers}. */
    String bootstrap();

    /** A new admin client, which the caller closes. */
    default Admin admin() {
        return Admin.create(Map.of("bootstrap.servers", bootstrap()));
    }

    /** Kills the processes. */
    @Override
    void close();
}
