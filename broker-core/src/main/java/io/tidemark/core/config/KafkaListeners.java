package io.tidemark.core.config;

import io.tidemark.core.config.KafkaConfig.Protocol;
import io.tidemark.model.Endpoint;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Derives Tidemark's four listeners from {@code listeners} in Kafka's form, as docs/configuration.md describes. Pure. */
final class KafkaListeners {
    private static final String LISTENERS = "listeners";
    private static final String ADVERTISED = "advertised.listeners";
    private static final String PROTOCOL_MAP = "listener.security.protocol.map";
    private static final String INTER_BROKER_NAME = "inter.broker.listener.name";
    private static final String INTER_BROKER_PROTOCOL = "security.inter.broker.protocol";
    private static final String CONTROL_PLANE = "control.plane.listener.name";
    private static final String GRPC = "client";
    private static final String ANY = "0.0.0.0";

    /** Brokers on one host usually have consecutive ports, or ports that are 10,000 apart. */
    private static final int PORT_STEP = 1_000;

    private final Map<String, String> file;
    private final Supplier<Optional<String>> hostName;
    private final Consumer<String> warnings;
    private final Map<String, String> protocols = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
    private final SortedMap<String, String> derived = new TreeMap<>();
    private final List<String> chosen = new ArrayList<>();
    private boolean grpcNameIsTaken;

    KafkaListeners(Map<String, String> file, Supplier<Optional<String>> hostName, Consumer<String> warnings) {
        this.file = file;
        this.hostName = hostName;
        this.warnings = warnings;
    }

    /** The keys to add or replace. Throws {@link IllegalArgumentException} with the error. */
    SortedMap<String, String> translate() {
        for (String item : items(text(PROTOCOL_MAP))) {
            String[] pair = item.split("\\s*:\\s*", -1);
            require(pair.length == 2, PROTOCOL_MAP, "expected NAME:PROTOCOL, separated by commas");
            protocols.put(pair[0], pair[1]);
            grpcNameIsTaken |= pair[0].equals(GRPC);
        }
        if (hasKafkaForm(LISTENERS)) {
            derive(addresses(LISTENERS, text(LISTENERS)));
        } else if (!file.containsKey(LISTENERS) && hasKafkaForm(ADVERTISED)) {
            derive(addresses(LISTENERS, "PLAINTEXT://:9092"));
        } else if (reliesOnKafkasDefault()) {
            warnings.accept(
                    "\"listeners\" is not set, and the file has keys that come from Kafka: assuming"
                            + " listeners=PLAINTEXT://127.0.0.1:9092. Set it before you remove those keys, or to accept other hosts");
            derive(addresses(LISTENERS, "PLAINTEXT://127.0.0.1:9092"));
        } else {
            for (String key : List.of(PROTOCOL_MAP, INTER_BROKER_NAME, INTER_BROKER_PROTOCOL, CONTROL_PLANE)) {
                require(
                        text(key).isEmpty(),
                        key,
                        "it needs listeners in Kafka's form; otherwise use security.protocol and kafka.security.protocol");
            }
        }
        return derived;
    }

    /** Equivalents do not count: adding log.retention.hours to a running broker's file must not move its ports. */
    private boolean reliesOnKafkasDefault() {
        return file.keySet().stream()
                        .noneMatch(key -> key.endsWith(LISTENERS)
                                && BrokerKeys.ALL.find(key).isPresent())
                && file.keySet().stream().anyMatch(KafkaListeners::marksKafkasFile);
    }

    /** The two counts of threads are in Kafka's stock file, and have marked a file as Kafka's since before they had an effect. */
    private static boolean marksKafkasFile(String key) {
        return key.equals(BrokerKeys.NUM_NETWORK_THREADS.name())
                || key.equals(BrokerKeys.NUM_IO_THREADS.name())
                || SecurityKeys.isKafkas(key)
                || KafkaBrokerKeys.rule(key)
                        .filter(rule -> !(rule instanceof KafkaBrokerKeys.Equivalent))
                        .isPresent();
    }

    private boolean hasKafkaForm(String key) {
        return items(text(key)).stream()
                .anyMatch(item -> item.contains("://") && (grpcNameIsTaken || !item.startsWith(GRPC + "://")));
    }

    private void derive(Map<String, Endpoint> binds) {
        for (String key : List.of("kafka.listeners", "kafka.advertised.listeners")) {
            require(text(key).isEmpty(), key, "\"listeners\" in Kafka's form already sets the Kafka listener");
        }
        Map<String, Endpoint> advertised = addresses(ADVERTISED, text(ADVERTISED));
        Optional<Endpoint> grpcBind = Optional.ofNullable(binds.remove(GRPC));
        Optional<Endpoint> grpcAdvertised = Optional.ofNullable(advertised.remove(GRPC));
        advertised
                .keySet()
                .forEach(name -> require(binds.containsKey(name), ADVERTISED, name + " is not in listeners"));
        Map<String, Listener> all = new LinkedHashMap<>();
        binds.forEach((name, bind) -> all.put(name, listener(bind, Optional.ofNullable(advertised.get(name)))));
        if (all.remove(text(CONTROL_PLANE).toUpperCase(Locale.ROOT)) != null) {
            warnings.accept("\"" + CONTROL_PLANE + "\" has no effect: the controller connects to peer.listeners");
        }
        String inner = interBroker(List.copyOf(all.keySet()));
        List<String> outer = all.keySet().stream()
                .filter(name -> all.size() == 1 || !name.equals(inner))
                .toList();
        require(
                outer.size() == 1,
                LISTENERS,
                "a broker has one listener for Kafka's clients, besides that of " + INTER_BROKER_NAME + "; keep one of "
                        + outer);
        Listener kafka = Objects.requireNonNull(all.get(outer.get(0)));
        Listener brokers = all.getOrDefault(inner, kafka);
        put("kafka.", protocol(outer.get(0)).name(), kafka);
        secure(binds);

        int port = kafka.bind().port();
        Listener grpc = grpcBind.map(bind -> new Listener(
                        bind, advertisedAt(brokers, bind.port()).filter(address -> !SecurityKeys.isLoopback(bind))))
                .orElseGet(() -> beside(brokers, port, 1, "Tidemark's clients"));
        put("", GRPC, new Listener(grpc.bind(), grpcAdvertised.or(grpc::advertised)));
        derived.putIfAbsent(ADVERTISED, "");
        if (all.size() > 1) {
            warnings.accept("\"listeners\": Kafka's clients can use only " + outer.get(0) + ", because " + inner
                    + " is for brokers, which do not use Kafka's protocol");
        }
        if (!file.containsKey("peer.listeners")) {
            put("peer.", "peer", all.size() > 1 ? brokers : beside(brokers, port, 2, "brokers"));
        }
        if (!file.containsKey("http.listeners")) {
            put("http.", "http", beside(new Listener(new Endpoint("127.0.0.1", 0), Optional.empty()), port, 3, "HTTP"));
        }
        if (!chosen.isEmpty()) {
            warnings.accept("\"listeners\" is for Kafka's clients; the broker also opens " + String.join(", ", chosen));
        }
    }

    private String interBroker(List<String> names) {
        String key = text(INTER_BROKER_NAME).isEmpty() ? INTER_BROKER_PROTOCOL : INTER_BROKER_NAME;
        require(
                key.equals(INTER_BROKER_PROTOCOL) || text(INTER_BROKER_PROTOCOL).isEmpty(),
                key,
                "set either this or " + INTER_BROKER_PROTOCOL);
        if (text(key).isEmpty()) {
            return names.size() == 1 ? names.get(0) : Protocol.PLAINTEXT.name();
        }
        String name = text(key).toUpperCase(Locale.ROOT);
        require(names.contains(name), key, "expected one of the listeners " + names);
        return name;
    }

    /** The other listeners may be open to anyone only if Kafka's are: otherwise they would bypass its authentication. */
    private void secure(Map<String, Endpoint> binds) {
        List<Protocol> used = binds.keySet().stream().map(this::protocol).toList();
        if (!text(SecurityKeys.CERT_FILE.name()).isEmpty()) {
            return;
        }
        require(
                used.stream().noneMatch(Protocol::usesTls),
                LISTENERS,
                "SSL and SASL_SSL need tls.cert.file and tls.ca.file");
        String security = text(SecurityKeys.PROTOCOL.name());
        if ((security.isEmpty() || security.equals("auto"))
                && !binds.values().stream().allMatch(SecurityKeys::isLoopback)) {
            require(
                    used.stream().noneMatch(Protocol::usesSasl),
                    LISTENERS,
                    "SASL protects only the Kafka listener. Set tls.cert.file to protect those for Tidemark's clients and for"
                            + " brokers, or security.protocol=plaintext to let anyone use them");
            derived.put(SecurityKeys.PROTOCOL.name(), "plaintext");
        }
    }

    private Protocol protocol(String name) {
        return Arrays.stream(Protocol.values())
                .filter(protocol -> protocol.name().equalsIgnoreCase(protocols.getOrDefault(name, name)))
                .findFirst()
                .orElseThrow(() -> error(
                        LISTENERS,
                        "expected client://, PLAINTEXT://, SSL://, SASL_PLAINTEXT://, SASL_SSL://, or a name that "
                                + PROTOCOL_MAP + " maps to such a protocol, not " + name));
    }

    /** As in Kafka, a listener at all addresses is advertised under the host's name. */
    private Listener listener(Endpoint bind, Optional<Endpoint> advertised) {
        Endpoint address = advertised.orElse(bind);
        Optional<String> name = address.host().equals(ANY) ? hostName.get() : Optional.empty();
        return new Listener(
                bind, name.map(host -> new Endpoint(host, address.port())).or(() -> advertised));
    }

    private Listener beside(Listener other, int kafkaPort, int steps, String purpose) {
        int port = kafkaPort == 0 ? 0 : kafkaPort + steps * PORT_STEP;
        require(port <= 65_535, LISTENERS, "the port for " + purpose + " would be " + port + "; use a lower one");
        Endpoint bind = new Endpoint(other.bind().host(), port);
        chosen.add(bind + " for " + purpose);
        return new Listener(bind, advertisedAt(other, port));
    }

    private static Optional<Endpoint> advertisedAt(Listener other, int port) {
        return other.advertised().filter(address -> port != 0).map(address -> new Endpoint(address.host(), port));
    }

    private void put(String prefix, String scheme, Listener listener) {
        derived.put(prefix + LISTENERS, scheme + "://" + listener.bind());
        if (prefix.isEmpty() || text(prefix + ADVERTISED).isEmpty()) {
            listener.advertised().ifPresent(address -> derived.put(prefix + ADVERTISED, scheme + "://" + address));
        }
    }

    /** By name: Kafka's in upper case, and the gRPC listener's in lower case. */
    private Map<String, Endpoint> addresses(String key, String text) {
        Map<String, Endpoint> addresses = new LinkedHashMap<>();
        for (String item : items(text)) {
            require(item.matches("[\\w-]+://\\S*:[0-9]{1,5}"), key, "expected NAME://host:port, separated by commas");
            String[] parts = item.split("://", 2);
            String name = parts[0].equals(GRPC) && !grpcNameIsTaken ? GRPC : parts[0].toUpperCase(Locale.ROOT);
            Endpoint address;
            try {
                address = Endpoint.parse(parts[1].matches(":[0-9]+") ? ANY + parts[1] : parts[1]);
            } catch (IllegalArgumentException e) {
                throw new IllegalArgumentException("\"" + key + "\": " + e.getMessage(), e);
            }
            require(addresses.put(name, address) == null, key, name + " occurs twice");
        }
        return addresses;
    }

    private String text(String key) {
        return file.getOrDefault(key, "").trim();
    }

    private static List<String> items(String list) {
        return Arrays.stream(list.split(",", -1))
                .map(String::trim)
                .filter(item -> !item.isEmpty())
                .toList();
    }

    private static void require(boolean holds, String key, String problem) {
        if (!holds) {
            throw error(key, problem);
        }
    }

    private static IllegalArgumentException error(String key, String problem) {
        return new IllegalArgumentException("\"" + key + "\": " + problem);
    }
}
