package io.tidemark.server.api;

import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import java.util.Map;
import java.util.Optional;

/**
 * One of this broker's Kafka listeners, and which listener of another broker corresponds to it.
 *
 * @param name in upper case; empty for a broker's only listener if the file gives it no name
 * @param isFirst whether it is the one in {@link BrokerRegistration#kafka}
 * @param isOnly whether this broker has no other
 */
public record KafkaListenerId(String name, boolean isFirst, boolean isOnly) {
    /** Corresponds to the first listener of every broker. */
    public static final KafkaListenerId UNNAMED = new KafkaListenerId("", true, true);

    /**
     * Where this listener's clients reach that broker; empty if they cannot. Listeners correspond by name. The first ones correspond
     * if either broker gives no names, or each has just one.
     */
    public Optional<Endpoint> addressOf(BrokerRegistration broker) {
        Map<String, Endpoint> named = broker.kafkaListeners();
        if (name.isEmpty() || named.isEmpty() || (isOnly && named.size() == 1)) {
            return isFirst ? broker.kafka() : Optional.empty();
        }
        return Optional.ofNullable(named.get(name));
    }
}
