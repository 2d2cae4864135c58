package io.tidemark.replication.partition;

import io.tidemark.core.log.Log;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;

/**
 * What a link does to the leader of a mirror. Thread-safe. Each call has no effect unless the replica leads in that epoch, and the caller
 * signals the waiting requests afterwards. Not part of the API.
 */
public final class MirrorEvents {
    private final LocalReplicaState replica;
    private final LeaderAppends appends;
    private final LeaderDeletions deletions;
    private final ReplicaLock lock;

    MirrorEvents(LocalReplicaState replica, LeaderAppends appends, LeaderDeletions deletions, ReplicaLock lock) {
        this.replica = replica;
        this.appends = appends;
        this.deletions = deletions;
        this.lock = lock;
    }

    /** Appends the source's batches as {@link Log#appendAsFollower} does. */
    public LeaderAppend append(int leaderEpoch, ByteBuffer batches) {
        return appends.copied(batches, leaderEpoch);
    }

    /**
     * Deletes the committed records below the offset. A tiered log does so only when a manifest has the new start: otherwise a restart could
     * leave a gap after the tier end, and after a failover or a stop nobody repeats the trim.
     */
    public void trim(int leaderEpoch, long offset) {
        var _ = asLeader(leaderEpoch, role -> {
            long target = Math.min(offset, replica.published().view().highWatermark());
            if (replica.tier().isTiered()) {
                replica.tier().requestStart(target);
            } else {
                deletions.delete(target, false);
            }
            return target;
        });
    }

    /** The followers that have fetched in this epoch, and so have carried out its reset. */
    public Set<Integer> followersInEpoch(int leaderEpoch) {
        return asLeader(leaderEpoch, role -> role.provedOffsets().keySet()).orElseGet(TreeSet::new);
    }

    /** Whether an in-sync follower may still have other batches where the next ones would go. Once false, it stays so in that epoch. */
    public boolean awaitsTruncations(int leaderEpoch) {
        return asLeader(leaderEpoch, LeaderRole::awaitsTruncations).orElse(true);
    }

    private <T> Optional<T> asLeader(int leaderEpoch, Function<LeaderRole, T> step) {
        return lock.call(() -> Optional.ofNullable(replica.leader())
                .filter(role -> role.leaderEpoch() == leaderEpoch)
                .map(step));
    }
}
