package io.tidemark.replication.follower;

import io.tidemark.core.runtime.StorageLatch;
import io.tidemark.replication.LeaderChannels;
import io.tidemark.replication.internal.FollowerReaders;
import io.tidemark.replication.partition.Follower;
import io.tidemark.replication.space.DiskLevels;
import io.tidemark.replication.throttle.ReplicationThrottle;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoops;
import io.tidemark.runtime.Randomness;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * What fetchers have of the world around them.
 *
 * @param self this broker under its current broker epoch; read before each fetch
 * @param storageFailures told when a disk failed under a copied log; once set, by whomever, no fetcher asks for more: a
 *     fetch is a follower's acknowledgement
 * @param throttle of this broker
 * @param disks no records are copied to a directory below its second floor
 * @param readers null if this broker serves no consumers as a follower. Not part of the API
 */
public record FetcherEnvironment(
        LeaderChannels channels,
        EventLoops loops,
        Clock clock,
        Randomness randomness,
        Supplier<Follower> self,
        FollowerFlush flush,
        StorageLatch storageFailures,
        ReplicationThrottle throttle,
        DiskLevels disks,
        ReplicationLagMetrics metrics,
        @Nullable FollowerReaders readers) {
    /** Of followers that serve no consumers. */
    public FetcherEnvironment(
            LeaderChannels channels,
            EventLoops loops,
            Clock clock,
            Randomness randomness,
            Supplier<Follower> self,
            FollowerFlush flush,
            StorageLatch storageFailures,
            ReplicationThrottle throttle,
            DiskLevels disks,
            ReplicationLagMetrics metrics) {
        this(channels, loops, clock, randomness, self, flush, storageFailures, throttle, disks, metrics, null);
    }
}
