package io.tidemark.mapping;

import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import io.tidemark.wire.v1.BrokerNode;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The addresses of named listeners, between values and messages. Pure. */
public final class ListenersMapper {
    private ListenersMapper() {}

    /** A broker's Kafka listeners, sorted by name. One that was registered without a name has the default one. */
    public static SortedMap<String, Endpoint> all(Optional<Endpoint> first, Map<String, Endpoint> named) {
        SortedMap<String, Endpoint> all = new TreeMap<>(named);
        if (named.isEmpty()) {
            first.ifPresent(address -> all.put(BrokerRegistration.DEFAULT_KAFKA_LISTENER, address));
        }
        return all;
    }

    /** The same, of a broker in metadata. */
    public static SortedMap<String, Endpoint> all(BrokerNode node) {
        return all(
                node.hasKafka() ? Optional.of(fromWire(node.getKafka())) : Optional.empty(),
                fromWire(node.getKafkaListenersMap()));
    }

    /** The entries of a message's map. */
    public static Map<String, io.tidemark.wire.v1.Endpoint> toWire(Map<String, Endpoint> listeners) {
        Map<String, io.tidemark.wire.v1.Endpoint> wire = new LinkedHashMap<>();
        listeners.forEach((name, address) -> wire.put(
                name,
                io.tidemark.wire.v1.Endpoint.newBuilder()
                        .setHost(address.host())
                        .setPort(address.port())
                        .build()));
        return wire;
    }

    /** The addresses in a message's map. */
    public static Map<String, Endpoint> fromWire(Map<String, io.tidemark.wire.v1.Endpoint> wire) {
        Map<String, Endpoint> listeners = new LinkedHashMap<>();
        wire.forEach((name, address) -> listeners.put(name, fromWire(address)));
        return listeners;
    }

    private static Endpoint fromWire(io.tidemark.wire.v1.Endpoint address) {
        return new Endpoint(address.getHost(), address.getPort());
    }
}
