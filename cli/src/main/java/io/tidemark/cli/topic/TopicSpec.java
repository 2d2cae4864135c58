package io.tidemark.cli.topic;

import io.tidemark.client.net.Metadata;
import java.util.SortedMap;

/**
 * A topic as a file declares it, or as a cluster has it.
 *
 * @param replicationFactor 0 if the file leaves it to the cluster
 * @param configs all its overrides
 * @param line in the file; 0 for a cluster's topic
 */
record TopicSpec(String name, int partitions, int replicationFactor, SortedMap<String, String> configs, int line) {
    static TopicSpec of(Metadata.Topic topic) {
        return new TopicSpec(
                topic.name(), topic.partitions().size(), TopicDescribe.replicationFactor(topic), topic.configs(), 0);
    }
}
