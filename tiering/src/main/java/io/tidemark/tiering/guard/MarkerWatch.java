package io.tidemark.tiering.guard;

import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import io.tidemark.tiering.format.Marker;
import io.tidemark.tiering.guard.Markers.Foreign;
import io.tidemark.tiering.guard.Markers.Missing;
import io.tidemark.tiering.guard.Markers.Ours;
import io.tidemark.tiering.guard.Markers.Verdict;
import io.tidemark.tiering.store.StoreException;
import io.tidemark.tiering.store.StoreException.Kind;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the cluster's marker again and again, and at the controller gives signs of life while it is ours. A controller with other hosts
 * than the marker's rewrites it, so the marker follows an ensemble whose members are replaced one by one. Thread-safe.
 */
final class MarkerWatch {
    static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);
    static final Duration RETRY_INTERVAL = StoreHealth.FAILING_AFTER;
    static final Duration SLOW_CHECK = Duration.ofSeconds(5);

    /** A read of the marker that began this recently stands for one before a call. */
    static final Duration FRESH = Duration.ofSeconds(1);

    private static final String MISSING = "the store has no marker of this cluster: check remote.store.url,"
            + " and run \"tidemark tier init\" if the store is new";

    private final Markers markers;
    private final LifeSigns signs;
    private final BooleanSupplier isController;
    private final Scheduler scheduler;
    private final Clock clock;
    private final Runnable afterCheck;
    private final CompletableFuture<Boolean> firstCheck = new CompletableFuture<>();

    /** Null until a check has reached the store. An outage does not change it. */
    private volatile @Nullable Verdict verdict;

    private volatile String lastFailure = "the broker is stopping";
    private volatile int slowChecks;
    private volatile long confirmedNs;
    private long inits;
    private long nextSignNs;
    private Cancellable timer = () -> {};
    private boolean closed;

    MarkerWatch(Markers markers, BooleanSupplier isController, Scheduler scheduler, Runnable afterCheck) {
        this.markers = markers;
        this.isController = isController;
        this.scheduler = scheduler;
        this.clock = markers.clock();
        this.afterCheck = afterCheck;
        signs = new LifeSigns(markers.store(), Marker.signPrefix(markers.clusterId()), clock);
        nextSignNs = clock.monotonicNs();
        confirmedNs = nextSignNs - FRESH.toNanos();
    }

    void start() {
        checkAfter(Duration.ZERO);
    }

    /** Completes when the first check has ended, however. */
    CompletableFuture<Boolean> firstCheck() {
        return firstCheck;
    }

    boolean isVerified() {
        return verdict instanceof Ours;
    }

    boolean isMissing() {
        return verdict instanceof Missing;
    }

    /** Whether the store responds late, without failing. */
    boolean isSlow() {
        return slowChecks > 1;
    }

    /** Why the store is known to be the wrong one. */
    Optional<String> wrongBucket() {
        Verdict known = verdict;
        return known instanceof Foreign foreign
                ? Optional.of(foreign.reason())
                : Optional.of(MISSING).filter(text -> known instanceof Missing);
    }

    /** Throws unless calls may go to the store. */
    void requireVerified() {
        if (!isVerified()) {
            throw new StoreException(
                    Kind.WRONG_BUCKET, wrongBucket().orElse("the cluster's marker is not read yet: " + lastFailure));
        }
    }

    /** Reads the marker now, and fails unless it is ours. Another verdict holds until the next check. */
    CompletableFuture<Void> confirm() {
        long beganNs = clock.monotonicNs();
        return markers.judge().thenAccept(found -> {
            if (found instanceof Ours) {
                confirmedNs = beganNs;
            } else {
                verdict = found;
                afterCheck.run();
                throw new StoreException(
                        Kind.WRONG_BUCKET, found instanceof Foreign foreign ? foreign.reason() : MISSING);
            }
            // Another call may have met the wrong bucket meanwhile.
            requireVerified();
        });
    }

    CompletableFuture<Void> confirmUnlessFresh() {
        return clock.monotonicNs() - confirmedNs < FRESH.toNanos() ? CompletableFuture.allOf() : confirm();
    }

    /** This broker has written the marker itself. What a running check has read is older. */
    synchronized void onInit() {
        inits++;
        verdict = new Ours(true, true);
    }

    private synchronized void checkAfter(Duration delay) {
        timer.cancel();
        if (!closed) {
            timer = scheduler.schedule(delay, this::check);
        }
    }

    private void check() {
        long beganNs = clock.monotonicNs();
        long initsBefore;
        synchronized (this) {
            if (closed) {
                return;
            }
            initsBefore = inits;
            timer = scheduler.schedule(SLOW_CHECK, this::onSlowCheck);
        }
        var _ = markers.judgeOrAccept()
                .thenCompose(found -> {
                    boolean leads = accept(found, initsBefore, beganNs);
                    firstCheck.complete(true);
                    return leads && found instanceof Ours ours ? showLife(ours, beganNs) : CompletableFuture.allOf();
                })
                // On the scheduler, which reports what is thrown.
                .whenComplete((done, failure) -> scheduler.schedule(Duration.ZERO, () -> onEnd(failure)));
    }

    private synchronized void onSlowCheck() {
        slowChecks = Math.min(2, slowChecks + 1);
    }

    /** Returns whether the verdict holds, and this broker is the controller. */
    private boolean accept(Verdict found, long initsBefore, long beganNs) {
        boolean leads = isController.getAsBoolean();
        synchronized (this) {
            timer.cancel();
            if (clock.monotonicNs() - beganNs < SLOW_CHECK.toNanos()) {
                slowChecks = 0;
            }
            if (closed || inits != initsBefore) {
                return false;
            }
            verdict = found;
            return leads;
        }
    }

    /** A dated marker is replaced only after a sign, and so at most once a minute: a store may refuse any further version of its key. */
    private CompletableFuture<Void> showLife(Ours marker, long beganNs) {
        boolean signIsDue = isSignDue(beganNs);
        CompletableFuture<Void> signed =
                signIsDue ? signs.put().thenRun(() -> onSigned(beganNs)) : CompletableFuture.allOf();
        return !marker.isCurrent() || (signIsDue && marker.isDated())
                ? signed.thenCompose(done -> markers.write(Marker.UNDATED))
                : signed;
    }

    private synchronized boolean isSignDue(long nowNs) {
        return nowNs - nextSignNs >= 0;
    }

    private synchronized void onSigned(long beganNs) {
        nextSignNs = beganNs + Marker.SIGN_INTERVAL.toNanos();
    }

    private void onEnd(@Nullable Throwable failure) {
        Optional<StoreException> refusal = Optional.ofNullable(failure).flatMap(StoreException::in);
        refusal.ifPresent(this::onRefusal);
        checkAfter(failure == null && isVerified() ? CHECK_INTERVAL : RETRY_INTERVAL);
        firstCheck.complete(true);
        if (failure != null && refusal.isEmpty()) {
            throw new IllegalStateException("the check of the cluster's marker failed", failure);
        }
        afterCheck.run();
    }

    private synchronized void onRefusal(StoreException refusal) {
        lastFailure = String.valueOf(refusal.getMessage());
        // A bucket that is created again is empty.
        if (refusal.kind() == Kind.WRONG_BUCKET) {
            verdict = new Foreign(lastFailure);
        }
    }

    void close() {
        synchronized (this) {
            closed = true;
            timer.cancel();
        }
        firstCheck.complete(true);
    }
}
