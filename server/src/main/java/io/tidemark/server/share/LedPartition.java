package io.tidemark.server.share;

import io.tidemark.groups.PartitionId;
import io.tidemark.groups.share.SharePartition;
import io.tidemark.groups.share.ShareState;
import io.tidemark.model.Finding;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A share partition from its claim until it is dropped: its timer, its one read at a time, and the requests that wait for it. Guarded by the
 * queue's lock.
 */
final class LedPartition implements QueueLock.Settling {
    /** After a read that found nothing although there are records, as while the tier loads them. */
    private static final int READ_PAUSE_MS = 100;

    private static final int UNUSED_MS = 60_000;

    private final LedQueue queue;
    private final QueueLock lock;
    private final PartitionId id;
    private final LedLogs.Leadership log;
    private final SavedProgress progress;
    private final QueueLock.Alarm alarm;
    private final Cancellable watch;
    private final ShareMeters.Account account;
    private final LimitWatch limitWatch;
    private final ReadSize readSize = new ReadSize();
    private final DeadRuns deadRuns = new DeadRuns();

    /** In the order of their arrival. */
    private final Set<ShareFetching> fetches = new LinkedHashSet<>();

    /** The requests that wait for the claim or for a save. */
    private final Set<QueueLock.Settling> awaiting = new LinkedHashSet<>();

    /** Read without the lock. It is set before a fetch looks at the log, so no change is missed. */
    private volatile boolean hasFetches;

    private boolean isReading;
    private boolean hasChangedSinceRead;
    private boolean isDropped;
    private long pausedUntilMs;
    private long usedMs;

    LedPartition(LedQueue queue, PartitionId id, LedLogs.Leadership log) {
        this.queue = queue;
        this.lock = queue.lock();
        this.id = id;
        this.log = log;
        this.progress = new SavedProgress(queue, id, log, this::onCallEnded);
        this.alarm = lock.alarmFor(this);
        this.account = queue.host().meters().open();
        this.limitWatch = new LimitWatch(queue.group(), log.name());
        this.pausedUntilMs = lock.nowMs();
        this.watch = log.watch(this::onLogChanged);
    }

    PartitionId id() {
        return id;
    }

    LedLogs.Leadership log() {
        return log;
    }

    SavedProgress progress() {
        return progress;
    }

    ReadSize readSize() {
        return readSize;
    }

    /** Whether it may still be used. Drops it if the leadership or the claim has ended. */
    boolean verifyLive() {
        if (!isDropped && (progress.isFenced() || !log.lasts())) {
            drop();
        }
        return !isDropped;
    }

    /** The state, for a change that will be saved; null until it is claimed. */
    @Nullable
    SharePartition edit() {
        lock.touch(this);
        return progress.records();
    }

    void onUsed() {
        usedMs = lock.nowMs();
    }

    /** Touches the request once, when the next call to the coordinator has ended or the partition is dropped. */
    void await(QueueLock.Settling request) {
        awaiting.add(request);
        lock.touch(this);
    }

    void join(ShareFetching fetch) {
        fetches.add(fetch);
        hasFetches = true;
    }

    void leave(ShareFetching fetch) {
        fetches.remove(fetch);
        hasFetches = !fetches.isEmpty();
        onUsed();
    }

    boolean isReading() {
        return isReading && !isDropped;
    }

    /** Null if there is nothing to read now. While saves fail, nothing is: its response would only hold memory. */
    SharePartition.@Nullable Read nextRead() {
        SharePartition records = progress.records();
        if (records == null || isDropped || isReading || progress.isFailing() || lock.nowMs() < pausedUntilMs) {
            return null;
        }
        SharePartition.Read read = records.nextRead();
        return read != null && read.offset() < log.endOffset(progress.readsCommitted()) ? read : null;
    }

    void beginRead() {
        isReading = true;
        hasChangedSinceRead = false;
    }

    /** @param mustPause whether another read at once would find as little */
    void endRead(boolean mustPause) {
        isReading = false;
        if (mustPause && !hasChangedSinceRead) {
            pausedUntilMs = lock.nowMs() + READ_PAUSE_MS;
        }
        lock.touch(this);
    }

    @Override
    public void settle() {
        if (!verifyLive()) {
            return;
        }
        SharePartition records = progress.records();
        if (records != null && records.nextDeadlineMs() <= lock.nowMs()) {
            records.advance(lock.nowMs());
        }
        long callMs = progress.plan();
        if (callMs <= lock.nowMs()) {
            queue.calls().add(this);
        } else {
            alarm.noLaterThan(callMs);
        }
        if (records != null) {
            alarm.noLaterThan(records.nextDeadlineMs());
            alarm.noLaterThan(pausedUntilMs > lock.nowMs() ? pausedUntilMs : QueueLock.NEVER);
            account.update(records.counts());
            offer(records);
        }
    }

    /** Gives the next read to the fetch that has waited longest. */
    private void offer(SharePartition records) {
        SharePartition.Read read = fetches.isEmpty() ? null : nextRead();
        boolean wakes = read != null
                && (read.offset() >= records.next() || queue.host().rules().keeps(SafetyRule.RELEASE_WAKES_FETCH));
        for (ShareFetching fetch : fetches) {
            if (isReading || (wakes && fetch.tryRead(this))) {
                return;
            }
            fetch.onTurnMissed();
        }
    }

    private void onLogChanged() {
        if (hasFetches) {
            lock.run(() -> {
                hasChangedSinceRead = true;
                pausedUntilMs = lock.nowMs();
                lock.touch(this);
            });
        }
    }

    private void onCallEnded() {
        wakeAwaiting();
        SharePartition records = edit();
        if (records != null
                && !progress.isFailing()
                && !progress.isFenced()
                && records.counts().dead() > 0) {
            queue.host().deadLetters().wake(deadRuns);
        }
    }

    private void wakeAwaiting() {
        awaiting.forEach(lock::touch);
        awaiting.clear();
    }

    /** At each tick of the queue: drops it if nothing needs it, or else verifies the claim. */
    void onTick() {
        SharePartition records = edit();
        if (records != null) {
            // Reads report it too, but none is made while delayed records fill the limit.
            progress.onLogStart(log.startOffset());
        }
        boolean dropsEarly =
                records == null || queue.host().limits().stateBytes().isFull();
        boolean isUnused = fetches.isEmpty()
                && awaiting.isEmpty()
                && lock.nowMs() - usedMs >= (dropsEarly ? LedQueue.TICK_MS : UNUSED_MS);
        if (isUnused && (records == null || isAtRest(records))) {
            drop();
        } else {
            progress.verify();
        }
    }

    /** At each tick of the queue. */
    Optional<Finding> sampleLimit() {
        SharePartition records = progress.records();
        return records == null
                ? Optional.empty()
                : limitWatch.sample(
                        records,
                        progress.settings().maxUnfinished(),
                        log.endOffset(progress.readsCommitted()),
                        lock.nowMs());
    }

    private boolean isAtRest(SharePartition records) {
        SharePartition.Counts counts = records.counts();
        return progress.isSaved(records.version()) && counts.held() + counts.delayed() + counts.dead() == 0;
    }

    void drop() {
        isDropped = true;
        progress.abandon();
        alarm.cancel();
        watch.cancel();
        account.close();
        queue.onDropped(this);
        fetches.forEach(fetch -> fetch.onDropped(this));
        wakeAwaiting();
    }

    /** The side that the copier of dead letters sees, from any thread. */
    private final class DeadRuns implements DeadLetterPort.Source {
        private static final int MAX_RUNS = 500;

        @Override
        public String group() {
            return queue.group();
        }

        @Override
        public TopicId topicId() {
            return id.topic();
        }

        @Override
        public TopicPartition partition() {
            return log.name();
        }

        @Override
        public List<ShareState.Run> dead() {
            List<ShareState.Run> runs = new ArrayList<>();
            ifLive(records -> runs.addAll(records.dead(MAX_RUNS)));
            return runs;
        }

        @Override
        public void copied(long first, long last) {
            ifLive(records -> records.copied(first, last));
        }

        private void ifLive(Consumer<SharePartition> step) {
            lock.run(() -> {
                if (verifyLive()) {
                    step.accept(Objects.requireNonNull(edit()));
                }
            });
        }
    }
}
