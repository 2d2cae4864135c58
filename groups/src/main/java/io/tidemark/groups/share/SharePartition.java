package io.tidemark.groups.share;

import io.tidemark.groups.share.SharePolicy.DeadLetters;
import io.tidemark.groups.share.ShareState.Cause;
import io.tidemark.groups.share.ShareState.Dead;
import io.tidemark.groups.share.ShareState.EpochStart;
import io.tidemark.groups.share.ShareState.Run;
import io.tidemark.groups.share.Span.Phase;
import io.tidemark.groups.share.Span.State;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Decides who holds each record of one partition for one queue, from a leader's claim on. Pure and not thread-safe;
 * times are milliseconds of a monotonic clock.
 *
 * <p>A change applies at once, and a failed save does not undo it. The caller holds each response back until the
 * {@link #version} after its operation is saved.
 */
public final class SharePartition {
    /** How long Tidemark's client has, after a claim, to renew its records at the new leader. */
    public static final int INHERITED_LOCK_MS = 5_000;

    /** Available records within this many offsets are worth one read, in spite of the finished ones between them. */
    private static final int READ_WINDOW = 500;

    private final SafetyRules rules;
    private final Spans spans = new Spans();
    private ShareSettings settings;
    private @Nullable DeadLetters deadLetters;
    private List<EpochStart> epochs;
    private long next;
    private long logStart;
    private long version = 1;
    private long givenUp;
    private long removed;
    private long expired;

    /**
     * Continues from a claimed state, which has passed {@link ShareEpochs#reconcile}.
     *
     * @param deadLetters null if records that are given up just finish
     */
    public SharePartition(
            ShareState state,
            ShareSettings settings,
            @Nullable DeadLetters deadLetters,
            SafetyRules rules,
            long nowMs) {
        if (state.next() < 0) {
            throw new IllegalArgumentException("the start of the share partition is not resolved");
        }
        this.rules = rules;
        this.settings = settings;
        this.deadLetters = deadLetters;
        this.epochs = state.epochs();
        this.next = state.next();
        this.givenUp = state.givenUp();
        for (Run run : state.runs()) {
            Span span = new Span(run.first(), run.last(), inherit(run, nowMs));
            spans.set(span.first(), span.last(), span.state());
            if (!rules.keeps(SafetyRule.CLAIM_RETIRES_NOTHING) && run.dead() == null && isAtLimit(run.deliveries())) {
                giveUp(span, Cause.DELIVERY_LIMIT);
            }
        }
        if (deadLetters != null) {
            redirectDead(deadLetters);
        }
    }

    private State inherit(Run run, long nowMs) {
        return switch (run.status()) {
            case AVAILABLE ->
                State.availableAfter(
                        run.deliveries(), rules.keeps(SafetyRule.CLAIM_KEEPS_DELAY) ? run.delayMs() : 0, nowMs);
            // Kafka's clients never acknowledge to another broker, so their locks are not worth waiting for.
            case HELD ->
                run.holder().isEmpty()
                        ? State.ready(run.deliveries())
                        : new State(
                                Phase.INHERITED,
                                run.deliveries(),
                                nowMs + INHERITED_LOCK_MS,
                                new Holder(run.holder(), true),
                                null);
            case DEAD -> new State(Phase.DEAD, run.deliveries(), Span.NEVER, null, run.dead());
        };
    }

    /**
     * Running locks and delays keep their deadlines. Dead runs follow a new target, so that naming another topic, or
     * the same one as another principal, ends a stall. Without a target they keep the one that they have.
     */
    public void configure(ShareSettings changed, @Nullable DeadLetters target) {
        settings = changed;
        if (target != null && !target.equals(deadLetters)) {
            redirectDead(target);
        }
        deadLetters = target;
    }

    private void redirectDead(DeadLetters target) {
        for (Span span : List.copyOf(spans.dead())) {
            Dead dead = span.state().dead();
            if (dead != null && !dead.target().equals(target)) {
                markDead(span, new Dead(dead.cause(), target));
            }
        }
    }

    /** Rises with each change that must be saved. */
    public long version() {
        return version;
    }

    /** The first offset that was never delivered. */
    public long next() {
        return next;
    }

    public ShareState state(long nowMs) {
        List<Run> runs = new ArrayList<>(spans.all().size());
        for (Span span : spans.all()) {
            runs.add(span.toRun(nowMs));
        }
        return new ShareState(next, runs, epochs, givenUp);
    }

    public Counts counts() {
        return new Counts(
                spans.all().size(),
                spans.records(),
                spans.heldRecords(),
                spans.delayedRecords(),
                spans.deadRecords(),
                givenUp,
                removed,
                expired);
    }

    /** Where to read for the next acquisition; null if nothing can be acquired, whatever the log has. */
    public @Nullable Read nextRead() {
        long room = room();
        Span ready = spans.firstReady(0, next);
        if (ready == null) {
            return room == 0 ? null : new Read(next, (int) room);
        }
        if (isAtLimit(ready.state().deliveries() + 1)) {
            return new Read(ready.first(), 1);
        }
        long windowEnd = ready.first() + READ_WINDOW;
        long end = room > 0 && next <= windowEnd ? next + room : spans.lastReadyOffset(windowEnd) + 1;
        return new Read(ready.first(), (int) Math.min(Integer.MAX_VALUE, end - ready.first()));
    }

    /** Whether {@link #nextRead} is for a last attempt. */
    public boolean isLastAttemptNext() {
        Span ready = spans.firstReady(0, next);
        return ready != null && isAtLimit(ready.state().deliveries() + 1);
    }

    public boolean hasLastAttemptAt(Holder holder) {
        return spans.all().stream()
                .map(Span::state)
                .anyMatch(state -> holder.equals(state.holder()) && isAtLimit(state.deliveries()));
    }

    /** How many new records may be acquired. Those that a seek has left dead above {@code next} wait for their copy. */
    private long room() {
        long room = Math.max(0, settings.maxUnfinished() - spans.records());
        Span dead = spans.firstDead(next, next + room);
        return dead == null ? room : dead.first() - next;
    }

    /**
     * Reserves available records of a read, lowest first, until {@link #delivered} or {@link #undelivered}. Offsets for
     * which the read has no record finish.
     *
     * @param readOffset from {@link #nextRead}, now or earlier
     * @param batches those of the read, from its first one on and with none left out
     * @param isExact false rounds {@code maxRecords} up to the end of a batch
     */
    public Acquisition acquire(Holder holder, long readOffset, List<Batch> batches, int maxRecords, boolean isExact) {
        AcquisitionBuilder taken = new AcquisitionBuilder(maxRecords, isExact);
        long position = readOffset;
        for (int i = 0; i < batches.size() && position <= next && taken.wantsBatch(); i++) {
            Batch batch = batches.get(i);
            skip(position, batch.hasRecords() ? batch.first() - 1 : batch.last(), batch.epoch());
            if (batch.hasRecords()) {
                acquireAgain(holder, batch, i, taken);
                acquireNew(holder, batch, i, taken);
            }
            position = Math.max(position, batch.last() + 1);
        }
        return taken.build();
    }

    private void skip(long first, long last, int epoch) {
        for (Span span = spans.firstReady(first, last); span != null; span = spans.firstReady(first, last)) {
            finish(span);
        }
        if (last >= next) {
            moveNext(last + 1, epoch);
        }
    }

    private void acquireAgain(Holder holder, Batch batch, int index, AcquisitionBuilder taken) {
        Span span = spans.firstReady(batch.first(), batch.last());
        while (span != null && taken.wanted() > 0) {
            int deliveries = span.state().deliveries() + 1;
            if (!isAtLimit(deliveries)) {
                reserve(holder, taken.add(index, span.first(), span.size(), deliveries));
            } else if (taken.isEmpty()) {
                reserve(holder, taken.addLastAttempt(index, span.first(), deliveries));
            } else {
                taken.close();
            }
            span = spans.firstReady(batch.first(), batch.last());
        }
    }

    private void acquireNew(Holder holder, Batch batch, int index, AcquisitionBuilder taken) {
        long inBatch = batch.last() + 1 - next;
        long room = room();
        if (inBatch > 0 && room > 0 && taken.wanted() > 0) {
            long count = rules.keeps(SafetyRule.LIMIT_CUTS_BATCH) ? Math.min(inBatch, room) : inBatch;
            Acquired range = taken.add(index, next, count, 1);
            reserve(holder, range);
            moveNext(range.last() + 1, batch.epoch());
        }
    }

    private void reserve(Holder holder, Acquired range) {
        spans.set(range.first(), range.last(), new State(Phase.RESERVED, range.deliveries(), Span.NEVER, holder, null));
        version++;
    }

    private void moveNext(long offset, int epoch) {
        epochs = ShareEpochs.after(epochs, epoch, next);
        next = offset;
        version++;
    }

    /** Starts the locks. Call it before the response leaves: until then the records cannot be acknowledged. */
    public void delivered(Acquisition acquisition, long nowMs) {
        reservedBy(acquisition).forEach(span -> lock(span, nowMs));
    }

    /** No response will carry the records, so they return uncounted. */
    public void undelivered(Acquisition acquisition) {
        reservedBy(acquisition).forEach(this::returnUncounted);
    }

    private List<Span> reservedBy(Acquisition acquisition) {
        List<Span> reserved = new ArrayList<>();
        for (Acquired range : acquisition.ranges()) {
            reserved.addAll(spans.within(range.first(), range.last()));
        }
        reserved.removeIf(span -> span.state().phase() != Phase.RESERVED);
        return reserved;
    }

    /**
     * Applies all or none. Finished and dead offsets succeed and stay as they are, since clients repeat requests.
     *
     * @param acknowledgements ascending and without overlap, as the request layer has checked
     */
    public Verdict acknowledge(String member, List<Acknowledgement> acknowledgements, long nowMs) {
        Verdict verdict = check(member, acknowledgements);
        if (verdict != Verdict.APPLIED) {
            return verdict;
        }
        for (Acknowledgement acknowledgement : acknowledgements) {
            for (Span span : spans.within(acknowledgement.first(), acknowledgement.last())) {
                apply(acknowledgement, span, nowMs);
            }
        }
        return verdict;
    }

    private Verdict check(String member, List<Acknowledgement> acknowledgements) {
        boolean holdsAll = true;
        for (Acknowledgement each : acknowledgements) {
            if (each.type() == Acknowledgement.Type.RENEW && !settings.allowsRenewal()) {
                return Verdict.RENEWAL_DISABLED;
            }
            holdsAll = holdsAll && each.last() < next && holds(member, each);
        }
        return holdsAll ? Verdict.APPLIED : Verdict.NOT_HELD;
    }

    private boolean holds(String member, Acknowledgement range) {
        for (Span span : spans.within(range.first(), range.last())) {
            State state = span.state();
            boolean isHolder =
                    rules.keeps(SafetyRule.ACK_CHECKS_HOLDER) ? state.isDeliveredTo(member) : state.isDelivered();
            // After a truncation the member may hold another record here, by a response that it never got.
            boolean isMeant = ShareEpochs.mayBeOf(epochs, span.first(), range.batchEpoch())
                    && ShareEpochs.mayBeOf(epochs, span.last(), range.batchEpoch());
            if (!(isHolder && isMeant) && state.phase() != Phase.DEAD) {
                return false;
            }
        }
        return true;
    }

    private void apply(Acknowledgement acknowledgement, Span span, long nowMs) {
        if (span.state().phase() == Phase.DEAD) {
            return;
        }
        switch (acknowledgement.type()) {
            case GAP, ACCEPT -> finish(span);
            case RELEASE -> fail(span, acknowledgement.delayMs(), nowMs);
            case REJECT -> giveUp(span, Cause.REJECTED);
            case RENEW -> lock(span, nowMs);
            case RETURN -> returnUncounted(span);
        }
    }

    /** Ends the locks of a member that has gone, as if they had expired. */
    public void releaseAll(String member, long nowMs) {
        spans.all().stream()
                .filter(span -> span.state().isDeliveredTo(member))
                .toList()
                .forEach(span -> expire(span, nowMs));
    }

    /** When {@link #advance} has something to do; {@code Long.MAX_VALUE} for never. */
    public long nextDeadlineMs() {
        Span span = spans.firstDue();
        return span == null ? Span.NEVER : span.state().deadlineMs();
    }

    /** Ends the locks and delays that are due. */
    public void advance(long nowMs) {
        Span span = spans.firstDue();
        while (span != null && span.state().deadlineMs() <= nowMs) {
            expired += span.state().isDelivered() ? span.size() : 0;
            expire(span, nowMs);
            span = spans.firstDue();
        }
    }

    /** An inherited lock may end only because the leader changed, which is no failure of the record (W4). */
    private void expire(Span span, long nowMs) {
        if (span.state().phase() == Phase.HELD) {
            fail(span, Acknowledgement.QUEUE_DELAY, nowMs);
        } else {
            makeAvailable(span, State.ready(span.state().deliveries()));
        }
    }

    /**
     * Finishes what can no longer be read. Held records can still be acknowledged, and dead ones keep their copy due.
     *
     * @param epoch of a committed record next to the offset, or -1. By it a later leader, whose log may start lower, tells whether it has
     *     the removed records or others in their place
     */
    public void onLogStart(long offset, int epoch) {
        if (offset <= logStart) {
            return;
        }
        for (Span span : spans.within(logStart, offset - 1)) {
            if (span.state().isAvailable()) {
                removed += span.size();
                finish(span);
            }
        }
        logStart = offset;
        if (offset > next) {
            removed += offset - next;
            moveNext(offset, epoch);
        }
    }

    /** The lowest runs that wait for their copy in a dead-letter topic. */
    public List<Run> dead(int maxRuns) {
        return spans.dead().stream().limit(maxRuns).map(span -> span.toRun(0)).toList();
    }

    /** Finishes the dead records from {@code first} to {@code last} inclusive. */
    public void copied(long first, long last) {
        for (Span span = spans.firstDead(first, last); span != null; span = spans.firstDead(first, last)) {
            finish(span);
        }
    }

    /** A lock's deadline is not saved, so the version stays. */
    private void lock(Span span, long nowMs) {
        spans.set(span.first(), span.last(), span.state().heldUntil(nowMs + settings.lockMs()));
    }

    private void returnUncounted(Span span) {
        makeAvailable(span, State.ready(span.state().deliveries() - 1));
    }

    private void fail(Span span, int delayMs, long nowMs) {
        int deliveries = span.state().deliveries();
        if (isAtLimit(deliveries)) {
            giveUp(span, Cause.DELIVERY_LIMIT);
        } else {
            long waitMs = delayMs == Acknowledgement.QUEUE_DELAY ? backoffMs(deliveries) : delayMs;
            makeAvailable(span, State.availableAfter(deliveries, waitMs, nowMs));
        }
    }

    private long backoffMs(int failures) {
        return Math.min(
                settings.maxBackoffMs(), (long) settings.backoffMs() << Math.min(failures - 1, Integer.SIZE - 1));
    }

    private boolean isAtLimit(int deliveries) {
        return deliveries >= settings.deliveryLimit();
    }

    private void makeAvailable(Span span, State state) {
        spans.set(span.first(), span.last(), state);
        version++;
        if (span.first() < logStart) {
            Span gone = span.within(0, logStart - 1);
            removed += gone.size();
            finish(gone);
        }
    }

    private void giveUp(Span span, Cause cause) {
        givenUp += span.size();
        if (deadLetters == null) {
            finish(span);
        } else {
            markDead(span, new Dead(cause, deadLetters));
        }
    }

    private void markDead(Span span, Dead dead) {
        spans.set(span.first(), span.last(), new State(Phase.DEAD, span.state().deliveries(), Span.NEVER, null, dead));
        version++;
    }

    private void finish(Span span) {
        spans.clear(span.first(), span.last());
        version++;
    }

    /**
     * A member that acquires records.
     *
     * @param isNative whether it is Tidemark's client, which follows the partition to a new leader
     */
    public record Holder(String id, boolean isNative) {}

    /**
     * A read that can lead to an acquisition.
     *
     * @param records how many are worth reading from the offset on
     */
    public record Read(long offset, int records) {}

    /**
     * A batch of the log, from {@code first} to {@code last} inclusive.
     *
     * @param hasRecords false for one that compaction has emptied, or that stands for a marker or an aborted batch
     */
    public record Batch(long first, long last, int epoch, boolean hasRecords) {}

    /**
     * The records for one response.
     *
     * @param ranges ascending; none spans a hole between batches
     * @param batches the indexes of the batches that have these records
     * @param isLastAttempt whether it is one record that must travel alone, so that a crash that it causes costs no other
     */
    public record Acquisition(List<Acquired> ranges, List<Integer> batches, boolean isLastAttempt) {
        public int records() {
            return (int) ranges.stream()
                    .mapToLong(range -> range.last() - range.first() + 1)
                    .sum();
        }

        public boolean isEmpty() {
            return ranges.isEmpty();
        }
    }

    /**
     * All but {@code runs} count records.
     *
     * @param givenUp since the queue began
     * @param removed by retention before they had finished, since the claim
     * @param expired whose lock ran out, since the claim
     */
    public record Counts(
            int runs, long unfinished, long held, long delayed, long dead, long givenUp, long removed, long expired) {}

    /** The outcome of a member's acknowledgements. */
    public enum Verdict {
        APPLIED(ErrorCode.NONE, ""),
        NOT_HELD(
                ErrorCode.INVALID_RECORD_STATE,
                "the member does not hold all of these records; a lock may have expired"),
        RENEWAL_DISABLED(ErrorCode.INVALID_RECORD_STATE, "the queue has share.renew.acknowledge.enable=false");

        private final ErrorCode error;
        private final String message;

        Verdict(ErrorCode error, String message) {
            this.error = error;
            this.message = message;
        }

        public ErrorCode error() {
            return error;
        }

        public String message() {
            return message;
        }
    }
}
