package io.tidemark.core.log.cleaner;

import io.tidemark.core.checkpoint.OffsetCheckpointFile;
import io.tidemark.core.io.Files;
import io.tidemark.model.TopicPartition;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Up to where each log of a directory was cleaned, durably ({@code cleaner-offset-checkpoint}). Thread-safe; calls no log.
 *
 * <p>Entries of logs that are not loaded are carried forward; an entry goes only with its log. A truncation lowers an entry before
 * it cuts, and what a pass that began before finds out afterwards is not taken. What a damaged file said is unknown, which costs
 * one more pass over each log.
 */
public final class CleanerCheckpoint {
    private final OffsetCheckpointFile file;
    private final Map<TopicPartition, Long> stamps = new HashMap<>();
    private long lastStamp;
    private SortedMap<TopicPartition, Long> offsets;

    /** Reads the file of that directory. */
    public CleanerCheckpoint(Files files, Path logDirectory) {
        this.file = new OffsetCheckpointFile(files, logDirectory, OffsetCheckpointFile.Kind.CLEANER);
        this.offsets = new TreeMap<>(file.read().value().orElse(new TreeMap<>()));
    }

    /** Up to where the log is clean; empty if nothing is recorded. */
    public synchronized OptionalLong offsetOf(TopicPartition partition) {
        Long offset = offsets.get(partition);
        return offset == null ? OptionalLong.empty() : OptionalLong.of(offset);
    }

    /** A number that is another one once the log was truncated or deleted; asked before a pass begins. */
    synchronized long stampOf(TopicPartition partition) {
        if (!stamps.containsKey(partition)) {
            lastStamp++;
            stamps.put(partition, lastStamp);
        }
        return stamps.get(partition);
    }

    /**
     * Records how far a log is clean.
     *
     * @param stamp {@link #stampOf} the log when what is recorded was found out
     * @return false, and nothing is recorded, if it is another one by now
     */
    synchronized boolean record(TopicPartition partition, long offset, long stamp) {
        if (stamps.getOrDefault(partition, 0L) != stamp) {
            return false;
        }
        put(partition, offset);
        return true;
    }

    /** The log is about to be cut at {@code offset}: from there on it is not clean. Durable when this returns. */
    public synchronized void lowerTo(TopicPartition partition, long offset) {
        stamps.remove(partition);
        Long recorded = offsets.get(partition);
        if (recorded != null && recorded > offset) {
            put(partition, offset);
        }
    }

    /** The log is deleted. */
    public synchronized void forget(TopicPartition partition) {
        stamps.remove(partition);
        if (offsets.containsKey(partition)) {
            SortedMap<TopicPartition, Long> changed = new TreeMap<>(offsets);
            changed.remove(partition);
            file.write(changed);
            offsets = changed;
        }
    }

    private void put(TopicPartition partition, long offset) {
        SortedMap<TopicPartition, Long> changed = new TreeMap<>(offsets);
        changed.put(partition, offset);
        file.write(changed);
        offsets = changed;
    }
}
