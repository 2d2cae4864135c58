package io.tidemark.server.boot;

import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.KafkaListenerConfig;
import io.tidemark.core.config.Listener;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TlsFiles;
import io.tidemark.server.security.BrokerCredentials;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The credentials that a broker serves with.
 *
 * @param broker of the gRPC listeners and of the Kafka listeners without files of their own; empty for plaintext
 * @param ofListeners of the other Kafka listeners with TLS
 */
record Certificates(Optional<BrokerCredentials> broker, Map<KafkaListenerConfig, BrokerCredentials> ofListeners) {
    /** @throws IOException if a file is unusable */
    static Certificates read(BrokerConfig config) throws IOException {
        Optional<TlsFiles> shared = config.security().tls();
        List<Endpoint> hosts =
                new ArrayList<>(List.of(advertised(config.clientListener()), advertised(config.peerListener())));
        Map<KafkaListenerConfig, BrokerCredentials> own = new LinkedHashMap<>();
        for (KafkaListenerConfig listener : config.kafka().listeners()) {
            if (listener.tls().isEmpty()) {
                continue;
            }
            TlsFiles files = listener.tls().get();
            if (files.certificate().equals(shared.flatMap(TlsFiles::certificate))) {
                hosts.add(advertised(listener.address()));
            }
            if (!listener.tls().equals(shared)) {
                own.put(listener, BrokerCredentials.ofListener(files, listener.name(), advertised(listener.address())));
            }
        }
        return new Certificates(
                shared.isPresent()
                        ? Optional.of(new BrokerCredentials(shared.get(), config.brokerId(), hosts))
                        : Optional.empty(),
                own);
    }

    private static Endpoint advertised(Listener listener) {
        return listener.advertisedWith(listener.bind().port());
    }

    /** Empty without TLS. */
    Optional<BrokerCredentials> of(KafkaListenerConfig listener) {
        return listener.tls()
                .flatMap(files -> Optional.ofNullable(ofListeners.get(listener)).or(this::broker));
    }

    List<BrokerCredentials> all() {
        return Stream.concat(broker.stream(), ofListeners.values().stream()).toList();
    }

    void meter(MeterRegistry registry) {
        broker.ifPresent(own -> own.meterExpiry(registry, "broker", Optional.of("ca")));
        ofListeners.forEach((listener, own) -> {
            String label = KafkaEndpoint.label(listener.name());
            boolean usesCa = listener.clientAuth() != KafkaListenerConfig.ClientAuth.NONE;
            own.meterExpiry(registry, label, usesCa ? Optional.of(label + "/ca") : Optional.empty());
        });
        BrokerCredentials.meterFailures(registry, all());
    }
}
