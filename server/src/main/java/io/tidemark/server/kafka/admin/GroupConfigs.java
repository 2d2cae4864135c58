package io.tidemark.server.kafka.admin;

import io.tidemark.coordination.broker.GroupSettingsStore.Outcome;
import io.tidemark.core.config.KafkaConfigs;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.ConfigResult;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.Synonym;
import io.tidemark.model.Access.ResourceType;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SettingsChange;
import io.tidemark.server.kafka.common.AdminErrors;
import io.tidemark.server.settings.GroupOverrides;
import io.tidemark.wire.v1.AlterTopicRequest;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/** The resource type GROUP of DescribeConfigs, AlterConfigs and IncrementalAlterConfigs. */
final class GroupConfigs {
    private GroupConfigs() {}

    static List<ConfigResult> describe(String group, boolean withSynonyms, boolean withDocumentation, AdminJob job) {
        return job.settings(ResourceType.GROUP, (api, caller) -> api.describeGroup(caller, group)).stream()
                // Tools copy what they are shown to clusters of Kafka, which refuse these keys.
                .filter(entry -> !entry.key().startsWith("share.retry.") || entry.source() == Source.GROUP)
                .map(entry -> describe(entry, withSynonyms, withDocumentation))
                .toList();
    }

    @SuppressWarnings("EnumOrdinal") // The ordinal of a type is its id on the wire.
    private static ConfigResult describe(ConfigEntry entry, boolean withSynonyms, boolean withDocumentation) {
        List<Synonym> synonyms = entry.values().entrySet().stream()
                .filter(each -> each.getKey() == Source.GROUP || type(entry) == KafkaConfigs.Type.INT)
                .map(each -> new Synonym(
                        each.getKey() == Source.GROUP ? entry.key() : "group." + entry.key(),
                        each.getValue(),
                        ConfigDescriptions.code(each.getKey())))
                .toList();
        return new ConfigResult(
                entry.key(),
                entry.value(),
                false,
                ConfigDescriptions.code(entry.source()),
                false,
                withSynonyms ? synonyms : List.of(),
                type(entry).ordinal(),
                withDocumentation ? entry.doc() : null);
    }

    /** The numbers are the settings that have a broker's key as their default. */
    private static KafkaConfigs.Type type(ConfigEntry entry) {
        if (KafkaConfigs.type("group." + entry.key()) != KafkaConfigs.Type.UNKNOWN) {
            return KafkaConfigs.Type.INT;
        }
        return entry.key().endsWith(".enable") ? KafkaConfigs.Type.BOOLEAN : KafkaConfigs.Type.STRING;
    }

    /** As in Kafka, deleting a key that a group cannot have changes nothing. */
    static CompletableFuture<?> alter(AlterTopicRequest request, AdminJob job) {
        if (request.getAppendCount() + request.getSubtractCount() > 0) {
            throw new Refusal(KafkaError.INVALID_CONFIG, "APPEND and SUBTRACT need a list, and a group has none");
        }
        SortedSet<String> unset = new TreeSet<>(GroupOverrides.KEYS);
        if (!request.getReplaceAll()) {
            unset.retainAll(request.getUnsetList());
        }
        SettingsChange change = new SettingsChange(new TreeMap<>(request.getSetMap()), unset);
        return job.repeat(
                        () -> attempt(request.getName(), change, request.getValidateOnly(), job),
                        outcome -> outcome.error() != ErrorCode.THROTTLED,
                        job.timeLeft())
                .thenAccept(outcome -> {
                    if (outcome.error() != ErrorCode.NONE) {
                        throw new Refusal(AdminErrors.ofCluster(outcome.error()), outcome.message());
                    }
                });
    }

    private static CompletableFuture<Outcome> attempt(
            String group, SettingsChange change, boolean validateOnly, AdminJob job) {
        return job.settings(ResourceType.GROUP, (api, caller) -> {
            CompletableFuture<Outcome> outcome = new CompletableFuture<>();
            api.alterGroup(caller, group, change, validateOnly, outcome::complete);
            return outcome;
        });
    }
}
