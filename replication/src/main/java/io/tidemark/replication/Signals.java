package io.tidemark.replication;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.Advance;
import io.tidemark.replication.partition.Follower;
import java.util.List;

/**
 * Carries out what a partition's step asks for. Called after every lock is gone, from any thread.
 */
public interface Signals {
    /** The log grew: followers' fetches may be done. */
    void appended(TopicPartition partition);

    /** Wakes consumers' fetches and produces if something was committed; sends the proposal if there is one. */
    void advanced(TopicPartition partition, Advance advance);

    /**
     * A follower's fetch was counted, so where its log starts may be news, or there are other replicas than before: deletions
     * of records look again.
     */
    void followersMoved(TopicPartition partition);

    /** A consumer is sent to that follower, which must learn the high watermark before the consumer arrives. */
    default void redirected(TopicPartition partition, int followerId) {}

    /** These are the registered brokers, as the controller last said. */
    default void brokersAre(List<Follower> registered) {}

    /** The log start rose: consumers' fetches that wait for an offset below it are answered now. */
    void startMoved(TopicPartition partition);

    /** Consumers' fetches that wait for the partition's tier may go on. */
    default void tierLoaded(TopicPartition partition) {}

    /** Consumers' fetches whose position the leader may now reject can go on. */
    default void leadershipConfirmed(TopicPartition partition) {}

    /** A role ended, the log was truncated, or the replica stopped: everyone who waits is answered with {@code error} now. */
    void ended(TopicPartition partition, ErrorCode error);
}
