package io.tidemark.model.tier;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A request to bring a topic back from the bucket.
 *
 * @param replicationFactor of new partitions; 0 for the default
 * @param configs prevail over the stored settings, and over the unlimited retention that a restored topic gets
 * @param reattach attaches an existing topic again even if the bucket shows no writer above its own
 */
public record TopicRestore(
        StoredTopic topic, int replicationFactor, SortedMap<String, String> configs, boolean reattach) {
    public TopicRestore {
        configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
    }

    /**
     * What the controller did, or would do.
     *
     * @param changed false if the topic is attached to its tier already
     * @param configs all overrides that the topic has afterwards
     */
    public record Result(boolean changed, SortedMap<String, String> configs) {
        public Result {
            configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
        }
    }
}
