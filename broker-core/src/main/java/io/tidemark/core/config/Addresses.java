package io.tidemark.core.config;

import io.tidemark.model.Endpoint;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;

/** Finds the addresses in a broker's file that can never work. Resolves no name: the check may run on another host. */
final class Addresses {
    private static final String LABEL = "[A-Za-z0-9_][A-Za-z0-9_-]{0,62}";
    private static final Pattern NAME = Pattern.compile(LABEL + "(\\." + LABEL + ")*\\.?");
    private static final int LONGEST_NAME = 254;
    private static final String OCTET = "(25[0-5]|2[0-4]\\d|1\\d\\d|[1-9]?\\d)";
    private static final Pattern IPV4 = Pattern.compile(OCTET + "(\\." + OCTET + "){3}");
    private static final Pattern NUMERIC = Pattern.compile("[\\d.]+");

    /**
     * The keys of one listener, and their values.
     *
     * @param name empty unless other listeners have the same keys
     */
    private record Keys(ConfigKey<?> bind, ConfigKey<?> advertised, Listener values, String name) {
        String show(ConfigKey<?> key) {
            return (name.isEmpty() ? "" : name + " of ") + "\"" + key + "\"";
        }
    }

    private final Config config;
    private final List<String> errors;

    private Addresses(Config config, List<String> errors) {
        this.config = config;
        this.errors = errors;
    }

    /** Adds a line to {@code errors} for each fault. */
    static void check(Config config, List<String> errors) {
        Addresses addresses = new Addresses(config, errors);
        List<Keys> listeners = new ArrayList<>(List.of(
                addresses.keys(BrokerKeys.LISTENERS, BrokerKeys.ADVERTISED_LISTENERS),
                addresses.keys(BrokerKeys.PEER_LISTENERS, BrokerKeys.PEER_ADVERTISED_LISTENERS),
                addresses.keys(BrokerKeys.HTTP_LISTENERS, BrokerKeys.HTTP_ADVERTISED_LISTENERS)));
        Map<String, Listener> kafka = KafkaKeys.listeners(config);
        kafka.forEach((name, listener) -> listeners.add(
                new Keys(KafkaKeys.LISTENERS, KafkaKeys.ADVERTISED_LISTENERS, listener, kafka.size() > 1 ? name : "")));
        for (int i = 0; i < listeners.size(); i++) {
            Keys listener = listeners.get(i);
            addresses.checkListener(listener);
            listeners.subList(0, i).forEach(earlier -> addresses.checkApart(listener, earlier));
        }
        config.value(BrokerKeys.PEER_ENDPOINTS_OVERRIDE)
                .values()
                .forEach(dialed -> addresses.checkDialed(BrokerKeys.PEER_ENDPOINTS_OVERRIDE, dialed));
        String servers = config.value(BrokerKeys.ZOOKEEPER_CONNECT).split("/", -1)[0];
        Arrays.stream(servers.split(",", -1))
                .forEach(server -> addresses.checkDialed(BrokerKeys.ZOOKEEPER_CONNECT, Endpoint.parse(server.trim())));
    }

    private Keys keys(ConfigKey<Endpoint> bind, ConfigKey<Optional<Endpoint>> advertised) {
        return new Keys(bind, advertised, new Listener(config.value(bind), config.value(advertised)), "");
    }

    private void checkListener(Keys keys) {
        Endpoint bind = keys.values().bind();
        Optional<Endpoint> advertised = keys.values().advertised();
        checkHost(keys.bind(), bind.host());
        if (advertised.isPresent()) {
            checkHost(keys.advertised(), advertised.get().host());
            if (isWildcard(advertised.get()) || advertised.get().port() == 0) {
                errors.add(
                        keys.show(keys.advertised()) + " must name one address and a port that others can connect to");
            }
        } else if (isWildcard(bind)) {
            errors.add("\"" + keys.advertised() + "\" is needed because " + keys.show(keys.bind())
                    + " listens at all addresses");
        }
    }

    private void checkApart(Keys one, Keys other) {
        Endpoint bind = one.values().bind();
        Endpoint otherBind = other.values().bind();
        Endpoint advertised = one.values().advertised().orElse(bind);
        String binds = one.show(one.bind()) + " and " + other.show(other.bind());
        boolean samePort = bind.port() != 0 && bind.port() == otherBind.port();
        if (samePort && bind.equals(otherBind)) {
            errors.add(binds + " are both " + bind);
        } else if (samePort && (isWildcard(bind) || isWildcard(otherBind))) {
            errors.add(binds + " both need port " + bind.port() + ", and one listens at all addresses");
        } else if (advertised.port() != 0
                && advertised.equals(other.values().advertised().orElse(otherBind))) {
            errors.add(
                    one.show(one.advertised()) + " and " + other.show(other.advertised()) + " are both " + advertised);
        }
    }

    private void checkDialed(ConfigKey<?> key, Endpoint endpoint) {
        checkHost(key, endpoint.host());
        if (endpoint.port() == 0) {
            errors.add("\"" + key + "\": clients cannot connect to port 0 of " + endpoint.host());
        }
    }

    private void checkHost(ConfigKey<?> key, String host) {
        objection(host).ifPresent(why -> errors.add("\"" + key + "\": \"" + host + "\" " + why));
    }

    private static Optional<String> objection(String host) {
        if (!host.contains(":") && !NUMERIC.matcher(host).matches()) {
            return host.length() <= LONGEST_NAME && NAME.matcher(host).matches()
                    ? Optional.empty()
                    : Optional.of("is not a host name: each part between dots has 1 to 63 of a-z A-Z 0-9 _ -");
        }
        Optional<InetAddress> address = literal(host);
        if (address.isEmpty()) {
            return Optional.of("is not an IP address such as 10.0.0.1 or [fd00::1]");
        }
        return address.get().isMulticastAddress() || host.equals("255.255.255.255")
                ? Optional.of("is a multicast or broadcast address, which TCP cannot use")
                : Optional.empty();
    }

    static boolean isWildcard(Endpoint endpoint) {
        return literal(endpoint.host()).filter(InetAddress::isAnyLocalAddress).isPresent();
    }

    /** In brackets a text is parsed and never looked up. An IPv6 zone is left out, as it names an interface of the host. */
    private static Optional<InetAddress> literal(String host) {
        String text = IPV4.matcher(host).matches() ? "::ffff:" + host : host.split("%", -1)[0];
        try {
            return text.contains(":") ? Optional.of(InetAddress.getAllByName("[" + text + "]")[0]) : Optional.empty();
        } catch (UnknownHostException e) {
            return Optional.empty();
        }
    }
}
