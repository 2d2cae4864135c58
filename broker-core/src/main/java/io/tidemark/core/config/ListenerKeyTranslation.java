package io.tidemark.core.config;

import io.tidemark.core.config.KafkaBrokerKeys.Ignored;
import io.tidemark.core.config.KafkaBrokerKeys.Refused;
import io.tidemark.core.config.KafkaBrokerKeys.Rule;
import io.tidemark.core.config.ListenerKeys.Parts;
import io.tidemark.core.config.internal.KerberosConfig;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;

/** Decides what becomes of each {@code listener.name.*} key of a broker's file. Quotes no value. Pure. */
final class ListenerKeyTranslation {
    /** Kafka's stores can be PEM files (KIP-651). One of another type is refused when it is read. */
    private static final Map<String, String> STORES = Map.of(
            "ssl.keystore.location", SecurityKeys.CERT_FILE.name(),
            "ssl.truststore.location", SecurityKeys.CA_FILE.name());

    /** Kafka requires these entries, and they hold nothing but the broker's own login. */
    private static final Pattern NEEDLESS_JAAS = Pattern.compile(
            "(?s)(?!.*\\s(user_|unsecured|oauth\\.))\\s*org\\.apache\\.kafka\\.common\\.security\\.\\w+\\."
                    + "(Scram|Plain|OAuthBearer)LoginModule\\s.*");

    private static final Pattern SECURITY_KEY =
            Pattern.compile("(.*\\.)?(ssl|tls|sasl|acl|security|allow|super|authorizer)\\..*");

    /** The listener gets its own value of this key, spelled as {@link Parts#name} does. */
    record Overrides(String key) implements Rule {}

    /** The key stands for these values of the listener's own keys. */
    record Implies(Map<String, String> values) implements Rule {}

    /** The file is refused. */
    record Invalid(String problem) implements Rule {}

    private final Set<String> open;
    private final Set<String> mentioned;

    /**
     * @param open the names of the listeners for Kafka's clients
     * @param mentioned those of all listeners that the file mentions
     */
    ListenerKeyTranslation(Set<String> open, Set<String> mentioned) {
        this.open = open;
        this.mentioned = mentioned;
    }

    /** Whether that key of a file gives the listener a certificate of its own. */
    static boolean isCertificateOf(String listener, String name) {
        return ListenerKeys.split(name)
                .filter(parts -> parts.listener().equals(listener))
                .map(parts -> STORES.getOrDefault(parts.key(), parts.key()))
                .equals(Optional.of(SecurityKeys.CERT_FILE.name()));
    }

    /** Whether that key names a listener's store, which Kafka reloads when the key is set at run time. */
    static boolean isStore(String name) {
        return ListenerKeys.split(name)
                .filter(parts -> STORES.containsKey(parts.key()))
                .isPresent();
    }

    Rule rule(String name, String text) {
        Optional<Parts> split = ListenerKeys.split(name);
        if (text.isBlank()) {
            return new Ignored("it is empty");
        }
        if (split.isEmpty()) {
            return new Invalid("expected " + ListenerKeys.PREFIX + "NAME.KEY");
        }
        Parts parts = split.get();
        if (open.contains(parts.listener())) {
            return ofOpenListener(parts, text);
        }
        if (mentioned.contains(parts.listener())) {
            return new Ignored(parts.listener() + " is not opened for Kafka's clients");
        }
        // A mistyped name must not leave a listener with the broker's weaker setting.
        return ofOpenListener(parts, text) instanceof Refused refused && !refused.allows(text)
                ? refused
                : new Invalid("there is no Kafka listener " + parts.listener() + "; the listeners are " + open);
    }

    private static Rule ofKerberosEntry(Parts parts, String text) {
        Map<String, String> values = new TreeMap<>();
        KerberosKeys.ofJaas(text)
                .forEach((key, value) -> values.put(new Parts(parts.listener(), parts.mechanism(), key).name(), value));
        return values.isEmpty()
                ? new Invalid("expected a Krb5LoginModule with the option keyTab; or use " + KerberosKeys.KEYTAB)
                : new Implies(values);
    }

    private static Rule ofOpenListener(Parts parts, String text) {
        String key = STORES.getOrDefault(parts.key(), parts.key());
        if (ListenerKeys.canOverride(key)) {
            return parts.mechanism().isEmpty() || ListenerKeys.isOfMechanism(key)
                    ? new Overrides(new Parts(parts.listener(), parts.mechanism(), key).name())
                    : new Invalid("it applies to all mechanisms; use " + ListenerKeys.name(parts.listener(), key));
        }
        if (key.equals("sasl.jaas.config") && parts.mechanism().equals(KerberosConfig.GSSAPI)) {
            return ofKerberosEntry(parts, text);
        }
        if (key.equals("sasl.jaas.config") && NEEDLESS_JAAS.matcher(text).matches()) {
            return new Ignored("brokers do not use SASL with each other, and users are created with \"tidemark user\"");
        }
        Optional<Rule> rule = KafkaBrokerKeys.rule(key);
        if (rule.isPresent() && (rule.get() instanceof Ignored || rule.get() instanceof Refused)) {
            return rule.get();
        }
        if (rule.isEmpty() && BrokerKeys.ALL.find(key).isEmpty()) {
            return new Invalid(BrokerKeys.ALL.unknown(key).orElseThrow());
        }
        String shared = "all listeners share \"" + key + "\"";
        return SECURITY_KEY.matcher(key).matches() ? new Invalid(shared) : new Ignored(shared);
    }
}
