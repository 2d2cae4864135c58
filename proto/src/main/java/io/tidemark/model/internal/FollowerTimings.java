package io.tidemark.model.internal;

import java.time.Duration;
import java.util.SortedMap;

/** How promptly followers confirm the batches of one broker's leaders. */
public interface FollowerTimings {
    /**
     * Returns the samples since the last call, by follower. Does not block.
     *
     * @param threshold for the samples from now on; zero to take none
     */
    SortedMap<Integer, Samples> take(Duration threshold);

    /** Counts of one follower's samples. */
    record Samples(long onTime, long late) {
        public static final Samples NONE = new Samples(0, 0);

        public long total() {
            return onTime + late;
        }

        public Samples plus(Samples more) {
            return new Samples(onTime + more.onTime, late + more.late);
        }
    }
}
