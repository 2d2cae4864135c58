package io.tidemark.replication.partition;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;

/** What a leader answers to "where does the partition start or end, or reach a time?". */
public sealed interface OffsetLookup {
    /** Which offset is wanted. */
    enum Which {
        /** The log start offset. */
        EARLIEST,
        /** The high watermark: what a consumer that starts at the end fetches first. */
        LATEST,
        /** The last stable offset: the same for a consumer with READ_COMMITTED. */
        LAST_STABLE,
        /** The first offset of the leader's local log. */
        LOCAL_START,
        /** The last offset in the tier; -1 if there is none. */
        LAST_TIERED,
        /** The next offset to upload; -1 if the partition is not tiered. */
        TIER_END;

        /** The end of the partition for a consumer. */
        public static Which endFor(Isolation isolation) {
            return isolation == Isolation.READ_COMMITTED ? LAST_STABLE : LATEST;
        }
    }

    /**
     * @param leaderEpoch of the responding leader
     * @param timestampMs of the record that a search by time found; -1 for other lookups, and if it found none
     * @param offsetEpoch the leader epoch that Kafka's protocol reports with the offset, or -1: that of the record or of the log
     *     start, the current one for the latest offset, and for the end of an epoch the epoch that ends there
     */
    record Found(long offset, int leaderEpoch, long timestampMs, int offsetEpoch) implements OffsetLookup {
        /** Without a timestamp and an epoch of the offset. */
        public Found(long offset, int leaderEpoch) {
            this(offset, leaderEpoch, -1, -1);
        }

        /** Whether a search by time found a record. If it did not, the offset is the end of the search. */
        public boolean hasRecord() {
            return timestampMs >= 0;
        }
    }

    /**
     * Includes OFFSET_NOT_AVAILABLE: the latest offset is not known until a new leader's high watermark has reached the
     * start of its epoch (I16), nor the earliest until it has opened its tier. A search by time may also end with REQUEST_TIMED_OUT, CORRUPT_MESSAGE or THROTTLED.
     *
     * @param leader broker id of the leader if this replica knows another one, else -1
     */
    record Refused(ErrorCode error, int leader, int leaderEpoch) implements OffsetLookup {}
}
