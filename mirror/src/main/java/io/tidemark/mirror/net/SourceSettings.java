package io.tidemark.mirror.net;

import io.grpc.netty.shaded.io.netty.handler.ssl.SslContext;
import io.tidemark.model.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** How to reach a source and log in. The file's other keys are ignored. Immutable. */
final class SourceSettings {
    private static final String SERVERS = "bootstrap.servers";
    private static final String PROTOCOL = "security.protocol";
    private static final List<String> PROTOCOLS = List.of("PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL");

    /** Kafka's clients ignore a protocol in front. */
    private static final Pattern SERVER =
            Pattern.compile("(?:[\\w-]++://)?((?:[\\w.-]++|\\[[\\w:.%]++]):[1-9]\\d{0,4})");

    private final SourceFile file;
    private final List<Endpoint> servers;
    private final String protocol;
    private final Optional<SslContext> tls;
    private final Optional<SaslLogin> login;

    private SourceSettings(SourceFile file) {
        this.file = file;
        servers = file.firstOf(SERVERS, "metadata.broker.list")
                .map(key -> servers(file, key))
                .orElse(List.of());
        protocol = file.value(PROTOCOL).orElse("PLAINTEXT").toUpperCase(Locale.ROOT);
        if (!PROTOCOLS.contains(protocol)) {
            throw file.invalid(PROTOCOL, "must be one of " + String.join(", ", PROTOCOLS));
        }
        login = protocol.startsWith("SASL") ? Optional.of(SaslLogin.of(file)) : Optional.empty();
        tls = protocol.endsWith("SSL") ? Optional.of(new TlsStores(file).context()) : Optional.empty();
    }

    /** Reads the files that this one names. */
    static SourceSettings of(SourceFile file) {
        return new SourceSettings(file);
    }

    private static List<Endpoint> servers(SourceFile file, String key) {
        List<Endpoint> servers = new ArrayList<>();
        for (String text : file.value(key).orElseThrow().split("[,\\s]++", -1)) {
            Matcher server = SERVER.matcher(text);
            try {
                if (!text.isEmpty()) {
                    servers.add(Endpoint.parse(server.matches() ? server.group(1) : ""));
                }
            } catch (IllegalArgumentException e) {
                throw file.invalid(
                        key,
                        "must be a list of host:port, separated by commas; entry " + (servers.size() + 1) + " is not");
            }
        }
        return List.copyOf(servers);
    }

    /** At least one. The files of Kafka's tools often have none, and still serve to connect to a known broker. */
    List<Endpoint> bootstrapServers() {
        if (servers.isEmpty()) {
            throw file.invalid(SERVERS, "is not set");
        }
        return servers;
    }

    String protocol() {
        return protocol;
    }

    Optional<SslContext> tls() {
        return tls;
    }

    Optional<SaslLogin> login() {
        return login;
    }
}
