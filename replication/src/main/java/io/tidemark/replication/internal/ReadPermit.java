package io.tidemark.replication.internal;

import io.tidemark.model.TopicPartition;
import io.tidemark.replication.internal.FollowerReaders.LeaderContact;
import io.tidemark.replication.partition.PartitionView;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Whether a replica may serve consumers as a follower (F1), and whether any read it. Thread-safe; takes no lock.
 *
 * <p>Its fetcher grants that after a response without a divergence: until then the log may hold records that the leader lacks, after an
 * unclean election even below the high watermark. A grant holds in one leader epoch and until the next truncation, while the replica is in
 * the in-sync set and the leader responds.
 */
public final class ReadPermit {
    /** Consumers count as gone when they have not read for so long after a commit. */
    static final Duration READERS_STAY = Duration.ofSeconds(10);

    private final TopicPartition partition;
    private final Supplier<PartitionView> view;
    private final BooleanSupplier isInSync;
    private final AtomicReference<@Nullable Grant> grant = new AtomicReference<>();

    /** Since the last commit. It does not expire, because a fetch session does not read an idle partition. */
    private volatile boolean wasRead;

    private volatile @Nullable Long readersGoneNs;

    private record Grant(LeaderContact contact, int leaderEpoch, long truncations) {}

    public ReadPermit(TopicPartition partition, Supplier<PartitionView> view, BooleanSupplier isInSync) {
        this.partition = partition;
        this.view = view;
        this.isInSync = isInSync;
    }

    TopicPartition partition() {
        return partition;
    }

    /** Whether a consumer in that rack may read this replica as a follower now. */
    public boolean serves(String rack) {
        return serves(view.get(), rack);
    }

    /** The same for a read that uses this view. */
    public boolean serves(PartitionView now, String rack) {
        Grant granted = grant.get();
        return granted != null
                && now.role() == PartitionView.Role.FOLLOWER
                && granted.leaderEpoch == now.leaderEpoch()
                && granted.truncations == now.truncations()
                && granted.contact.serves(rack)
                && isInSync.getAsBoolean();
    }

    /** A consumer reads. */
    public void onRead() {
        if (!wasRead) {
            wasRead = true;
        }
        Grant granted = grant.get();
        if (granted != null) {
            granted.contact.onRead(this);
        }
    }

    /** The leader of that epoch has found the log to be a prefix of its own. */
    public void grant(LeaderContact contact, int leaderEpoch) {
        Grant next = new Grant(contact, leaderEpoch, view.get().truncations());
        // The fetcher of an earlier leader may be late.
        grant.updateAndGet(last -> last != null && (last.leaderEpoch > leaderEpoch || last.equals(next)) ? last : next);
    }

    /** Ends the grant if it is that fetcher's. */
    public void revoke(LeaderContact contact) {
        grant.updateAndGet(last -> last != null && last.contact == contact ? null : last);
    }

    /** The high watermark or the log start offset has risen: wakes the consumers. */
    public void onAdvanced(LeaderContact contact) {
        if (wasRead) {
            readersGoneNs = contact.nowNs() + READERS_STAY.toNanos();
            wasRead = false;
        }
        contact.wake(partition);
    }

    /** Whether consumers wait here for the next commit. */
    public boolean hasReaders(LeaderContact contact) {
        Long goneNs = readersGoneNs;
        return wasRead || (goneNs != null && contact.nowNs() - goneNs < 0);
    }
}
