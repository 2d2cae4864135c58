package io.tidemark.core.config;

import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The keys {@code listener.name.NAME.KEY}, which give one Kafka listener its own value of a broker's key. Pure. */
final class ListenerKeys {
    static final String PREFIX = "listener.name.";

    /** The keys that a listener can override. Read them from {@link #of}. */
    private static final ConfigDef OVERRIDABLE = new ConfigDef(List.of(
                    SecurityKeys.CERT_FILE,
                    SecurityKeys.KEY_FILE,
                    SecurityKeys.CA_FILE,
                    SecurityKeys.MAPPING_RULES,
                    KafkaKeys.CLIENT_AUTH,
                    KafkaKeys.SASL_MECHANISMS,
                    KafkaKeys.PLAIN_WITHOUT_TLS))
            .with(SaslKeys.ALL);

    private static final Pattern FORM = Pattern.compile(Pattern.quote(PREFIX)
            + "([\\w-]+)\\.(?:((?i:plain|scram-sha-256|scram-sha-512|oauthbearer|gssapi))\\.)?(.+)");

    /**
     * The parts of such a key.
     *
     * @param listener in upper case
     * @param mechanism the SASL mechanism that Kafka puts before some keys, in upper case; or empty
     */
    record Parts(String listener, String mechanism, String key) {
        /** The one spelling of the whole key. */
        String name() {
            return ListenerKeys.name(listener, mechanism.isEmpty() ? key : prefix(mechanism) + key);
        }
    }

    private ListenerKeys() {}

    static Optional<Parts> split(String name) {
        if (!name.startsWith(PREFIX)) {
            return Optional.empty();
        }
        Matcher parts = FORM.matcher(name);
        return parts.matches()
                ? Optional.of(new Parts(
                        ListenerNames.upper(parts.group(1)),
                        parts.group(2) == null ? "" : ListenerNames.upper(parts.group(2)),
                        parts.group(3)))
                : Optional.empty();
    }

    static boolean canOverride(String key) {
        return OVERRIDABLE.find(key).isPresent();
    }

    /** Whether a listener's mechanisms can each have their own value too. */
    static boolean isOfMechanism(String key) {
        return SaslKeys.ALL.stream().anyMatch(each -> each.name().equals(key));
    }

    static String name(String listener, String key) {
        return PREFIX + prefix(listener) + key;
    }

    /** That key of one listener. */
    static <T> ConfigKey<T> key(String listener, ConfigKey<T> key) {
        return key.named(name(listener, key.name()));
    }

    /** A broker's keys, and those of listeners among {@code names}, which {@link FileTranslation} has spelled. */
    static ConfigDef definition(Collection<String> names) {
        return BrokerKeys.ALL.with(names.stream()
                .flatMap(name -> split(name).stream())
                .<ConfigKey<?>>flatMap(
                        parts -> OVERRIDABLE.find(parts.key()).stream().map(key -> key.named(parts.name())))
                .toList());
    }

    /** The broker's values, with the listener's own in their place. */
    static Config of(String listener, Config broker) {
        return broker.overriddenFrom(name(listener, ""));
    }

    /** A listener's values, with those for one of its mechanisms in their place. */
    static Config ofMechanism(String mechanism, Config listener) {
        return listener.overriddenFrom(prefix(mechanism));
    }

    private static String prefix(String name) {
        return name.toLowerCase(Locale.ROOT) + ".";
    }
}
