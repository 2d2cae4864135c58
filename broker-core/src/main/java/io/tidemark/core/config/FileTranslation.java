package io.tidemark.core.config;

import io.tidemark.core.config.KafkaBrokerKeys.Authorizer;
import io.tidemark.core.config.KafkaBrokerKeys.Equivalent;
import io.tidemark.core.config.KafkaBrokerKeys.Ignored;
import io.tidemark.core.config.KafkaBrokerKeys.Refused;
import io.tidemark.core.config.KafkaBrokerKeys.Rule;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Rewrites a broker's file into Tidemark's keys and plain values. It changes nothing in a file that the first release accepts, and
 * quotes no value that may be a secret. Pure.
 */
final class FileTranslation {
    private static final String NEVER = Long.toString(Long.MAX_VALUE);

    /** Kafka's defaults for "no limit" that are out of range here, and what replaces them. */
    private static final Map<String, String> NO_LIMIT = Map.of(
            "log.flush.interval.ms=" + NEVER,
            "",
            "log.cleaner.max.compaction.lag.ms=" + NEVER,
            Long.toString(ConfigKey.LONGEST_AGE_MS),
            "log.message.timestamp.after.max.ms=" + NEVER,
            Long.toString(ConfigKey.LONGEST_AGE_MS),
            "log.cleaner.io.max.bytes.per.second=" + Double.MAX_VALUE,
            NEVER);

    private static final List<String> AUTHORIZERS = List.of(
            "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            "kafka.security.authorizer.AclAuthorizer",
            "kafka.security.auth.SimpleAclAuthorizer");

    private final SortedMap<String, String> texts = new TreeMap<>();

    /** By Tidemark's key, the key of the file that it was derived from. */
    private final SortedMap<String, String> origins = new TreeMap<>();

    private final List<String> errors;
    private final Consumer<String> warnings;

    FileTranslation(List<String> errors, Consumer<String> warnings) {
        this.errors = errors;
        this.warnings = warnings;
    }

    /** Unknown keys and wrong values remain, for {@link ConfigDef} to refuse. */
    SortedMap<String, String> translate(Map<String, String> file, Supplier<Optional<String>> hostName) {
        new TreeMap<>(file)
                .forEach((key, text) -> sort(key, KafkaBrokerKeys.rule(key).orElse(null), text));
        for (String name : KafkaBrokerKeys.names()) {
            String text = file.get(name);
            if (text != null && KafkaBrokerKeys.rule(name).orElseThrow() instanceof Equivalent equivalent) {
                equivalent.keys().forEach(key -> derive(key, name, text.trim()));
            } else if (text != null && KafkaBrokerKeys.rule(name).orElseThrow() instanceof Authorizer) {
                deriveAcls(name, text.trim());
            }
        }
        KafkaListeners listeners = new KafkaListeners(file, hostName, warnings);
        try {
            listeners.translate().forEach((key, text) -> {
                texts.put(key, text);
                if (key.endsWith("listeners") && !key.equals("listeners")) {
                    origins.put(key, "listeners");
                }
            });
            sortListenerKeys(file, listeners.mentioned());
        } catch (IllegalArgumentException e) {
            errors.add(String.valueOf(e.getMessage()));
            texts.keySet().removeAll(List.of("listeners", "advertised.listeners", KafkaKeys.PROTOCOL_MAP.name()));
        }
        return texts;
    }

    private void sortListenerKeys(Map<String, String> file, Set<String> mentioned) {
        List<String> problems = new ArrayList<>();
        Map<String, String> addresses = new TreeMap<>(texts);
        addresses.keySet().retainAll(Set.of(KafkaKeys.LISTENERS.name(), KafkaKeys.ADVERTISED_LISTENERS.name()));
        Set<String> open = KafkaKeys.listeners(BrokerKeys.ALL.parseGiven(addresses, problems))
                .keySet();
        // ConfigDef reports a wrong address, and errors about its listener's keys would only hide that.
        if (problems.isEmpty()) {
            ListenerKeyTranslation translation = new ListenerKeyTranslation(open, mentioned);
            new TreeMap<>(file).forEach((key, text) -> {
                if (key.startsWith(ListenerKeys.PREFIX)) {
                    sort(key, translation.rule(key, text), text);
                }
            });
        }
    }

    /** The error, with the file's own key beside each that was derived. */
    String explain(String error) {
        String explained = error;
        for (Map.Entry<String, String> origin : origins.entrySet()) {
            String key = "\"" + origin.getKey() + "\"";
            explained = explained.replace(key, key + " (from \"" + origin.getValue() + "\")");
        }
        return explained;
    }

    private void sort(String key, @Nullable Rule rule, String text) {
        if (rule instanceof Ignored ignored) {
            warnings.accept("\"" + key + "\" has no effect: " + ignored.reason());
        } else if (rule instanceof Refused refused) {
            if (refused.allows(text)) {
                warnings.accept("\"" + key + "\" has no effect with this value");
            } else {
                errors.add("\"" + key + "\" is not supported, and ignoring it would not be safe: " + refused.advice());
            }
        } else if (rule instanceof ListenerKeyTranslation.Invalid invalid) {
            errors.add("\"" + key + "\": " + invalid.problem());
        } else if (rule instanceof ListenerKeyTranslation.Overrides overrides) {
            override(overrides.key(), key, text);
        } else if (rule instanceof ListenerKeyTranslation.Implies implies) {
            implies.values().forEach((implied, value) -> override(implied, key, value));
        } else if (key.equals(BrokerKeys.QUEUED_MAX_REQUEST_BYTES.name())
                && text.trim().equals("-1")) {
            warnings.accept("\"" + key + "\" has no effect with -1: memory for requests is always limited");
        } else if (AutopilotKeys.names().contains(key)) {
            errors.add("\"" + key + "\" cannot be set in a broker's file: use tidemark config set cluster");
        } else if (rule == null) {
            put(key, text);
        }
    }

    private void override(String key, String name, String text) {
        if (texts.containsKey(key)) {
            errors.add("\"" + name + "\" and \"" + origins.getOrDefault(key, key) + "\" set the same; remove one");
        } else if (!name.equals(key)) {
            origins.put(key, name);
        }
        put(key, text);
    }

    private void put(String key, String text) {
        String plain = KafkaConfigs.type(key) == KafkaConfigs.Type.BOOLEAN
                ? text.toLowerCase(Locale.ROOT)
                : Quantities.plain(key, text);
        texts.put(key, NO_LIMIT.getOrDefault(key + "=" + text.trim(), plain));
    }

    private void deriveAcls(String name, String authorizer) {
        String key = SecurityKeys.ACL_ENABLE.name();
        if (authorizer.isEmpty()) {
            warnings.accept("\"" + name + "\" has no effect with this value");
        } else if (!AUTHORIZERS.contains(authorizer)) {
            errors.add("\"" + name + "\" is not one of Kafka's own authorizers, and ignoring it would not be safe: use "
                    + key + "=true and \"tidemark acl\"");
        } else if (texts.getOrDefault(key, "true").trim().equals("false")) {
            errors.add("\"" + name + "\" contradicts " + key + "=false; remove one of them");
        } else {
            if (texts.putIfAbsent(key, "true") == null) {
                origins.put(key, name);
            }
            // The ACLs that come with such a file name whole subjects.
            if (texts.putIfAbsent(SecurityKeys.MAPPING_RULES.name(), "DEFAULT") == null) {
                origins.put(SecurityKeys.MAPPING_RULES.name(), name);
            }
        }
    }

    private void derive(String key, String name, String text) {
        if (texts.containsKey(key)) {
            warnings.accept("\"" + name + "\" is overridden by \"" + origins.getOrDefault(key, key) + "\"");
            return;
        }
        long factor = Quantities.millisPerUnit(name);
        boolean isRetention = key.equals(TopicKeys.RETENTION_MS.broker().name());
        String count = Quantities.plain(name, text);
        origins.put(key, name);
        if (factor <= 1) {
            put(key, text);
        } else if (isRetention && count.matches("-0*[1-9][0-9]*")) {
            put(key, "-1");
        } else if (count.matches("[0-9]{1,10}") && !(isRetention && Long.parseLong(count) == 0)) {
            put(key, Long.toString(Long.parseLong(count) * factor));
        } else {
            errors.add("\"" + name + "\" is \"" + text + "\": expected a whole number of " + Quantities.unitOfName(name)
                    + (isRetention ? ", at least 1, or -1 for no limit" : ""));
        }
    }
}
