package io.tidemark.model.mirror;

import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The topics of a source that are in a scope.
 *
 * @param partitions their number, by topic
 * @param hidden how many more topics are in the scope, which the caller may not describe
 */
public record SourceTopics(String clusterId, SortedMap<String, Integer> partitions, int hidden) {
    public SourceTopics {
        partitions = Collections.unmodifiableSortedMap(new TreeMap<>(partitions));
    }
}
