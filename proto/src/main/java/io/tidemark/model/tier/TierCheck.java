package io.tidemark.model.tier;

import io.tidemark.model.TopicId;
import java.util.List;

/**
 * What one call has verified of a partition's objects.
 *
 * @param parts how many it finished
 * @param bytesRead of batches
 * @param nextOffset where to continue, or {@link #DONE}
 */
public record TierCheck(int parts, long bytesRead, List<Damage> damage, long nextOffset) {
    public static final long DONE = -1;

    public TierCheck {
        damage = List.copyOf(damage);
    }

    /**
     * What to verify.
     *
     * @param toOffset parts that begin here or later are left out, so that uploads do not prolong the check
     * @param quick reads manifests, pages and trailers, but no batches
     */
    public record Range(TopicId topicId, int partition, long fromOffset, long toOffset, boolean quick) {
        /** The rest of this range. */
        public Range from(long offset) {
            return new Range(topicId, partition, offset, toOffset, quick);
        }
    }

    /** An object that is missing or wrong. */
    public record Damage(String key, String problem) {}
}
