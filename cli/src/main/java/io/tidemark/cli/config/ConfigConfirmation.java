package io.tidemark.cli.config;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.core.config.TieringKeys;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Asks before a change of settings that can cost records, whichever command makes it. Blocks. */
public final class ConfigConfirmation {
    /** What a shorter retention or another cleanup policy does. */
    public static final String DELETION = "Records outside the new retention or cleanup policy will be deleted.";

    private static final String UNCLEAN_ELECTION = "unclean.leader.election.enable";

    private final ClusterOptions cluster;
    private final Admin admin;
    private final ConfigTarget.Kind kind;
    private final String name;

    ConfigConfirmation(ClusterOptions cluster, Admin admin, ConfigTarget.Kind kind, String name) {
        this.cluster = cluster;
        this.admin = admin;
        this.kind = kind;
        this.name = name;
    }

    /** For the settings of a topic. */
    public static ConfigConfirmation ofTopic(ClusterOptions cluster, Admin admin, String topic) {
        return new ConfigConfirmation(cluster, admin, ConfigTarget.Kind.topic, topic);
    }

    /** Whether a change of this setting can delete records. */
    public static boolean canDelete(String key) {
        return CleanupChange.DELETING.matcher(key).matches();
    }

    /** Fails the command unless the change, which leaves the overrides {@code after}, is harmless or confirmed. */
    public void require(
            Confirmation confirmation, Map<String, String> set, Collection<String> unset, Map<String, String> after) {
        String label = (kind + " " + name).strip();
        String refusal = label + " was not changed";
        List<String> deletions = deletions(set, unset);
        List<String> sentences = new ArrayList<>(deletions);
        sentences.add("The overrides of " + label + " will be " + after + ".");
        String effect = String.join(" ", sentences);
        String losses = "";
        if (set.getOrDefault(UNCLEAN_ELECTION, "").trim().equalsIgnoreCase("true")
                || (unset.contains(UNCLEAN_ELECTION) && inheritsUncleanElections())) {
            losses += " An out-of-sync replica may then become leader, losing acknowledged records.";
        }
        if ((set.containsKey(TieringKeys.ENABLE) || unset.contains(TieringKeys.ENABLE)) && disablesTiering(after)) {
            losses += " Its records in the bucket will be deleted, and only those on the brokers' disks remain.";
        }
        if (!losses.isEmpty()) {
            confirmation.require(name.isEmpty() ? label : name, effect + losses, refusal);
        } else if (!deletions.isEmpty()) {
            confirmation.require(effect, refusal);
        }
    }

    /** Sentences that say what the change lets retention and compaction delete; none if it deletes nothing. */
    public List<String> deletions(Map<String, String> set, Collection<String> unset) {
        if (Stream.concat(set.keySet().stream(), unset.stream()).noneMatch(ConfigConfirmation::canDelete)) {
            return List.of();
        }
        Source level = switch (kind) {
            case topic -> Source.TOPIC;
            case broker, loggers -> Source.BROKER;
            case cluster -> Source.CLUSTER;
            case group -> Source.GROUP;
        };
        CleanupChange change = new CleanupChange(level, set, unset);
        Metadata metadata = cluster.answer(
                "cannot read the settings",
                kind == ConfigTarget.Kind.topic ? admin.describeTopic(name) : admin.describeCluster());
        BrokerSettings brokers = new BrokerSettings(admin, metadata, kind, name);
        List<String> sentences = new ArrayList<>(change.risks(brokers));
        if (!sentences.isEmpty()) {
            sentences.add(DELETION);
        }
        if (change.endsPause(brokers)) {
            sentences.add(change.endOfPause(
                    metadata.topics().values(),
                    brokers.all().flatMap(Optional::stream).toList()));
        }
        return List.copyOf(sentences);
    }

    private boolean disablesTiering(Map<String, String> after) {
        return kind == ConfigTarget.Kind.topic
                && !after.getOrDefault(TieringKeys.ENABLE, "").strip().equalsIgnoreCase("true")
                && new TopicLookup(cluster, "cannot change topic " + name)
                        .find(admin, name)
                        .isTiered();
    }

    /** Whether the value beneath the one in force allows them. */
    private boolean inheritsUncleanElections() {
        ConfigEntry entry = ConfigReader.select(
                        new ConfigReader(cluster, admin).read(kind, name), List.of(UNCLEAN_ELECTION))
                .getFirst();
        return entry.values().values().stream().skip(1).limit(1).anyMatch("true"::equals);
    }
}
