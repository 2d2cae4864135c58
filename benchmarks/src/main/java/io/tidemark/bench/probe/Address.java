package io.tidemark.bench.probe;

import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * How a client reaches a cluster.
 *
 * @param grpc whether it is Tidemark's own client, which is measured in plaintext only
 * @param certificates the directory with {@code ca.crt} and {@code client.pem}; null for plaintext
 */
public record Address(
        boolean grpc, String bootstrap, @Nullable String certificates) {
    /** A new map with the settings that every Kafka client needs. */
    public Map<String, Object> kafkaConfig() {
        Map<String, Object> config = new HashMap<>();
        config.put("bootstrap.servers", bootstrap);
        if (certificates != null) {
            config.put("security.protocol", "SSL");
            config.put("ssl.truststore.type", "PEM");
            config.put("ssl.truststore.location", certificates + "/ca.crt");
            config.put("ssl.keystore.type", "PEM");
            config.put("ssl.keystore.location", certificates + "/client.pem");
        }
        return config;
    }
}
