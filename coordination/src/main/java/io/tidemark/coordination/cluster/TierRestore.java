package io.tidemark.coordination.cluster;

import io.tidemark.model.TopicId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * A topic as the bucket has it, which an operator wants back.
 *
 * @param replicationFactor of new partitions; 0 for the default, or for that of the topic if it exists
 * @param stored the settings in its manifests; those that this version does not understand are left out
 * @param overrides the operator's, which prevail over the stored settings and over those that keep every record
 * @param force attaches a topic again even if the bucket shows no writer above its own
 */
public record TierRestore(
        String name,
        TopicId topicId,
        int partitions,
        int replicationFactor,
        SortedMap<String, String> stored,
        SortedMap<String, String> overrides,
        Highest highest,
        boolean force) {
    /**
     * The highest numbers in the topic's objects, over all partitions.
     *
     * @param generation of any writer, also one that has only put a claim
     * @param leaderEpoch of any writer but a purging one, or in an epoch history
     * @param producerId in the last trailers, or -1
     */
    public record Highest(int generation, int leaderEpoch, long producerId) {}

    public TierRestore {
        stored = Collections.unmodifiableSortedMap(new TreeMap<>(stored));
        overrides = Collections.unmodifiableSortedMap(new TreeMap<>(overrides));
    }
}
