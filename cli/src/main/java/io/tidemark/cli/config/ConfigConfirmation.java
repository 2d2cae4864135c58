package io.tidemark.cli.config;

import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.admin.Admin;
import io.tidemark.core.config.TieringKeys;
import io.tidemark.model.ConfigEntry;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Asks before a change of settings that can cost records, whichever command makes it. Blocks. */
public final class ConfigConfirmation {
    private static final String UNCLEAN_ELECTION = "unclean.leader.election.enable";

    /** Keys whose change can delete records, under a broker's or a topic's name. */
    private static final Pattern DELETING =
            Pattern.compile("(log\\.)?(retention\\.(ms|bytes)|cleanup\\.(policy|paused))");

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
        return DELETING.matcher(key).matches();
    }

    /** Fails the command unless the change, which leaves the overrides {@code after}, is harmless or confirmed. */
    public void require(
            Confirmation confirmation, Map<String, String> set, Collection<String> unset, Map<String, String> after) {
        String label = (kind + " " + name).strip();
        String refusal = label + " was not changed";
        boolean deletes = Stream.concat(set.keySet().stream(), unset.stream()).anyMatch(ConfigConfirmation::canDelete);
        String effect = "The overrides of " + label + " will be " + after + "."
                + (deletes ? " Records outside the new retention or cleanup policy will be deleted." : "");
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
        } else if (deletes) {
            confirmation.require(effect, refusal);
        }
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
                .get(0);
        return entry.values().values().stream().skip(1).limit(1).anyMatch("true"::equals);
    }
}
