package io.tidemark.core.config;

import io.tidemark.core.config.internal.KerberosConfig;
import io.tidemark.core.config.internal.KerberosNames;
import io.tidemark.text.internal.JaasEntry;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The keys of the SASL mechanism GSSAPI. */
final class KerberosKeys {
    static final ConfigKey<Optional<Path>> KEYTAB = SecurityKeys.file("sasl.kerberos.keytab.file")
            .doc("The keytab with this broker's Kerberos keys. Required for GSSAPI.");
    static final ConfigKey<KerberosNames> RULES = ConfigKey.of(
                    "sasl.kerberos.principal.to.local.rules",
                    "list of DEFAULT or RULE:..., separated by commas",
                    KerberosNames::new)
            .withDefault("DEFAULT")
            .doc(
                    "How a client's Kerberos name becomes its principal. DEFAULT takes the first component, in the default realm only.");
    static final ConfigKey<String> SERVICE = ConfigKey.string("sasl.kerberos.service.name")
            .withDefault("kafka")
            .doc("The first component of the brokers' Kerberos names. The keytab's other keys are not used.");

    private KerberosKeys() {}

    /** Empty if the listener does not offer GSSAPI. Throws {@link IllegalArgumentException} if a key is missing. */
    static Optional<KerberosConfig> read(KafkaListenerConfig listener, Config broker) {
        if (!offersKerberos(listener)) {
            return Optional.empty();
        }
        Config values = values(listener, broker);
        SecurityKeys.require(
                values.value(KEYTAB).isPresent(),
                KafkaKeys.SASL_MECHANISMS,
                KEYTAB + " for GSSAPI on " + listener.name());
        SecurityKeys.require(
                values.value(SERVICE).matches("[^/@\\s]+"), SERVICE, "a name such as kafka, without a host or a realm");
        return Optional.of(
                new KerberosConfig(values.value(KEYTAB).orElseThrow(), values.value(SERVICE), values.value(RULES)));
    }

    /** GSSAPI is Kafka's default mechanism, so its files need not name it. */
    static void warn(List<KafkaListenerConfig> listeners, Config broker, Consumer<String> warnings) {
        boolean isExpected = listeners.stream()
                .map(listener -> values(listener, broker))
                .anyMatch(values -> values.value(KEYTAB).isPresent()
                        || !values.given(SERVICE).orElse("").isEmpty());
        if (isExpected && listeners.stream().noneMatch(KerberosKeys::offersKerberos)) {
            warnings.accept("the settings of Kerberos have no effect: no SASL listener has GSSAPI in "
                    + KafkaKeys.SASL_MECHANISMS);
        }
    }

    /** The values that Kafka's JAAS entry for GSSAPI stands for, by key; empty unless it names a keytab. */
    static Map<String, String> ofJaas(String text) {
        Map<String, String> options = JaasEntry.parse(text.trim())
                .filter(entry -> entry.module().endsWith(".Krb5LoginModule"))
                .map(JaasEntry::options)
                .orElse(Map.of());
        Map<String, String> values = new TreeMap<>();
        String keytab = options.getOrDefault("keyTab", "");
        if (!keytab.isEmpty()) {
            values.put(KEYTAB.name(), keytab.replaceFirst("(?i)^file:", ""));
            // Kafka accepts tickets for this principal, whatever its sasl.kerberos.service.name says.
            String principal = options.getOrDefault("principal", "");
            if (principal.contains("/")) {
                values.put(SERVICE.name(), principal.substring(0, principal.indexOf('/')));
            }
        }
        return values;
    }

    private static boolean offersKerberos(KafkaListenerConfig listener) {
        return listener.saslMechanisms().contains(KerberosConfig.GSSAPI);
    }

    private static Config values(KafkaListenerConfig listener, Config broker) {
        return ListenerKeys.ofMechanism(KerberosConfig.GSSAPI, ListenerKeys.of(listener.name(), broker));
    }
}
