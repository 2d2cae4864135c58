package io.tidemark.coordination.cluster;

import io.tidemark.core.config.LiveConfig;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.RetentionConfig;
import io.tidemark.core.config.StoredSettings;
import io.tidemark.core.config.TieringConfig;
import io.tidemark.core.config.TieringKeys;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Which topics may be tiered, and with which settings. The conditions on settings are those of Kafka (KIP-405, KIP-950). */
final class TierRules {
    private final LogConfig file;

    /** @param file the defaults in the controller's file */
    TierRules(LogConfig file) {
        this.file = file;
    }

    /** Against these overrides for a topic that is new, or gets a new generation. */
    Optional<Answer.Refused> ofEnabling(ClusterDraft draft, String topic, SortedMap<String, String> configs) {
        if (!TieringKeys.isEnabled(configs)) {
            return Optional.empty();
        }
        if (draft.format() < StorageFormat.TIERING) {
            return Optional.of(FormatUpgrade.needed(draft, "tiered storage", StorageFormat.TIERING));
        }
        return missingStore(draft)
                .or(() -> TopicNames.isInternal(topic)
                        ? Optional.of("the internal topic " + topic + " cannot be tiered")
                        : Optional.empty())
                .or(() -> conflicts(draft.policy(), configs).stream().findFirst())
                .map(TierRules::invalid);
    }

    /** Against these overrides in place of the topic's. A conflict that a changed default has caused does not block other changes. */
    Optional<Answer.Refused> ofChange(ClusterDraft draft, Topic topic, SortedMap<String, String> configs) {
        boolean wasEnabled = TieringKeys.isEnabled(topic.configs());
        if (!TieringKeys.isEnabled(configs)) {
            if (TieringKeys.asksForPurge(configs)) {
                return TierPurges.refusal(draft, topic);
            }
            return wasEnabled
                    ? Optional.of(invalid("disabling tiered storage deletes the records of topic " + topic.name()
                            + " in the bucket: to do that, also set " + TieringKeys.DELETE_ON_DISABLE
                            + "=true; to keep them and stop uploads, keep "
                            + TieringKeys.ENABLE + "=true and set " + TieringKeys.COPY_DISABLE + "=true"))
                    : Optional.empty();
        }
        if (!wasEnabled) {
            return ofEnabling(draft, topic.name(), configs).or(() -> TierPurges.whilePending(draft, topic.id()));
        }
        List<String> before = conflicts(draft.policy(), topic.configs());
        return conflicts(draft.policy(), configs).stream()
                .filter(conflict -> !before.contains(conflict))
                .findFirst()
                .map(TierRules::invalid);
    }

    /** Against defaults of the cluster under which a tiered topic would be compacted. */
    Optional<Answer.Refused> ofDefaults(ClusterDraft draft, BrokerPolicy next) {
        if (compacts(draft.policy(), new TreeMap<>()) || !compacts(next, new TreeMap<>())) {
            return Optional.empty();
        }
        return draft.topics().values().stream()
                .filter(topic -> TieringKeys.isEnabled(topic.configs()) && compacts(next, topic.configs()))
                .findFirst()
                .map(topic -> invalid("the default cleanup policy would compact the tiered topic " + topic.name()
                        + "; first set cleanup.policy=delete on every tiered topic"));
    }

    /** What a topic with these overrides runs with, apart from single brokers' settings. */
    LogConfig effective(BrokerPolicy policy, SortedMap<String, String> configs) {
        return StoredSettings.log(
                file, List.of(LiveConfig.asTopicOverrides(policy.configsOf(BrokerPolicy.CLUSTER)), configs));
    }

    /** A broker without a store that joins later is admitted, since it may hold the only copy of other topics. */
    private static Optional<String> missingStore(ClusterDraft draft) {
        List<Integer> without = draft.registrations.now().values().stream()
                .filter(broker -> !broker.hasStore())
                .map(BrokerRegistration::id)
                .toList();
        return without.isEmpty()
                ? Optional.empty()
                : Optional.of(
                        TieringKeys.ENABLE + "=true needs a store, and brokers " + without
                                + " have none: set remote.log.storage.system.enable=true and remote.store.url in their files, and restart them");
    }

    private List<String> conflicts(BrokerPolicy policy, SortedMap<String, String> configs) {
        LogConfig log = effective(policy, configs);
        TieringConfig tiering = log.tiering();
        RetentionConfig local = tiering.local(log.retention());
        List<String> conflicts = new ArrayList<>();
        if (compacts(policy, configs)) {
            conflicts.add(
                    "a tiered topic cannot be compacted: " + TieringKeys.ENABLE + "=true needs cleanup.policy=delete");
        }
        localConflict(
                        tiering,
                        "retention.bytes",
                        local.maxBytes(),
                        log.retention().maxBytes())
                .ifPresent(conflicts::add);
        localConflict(tiering, "retention.ms", local.maxAgeMs(), log.retention().maxAgeMs())
                .ifPresent(conflicts::add);
        return conflicts;
    }

    /** Asks as for an untiered topic, since a tiered one does not inherit compaction. */
    private boolean compacts(BrokerPolicy policy, SortedMap<String, String> configs) {
        SortedMap<String, String> untiered = new TreeMap<>(configs);
        untiered.remove(TieringKeys.ENABLE);
        return effective(policy, untiered).compaction().policy().compacts();
    }

    private static Optional<String> localConflict(TieringConfig tiering, String key, long local, long whole) {
        if (local == whole) {
            return Optional.empty();
        }
        String subject = "local." + key + " (" + local + ") must ";
        if (whole != RetentionConfig.UNLIMITED && (local == RetentionConfig.UNLIMITED || local > whole)) {
            return Optional.of(subject + "not keep more than " + key + " (" + whole + ")");
        }
        return tiering.copyDisabled()
                ? Optional.of(subject + "be -2 or equal " + key + " (" + whole + ") with " + TieringKeys.COPY_DISABLE
                        + "=true, since new records stay on the brokers")
                : Optional.empty();
    }

    private static Answer.Refused invalid(String reason) {
        return new Answer.Refused(ErrorCode.INVALID_CONFIG, reason);
    }
}
