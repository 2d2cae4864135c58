package io.tidemark.server.health;

import io.tidemark.core.config.KafkaListenerConfig;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Finding;
import io.tidemark.server.api.KafkaListenerId;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;

/**
 * Finds this broker's Kafka listeners that other live brokers lack. Brokers that have one word it alike, so it is shown once.
 *
 * @param brokers the live ones
 */
public record MissingListeners(
        int brokerId, List<KafkaListenerId> listeners, Supplier<SortedMap<Integer, BrokerRegistration>> brokers)
        implements HealthCheck {
    @Override
    public List<Finding> findings() {
        SortedMap<Integer, BrokerRegistration> live = brokers.get();
        List<Finding> findings = new ArrayList<>();
        for (KafkaListenerId listener : listeners) {
            List<Integer> lacking = live.values().stream()
                    .filter(broker -> listener.addressOf(broker).isEmpty())
                    .map(BrokerRegistration::id)
                    .toList();
            if (!lacking.isEmpty()) {
                String name = listener.name().isEmpty() ? KafkaListenerConfig.DEFAULT_NAME : listener.name();
                findings.add(new Finding(Finding.Kind.LISTENER_MISSING, name, text(name, lacking)));
            }
        }
        return findings;
    }

    private String text(String name, List<Integer> lacking) {
        return lacking.contains(brokerId)
                ? "the controller does not pass on the addresses of the Kafka listener " + name
                        + ", so its clients find no broker; upgrade all brokers"
                : "the Kafka listener " + name + " is missing on brokers " + lacking
                        + ", so its clients cannot reach the partitions and groups there; add it to their files";
    }
}
