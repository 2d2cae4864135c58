package io.tidemark.cli.topic;

import io.tidemark.core.config.KafkaConfigs;
import io.tidemark.model.Acl;
import io.tidemark.model.AclChange;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What makes a cluster match a file. Pure.
 *
 * @param steps one request each, in order. All ACLs change in the last, atomically, so the caller keeps its rights until the end
 * @param unsupported differences that {@code apply} does not resolve
 * @param otherTopics how many of the cluster's topics the file does not list
 * @param otherAcls how many of the cluster's ACLs stay although the file's list lacks them
 */
record TopicPlan(List<Step> steps, List<Difference> unsupported, int otherTopics, int otherAcls) {
    /** The names are part of the JSON output. */
    enum Action {
        CREATE_TOPIC,
        ADD_PARTITIONS,
        SET_CONFIG,
        UNSET_CONFIG,
        CREATE_ACL,
        DELETE_ACL,
        REMOVE_PARTITIONS,
        CHANGE_REPLICATION_FACTOR
    }

    /**
     * One row of a plan.
     *
     * @param name of the topic, or the ACL in words
     * @param key what differs in the topic
     */
    record Difference(
            Action action,
            String name,
            @Nullable String key,
            @Nullable String current,
            @Nullable String wanted) {}

    sealed interface Step {
        List<Difference> differences();

        /** What it does, as a phrase that follows "cannot". */
        String title();
    }

    record Create(TopicSpec topic) implements Step {
        @Override
        public List<Difference> differences() {
            Map<String, Object> values = new LinkedHashMap<>(Map.of("partitions", topic.partitions()));
            if (topic.replicationFactor() > 0) {
                values.put("replicationFactor", topic.replicationFactor());
            }
            values.putAll(topic.configs());
            return values.entrySet().stream()
                    .map(each -> new Difference(
                            Action.CREATE_TOPIC,
                            topic.name(),
                            each.getKey(),
                            null,
                            each.getValue().toString()))
                    .toList();
        }

        @Override
        public String title() {
            return "create topic " + located(topic);
        }
    }

    record Grow(TopicSpec topic, int current) implements Step {
        @Override
        public List<Difference> differences() {
            return List.of(counts(Action.ADD_PARTITIONS, topic, "partitions", current, topic.partitions()));
        }

        @Override
        public String title() {
            return "add partitions to topic " + located(topic);
        }
    }

    record Alter(TopicSpec topic, Map<String, String> current, SortedMap<String, String> set, List<String> unset)
            implements Step {
        @Override
        public List<Difference> differences() {
            return Stream.concat(set.keySet().stream(), unset.stream())
                    .map(key -> new Difference(
                            set.containsKey(key) ? Action.SET_CONFIG : Action.UNSET_CONFIG,
                            topic.name(),
                            key,
                            current.get(key),
                            set.get(key)))
                    .toList();
        }

        @Override
        public String title() {
            return "change the settings of topic " + located(topic);
        }
    }

    record Acls(AclChange change) implements Step {
        @Override
        public List<Difference> differences() {
            return Stream.concat(rows(Action.CREATE_ACL, change.create()), rows(Action.DELETE_ACL, change.delete()))
                    .toList();
        }

        private static Stream<Difference> rows(Action action, List<Acl> acls) {
            return acls.stream().map(acl -> new Difference(action, acl.toString(), null, null, null));
        }

        @Override
        public String title() {
            return "change the ACLs";
        }
    }

    /** @param pruneAcls whether ACLs that the file's list lacks are deleted */
    static TopicPlan of(TopicsFile file, TopicsFile cluster, boolean pruneAcls) {
        Map<String, TopicSpec> others = new HashMap<>();
        cluster.topics().forEach(topic -> others.put(topic.name(), topic));
        List<Step> steps = new ArrayList<>();
        List<Difference> unsupported = new ArrayList<>();
        for (TopicSpec wanted : file.topics()) {
            TopicSpec current = others.remove(wanted.name());
            if (current == null) {
                steps.add(new Create(wanted));
            } else {
                compareLayout(wanted, current, steps, unsupported);
                compareConfigs(wanted, current.configs(), steps);
            }
        }
        List<Acl> present = cluster.acls().orElse(List.of());
        List<Acl> declared = file.acls().orElse(present);
        Set<Acl> kept = new HashSet<>(declared);
        List<Acl> extra = present.stream().filter(acl -> !kept.contains(acl)).toList();
        AclChange change = new AclChange(declared, pruneAcls ? extra : List.of()).effectOn(present);
        if (!change.create().isEmpty() || !change.delete().isEmpty()) {
            steps.add(new Acls(change));
        }
        return new TopicPlan(steps, unsupported, others.size(), pruneAcls ? 0 : extra.size());
    }

    boolean isEmpty() {
        return steps.isEmpty() && unsupported.isEmpty();
    }

    private static void compareLayout(
            TopicSpec wanted, TopicSpec current, List<Step> steps, List<Difference> unsupported) {
        if (wanted.partitions() > current.partitions()) {
            steps.add(new Grow(wanted, current.partitions()));
        } else if (wanted.partitions() < current.partitions()) {
            unsupported.add(
                    counts(Action.REMOVE_PARTITIONS, wanted, "partitions", current.partitions(), wanted.partitions()));
        }
        int factor = wanted.replicationFactor();
        if (factor > 0 && factor != current.replicationFactor()) {
            unsupported.add(counts(
                    Action.CHANGE_REPLICATION_FACTOR,
                    wanted,
                    "replicationFactor",
                    current.replicationFactor(),
                    factor));
        }
    }

    private static void compareConfigs(TopicSpec wanted, Map<String, String> current, List<Step> steps) {
        SortedMap<String, String> set = new TreeMap<>(wanted.configs());
        current.forEach((key, stored) -> set.computeIfPresent(
                key, (same, text) -> meaning(key, text).equals(meaning(key, stored)) ? null : text));
        List<String> unset = current.keySet().stream()
                .filter(key -> !wanted.configs().containsKey(key))
                .toList();
        if (!set.isEmpty() || !unset.isEmpty()) {
            steps.add(new Alter(wanted, current, set, unset));
        }
    }

    /** Equal for texts that a broker reads alike: 7d and 604800000, 0.5 and .50, or a list in another order. */
    private static String meaning(String key, String text) {
        String plain =
                KafkaConfigs.nearest(Map.of(key, text)).getOrDefault(key, text).trim();
        try {
            return switch (KafkaConfigs.type(key)) {
                case INT, LONG -> new BigInteger(plain).toString();
                case DOUBLE -> Double.valueOf(plain).toString();
                case LIST ->
                    Arrays.stream(plain.split(",", -1))
                            .map(String::trim)
                            .distinct()
                            .sorted()
                            .collect(Collectors.joining(","));
                default -> plain;
            };
        } catch (NumberFormatException e) {
            // A newer broker may have stored it.
            return plain;
        }
    }

    private static Difference counts(Action action, TopicSpec topic, String key, int current, int wanted) {
        return new Difference(action, topic.name(), key, Integer.toString(current), Integer.toString(wanted));
    }

    private static String located(TopicSpec topic) {
        return topic.name() + " (line " + topic.line() + ")";
    }
}
