package io.tidemark.core.config;

import static io.tidemark.core.config.ListenerNames.items;
import static io.tidemark.core.config.ListenerNames.upper;

import io.tidemark.core.config.KafkaConfig.Protocol;
import io.tidemark.model.Endpoint;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Derives Tidemark's listeners from {@code listeners} in Kafka's form, as docs/listeners.md describes. Pure. */
final class KafkaListeners {
    private static final String LISTENERS = "listeners";
    private static final String ADVERTISED = "advertised.listeners";
    private static final String PROTOCOL_MAP = KafkaKeys.PROTOCOL_MAP.name();
    private static final String INTER_BROKER_NAME = "inter.broker.listener.name";
    private static final String INTER_BROKER_PROTOCOL = "security.inter.broker.protocol";
    private static final String CONTROL_PLANE = "control.plane.listener.name";
    private static final String CONTROLLERS = "controller.listener.names";
    private static final String PEER = "peer.listeners";
    private static final String GRPC = "client";

    /** Brokers on one host usually have consecutive ports, or ports that are 10,000 apart. */
    private static final int PORT_STEP = 1_000;

    private final Map<String, String> file;
    private final Supplier<Optional<String>> hostName;
    private final Consumer<String> warnings;
    private final Map<String, String> protocols = new TreeMap<>();
    private final Set<String> mentioned = new TreeSet<>();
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
        try {
            protocols.putAll(ListenerNames.protocolMap(text(PROTOCOL_MAP)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("\"" + PROTOCOL_MAP + "\": " + e.getMessage(), e);
        }
        mentioned.addAll(protocols.keySet());
        mentioned.addAll(items(upper(text(CONTROLLERS))));
        grpcNameIsTaken = items(text(PROTOCOL_MAP)).stream().anyMatch(item -> item.matches(GRPC + "\\s*:.*"));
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
            for (String key :
                    List.of(PROTOCOL_MAP, INTER_BROKER_NAME, INTER_BROKER_PROTOCOL, CONTROL_PLANE, CONTROLLERS)) {
                require(
                        text(key).isEmpty()
                                || (key.equals(PROTOCOL_MAP)
                                        && !text(KafkaKeys.LISTENERS.name()).isEmpty()),
                        key,
                        "it needs listeners in Kafka's form; otherwise use security.protocol and kafka.listeners");
            }
        }
        return derived;
    }

    /** The names of the listeners that the file mentions, opened or not. Complete after {@link #translate}. */
    Set<String> mentioned() {
        return mentioned;
    }

    /** Equivalents do not count: adding log.retention.hours to a running broker's file must not move its ports. */
    private boolean reliesOnKafkasDefault() {
        return file.keySet().stream()
                        .noneMatch(key -> key.endsWith(LISTENERS)
                                && BrokerKeys.ALL.find(key).isPresent())
                && file.keySet().stream().anyMatch(KafkaListeners::marksKafkasFile);
    }

    /** The keys named here have marked a file as Kafka's since before they were Tidemark's. */
    private static boolean marksKafkasFile(String key) {
        return key.equals(BrokerKeys.NUM_NETWORK_THREADS.name())
                || key.equals(BrokerKeys.NUM_IO_THREADS.name())
                || SecurityKeys.isKafkas(key)
                || key.equals(PROTOCOL_MAP)
                || key.equals(KafkaKeys.CLIENT_AUTH.name())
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
            require(text(key).isEmpty(), key, "\"listeners\" in Kafka's form already sets the Kafka listeners");
        }
        Map<String, Endpoint> advertised = addresses(ADVERTISED, text(ADVERTISED));
        Optional<Endpoint> grpcBind = Optional.ofNullable(binds.remove(GRPC));
        Optional<Endpoint> grpcAdvertised = Optional.ofNullable(advertised.remove(GRPC));
        mentioned.addAll(binds.keySet());
        dropControllers(binds, advertised);
        advertised
                .keySet()
                .forEach(name -> require(binds.containsKey(name), ADVERTISED, name + " is not in listeners"));
        require(!binds.isEmpty(), LISTENERS, "expected a listener for clients, besides those of controllers");
        Map<String, Listener> all = new LinkedHashMap<>();
        binds.forEach((name, bind) -> all.put(name, listener(bind, Optional.ofNullable(advertised.get(name)))));
        String inner = interBroker(List.copyOf(all.keySet()));
        secure(binds, grpcBind.isEmpty() && !file.containsKey(PEER) && isOpenAndApart(inner, binds));

        // The inter-broker listener goes last, because a broker of an earlier release registers only the other one.
        Optional<Listener> internal = all.size() > 1 ? Optional.ofNullable(all.remove(inner)) : Optional.empty();
        Listener kafka = all.values().iterator().next();
        Listener brokers = internal.orElse(kafka);
        boolean forBrokersAlone = internal.isPresent() && isForBrokersAlone(inner, brokers);
        if (!forBrokersAlone) {
            internal.ifPresent(listener -> all.put(inner, listener));
        }
        put("kafka.", all);

        int port = kafka.bind().port();
        Listener grpc = grpcBind.map(bind -> new Listener(
                        bind, advertisedAt(brokers, bind.port()).filter(address -> !SecurityKeys.isLoopback(bind))))
                .orElseGet(() -> beside(brokers, port, 1, "Tidemark's clients"));
        put("", Map.of(GRPC, new Listener(grpc.bind(), grpcAdvertised.or(grpc::advertised))));
        derived.putIfAbsent(ADVERTISED, "");
        if (!file.containsKey(PEER)) {
            put("peer.", Map.of("peer", forBrokersAlone ? brokers : beside(brokers, port, 2, "brokers")));
        }
        if (!file.containsKey("http.listeners")) {
            Listener loopback = new Listener(new Endpoint("127.0.0.1", 0), Optional.empty());
            put("http.", Map.of("http", beside(loopback, port, 3, "HTTP")));
        }
        if (!chosen.isEmpty()) {
            warnings.accept("\"listeners\" is for Kafka's clients; the broker also opens " + String.join(", ", chosen));
        }
    }

    private void dropControllers(Map<String, Endpoint> binds, Map<String, Endpoint> advertised) {
        for (String key : List.of(CONTROL_PLANE, CONTROLLERS)) {
            for (String name : items(upper(text(key)))) {
                advertised.remove(name);
                if (binds.remove(name) != null) {
                    warnings.accept(
                            "\"" + key + "\": " + name + " is not opened, because the controller uses peer.listeners");
                }
            }
        }
    }

    /**
     * Brokers do not use Kafka's protocol, so they cannot share a port with its clients. They keep this one if the file puts them
     * there, or if opening it to clients would undo mutual TLS.
     */
    private boolean isForBrokersAlone(String name, Listener listener) {
        String why;
        if (file.containsKey(PEER)) {
            int port = listener.bind().port();
            why = port != 0 && text(PEER).endsWith(":" + port) ? "peer.listeners has its port" : "";
        } else if (!text("peer." + ADVERTISED).isEmpty()) {
            why = "peer.advertised.listeners refers to it";
        } else {
            boolean mutual = !text(SecurityKeys.CERT_FILE.name()).isEmpty()
                    && text(SecurityKeys.PROTOCOL.name()).matches("|auto|mtls");
            why = mutual && protocol(name) == Protocol.PLAINTEXT ? "it would let clients bypass mutual TLS" : "";
        }
        if (!why.isEmpty()) {
            warnings.accept("\"listeners\": " + name + " is for brokers alone, because " + why
                    + ". To open it to Kafka's clients, set peer.listeners to another port");
        }
        return !why.isEmpty();
    }

    private String interBroker(List<String> names) {
        String key = text(INTER_BROKER_NAME).isEmpty() ? INTER_BROKER_PROTOCOL : INTER_BROKER_NAME;
        require(
                key.equals(INTER_BROKER_PROTOCOL) || text(INTER_BROKER_PROTOCOL).isEmpty(),
                key,
                "set either this or " + INTER_BROKER_PROTOCOL);
        if (text(key).isEmpty()) {
            return names.size() == 1 ? names.getFirst() : Protocol.PLAINTEXT.name();
        }
        String name = upper(text(key));
        require(names.contains(name), key, "expected one of the listeners " + names);
        return name;
    }

    /** Whether anyone may use that listener, and it is bound to one address, which no protected listener names. */
    private boolean isOpenAndApart(String name, Map<String, Endpoint> binds) {
        Endpoint bind = binds.get(name);
        return bind != null
                && protocol(name) == Protocol.PLAINTEXT
                && !Addresses.isWildcard(bind)
                && binds.entrySet().stream()
                        .noneMatch(other -> protocol(other.getKey()) != Protocol.PLAINTEXT
                                && other.getValue().host().equals(bind.host()));
    }

    /**
     * The other listeners may be open to anyone only where Kafka's are: otherwise they would bypass its authentication.
     *
     * @param besideOpenListener whether they are bound to an address of an internal network, at which Kafka's listener is open
     */
    private void secure(Map<String, Endpoint> binds, boolean besideOpenListener) {
        List<Protocol> used = binds.keySet().stream().map(this::protocol).toList();
        if (!text(SecurityKeys.CERT_FILE.name()).isEmpty()) {
            return;
        }
        binds.keySet()
                .forEach(name -> require(
                        !protocol(name).usesTls()
                                || file.keySet().stream()
                                        .anyMatch(key -> ListenerKeyTranslation.isCertificateOf(name, key)),
                        LISTENERS,
                        "SSL and SASL_SSL need tls.cert.file and tls.ca.file, or "
                                + ListenerKeys.key(name, SecurityKeys.CERT_FILE)));
        String security = text(SecurityKeys.PROTOCOL.name());
        if ((security.isEmpty() || security.equals("auto"))
                && !binds.values().stream().allMatch(SecurityKeys::isLoopback)) {
            require(
                    besideOpenListener || used.stream().allMatch(Protocol.PLAINTEXT::equals),
                    LISTENERS,
                    (used.stream().anyMatch(Protocol::usesSasl) ? "SASL" : "SSL")
                            + " protects only the Kafka listener. Set tls.cert.file to protect those for Tidemark's clients and for"
                            + " brokers, or security.protocol=plaintext to let anyone use them");
            derived.put(SecurityKeys.PROTOCOL.name(), "plaintext");
        }
    }

    private Protocol protocol(String name) {
        return ListenerNames.protocolOf(name, protocols)
                .orElseThrow(() -> error(
                        LISTENERS,
                        "expected client://, PLAINTEXT://, SSL://, SASL_PLAINTEXT://, SASL_SSL://, or a name that "
                                + PROTOCOL_MAP + " maps to such a protocol, not " + name));
    }

    /** As in Kafka, a listener at all addresses is advertised under the host's name. */
    private Listener listener(Endpoint bind, Optional<Endpoint> advertised) {
        Endpoint address = advertised.orElse(bind);
        Optional<String> name = Addresses.isWildcard(address) ? hostName.get() : Optional.empty();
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

    private void put(String prefix, Map<String, Listener> byName) {
        List<String> binds = new ArrayList<>();
        List<String> advertised = new ArrayList<>();
        byName.forEach((name, listener) -> {
            binds.add(name + "://" + listener.bind());
            listener.advertised().ifPresent(address -> advertised.add(name + "://" + address));
        });
        derived.put(prefix + LISTENERS, String.join(",", binds));
        if (!advertised.isEmpty()
                && (prefix.isEmpty() || text(prefix + ADVERTISED).isEmpty())) {
            derived.put(prefix + ADVERTISED, String.join(",", advertised));
        }
    }

    /** By name: Kafka's in upper case, and the gRPC listener's in lower case. */
    private Map<String, Endpoint> addresses(String key, String text) {
        Map<String, Endpoint> addresses = new LinkedHashMap<>();
        for (String item : items(text)) {
            require(item.matches("[\\w-]+://\\S*:[0-9]{1,5}"), key, "expected NAME://host:port, separated by commas");
            String[] parts = item.split("://", 2);
            String name = parts[0].equals(GRPC) && !grpcNameIsTaken ? GRPC : upper(parts[0]);
            Endpoint address;
            try {
                address = ListenerNames.endpoint(parts[1]);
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

    private static void require(boolean holds, String key, String problem) {
        if (!holds) {
            throw error(key, problem);
        }
    }

    private static IllegalArgumentException error(String key, String problem) {
        return new IllegalArgumentException("\"" + key + "\": " + problem);
    }
}
