package io.tidemark.model;

import io.tidemark.model.internal.LogHistory;
import java.util.Optional;

/**
 * A log on a broker's disk that the cluster does not assign to that broker. It is kept, and neither served nor shortened.
 *
 * @param partition of a log that was set aside, a very long topic name lacks its end: see {@link #isOf}
 * @param topicId empty if the directory does not say to which topic it belongs
 * @param path of its directory
 * @param endOffset log end offset; -1 if it is {@link Kind#UNREADABLE}
 * @param lastEpoch leader epoch of its last batch; -1 for none
 * @param highestEpoch the highest leader epoch of the partition that the broker knows of; -1 for none
 * @param history empty unless the log is loaded. Not part of the API
 */
public record StrayReplica(
        TopicPartition partition,
        Optional<TopicId> topicId,
        Kind kind,
        String path,
        long sizeBytes,
        long endOffset,
        int lastEpoch,
        int highestEpoch,
        Optional<LogHistory> history) {
    /** The name of a directory that was set aside has room for at least so much of a topic's name. */
    private static final int UNSHORTENED_LENGTH = 180;

    /** Without a history. */
    public StrayReplica(
            TopicPartition partition,
            Optional<TopicId> topicId,
            Kind kind,
            String path,
            long sizeBytes,
            long endOffset,
            int lastEpoch,
            int highestEpoch) {
        this(partition, topicId, kind, path, sizeBytes, endOffset, lastEpoch, highestEpoch, Optional.empty());
    }

    /** Why a log is stray. */
    public enum Kind {
        /** The cluster does not know the partition, or places it on other brokers. */
        UNASSIGNED,
        /** Another topic of the same name took its place. */
        SET_ASIDE,
        /** A new replica of the same partition took its place. */
        SUPERSEDED,
        /** Its directory names no topic id, or cannot be read. */
        UNREADABLE
    }

    /** Whether it belongs to a topic of that name. */
    public boolean isOf(String topic) {
        boolean mayBeShortened = kind != Kind.UNASSIGNED && partition.topic().length() >= UNSHORTENED_LENGTH;
        return mayBeShortened ? topic.startsWith(partition.topic()) : topic.equals(partition.topic());
    }

    /** Whether the broker would use this log if the partition were adopted. */
    public boolean isAdoptable() {
        return topicId.isPresent() && (kind == Kind.UNASSIGNED || kind == Kind.SET_ASIDE);
    }
}
