package io.tidemark.core.config;

import io.tidemark.core.config.KafkaConfig.Protocol;
import io.tidemark.model.Endpoint;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;

/**
 * Reads Kafka's lists of named listeners. Names are not case-sensitive, and are returned in upper case. Bad text throws
 * {@link IllegalArgumentException} with what is expected. Pure.
 */
final class ListenerNames {
    private ListenerNames() {}

    /** {@code NAME://host:port,...} in its order. An address without a name has the default one. */
    static Map<String, Endpoint> addresses(String text) {
        Map<String, Endpoint> addresses = new LinkedHashMap<>();
        for (String item : items(text)) {
            String[] parts = item.split("://", 2);
            String name = parts.length == 2 ? name(parts[0]) : KafkaListenerConfig.DEFAULT_NAME;
            if (addresses.put(name, endpoint(parts[parts.length - 1])) != null) {
                throw new IllegalArgumentException(
                        "expected a different NAME:// for each address, but " + name + " occurs twice");
            }
        }
        return addresses;
    }

    /** As in Kafka, no host means all addresses. */
    static Endpoint endpoint(String address) {
        return Endpoint.parse(address.matches(":\\d+") ? "0.0.0.0" + address : address);
    }

    /** {@code NAME:PROTOCOL,...}. A protocol is checked only when a listener uses it. */
    static Map<String, String> protocolMap(String text) {
        Map<String, String> protocols = new LinkedHashMap<>();
        for (String item : items(text)) {
            String[] pair = item.split("\\s*:\\s*", -1);
            if (pair.length != 2) {
                throw new IllegalArgumentException("expected NAME:PROTOCOL, separated by commas");
            }
            String earlier = protocols.put(upper(pair[0]), pair[1]);
            if (earlier != null && !earlier.equalsIgnoreCase(pair[1])) {
                throw new IllegalArgumentException("expected one protocol for " + upper(pair[0]));
            }
        }
        return protocols;
    }

    /** The protocol that the map gives the name; without an entry, the one that has this name. */
    static Optional<Protocol> protocolOf(String name, Map<String, String> protocolMap) {
        return Arrays.stream(Protocol.values())
                .filter(protocol -> protocol.name().equalsIgnoreCase(protocolMap.getOrDefault(name, name)))
                .findFirst();
    }

    static List<String> items(String list) {
        return Arrays.stream(list.split(",", -1))
                .map(String::trim)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    static String upper(String name) {
        return name.toUpperCase(Locale.ROOT);
    }

    private static String name(String text) {
        if (!text.matches("[\\w-]+")) {
            throw new IllegalArgumentException("expected a listener's name of letters, digits, _ and - before ://");
        }
        return upper(text);
    }
}
