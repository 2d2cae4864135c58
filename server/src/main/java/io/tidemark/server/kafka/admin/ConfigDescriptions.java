package io.tidemark.server.kafka.admin;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.tidemark.core.config.KafkaConfigs;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.ConfigResult;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.Request;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.Resource;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.ResourceResult;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.Response;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.Synonym;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ConfigEntry.Source;
import io.tidemark.model.TopicNames;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** DescribeConfigs, from this broker's view. */
final class ConfigDescriptions {
    private final int brokerId;

    ConfigDescriptions(int brokerId) {
        this.brokerId = brokerId;
    }

    /** A resource that is named several times is described once, or a small request could ask for a response of any size. */
    CompletableFuture<Response> describe(Request request, AdminJob job) {
        return job.each(
                        Duplicates.group(
                                request.resources(),
                                each -> ConfigResource.key(each.resourceType(), each.resourceName())),
                        group -> completedFuture(
                                result(group.getFirst(), KafkaError.NONE, null, describe(group, request, job))),
                        (group, refusal) -> result(group.getFirst(), refusal.error(), refusal.getMessage(), List.of()))
                .thenApply(Response::new);
    }

    private List<ConfigResult> describe(List<Resource> mentions, Request request, AdminJob job) {
        List<List<String>> filters = mentions.stream()
                .map(each -> Objects.requireNonNullElse(each.configurationKeys(), List.<String>of()))
                .toList();
        boolean wantsAll = filters.contains(List.of());
        Set<String> keys = filters.stream().flatMap(List::stream).collect(Collectors.toSet());
        String name = mentions.getFirst().resourceName();
        List<ConfigResult> all = switch (mentions.getFirst().resourceType()) {
            case ConfigResource.GROUP_TYPE ->
                GroupConfigs.describe(name, request.includeSynonyms(), request.includeDocumentation(), job);
            case ConfigResource.LOGGER_TYPE -> new LoggerConfigs(brokerId).describe(name, job);
            default -> describe(ConfigResource.of(mentions.getFirst().resourceType(), name, brokerId), request, job);
        };
        List<ConfigResult> added = mentions.getFirst().resourceType() == ConfigResource.TOPIC_TYPE
                ? CutoverConfigs.of(job.topic(name), all, keys, request)
                : List.of();
        return Stream.concat(all.stream(), added.stream())
                .filter(each -> wantsAll || keys.contains(each.name()))
                .toList();
    }

    private static List<ConfigResult> describe(ConfigResource resource, Request request, AdminJob job) {
        boolean isTopic = resource.source() == Source.TOPIC;
        if (isTopic && !TopicNames.isLegal(resource.name())) {
            throw new Refusal(KafkaError.INVALID_TOPIC_EXCEPTION, "not a legal topic name: " + resource.name());
        }
        return resource.entries(job).stream()
                .map(entry -> describe(
                        entry,
                        isTopic ? KafkaConfigs.brokerKey(entry.key()).orElse(entry.key()) : entry.key(),
                        request.includeSynonyms(),
                        request.includeDocumentation()))
                .toList();
    }

    /** @param brokerKey the setting's name in every source but a topic */
    @SuppressWarnings("EnumOrdinal") // The ordinal of a type is its id on the wire.
    static ConfigResult describe(ConfigEntry entry, String brokerKey, boolean withSynonyms, boolean withDocumentation) {
        KafkaConfigs.Type type = KafkaConfigs.type(entry.key());
        // No known setting holds a secret; secrets are in files. One that a newer version has stored might.
        boolean isSensitive = type == KafkaConfigs.Type.UNKNOWN;
        List<Synonym> values = new ArrayList<>();
        entry.values().forEach((source, stored) -> {
            String text = KafkaConfigs.text(entry.key(), stored);
            boolean isUnset = source == Source.DEFAULT && text.isEmpty() && type != KafkaConfigs.Type.LIST;
            if (!isUnset) {
                values.add(new Synonym(
                        source == Source.TOPIC ? entry.key() : brokerKey, isSensitive ? null : text, code(source)));
            }
        });
        return new ConfigResult(
                entry.key(),
                values.isEmpty() ? null : values.getFirst().value(),
                entry.scope() == Source.FILE,
                code(entry.source()),
                isSensitive,
                withSynonyms ? values : List.of(),
                type.ordinal(),
                withDocumentation ? entry.doc() : null);
    }

    /** The id of Kafka's ConfigSource. */
    static int code(Source source) {
        return switch (source) {
            case TOPIC -> 1;
            case BROKER -> 2;
            case CLUSTER -> 3;
            case FILE -> 4;
            case DEFAULT -> 5;
            case GROUP -> 8;
        };
    }

    private static ResourceResult result(
            Resource resource, KafkaError error, @Nullable String message, List<ConfigResult> configs) {
        return new ResourceResult(error, message, resource.resourceType(), resource.resourceName(), configs);
    }
}
