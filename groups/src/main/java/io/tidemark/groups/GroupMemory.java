package io.tidemark.groups;

import java.util.HashMap;
import java.util.Map;

/**
 * The {@link Footprint} of a shard, and who may add to it. Committed offsets are never evicted, so an application that fills the memory with them
 * is stopped early instead, by its {@link Series}, and the others still have room.
 */
final class GroupMemory {
    /** A series is long if it holds this part of the limit in one shard. Its groups are spread over all shards. */
    private static final int LONG_SERIES_DIVISOR = 256;
    /** It is large if it holds this part, which a single group can. */
    private static final int LARGE_SERIES_DIVISOR = 16;

    private final long maxBytes;
    private final Map<Long, Long> bytesBySeries = new HashMap<>();
    private long bytes;
    private long refusals;

    /** Of the broker's other shards. */
    long bytesElsewhere;

    GroupMemory(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    long bytes() {
        return bytes;
    }

    long refusals() {
        return refusals;
    }

    /** For what belongs to no group. */
    void charge(long growth) {
        bytes += growth;
    }

    void charge(StoredGroup group, long growth) {
        if (growth != 0) {
            bytes += growth;
            bytesBySeries.merge(group.series, growth, (held, more) -> held + more == 0 ? null : held + more);
        }
    }

    void checkNewGroup(StoredGroup group) {
        if (holds(group, LONG_SERIES_DIVISOR)) {
            check(
                    MemoryLevel.HIGH,
                    0,
                    "another group: those whose names differ from its name only in numbers hold much");
        }
        check(MemoryLevel.RESERVE, 0, "a new group");
    }

    /** Saves are never refused, so the queues that exist need more room to grow than other groups. */
    void checkNewQueue() {
        check(MemoryLevel.HIGH, 0, "a new queue");
    }

    /** Whether the leaders of queues must keep their states small. */
    boolean isLow() {
        return MemoryLevel.HIGH.isReached(maxBytes - bytes - bytesElsewhere, maxBytes);
    }

    /** Before a group gets more members or offsets. */
    void checkAddition(StoredGroup group) {
        if (holds(group, LARGE_SERIES_DIVISOR)) {
            check(MemoryLevel.VERY_HIGH, 0, "more members or offsets of so large a group");
        }
    }

    /** What does not grow is never refused, so that groups can commit, and shrink, at the limit. */
    void checkGrowth(long growth) {
        if (growth > 0) {
            check(MemoryLevel.FULL, growth, "the change");
        }
    }

    private boolean holds(StoredGroup group, int divisor) {
        return bytesBySeries.getOrDefault(group.series, 0L) > maxBytes / divisor;
    }

    /** There is room once members leave, or groups expire or are deleted. Clients retry this code at the same coordinator. */
    private void check(MemoryLevel level, long growth, String what) {
        if (level.isReached(maxBytes - bytes - bytesElsewhere - growth, maxBytes)) {
            refusals++;
            throw new Refusal(
                    GroupError.COORDINATOR_LOAD_IN_PROGRESS,
                    "the coordinator is near group.memory.max.bytes, " + maxBytes + " bytes, and has no room for "
                            + what);
        }
    }
}
