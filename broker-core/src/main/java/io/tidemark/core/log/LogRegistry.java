package io.tidemark.core.log;

import io.tidemark.core.config.LogConfig;
import io.tidemark.model.StrayReplica;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.BiPredicate;

/** The logs of one broker, over all its log directories. Thread-safe. */
public interface LogRegistry {
    /** The loaded log of the partition, whatever its topic id. */
    Optional<Log> find(TopicPartition partition);

    /**
     * The log of the partition, created if it does not exist, in the directory with the fewest logs of those that have room. A log of the same name and
     * another topic id is set aside (its directory renamed to a stray's) first; its data is not deleted.
     */
    Log open(TopicPartition partition, TopicId topicId, LogConfig config);

    /** As {@link #open} for partitions that have no log; a log directory need be forced only once for all of them. */
    default void createAll(List<TopicPartition> partitions, TopicId topicId, LogConfig config) {
        partitions.forEach(partition -> open(partition, topicId, config));
    }

    /** All loaded logs, ordered by partition. */
    List<Log> logs();

    /** Directories in the order of {@code log.dirs}. */
    List<Path> directories();

    /** The size of the directory's deleted logs whose files wait for their delay. Does not block. */
    default long deletingBytes(Path directory) {
        return 0;
    }

    /**
     * Deletes the log if its topic id matches: renames the directory at once, deletes files after the configured delay.
     *
     * @return whether there was such a log
     */
    boolean delete(TopicPartition partition, TopicId topicId);

    /** As {@link #delete} for each of these logs. Checkpoints list all logs of a directory, so they are best written once for all. */
    default void deleteAll(List<Log> doomed) {
        doomed.forEach(log -> delete(log.partition(), log.topicId()));
    }

    /** The directories that were set aside; reads a few files of each the first time. */
    default List<StrayReplica> setAsideLogs() {
        return List.of();
    }

    /** How many {@link #setAsideLogs} there are, without reading the disk. */
    default int setAsideCount() {
        return setAsideLogs().size();
    }

    /** As {@link #delete} for the directories that were set aside and whose topic id and path match. */
    default void deleteSetAside(BiPredicate<TopicId, Path> doomed) {}

    /** Whether the partition has no loaded log of that id, but one that was set aside for a topic of the same name. */
    default boolean canRestore(TopicPartition partition, TopicId topicId) {
        return false;
    }

    /** As {@link #open}, but with the longest log that {@link #canRestore} speaks of, if there is one. */
    default Log restore(TopicPartition partition, TopicId topicId, LogConfig config) {
        return open(partition, topicId, config);
    }

    /** Sets the partition's log aside for good, so that an empty one of the same topic can take its place. */
    default void supersede(TopicPartition partition) {
        throw new UnsupportedOperationException("this registry cannot move logs aside");
    }

    /** Forces every log and writes recovery points; the clean-shutdown marker is written last. Idempotent. */
    void closeCleanly();
}
