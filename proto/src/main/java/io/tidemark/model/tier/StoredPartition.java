package io.tidemark.model.tier;

import io.tidemark.model.TopicId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * What a bucket holds of one partition.
 *
 * @param generation the highest among its claims and manifests
 * @param leaderEpoch the highest among those and its batches; -1 for none
 * @param source {@link Source#UNKNOWN} unless it is stored
 * @param records {@link Records#NONE} unless it is stored
 */
public record StoredPartition(
        TopicId topicId, int partition, State state, int generation, int leaderEpoch, Source source, Records records) {
    /** A partition without objects. */
    public static StoredPartition empty(TopicId topicId, int partition) {
        return new StoredPartition(topicId, partition, State.EMPTY, 0, -1, Source.UNKNOWN, Records.NONE);
    }

    /** What its newest manifest is. */
    public enum State {
        STORED,
        /** It has none in its generation. */
        EMPTY,
        /** Its topic was deleted, or tiering was disabled. */
        PURGED,
        /** Unreadable. */
        DAMAGED
    }

    /** Who wrote the manifest, and what its topic was then. */
    public record Source(String clusterId, String topic, int partitionCount, SortedMap<String, String> configs) {
        public static final Source UNKNOWN = new Source("", "", 0, new TreeMap<>());

        public Source {
            configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
        }
    }

    /**
     * The tiered records.
     *
     * @param lastUploadMs -1 if unknown
     */
    public record Records(long startOffset, long endOffset, long sizeBytes, long lastUploadMs) {
        public static final Records NONE = new Records(0, 0, 0, -1);
    }
}
