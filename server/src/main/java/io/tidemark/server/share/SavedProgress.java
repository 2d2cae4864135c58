package io.tidemark.server.share;

import io.tidemark.groups.PartitionId;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.groups.share.SharePartition;
import io.tidemark.groups.share.SharePolicy;
import io.tidemark.groups.share.ShareSettings;
import io.tidemark.groups.share.ShareState;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One claim of a share partition: the state that came with it, and how much of that the coordinator has stored. One call is in flight at a
 * time, and a failed one is repeated with the newest state. Guarded by the queue's lock.
 */
final class SavedProgress {
    /** How long a change that no response waits for may stay unsaved. A save at once would be in the way of the next delivery's. */
    static final int LINGER_MS = 20;

    static final int LOW_MEMORY_RECORDS = 100;

    private static final int RETRY_MS = 50;
    private static final int SLOW_RETRY_MS = 500;
    private static final int FAST_RETRIES = 40;

    private final LedQueue queue;
    private final PartitionId id;
    private final LedLogs.Leadership log;
    private final Runnable onChange;

    private @Nullable SharePartition records;
    private SharePolicy.@Nullable DeadLetters deadLetters;
    private boolean isCoordinatorLow;
    private boolean policyReadsCommitted;
    private int policyDeliveryLimit;
    private long claim;
    private long sequence;
    private long sentVersion;
    private long savedVersion;
    private boolean isFenced;
    private boolean isRefused;

    /** Of the next call; {@link QueueLock#NEVER} if none is needed. */
    private long dueMs;

    /** Counts the calls, so that the response to one that was given up is ignored. */
    private long calls;

    private boolean isCalling;
    private int calledBroker = -1;
    private int failures;

    /** A claim or a save, and what takes its response under the queue's lock. */
    record Call(ShareRequest request, Consumer<Response> onResponse) {}

    /** @param onChange runs under the lock when a call has ended */
    SavedProgress(LedQueue queue, PartitionId id, LedLogs.Leadership log, Runnable onChange) {
        this.queue = queue;
        this.id = id;
        this.log = log;
        this.onChange = onChange;
        this.dueMs = queue.nowMs();
    }

    /** Null until the claim has succeeded. */
    @Nullable
    SharePartition records() {
        return records;
    }

    boolean isSaved(long version) {
        return version <= savedVersion;
    }

    /** Whether the claim has been taken away. */
    boolean isFenced() {
        return isFenced;
    }

    /** Whether the coordinator has refused the last attempt to claim. */
    boolean isRefused() {
        return isRefused;
    }

    boolean isFailing() {
        return failures > 0;
    }

    /** A response waits for this version. */
    void hurry(long version) {
        if (version > sentVersion) {
            verify();
        }
    }

    /** Saves even if nothing has changed, which finds out whether the claim still holds. */
    void verify() {
        if (failures == 0) {
            dueMs = queue.nowMs();
        }
    }

    /** Does not wait for a broker that no longer coordinates the queue, since it may never respond. */
    void onCoordinator(int brokerId) {
        if (brokerId != calledBroker && (isCalling || failures > 0)) {
            abandon();
            dueMs = queue.nowMs();
        }
    }

    void abandon() {
        calls++;
        isCalling = false;
    }

    /** Applies the current settings and policy. */
    void configure() {
        if (records != null) {
            records.configure(settings(), deadLetters);
        }
    }

    /** Plans the save of new changes, and returns when the next call is due. */
    long plan() {
        if (records != null && dueMs == QueueLock.NEVER && records.version() > sentVersion) {
            dueMs = queue.nowMs() + LINGER_MS;
        }
        return isCalling ? QueueLock.NEVER : dueMs;
    }

    Call call(int brokerId) {
        long number = ++calls;
        isCalling = true;
        calledBroker = brokerId;
        dueMs = QueueLock.NEVER;
        return new Call(request(), response -> ifCurrent(number, () -> onResponse(response)));
    }

    private ShareRequest request() {
        if (records == null) {
            return new ShareRequest.Claim(0, queue.group(), id, log.leaderEpoch());
        }
        // What remains of a delay changes without a new version. Unsaved, it would begin again at each new leader.
        if (records.version() > sentVersion || records.counts().delayed() > 0) {
            sequence++;
        }
        sentVersion = records.version();
        return new ShareRequest.Save(0, queue.group(), id, claim, sequence, records.state(queue.nowMs()));
    }

    private void ifCurrent(long number, Runnable step) {
        if (number == calls) {
            isCalling = false;
            step.run();
            onChange.run();
        }
    }

    private void onResponse(Response response) {
        queue.calls().note(response);
        isRefused = response instanceof ShareResponse.Fenced && records == null;
        if (response instanceof ShareResponse.Claimed claimed) {
            adopt(claimed.policy(), claimed.isMemoryLow());
            onClaimed(claimed);
        } else if (response instanceof ShareResponse.Saved saved) {
            adopt(saved.policy(), saved.isMemoryLow());
            savedVersion = sentVersion;
            failures = 0;
        } else if (response instanceof ShareResponse.Fenced && !isRefused) {
            isFenced = true;
        } else {
            retryLater();
        }
    }

    private void retryLater() {
        failures++;
        dueMs = queue.nowMs() + (failures <= FAST_RETRIES ? RETRY_MS : SLOW_RETRY_MS);
    }

    private void adopt(SharePolicy policy, boolean isMemoryLow) {
        SharePolicy.DeadLetters target = policy.deadLetters();
        // A queue that reads its own dead letters would copy them for ever.
        deadLetters = target == null || target.topic().equals(log.name().topic()) ? null : target;
        isCoordinatorLow = isMemoryLow;
        policyReadsCommitted = policy.readsCommitted();
        policyDeliveryLimit = policy.deliveryLimit();
        configure();
    }

    private void onClaimed(ShareResponse.Claimed claimed) {
        ShareState state = claimed.state();
        claim = claimed.claim();
        if (state.next() >= 0) {
            begin(state);
            return;
        }
        String start = state.next() == ShareState.LOG_START
                ? "earliest"
                : claimed.policy().start();
        boolean readsCommitted = readsCommitted();
        long number = calls;
        isCalling = true;
        queue.lock()
                .afterwards(() -> log.findStart(
                        start,
                        readsCommitted,
                        found -> queue.lock().run(() -> ifCurrent(number, () -> onStart(state, found)))));
    }

    private void onStart(ShareState state, OptionalLong start) {
        if (start.isPresent()) {
            begin(new ShareState(start.getAsLong(), state.runs(), state.epochs(), state.givenUp()));
            // Until it is saved, the next leader would choose a later start.
            verify();
        } else {
            retryLater();
        }
    }

    private void begin(ShareState state) {
        if (log.lasts()) {
            log.reconcile(state).ifPresentOrElse(this::continueFrom, this::retryLater);
        } else {
            isFenced = true;
        }
    }

    private void continueFrom(ShareState state) {
        failures = 0;
        dueMs = QueueLock.NEVER;
        records =
                new SharePartition(state, settings(), deadLetters, queue.host().rules(), queue.nowMs());
        // A truncation can take the state back below the log start.
        onLogStart(log.startOffset());
    }

    /** Finishes the records below the offset, which the log has removed. */
    void onLogStart(long offset) {
        if (records == null) {
            return;
        }
        if (offset <= records.next() || log.awaitsCommitAt(offset)) {
            // A jump needs the epoch of a committed record, and until then there is nothing to deliver behind it.
            records.onLogStart(Math.min(offset, records.next()), -1);
        } else {
            records.onLogStart(offset, log.committedEpochAt(offset));
        }
    }

    /** This broker may lack the group's settings, or have a change before the coordinator. */
    boolean readsCommitted() {
        return policyReadsCommitted || queue.settings().readsCommitted();
    }

    /** Those in force. */
    ShareSettings settings() {
        ShareSettings own = queue.settings();
        boolean isMemoryLow =
                isCoordinatorLow || queue.host().limits().stateBytes().isFull();
        return new ShareSettings(
                own.lockMs(),
                policyDeliveryLimit > 0 ? policyDeliveryLimit : own.deliveryLimit(),
                isMemoryLow ? Math.min(own.maxUnfinished(), LOW_MEMORY_RECORDS) : own.maxUnfinished(),
                own.backoffMs(),
                own.maxBackoffMs(),
                readsCommitted(),
                own.allowsRenewal());
    }
}
