package io.tidemark.mirror.sync;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.ConfigResult;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages.ResourceResult;
import io.tidemark.mirror.source.SourceCluster;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The settings of one topic of a source.
 *
 * @param failure why they cannot be read; else empty
 */
public record SourceConfigs(List<ConfigResult> entries, Optional<String> failure) {
    /** A response has about 2 KB for each. */
    static final int TOPICS_PER_REQUEST = 200;

    private static final int TOPIC_RESOURCE = 2;

    /** Tells each topic's settings once, and keeps only one response at a time. */
    public static CompletableFuture<Void> read(
            SourceCluster source, Collection<String> topics, BiConsumer<String, SourceConfigs> onTopic) {
        return InTurn.slices(
                topics,
                TOPICS_PER_REQUEST,
                slice -> source.callAny(DescribeConfigsMessages.API, request(slice))
                        .thenAccept(response -> {
                            Map<String, ResourceResult> results = new HashMap<>();
                            response.results().forEach(result -> results.put(result.resourceName(), result));
                            slice.forEach(topic -> onTopic.accept(topic, of(results.get(topic))));
                        }));
    }

    private static DescribeConfigsMessages.Request request(List<String> topics) {
        return new DescribeConfigsMessages.Request(
                topics.stream()
                        .map(topic -> new DescribeConfigsMessages.Resource(TOPIC_RESOURCE, topic, null))
                        .toList(),
                false,
                false);
    }

    private static SourceConfigs of(@Nullable ResourceResult result) {
        if (result == null) {
            return failed("the source has not sent them");
        }
        if (result.errorCode() == KafkaError.TOPIC_AUTHORIZATION_FAILED) {
            return failed("the link's user lacks DESCRIBE_CONFIGS on the topic");
        }
        if (result.errorCode() != KafkaError.NONE) {
            return failed("the source responds with " + result.errorCode());
        }
        return result.configs().stream().anyMatch(each -> each.name().equals("cleanup.policy") && each.value() != null)
                ? new SourceConfigs(result.configs(), Optional.empty())
                : failed("the source has not sent cleanup.policy");
    }

    private static SourceConfigs failed(String reason) {
        return new SourceConfigs(List.of(), Optional.of("its settings cannot be read: " + reason));
    }

    /** The value in force at the source. */
    public Optional<String> value(String key) {
        return entries.stream()
                .filter(each -> each.name().equals(key))
                .findFirst()
                .map(ConfigResult::value);
    }
}
