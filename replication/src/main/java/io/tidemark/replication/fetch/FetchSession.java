package io.tidemark.replication.fetch;

import io.tidemark.core.log.LogEnd;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.internal.CompactionNews;
import io.tidemark.replication.partition.Follower;
import io.tidemark.replication.partition.Partition;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A leader's state for the incremental fetches of one follower's fetcher: the partitions, the fetch offset of each, and
 * the high watermark and log start last sent. A partition is <em>marked</em> when it may have something new to send.
 * Only marked partitions are read, so an idle one costs nothing.
 *
 * <p>Thread-safe: there is one lock, and under it other objects are called only for volatile reads. Any thread may mark
 * a partition at any time; everything else is for the one request in progress.
 */
final class FetchSession {
    /** So many fit the first table of a hash set. */
    private static final int FEW_MARKS = 12;

    private final long id;
    private final Follower follower;
    private final String readerRack;
    private final Map<TopicPartition, Tracked> tracked = new LinkedHashMap<>();

    /** Oldest mark first, so that partitions that did not fit into one response lead the next (KAFKA-2063). */
    private LinkedHashSet<TopicPartition> marked = new LinkedHashSet<>();

    /** Partitions that wait for the throttle's tokens, oldest first. */
    private final LinkedHashSet<TopicPartition> held = new LinkedHashSet<>();

    /** Whether partitions have left since the marks were last taken, so that there may have been more marks than now. */
    private boolean hasForgotten;

    private int epoch;
    private boolean busy = true;
    private boolean urgent;
    private boolean closed;
    private boolean waking;
    private @Nullable Long lastRoundNs;

    /** One partition of the session; fields change under the session's lock. */
    static final class Tracked {
        private final FetchEntry entry;
        private @Nullable Partition partition;
        private boolean throttled;
        private long fetchPosition = Long.MAX_VALUE;
        private long toldHighWatermark = -1;
        private long toldLogStart = -1;
        private long toldTierEnd;
        private CompactionNews toldCompaction = CompactionNews.NONE;

        private Tracked(FetchEntry entry) {
            this.entry = entry;
        }

        FetchEntry entry() {
            return entry;
        }

        /** Whether consumers of the follower wait for a high watermark that it has not been sent. */
        private boolean keepsReadersWaiting() {
            return entry.hasReaders() && partition != null && partition.view().highWatermark() > toldHighWatermark;
        }

        private long availableBytes() {
            if (partition == null || throttled || fetchPosition == Long.MAX_VALUE) {
                return 0;
            }
            return Math.max(0, partition.log().end().position() - fetchPosition);
        }
    }

    /** Creates a session whose first request, of epoch 0, is in progress. */
    FetchSession(long id, Follower follower, String readerRack) {
        this.readerRack = readerRack;
        this.id = id;
        this.follower = follower;
    }

    long id() {
        return id;
    }

    Follower follower() {
        return follower;
    }

    /** The rack whose consumers the follower serves, or empty. */
    String readerRack() {
        return readerRack;
    }

    /** Whether the follower copies the partition in that epoch, and its last accepted fetch has the offset within its log or the tier. */
    synchronized boolean hasOffset(TopicPartition partition, int leaderEpoch, long offset) {
        Tracked at = tracked.get(partition);
        return at != null
                && at.partition != null
                && at.entry.currentLeaderEpoch() == leaderEpoch
                && at.entry.wantsRecords()
                && (at.entry.followerLogStart() <= offset
                        || offset < at.partition.tier().endOffset())
                && offset <= at.entry.fetchOffset();
    }

    /**
     * Begins a request, if the session is open, has no request in progress, and expects this epoch next.
     *
     * @return whether the request may proceed
     */
    synchronized boolean begin(int requestEpoch) {
        if (closed || busy || requestEpoch != epoch + 1) {
            return false;
        }
        epoch = requestEpoch;
        busy = true;
        return true;
    }

    /** Ends the current request, so that the next one may begin. */
    synchronized void finish() {
        busy = false;
    }

    /** Closes the session. A waiting request is then ready to complete. */
    synchronized void close() {
        closed = true;
    }

    synchronized boolean isClosed() {
        return closed;
    }

    /** Applies the follower's changed and forgotten entries, and marks the changed ones. */
    synchronized void update(List<FetchEntry> changed, List<TopicPartition> forgotten) {
        for (TopicPartition partition : forgotten) {
            hasForgotten = true;
            tracked.remove(partition);
            marked.remove(partition);
            held.remove(partition);
        }
        for (FetchEntry entry : changed) {
            Tracked before = tracked.get(entry.partition());
            Tracked now = new Tracked(entry);
            // A follower ignores a result if its entry changed meanwhile. Only a higher offset proves that it applied
            // the last result.
            if (before != null
                    && before.entry.currentLeaderEpoch() == entry.currentLeaderEpoch()
                    && before.entry.fetchOffset() < entry.fetchOffset()) {
                now.toldHighWatermark = before.toldHighWatermark;
                now.toldLogStart = before.toldLogStart;
                now.toldTierEnd = before.toldTierEnd;
                now.toldCompaction = before.toldCompaction;
            }
            tracked.put(entry.partition(), now);
            held.remove(entry.partition());
            marked.remove(entry.partition());
            marked.add(entry.partition());
        }
    }

    synchronized boolean holds(TopicPartition partition) {
        return tracked.containsKey(partition);
    }

    synchronized List<TopicPartition> partitions() {
        return List.copyOf(tracked.keySet());
    }

    synchronized @Nullable Tracked tracked(TopicPartition partition) {
        return tracked.get(partition);
    }

    /** Notes that the leader has recorded the entry's progress. From now on the partition is read and waited for. */
    synchronized void counted(Tracked at, Partition partition) {
        at.partition = partition;
    }

    /**
     * Notes that the entry got an error or a divergence. The partition is skipped until the follower sends it again, and
     * is then told its log start anew: a follower that truncates forgets that of a tiered partition.
     */
    synchronized void refused(Tracked at) {
        at.partition = null;
        at.toldLogStart = -1;
    }

    /** The partition to read from; null if the entry was refused or is not yet {@link #counted}. */
    synchronized @Nullable Partition source(Tracked at) {
        return at.partition;
    }

    /**
     * The unchanged partitions whose leader role must learn that the follower is still fetching; empty until
     * {@code intervalNs} has passed since the last round. Also marks the unchanged partitions whose log start has
     * moved, or whose compaction has news.
     */
    synchronized List<Partition> dueRound(List<FetchEntry> named, long nowNs, long intervalNs) {
        if (lastRoundNs != null && nowNs - lastRoundNs < intervalNs) {
            return List.of();
        }
        lastRoundNs = nowNs;
        Set<TopicPartition> changed = new HashSet<>();
        named.forEach(entry -> changed.add(entry.partition()));
        List<Partition> unchanged = new ArrayList<>();
        for (Map.Entry<TopicPartition, Tracked> each : tracked.entrySet()) {
            Tracked at = each.getValue();
            if (at.partition != null && !changed.contains(each.getKey())) {
                if (at.entry.wantsRecords()) {
                    unchanged.add(at.partition);
                }
                if (at.partition.tier().logStartOffset() != at.toldLogStart
                        || !at.partition.compaction().news().equals(at.toldCompaction)) {
                    marked.add(each.getKey());
                }
            }
        }
        return Collections.unmodifiableList(unchanged);
    }

    /**
     * Marks the partition, if it is in the session, as possibly having something new to send.
     *
     * @return whether a request is in progress and may need a wake-up; if not, the next request finds the mark
     */
    synchronized boolean mark(TopicPartition partition) {
        if (tracked.containsKey(partition)) {
            marked.add(partition);
        }
        return busy;
    }

    /** As {@link #mark}, for a new high watermark: only a follower with readers needs a wake-up for that (KAFKA-9731). */
    synchronized boolean markCommitted(TopicPartition partition) {
        Tracked at = tracked.get(partition);
        return mark(partition) && at != null && at.entry.hasReaders();
    }

    /** As {@link #mark}, and the request must not wait any longer. */
    synchronized boolean markUrgent(TopicPartition partition) {
        urgent |= tracked.containsKey(partition);
        return mark(partition);
    }

    /** Returns the marked partitions, oldest mark first, and clears the marks. */
    synchronized List<Tracked> takeMarked() {
        List<Tracked> taken = new ArrayList<>(marked.size());
        for (TopicPartition partition : marked) {
            Tracked at = tracked.get(partition);
            if (at != null) {
                taken.add(at);
            }
        }
        // clear() takes time in proportion to the set's largest size, which may be all partitions.
        if (marked.size() > FEW_MARKS || hasForgotten) {
            marked = new LinkedHashSet<>();
        } else {
            marked.clear();
        }
        hasForgotten = false;
        urgent = false;
        return taken;
    }

    /**
     * Whether the follower has all records of the marked partitions, so that the request can wait without a read. Notes their positions as
     * a read would.
     */
    synchronized boolean isCaughtUp() {
        for (TopicPartition partition : marked) {
            Tracked at = tracked.get(partition);
            if (at != null && at.partition != null) {
                LogEnd end = at.partition.log().end();
                if (end.offset() != at.entry.fetchOffset() || !at.entry.wantsRecords()) {
                    return false;
                }
                at.fetchPosition = end.position();
            }
        }
        return true;
    }

    /** Adds the marked partitions to the route. */
    synchronized ReadRoute route(ReadRoute route) {
        for (TopicPartition partition : marked) {
            Tracked at = tracked.get(partition);
            if (at != null && at.partition != null) {
                route.add(at.partition.log(), at.entry.fetchOffset());
            }
        }
        return route;
    }

    /** Marks again the partitions that the response left out, ahead of those marked since. */
    synchronized void restoreMarks(List<Tracked> untold) {
        if (untold.isEmpty()) {
            return;
        }
        List<TopicPartition> later = List.copyOf(marked);
        marked.clear();
        for (Tracked at : untold) {
            if (tracked.get(at.entry.partition()) == at) {
                marked.add(at.entry.partition());
            }
        }
        marked.addAll(later);
    }

    /**
     * Releases and marks the throttled partitions that {@code mayGo} accepts, so that their bytes count again.
     *
     * @param mayGo must read only volatile fields
     * @return whether any partition was released
     */
    synchronized boolean releaseHeld(Predicate<TopicPartition> mayGo) {
        boolean released = false;
        for (TopicPartition partition : List.copyOf(held)) {
            Tracked at = tracked.get(partition);
            if (at != null && mayGo.test(partition)) {
                at.throttled = false;
                held.remove(partition);
                marked.add(partition);
                released = true;
            }
        }
        return released;
    }

    /** Whether the throttle is holding back any partition of this session. */
    synchronized boolean isHeld() {
        return !held.isEmpty();
    }

    /**
     * Records the byte position of the fetch offset, as a read found it. A partition that the throttle holds back has
     * no available bytes until {@link #releaseHeld}, or until a later read is allowed.
     */
    synchronized void readAt(Tracked at, long fetchPosition, ThrottleAllowance allowance) {
        at.fetchPosition = fetchPosition;
        boolean holds = allowance == ThrottleAllowance.HELD;
        if (holds && tracked.get(at.entry.partition()) == at) {
            held.add(at.entry.partition());
        } else if (at.throttled) {
            held.remove(at.entry.partition());
        }
        at.throttled = holds;
    }

    /** The bytes between the follower's fetch position and the leader's log end. */
    synchronized long availableBytes(Tracked at) {
        return at.availableBytes();
    }

    /** Whether the high watermark, the log start, the tier end or the news of compaction differs from the one last sent. */
    synchronized boolean isNews(
            Tracked at, long highWatermark, long logStartOffset, long tierEnd, CompactionNews compaction) {
        return at.toldHighWatermark != highWatermark
                || at.toldLogStart != logStartOffset
                || at.toldTierEnd != tierEnd
                || !at.toldCompaction.equals(compaction);
    }

    /** Records the high watermark and log start that a response sends. */
    synchronized void told(ReplicaFetch.Result result) {
        Tracked at = tracked.get(result.partition());
        if (at != null && result.error() == ErrorCode.NONE && result.diverging() == null) {
            at.toldHighWatermark = result.highWatermark();
            at.toldLogStart = result.logStartOffset();
            at.toldTierEnd = result.tierEndOffset();
            at.toldCompaction = result.compaction();
        }
    }

    /** Whether the caller must wake the waiting request; false while another wake-up is pending. */
    synchronized boolean claimWakeUp() {
        boolean claimed = !waking;
        waking = true;
        return claimed;
    }

    /** Called when the wake-up begins: later marks need a new one. */
    synchronized void releaseWakeUp() {
        waking = false;
    }

    /**
     * Whether the waiting request should complete: the marked partitions have {@code minBytes} available in total, a
     * mark is urgent, readers wait for a high watermark, or the session is closed. Reads only volatile fields.
     */
    synchronized boolean isReady(int minBytes) {
        if (closed || urgent) {
            return true;
        }
        long availableBytes = 0;
        for (TopicPartition partition : marked) {
            Tracked at = tracked.get(partition);
            availableBytes += at == null ? 0 : at.availableBytes();
            if (availableBytes >= minBytes || (at != null && at.keepsReadersWaiting())) {
                return true;
            }
        }
        return availableBytes >= minBytes;
    }

    @Override
    public String toString() {
        return "session " + id + " of " + follower;
    }
}
