package io.tidemark.server.api;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TxnDescription;
import io.tidemark.txn.TxnResponse;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * Filters lists of transactions by a pattern for their ids. Principals take turns, and the worker has one list at a time, because the
 * patterns of groups need it too. Thread-safe.
 */
final class TxnIdPatterns {
    static final int MAX_QUEUED = 16;

    private static final TxnResponse BUSY = new TxnResponse.Failed(
            ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, "too many patterns wait to be matched; retry");

    private final Executor worker;

    // Guarded by this.
    private final TurnQueue<Job> queue = new TurnQueue<>(MAX_QUEUED);
    private int unfinished;

    private record Job(String regex, List<TxnDescription> transactions, Consumer<TxnResponse> callback) {}

    TxnIdPatterns(Executor worker) {
        this.worker = worker;
    }

    /** {@code callback} runs exactly once, on any thread. */
    void filter(Caller caller, String regex, List<TxnDescription> transactions, Consumer<TxnResponse> callback) {
        Optional<Job> dropped;
        boolean wasIdle;
        synchronized (this) {
            wasIdle = unfinished == 0;
            dropped = queue.add(caller.principal().name(), new Job(regex, transactions, callback));
            unfinished += dropped.isEmpty() ? 1 : 0;
        }
        dropped.ifPresent(job -> job.callback().accept(BUSY));
        if (wasIdle) {
            worker.execute(this::runNext);
        }
    }

    private void runNext() {
        Job job = next();
        try {
            job.callback().accept(match(job));
        } finally {
            if (finishOne() > 0) {
                worker.execute(this::runNext);
            }
        }
    }

    private synchronized Job next() {
        return queue.remove();
    }

    private synchronized int finishOne() {
        return --unfinished;
    }

    private static TxnResponse match(Job job) {
        try {
            Set<String> ids = TopicPattern.select(
                    job.regex(),
                    job.transactions().stream()
                            .map(TxnDescription::transactionalId)
                            .toList());
            return new TxnResponse.Listed(job.transactions().stream()
                    .filter(each -> ids.contains(each.transactionalId()))
                    .toList());
        } catch (IllegalArgumentException e) {
            return new TxnResponse.Failed(ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
        }
    }
}
