package io.tidemark.core.log;

import io.tidemark.core.log.cleaner.internal.CensusRequest;
import io.tidemark.core.log.cleaner.internal.CleanerDeletions;
import io.tidemark.core.log.cleaner.internal.DeletionHold;
import io.tidemark.core.log.cleaner.internal.HeldDeletions;
import io.tidemark.core.log.cleaner.internal.KeyCensus;
import io.tidemark.core.log.internal.DeletedBound;
import io.tidemark.core.log.internal.LogRestart;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import java.io.IOException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** What a {@link SegmentedLog} keeps for other replicas, and what it has forgotten. */
final class SegmentedDeletions implements CleanerDeletions {
    private final LogContext context;
    private final LogState state;
    private final LogTransactions transactions;
    private final AtomicLong requests = new AtomicLong();

    /** Written under the log's lock, so that a pass cannot raise it after a truncation. */
    private volatile long forgottenBelow;

    /** What the file says. Guarded by this. */
    private long recorded;

    private volatile LogRestart restart;
    private volatile long cleanedBelow;
    private volatile @Nullable Duration maxWait;
    private volatile long deliveredBelow;
    private volatile long copiedBelow = Long.MAX_VALUE;
    private volatile Optional<HeldDeletions> held = Optional.empty();
    private volatile @Nullable CensusRequest request;
    private volatile @Nullable Counted counted;

    private record Counted(CensusRequest request, Optional<KeyCensus> census) {}

    SegmentedDeletions(LogContext context, LogState state, LogTransactions transactions, FoundLog found) {
        this.context = context;
        this.state = state;
        this.transactions = transactions;
        this.restart = found.restart();
        this.recorded = found.forgottenBelow();
        this.forgottenBelow = recorded;
        // An earlier process may have ended in a pass, beyond the cleaner's checkpoint.
        this.cleanedBelow = state.lastView().segments().active().base();
    }

    @Override
    public long forgottenBelow() {
        return forgottenBelow;
    }

    @Override
    public void forgottenBelow(long offset) {
        inherit(offset);
        record();
    }

    @Override
    public void inherit(long offset) {
        state.lock();
        try {
            state.requireUsable();
            forgottenBelow = offset;
        } finally {
            state.unlock();
        }
    }

    @Override
    public void beforeSwap(long truncations, long cleaned, long forgotten) {
        state.lock();
        try {
            if (state.truncations() == truncations) {
                cleanedBelow = Math.max(cleanedBelow(), cleaned);
                forgottenBelow = Math.max(forgottenBelow(), forgotten);
            }
        } finally {
            state.unlock();
        }
        record();
    }

    @Override
    public void record() {
        try {
            write();
        } catch (IOException e) {
            throw state.fenceUnlocked("record the forgotten deletions of", e);
        }
    }

    private synchronized void write() throws IOException {
        long offset = forgottenBelow;
        if (offset != recorded && context.rules().keeps(SafetyRule.FORGOTTEN_BOUND_IS_DURABLE)) {
            state.gaps.changeFile((file, denseFrom) -> file.write(context.topicId(), denseFrom, offset));
            recorded = offset;
        }
    }

    @Override
    public boolean mayEndInGap() {
        LogView view = state.lastView();
        return view.isEmpty() && state.gaps.offset() == view.end().offset();
    }

    @Override
    public LogRestart lastRestart() {
        return restart;
    }

    @Override
    public void recordRestart(LogRestart latest) {
        try {
            state.gaps.changeFile((file, denseFrom) -> file.write(context.topicId(), denseFrom, latest));
            restart = latest;
        } catch (IOException e) {
            throw state.fenceUnlocked("record the restart of", e);
        }
    }

    @Override
    public void awaitReplicas(Duration longest) {
        maxWait = longest;
    }

    @Override
    public void holdFrom(long delivered, long copied) {
        deliveredBelow = delivered;
        copiedBelow = copied;
    }

    @Override
    public DeletedBound deletedBound() {
        return state.deleted.bound();
    }

    @Override
    public void deletedBound(DeletedBound bound) {
        state.deleted.bound(bound);
    }

    @Override
    public SafetyRules rules() {
        return context.rules();
    }

    @Override
    public DeletionHold hold() {
        Duration longest = maxWait;
        if (longest == null) {
            return DeletionHold.ofMarkersFrom(transactions.replicatedBound());
        }
        return new DeletionHold(
                Math.max(deliveredBelow, transactions.replicatedBound()),
                copiedBelow,
                longest.toMillis(),
                context.rules().keeps(SafetyRule.TOMBSTONE_OUTLIVES_ABSENT_REPLICA),
                context.rules().keeps(SafetyRule.MARKER_OUTLIVES_ABSENT_REPLICA));
    }

    @Override
    public Optional<HeldDeletions> held() {
        return held.filter(_ -> state.config().compaction().policy().compacts());
    }

    @Override
    public void onPassed(Optional<HeldDeletions> kept) {
        held = kept;
    }

    @Override
    public long cleanedBelow() {
        return cleanedBelow;
    }

    @Override
    public void requestCensus(long startOffset, long endOffset) {
        request = new CensusRequest(requests.incrementAndGet(), state.truncations(), startOffset, endOffset);
    }

    @Override
    public Optional<CensusRequest> openRequest() {
        Counted last = counted;
        return Optional.ofNullable(request)
                .filter(asked -> last == null || !last.request().equals(asked));
    }

    @Override
    public void onCounted(CensusRequest asked, Optional<KeyCensus> census) {
        counted = new Counted(asked, census);
    }

    @Override
    public Optional<KeyCensus> census() {
        Counted last = counted;
        return last != null && last.request().equals(request) && last.request().truncations() == state.truncations()
                ? last.census()
                : Optional.empty();
    }
}
