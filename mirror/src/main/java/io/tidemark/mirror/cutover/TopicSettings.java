package io.tidemark.mirror.cutover;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceConnection;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Some settings of one topic, as a broker of a source has them.
 *
 * @param values without the keys that the source does not know
 */
record TopicSettings(KafkaError error, SortedMap<String, String> values) {
    /** The resource type, in requests about settings and about ACLs. */
    static final int TOPIC = 2;

    /** The result has every topic that was asked for. */
    static CompletableFuture<SortedMap<String, TopicSettings>> of(
            SourceCluster source, SourceConnection broker, Collection<String> topics, List<String> keys) {
        List<DescribeConfigsMessages.Resource> resources = topics.stream()
                .map(topic -> new DescribeConfigsMessages.Resource(TOPIC, topic, keys))
                .toList();
        return source.call(
                        broker,
                        DescribeConfigsMessages.API,
                        new DescribeConfigsMessages.Request(resources, false, false))
                .thenApply(response -> {
                    SortedMap<String, TopicSettings> found = new TreeMap<>();
                    topics.forEach(topic ->
                            found.put(topic, new TopicSettings(KafkaError.UNKNOWN_SERVER_ERROR, new TreeMap<>())));
                    response.results().forEach(result -> found.replace(result.resourceName(), of(result, keys)));
                    return found;
                });
    }

    private static TopicSettings of(DescribeConfigsMessages.ResourceResult result, List<String> keys) {
        SortedMap<String, String> values = new TreeMap<>();
        for (DescribeConfigsMessages.ConfigResult config : result.configs()) {
            if (keys.contains(config.name()) && config.value() != null) {
                values.put(config.name(), config.value());
            }
        }
        return new TopicSettings(result.errorCode(), values);
    }
}
