package io.tidemark.core.log.cleaner.internal;

import io.tidemark.core.log.internal.DeletedBound;
import io.tidemark.core.log.internal.LogRestart;
import java.time.Duration;
import java.util.Optional;

/**
 * What a log remembers of its deletions, so that no deleted key returns (I27) and a tier takes no deletion for a loss. Thread-safe. The
 * defaults are those of a log that is neither compacted nor tiered.
 */
public interface LogDeletions {
    LogDeletions NONE = new LogDeletions() {};

    /**
     * The log lacks no deletion at or above this offset, and has no value that a tombstone below it has deleted. Durable; 0 if nothing is
     * recorded. It is above the log's end while a compacted log is being copied.
     */
    default long forgottenBelow() {
        return 0;
    }

    /** Sets {@link #forgottenBelow()}, durably; it may fall. Waits for the disk, and fails as the log does. */
    default void forgottenBelow(long offset) {}

    /** Sets it in memory only. Nothing that relies on it may be appended before {@link #record}. */
    default void inherit(long offset) {}

    /** Makes {@link #forgottenBelow()} durable, unless it is, or the log is closed. Waits for the disk, and fails as the log does. */
    default void record() {}

    /** As it was last set, or as the log was loaded with it. */
    default DeletedBound deletedBound() {
        return DeletedBound.UNKNOWN;
    }

    /** A volatile write. The log makes the bound durable before any start offset that it takes from now on. */
    default void deletedBound(DeletedBound bound) {}

    /**
     * Whether the log is empty, and has recorded a gap that ends there, as when a power loss or a truncation has taken batches from below
     * its start on. Its end may then lie inside a batch, and in a later epoch than its last one.
     */
    default boolean mayEndInGap() {
        return false;
    }

    /** For an election that has only the disks to go by. It outlasts appends and truncations. */
    default LogRestart lastRestart() {
        return LogRestart.NONE;
    }

    /** Sets {@link #lastRestart()}, durably. One caller at a time. Waits for the disk, and fails as the log does. */
    default void recordRestart(LogRestart latest) {}

    /** From now on tombstones wait for other replicas, and they and markers wait at most this long. */
    default void awaitReplicas(Duration maxWait) {}

    /** Sets the bounds of the {@link DeletionHold}; volatile writes. */
    default void holdFrom(long deliveredBelow, long copiedBelow) {}

    default DeletionHold hold() {
        return DeletionHold.ofMarkersFrom(0);
    }

    /** As of the last pass. */
    default Optional<HeldDeletions> held() {
        return Optional.empty();
    }

    /** Has the cleaner count the keys once. It replaces any earlier request, and its result. */
    default void requestCensus(long startOffset, long endOffset) {}

    /** The result of the last request; empty until it is known, if it cannot be known, and after a truncation. */
    default Optional<KeyCensus> census() {
        return Optional.empty();
    }

    /** Compaction has removed no record for the sake of one at or above this offset. */
    default long cleanedBelow() {
        return 0;
    }
}
