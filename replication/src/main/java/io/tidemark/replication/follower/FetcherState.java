package io.tidemark.replication.follower;

import io.tidemark.core.log.LogEnd;
import io.tidemark.core.runtime.Invariant;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.fetch.FetchEntry;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.replication.follower.FetcherStep.Append;
import io.tidemark.replication.follower.FetcherStep.Pause;
import io.tidemark.replication.follower.FetcherStep.Restart;
import io.tidemark.replication.follower.FetcherStep.Truncate;
import io.tidemark.replication.partition.Follower;
import io.tidemark.replication.partition.FollowerPosition;
import io.tidemark.replication.partition.FollowerStep;
import io.tidemark.runtime.Randomness;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * The partitions that one fetcher copies from one leader: decides the next request, and what to do with each
 * response. Pure: time is passed in. Not thread-safe; confined to its fetcher's loop.
 *
 * <p>At most one request is outstanding. All partitions share one incremental session: a request lists only the
 * entries that changed, so an idle partition costs nothing. A result is ignored if its partition was removed, or
 * changed epoch or position, since the request. A throttled partition is left out while the bucket is empty, unless
 * this replica is in the ISR or has all committed records. A response is handled as follows:
 *
 * <pre>
 * response error                       | action
 * -------------------------------------+------------------------------------------------------------
 * NONE                                 | each partition by its own result, below
 * FETCH_SESSION_ID_NOT_FOUND,          | starts a new session: at once the first time, then with backoff
 *   INVALID_FETCH_SESSION_EPOCH        |
 * any other                            | starts a new session after a backoff of the whole fetcher
 *
 * partition's result                   | action
 * -------------------------------------+------------------------------------------------------------
 * diverging below the leader's log     | Restart at the leader's log start
 *   start, and own log ends there      |
 * diverging otherwise                  | Truncate, ignoring other fields (KAFKA-14704)
 * NONE                                 | Append
 * OFFSET_OUT_OF_RANGE with a tier end  | RestartFromTier
 * OFFSET_OUT_OF_RANGE, below the       | Restart at the leader's log start
 *   leader's log start, or own log empty |
 * OFFSET_OUT_OF_RANGE otherwise        | Pause: a log with records is never dropped on this error alone
 * FENCED_LEADER_EPOCH,                 | Pause for the longest backoff: only a newer state from the
 *   INCONSISTENT_TOPIC_ID              |   controller helps, and that replaces the entry
 * any other                            | Pause, doubling
 * </pre>
 */
final class FetcherState {
    /** Roughly how many partitions both ends of a fetch handle in a millisecond. */
    static final int PARTITIONS_PER_MS = 10;

    /** While fsyncs run, a request waits at the leader for this part of the time since one last began or ended. */
    private static final int FLUSH_POLL_DIVISOR = 4;

    private final FetcherConfig config;
    private final Backoff backoff;
    private final TargetThrottle throttle;
    private final ToLongFunction<TopicPartition> flushedOffsets;
    private final Map<TopicPartition, Entry> entries = new HashMap<>();

    /** The entries that the leader's session has once it has processed all requests sent. */
    private final Map<TopicPartition, FetchEntry> told = new HashMap<>();

    /**
     * Partitions whose entry may differ from {@link #told}. A tree, because clearing a hash set takes time in
     * proportion to its largest size.
     */
    private final TreeSet<TopicPartition> dirty = new TreeSet<>();

    /** Partitions to resend even if their entry is unchanged, because the last result for them was not applied. */
    private final Set<TopicPartition> failed = new HashSet<>();

    /** Paused partitions, ordered by the end of their pause. */
    private final TreeSet<Due> paused = new TreeSet<>();

    /** Partitions left out because the throttle has no tokens; none of them is paused. */
    private TreeSet<TopicPartition> held = new TreeSet<>();

    /** Partitions that ask for no records, because their disk is nearly full. */
    private final TreeSet<TopicPartition> withoutRoom = new TreeSet<>();

    /** Partitions left out until their log is flushed. They may be paused or held as well. */
    private final TreeSet<TopicPartition> flushing = new TreeSet<>();

    private long flushingChangedNs;
    private @Nullable Follower sessionOwner;
    private long sessionId;
    private int sessionEpoch;
    private boolean outstanding;
    private int sessionFailures;
    private int channelFailures;
    private @Nullable Long blockedUntilNs;

    private record Due(long atNs, TopicPartition partition) implements Comparable<Due> {
        @Override
        public int compareTo(Due other) {
            int byTime = Long.compare(atNs, other.atNs);
            return byTime != 0 ? byTime : partition.compareTo(other.partition);
        }
    }

    private static final class Entry {
        private FollowerPosition position;
        private int failures;
        private boolean hasCommitted;
        private @Nullable Due pausedUntil;

        private Entry(FollowerPosition position) {
            this.position = position;
        }
    }

    /**
     * @param flushedOffsets the offset below which a partition's log is on disk; must read only volatile fields
     */
    FetcherState(
            FetcherConfig config,
            Randomness randomness,
            TargetThrottle throttle,
            ToLongFunction<TopicPartition> flushedOffsets) {
        this.flushedOffsets = flushedOffsets;
        this.config = config;
        this.throttle = throttle;
        this.backoff = new Backoff(config.minBackoff(), config.maxBackoff(), randomness);
    }

    /** Starts replicating the partition, or continues from a new position or in a new epoch. Ends its pause. */
    void add(FollowerPosition position) {
        remove(position.partition());
        entries.put(position.partition(), new Entry(position));
        // The leader does not repeat a result that was ignored here unless the entry is sent again.
        failed.add(position.partition());
    }

    /**
     * Adopts the replica's actual position after a step was refused. The log may have changed by another path, and
     * fetching from the stale position would be refused forever.
     */
    void standsAt(FollowerPosition position) {
        Entry entry = entries.get(position.partition());
        if (entry != null && entry.position.leaderEpoch() == position.leaderEpoch()) {
            entry.position = position;
            dirty.add(position.partition());
        }
    }

    /** Stops replicating the partition. Later results for it are ignored. */
    void remove(TopicPartition partition) {
        Entry entry = entries.remove(partition);
        if (entry != null) {
            endPause(entry);
        }
        held.remove(partition);
        flushing.remove(partition);
        withoutRoom.remove(partition);
        dirty.add(partition);
    }

    /**
     * Handles records that were dropped for lack of disk space. The partition requests none until {@link #resumeIf}
     * finds room.
     */
    void onNoRoom(TopicPartition partition) {
        withoutRoom.add(partition);
        failed.add(partition);
        dirty.add(partition);
    }

    /** Requests records again for the partitions that now have disk space. */
    void resumeIf(Predicate<TopicPartition> hasRoom) {
        if (withoutRoom.isEmpty()) {
            return;
        }
        for (TopicPartition partition : withoutRoom.stream().filter(hasRoom).toList()) {
            withoutRoom.remove(partition);
            dirty.add(partition);
        }
    }

    /** Leaves the partition out of requests until {@link #onFlushed}. */
    void onFlushing(TopicPartition partition, long nowNs) {
        if (entries.containsKey(partition)) {
            flushing.add(partition);
            dirty.add(partition);
            flushingChangedNs = nowNs;
        }
    }

    void onFlushed(TopicPartition partition, long nowNs) {
        if (flushing.remove(partition)) {
            dirty.add(partition);
            flushingChangedNs = nowNs;
        }
    }

    private boolean hasNothingToFetch() {
        int others = entries.size() - paused.size() - held.size();
        return others <= flushing.size()
                && others
                        == flushing.stream()
                                .filter(each -> entryOf(each).pausedUntil == null && !held.contains(each))
                                .count();
    }

    /** Ends all pauses and the fetcher's backoff, because the leader is known to be reachable again. */
    void endPauses() {
        blockedUntilNs = null;
        channelFailures = 0;
        for (Due due : List.copyOf(paused)) {
            release(due);
        }
    }

    boolean isOutstanding() {
        return outstanding;
    }

    /**
     * Handles a replaced connection: the outstanding request gets no response, and the next one opens a new session.
     */
    void forgetConnection() {
        outstanding = false;
        sessionId = 0;
    }

    /** When {@link #nextRequest} may next return a request; empty if that depends on an event rather than on time. */
    OptionalLong wakeAtNs(long nowNs) {
        if (outstanding || entries.isEmpty()) {
            return OptionalLong.empty();
        }
        if (blockedUntilNs != null) {
            return OptionalLong.of(blockedUntilNs);
        }
        if (!hasNothingToFetch() || (paused.isEmpty() && held.isEmpty())) {
            return OptionalLong.empty();
        }
        long pausedUntilNs = paused.isEmpty() ? Long.MAX_VALUE : nextReleaseNs();
        long heldUntilNs = held.isEmpty() ? Long.MAX_VALUE : throttle.opensAtNs(nowNs);
        return OptionalLong.of(Math.min(pausedUntilNs, heldUntilNs));
    }

    /**
     * The request to send now, which is then outstanding until {@link #onAnswer}. Empty while one is outstanding,
     * during a backoff, and when there is nothing to fetch.
     *
     * @param self this broker with its current broker epoch; a change starts a new session
     */
    Optional<ReplicaFetch.Request> nextRequest(Follower self, long nowNs) {
        if (outstanding || isBlocked(nowNs)) {
            return Optional.empty();
        }
        boolean isDue = !paused.isEmpty() && nextReleaseNs() <= nowNs;
        while (isDue && !paused.isEmpty() && paused.first().atNs() <= nowNs) {
            release(paused.first());
        }
        holdBack(nowNs);
        if (hasNothingToFetch()) {
            return Optional.empty();
        }
        outstanding = true;
        if (sessionId == 0 || !self.equals(sessionOwner)) {
            openSession(self);
        } else {
            sessionEpoch++;
        }
        return Optional.of(request(self, nowNs));
    }

    /**
     * When pauses next end. Delayed so that many partitions resume together; otherwise jitter would give each its own
     * request.
     */
    private long nextReleaseNs() {
        return paused.first().atNs() + TimeUnit.MILLISECONDS.toNanos(paused.size() / PARTITIONS_PER_MS);
    }

    /** Recomputes which partitions the throttle holds back. The cost depends on the throttled partitions only. */
    private void holdBack(long nowNs) {
        Set<TopicPartition> throttled = throttle.shut(nowNs);
        if (throttled.isEmpty() && held.isEmpty()) {
            return;
        }
        TreeSet<TopicPartition> shut = new TreeSet<>();
        for (TopicPartition partition : throttled) {
            Entry entry = entries.get(partition);
            if (entry != null && entry.pausedUntil == null && isLimited(partition, entry)) {
                shut.add(partition);
            }
        }
        if (!shut.equals(held)) {
            dirty.addAll(shut);
            dirty.addAll(held);
            held = shut;
        }
    }

    /**
     * A replica with all committed records is not throttled: it may be about to join the ISR, and would delay commits.
     */
    private boolean isLimited(TopicPartition partition, Entry entry) {
        return !entry.hasCommitted && throttle.limits(partition);
    }

    private boolean isBlocked(long nowNs) {
        if (blockedUntilNs != null && blockedUntilNs <= nowNs) {
            blockedUntilNs = null;
        }
        return blockedUntilNs != null;
    }

    private void openSession(Follower self) {
        sessionOwner = self;
        sessionId = 0;
        sessionEpoch = 0;
        told.clear();
        failed.clear();
        dirty.clear();
        dirty.addAll(entries.keySet());
    }

    private ReplicaFetch.Request request(Follower self, long nowNs) {
        List<FetchEntry> changed = new ArrayList<>(dirty.size());
        List<TopicPartition> forgotten = new ArrayList<>();
        for (TopicPartition partition : dirty) {
            FetchEntry wanted = wanted(partition);
            FetchEntry had = wanted == null ? told.remove(partition) : told.put(partition, wanted);
            if (wanted == null && had != null) {
                forgotten.add(partition);
            } else if (wanted != null && (failed.contains(partition) || !wanted.equals(had))) {
                changed.add(wanted.withFlushedOffset(flushedOffsets.applyAsLong(partition)));
            }
            failed.remove(partition);
        }
        dirty.clear();
        return new ReplicaFetch.Request(
                self,
                sessionId,
                sessionEpoch,
                maxWaitMs(nowNs),
                config.minBytes(),
                config.responseMaxBytes(),
                changed,
                forgotten);
    }

    /** The request's maximum wait, which ends no later than the next pause or throttle does. */
    private int maxWaitMs(long nowNs) {
        long longestMs = config.maxWait().toMillis();
        if (!held.isEmpty()) {
            long untilOpenMs = TimeUnit.NANOSECONDS.toMillis(throttle.opensAtNs(nowNs) - nowNs) + 1;
            longestMs = Math.min(longestMs, untilOpenMs);
        }
        if (!paused.isEmpty()) {
            longestMs = Math.min(longestMs, TimeUnit.NANOSECONDS.toMillis(nextReleaseNs() - nowNs) + 1);
        }
        if (!flushing.isEmpty()) {
            // Only the next request can report the flush, and nothing ends the wait of this one from here.
            long sinceMs = TimeUnit.NANOSECONDS.toMillis(nowNs - flushingChangedNs);
            longestMs = Math.min(longestMs, sinceMs / FLUSH_POLL_DIVISOR + 1);
        }
        return Math.toIntExact(longestMs);
    }

    private @Nullable FetchEntry wanted(TopicPartition partition) {
        Entry entry = entries.get(partition);
        if (entry == null || entry.pausedUntil != null || held.contains(partition) || flushing.contains(partition)) {
            return null;
        }
        FollowerPosition at = entry.position;
        return new FetchEntry(
                at.topicId(),
                partition,
                at.leaderEpoch(),
                at.fetchOffset(),
                at.lastFetchedEpoch(),
                at.logStartOffset(),
                withoutRoom.contains(partition) ? FetchEntry.NO_RECORDS : config.partitionMaxBytes());
    }

    /** Returns the steps for a response, in the order of its results. The request is no longer outstanding. */
    List<FetcherStep> onAnswer(ReplicaFetch.Answer answer, long nowNs) {
        Invariant.check(outstanding, "a response without a request");
        outstanding = false;
        switch (answer.error()) {
            case NONE -> {
                sessionId = answer.sessionId();
                sessionFailures = 0;
                channelFailures = 0;
                return steps(answer.results(), nowNs);
            }
            case FETCH_SESSION_ID_NOT_FOUND, INVALID_FETCH_SESSION_EPOCH -> {
                sessionFailures++;
                if (sessionFailures > 1) {
                    blockedUntilNs = nowNs + backoff.pauseNs(sessionFailures - 1);
                }
            }
            default -> {
                channelFailures++;
                blockedUntilNs = nowNs + backoff.pauseNs(channelFailures);
            }
        }
        sessionId = 0;
        return List.of();
    }

    private List<FetcherStep> steps(List<ReplicaFetch.Result> results, long nowNs) {
        List<FetcherStep> steps = new ArrayList<>(results.size());
        Set<TopicPartition> seen = new HashSet<>(2 * results.size());
        for (ReplicaFetch.Result result : results) {
            FetchEntry asked = told.get(result.partition());
            if (asked != null && asked.equals(wanted(result.partition())) && seen.add(result.partition())) {
                charge(result, nowNs);
                steps.add(decide(asked, result, nowNs));
            }
        }
        return steps;
    }

    private void charge(ReplicaFetch.Result result, long nowNs) {
        int sizeBytes = result.batches().remaining();
        if (sizeBytes > 0 && isLimited(result.partition(), entryOf(result.partition()))) {
            throttle.received(sizeBytes, nowNs);
        }
    }

    private FetcherStep decide(FetchEntry asked, ReplicaFetch.Result result, long nowNs) {
        long logStart = result.logStartOffset();
        if (result.diverging() != null
                && result.diverging().endOffset() < logStart
                && asked.fetchOffset() <= logStart) {
            return new Restart(asked, logStart);
        }
        if (result.diverging() != null) {
            return new Truncate(asked, result.diverging());
        }
        return switch (result.error()) {
            case NONE -> new Append(asked, result);
            case OFFSET_OUT_OF_RANGE -> outOfRange(asked, result, nowNs);
            case FENCED_LEADER_EPOCH, INCONSISTENT_TOPIC_ID ->
                pause(asked.partition(), nowNs + backoff.longestNs(), result.error());
            default -> pauseAfterFailure(asked.partition(), nowNs, result.error());
        };
    }

    private FetcherStep outOfRange(FetchEntry asked, ReplicaFetch.Result result, long nowNs) {
        if (result.tierEndOffset() > 0) {
            return new FetcherStep.RestartFromTier(asked, result.tierEndOffset(), result.restartPoint());
        }
        boolean emptyLog = asked.lastFetchedEpoch() < 0;
        if (result.logStartOffset() >= 0 && (asked.fetchOffset() < result.logStartOffset() || emptyLog)) {
            return new Restart(asked, result.logStartOffset());
        }
        return pauseAfterFailure(asked.partition(), nowNs, result.error());
    }

    /**
     * Applies the outcome of a step that changed the log.
     *
     * @return the resulting pause, if any
     */
    Optional<Pause> onStep(FetcherStep step, FollowerStep outcome, long nowNs) {
        TopicPartition partition = step.partition();
        Entry entry = entries.get(partition);
        FetchEntry asked = told.get(partition);
        if (entry == null || asked == null || !asked.equals(wanted(partition))) {
            return Optional.empty();
        }
        if (outcome instanceof FollowerStep.Done done) {
            return onDone(step, entry, done, nowNs);
        }
        if (outcome instanceof FollowerStep.Refused refused) {
            return Optional.of(pauseAfterFailure(partition, nowNs, refused.error()));
        }
        // The replica's role has changed, and the code that changed it decides what follows.
        remove(partition);
        return Optional.empty();
    }

    private Optional<Pause> onDone(FetcherStep step, Entry entry, FollowerStep.Done done, long nowNs) {
        FollowerPosition before = entry.position;
        LogEnd end = done.end();
        entry.position = new FollowerPosition(
                before.topicId(),
                before.partition(),
                before.leaderEpoch(),
                before.leader(),
                end.offset(),
                end.lastEpoch(),
                done.logStartOffset());
        boolean moved = !entry.position.equals(before);
        boolean expected =
                !(step instanceof Append append) || append.result().batches().hasRemaining();
        if (!moved && expected) {
            // No progress: the same request would get the same response.
            return Optional.of(pauseAfterFailure(before.partition(), nowNs, ErrorCode.UNKNOWN_SERVER_ERROR));
        }
        entry.failures = 0;
        entry.hasCommitted =
                step instanceof Append copied && end.offset() >= copied.result().highWatermark();
        if (moved) {
            dirty.add(before.partition());
        }
        return Optional.empty();
    }

    /** Pauses a partition, with backoff, after a failure. */
    Pause pauseAfterFailure(TopicPartition partition, long nowNs, ErrorCode reason) {
        Entry entry = entryOf(partition);
        entry.failures++;
        return pause(partition, nowNs + backoff.pauseNs(entry.failures), reason);
    }

    private Pause pause(TopicPartition partition, long untilNs, ErrorCode reason) {
        Entry entry = entryOf(partition);
        endPause(entry);
        Due due = new Due(untilNs, partition);
        entry.pausedUntil = due;
        paused.add(due);
        failed.add(partition);
        dirty.add(partition);
        return new Pause(partition, untilNs, reason);
    }

    private void release(Due due) {
        Entry entry = entryOf(due.partition());
        endPause(entry);
        dirty.add(due.partition());
    }

    private Entry entryOf(TopicPartition partition) {
        Entry entry = entries.get(partition);
        if (entry == null) {
            throw new Invariant.InvariantBrokenException("not assigned to this fetcher: " + partition);
        }
        return entry;
    }

    private void endPause(Entry entry) {
        if (entry.pausedUntil != null) {
            paused.remove(entry.pausedUntil);
            entry.pausedUntil = null;
        }
    }
}
