package io.tidemark.model;

import java.util.List;
import java.util.Optional;

/** What one broker holds, by its own word: the sizes that plans and progress are made of. */
public record BrokerReplicas(int brokerId, List<Directory> directories, List<Replica> replicas) {
    public BrokerReplicas {
        directories = List.copyOf(directories);
        replicas = List.copyOf(replicas);
    }

    /**
     * A log directory, and the size and the free space of the file system that it is on; -1 if they cannot be told.
     *
     * @param low whether it is below its floor of free space
     * @param deletingBytes the size of its deleted replicas whose files wait for {@code file.delete.delay.ms}
     */
    public record Directory(String path, long totalBytes, long usableBytes, boolean low, long deletingBytes) {
        /** One without deleted replicas. */
        public Directory(String path, long totalBytes, long usableBytes, boolean low) {
            this(path, totalBytes, usableBytes, low, 0);
        }
    }

    /** What a copy is to its partition. */
    public enum Role {
        LEADER,
        FOLLOWER,
        /** On the disk, and not assigned to this broker. */
        STRAY
    }

    /**
     * One copy.
     *
     * @param endPosition rises by the bytes that are appended; two readings of one process give the partition's inflow
     * @param throttled whether this broker holds a copy of the partition to a rate now, as source or as target
     * @param followers as the leader knows them; empty in other roles
     * @param tier empty unless the partition is tiered; {@code sizeBytes} is then that of the local log
     * @param readBytes rises by the bytes that this copy gives to consumers; only two readings of one process compare
     */
    public record Replica(
            TopicPartition partition,
            String directory,
            Role role,
            long sizeBytes,
            long endPosition,
            long logEndOffset,
            long highWatermark,
            boolean throttled,
            List<FollowerLag> followers,
            Optional<Tier> tier,
            long readBytes) {
        public Replica {
            followers = List.copyOf(followers);
        }

        /** One that no consumer has read. */
        public Replica(
                TopicPartition partition,
                String directory,
                Role role,
                long sizeBytes,
                long endPosition,
                long logEndOffset,
                long highWatermark,
                boolean throttled,
                List<FollowerLag> followers,
                Optional<Tier> tier) {
            this(
                    partition,
                    directory,
                    role,
                    sizeBytes,
                    endPosition,
                    logEndOffset,
                    highWatermark,
                    throttled,
                    followers,
                    tier,
                    0);
        }

        /** Of a partition that is not tiered. */
        public Replica(
                TopicPartition partition,
                String directory,
                Role role,
                long sizeBytes,
                long endPosition,
                long logEndOffset,
                long highWatermark,
                boolean throttled,
                List<FollowerLag> followers) {
            this(
                    partition,
                    directory,
                    role,
                    sizeBytes,
                    endPosition,
                    logEndOffset,
                    highWatermark,
                    throttled,
                    followers,
                    Optional.empty());
        }

        /** What a new replica would copy from this one: the whole log, or the tail of a tiered one. */
        public long bytesToCopy() {
            return tier.map(Tier::tailBytes).orElse(sizeBytes);
        }

        /** The size of the tier; empty unless this copy leads and has opened it. */
        public Optional<Long> tieredBytes() {
            return tier.map(Tier::sizeBytes).filter(bytes -> bytes >= 0);
        }
    }

    /**
     * A copy of a tiered partition against its tier.
     *
     * @param logStartOffset of the whole log; a lower bound until the tier is open
     * @param tailBytes the local bytes from the tier end on
     * @param sizeBytes of the tier; -1 unless this copy leads and has opened it
     */
    public record Tier(long logStartOffset, long localStartOffset, long tailBytes, long sizeBytes) {}

    /**
     * How far a follower is behind its leader's log end; by the whole log if it has not fetched in this leader epoch.
     *
     * @param millis since it was last caught up; 0 while it has everything
     */
    public record FollowerLag(int brokerId, long offsets, long bytes, long millis) {}
}
