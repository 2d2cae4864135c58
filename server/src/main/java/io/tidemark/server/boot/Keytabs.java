package io.tidemark.server.boot;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.KafkaListenerConfig;
import io.tidemark.core.config.internal.KerberosConfig;
import io.tidemark.model.Finding;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.server.health.HealthCheck;
import io.tidemark.server.kafka.sasl.SaslMechanism;
import io.tidemark.server.kafka.sasl.SaslMechanisms;
import io.tidemark.server.kafka.sasl.ServiceKeytab;
import io.tidemark.server.security.LoginQueue;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The keytabs of the Kafka listeners that offer GSSAPI. */
final class Keytabs implements HealthCheck {
    private static final Logger LOG = LoggerFactory.getLogger(Keytabs.class);

    private final BrokerConfig config;
    private final Map<String, ServiceKeytab> byListener;
    private final LoginQueue queue =
            LoginQueue.start("tidemark-kerberos", Runtime.getRuntime().availableProcessors());

    private Keytabs(BrokerConfig config, Map<String, ServiceKeytab> byListener) {
        this.config = config;
        this.byListener = byListener;
    }

    /** Contacts nobody. */
    static Keytabs read(BrokerConfig config, Consumer<String> warnings) throws StartFailure {
        Map<String, ServiceKeytab> byListener = new TreeMap<>();
        for (KafkaListenerConfig listener : config.kafka().listeners()) {
            Optional<KerberosConfig> kerberos = config.kerberos(listener);
            if (kerberos.isPresent()) {
                ServiceKeytab keytab = open(kerberos.get());
                String host = listener.address()
                        .advertisedWith(listener.address().bind().port())
                        .host();
                keytab.warning(host)
                        .map(text -> "the Kafka listener " + listener.name() + " advertises " + host + ", but " + text)
                        .ifPresent(warnings);
                byListener.put(listener.name(), keytab);
            }
        }
        return new Keytabs(config, byListener);
    }

    private static ServiceKeytab open(KerberosConfig kerberos) throws StartFailure {
        try {
            return new ServiceKeytab(kerberos.keytab(), kerberos.service());
        } catch (IOException e) {
            throw new StartFailure(
                    ExitStatus.CONFIGURATION, "cannot use the keytab " + kerberos.keytab() + ": " + e.getMessage());
        }
    }

    /** A ticket that no key opens reads its keytab too. This finds removed keys, and a damaged file. */
    void watch(BrokerRuntime runtime) {
        if (!byListener.isEmpty()) {
            runtime.loops()
                    .open("keytab-reload")
                    .scheduleEvery(
                            config.security().reloadInterval(),
                            () -> byListener.values().forEach(ServiceKeytab::reload));
        }
    }

    SaslMechanism mechanism(KafkaListenerConfig listener) {
        ServiceKeytab keytab = Objects.requireNonNull(byListener.get(listener.name()));
        LOG.info(
                "the Kafka listener {} accepts tickets for {}; the default realm is \"{}\"",
                listener.name(),
                keytab.describe(),
                keytab.defaultRealm());
        return SaslMechanisms.ofTickets(config.kerberos(listener).orElseThrow(), keytab, queue);
    }

    @Override
    public List<Finding> findings() {
        return byListener.values().stream()
                .flatMap(each -> each.findings().stream())
                .distinct()
                .toList();
    }
}
