package io.tidemark.replication.follower;

import io.tidemark.model.TopicPartition;
import io.tidemark.replication.throttle.ReplicationThrottle;
import java.util.Collections;
import java.util.SortedSet;
import java.util.function.Predicate;

/**
 * The follower's side of the replication throttle: decides which partitions a fetcher leaves out for now. Time is
 * passed in.
 */
final class TargetThrottle {
    private final ReplicationThrottle throttle;
    private final Predicate<TopicPartition> isMember;

    /**
     * @param isMember whether this broker, as far as it knows, is in the ISR; members are not throttled
     */
    TargetThrottle(ReplicationThrottle throttle, Predicate<TopicPartition> isMember) {
        this.throttle = throttle;
        this.isMember = isMember;
    }

    /** Whether the partition is fetched only while there are tokens. */
    boolean limits(TopicPartition partition) {
        return throttle.received().contains(partition) && !isMember.test(partition);
    }

    /** The partitions that may have to wait, each to be checked with {@link #limits}; empty while there are tokens. */
    SortedSet<TopicPartition> shut(long nowNs) {
        SortedSet<TopicPartition> received = throttle.received();
        return received.isEmpty() || throttle.incoming().isOpen(nowNs, 0) ? Collections.emptySortedSet() : received;
    }

    /** When there are tokens again; {@code nowNs} if there are some. */
    long opensAtNs(long nowNs) {
        return throttle.incoming().opensAtNs(nowNs);
    }

    /** Charges the bytes received for throttled partitions to the bucket. */
    void received(long bytes, long nowNs) {
        throttle.incoming().passed(bytes, nowNs);
    }
}
