package io.tidemark.groups.share;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A queue's progress in one partition. Every offset below {@code next} that is in no run is finished.
 *
 * @param next the first offset that was never delivered; {@link #UNSET} or {@link #LOG_START} until a leader has resolved it
 * @param runs the unfinished records; they ascend and do not overlap
 * @param epochs where the recent leader epochs start below {@code next}, ascending; empty after a seek
 * @param givenUp how many records were rejected or reached the delivery limit so far
 */
public record ShareState(long next, List<Run> runs, List<EpochStart> epochs, long givenUp) {
    /** The leader chooses the start, by {@link SharePolicy#start}. */
    public static final long UNSET = -1;

    /** Of a partition that was added after the queue got its topic. */
    public static final long LOG_START = -2;

    public ShareState {
        runs = List.copyOf(runs);
        epochs = List.copyOf(epochs);
    }

    public static ShareState startingAt(long next) {
        return new ShareState(next, List.of(), List.of(), 0);
    }

    /** What an unfinished record waits for: a fetch, an acknowledgement, or its copy in the dead-letter topic. */
    public enum Status {
        AVAILABLE,
        HELD,
        DEAD
    }

    /** Why a record was given up. */
    public enum Cause {
        REJECTED,
        DELIVERY_LIMIT
    }

    /** Why a dead run was given up, and where its copy goes. */
    public record Dead(Cause cause, SharePolicy.DeadLetters target) {}

    /**
     * Adjacent unfinished records in the same state, from {@code first} to {@code last} inclusive.
     *
     * @param delayMs what remained of the delay at the save, so that no wall clock is needed
     * @param holder the member that holds it, if that one follows the partition to a new leader; otherwise empty
     * @param dead null unless the status is DEAD
     */
    public record Run(
            long first,
            long last,
            int deliveries,
            Status status,
            int delayMs,
            String holder,
            @Nullable Dead dead) {
        public long size() {
            return last - first + 1;
        }
    }

    /** The first offset of a leader epoch that the queue has read. */
    public record EpochStart(int epoch, long offset) {}
}
