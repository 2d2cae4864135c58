package io.tidemark.client.producer;

import io.tidemark.client.TidemarkException;
import io.tidemark.model.TopicPartition;
import java.util.concurrent.atomic.AtomicReferenceFieldUpdater;
import org.jspecify.annotations.Nullable;

/** One record on its way: tells its caller at most once, and its producer exactly once. Thread-safe. */
final class Delivery implements SendCallback {
    /** A field of its own instead of an AtomicReference: there is one of these for each record. */
    private static final AtomicReferenceFieldUpdater<Delivery, SendCallback> CALLER =
            AtomicReferenceFieldUpdater.newUpdater(Delivery.class, SendCallback.class, "caller");

    private volatile @Nullable SendCallback caller;
    private final Runnable onNoneLeft;
    private final @Nullable Transactions transactions;

    /** Where the record is, under the producer's lock: null until it is in a batch. */
    private @Nullable PendingBatch batch;

    /** How it is counted among what is not answered; set under the producer's lock, before anybody can answer. */
    private Unanswered.@Nullable Count countedIn;

    /**
     * @param onNoneLeft run after the callback, also if that is cancelled or throws, if this record was the last of its count
     * @param transactions notified of a failure before the callback
     */
    Delivery(SendCallback caller, Runnable onNoneLeft, @Nullable Transactions transactions) {
        this.caller = caller;
        this.onNoneLeft = onNoneLeft;
        this.transactions = transactions;
    }

    @Override
    public void done(TopicPartition partition, long offset, @Nullable TidemarkException failure) {
        if (failure != null && transactions != null) {
            transactions.onSendFailed(failure);
        }
        SendCallback told = takeCaller();
        try {
            if (told != null) {
                told.done(partition, offset, failure);
            }
        } finally {
            if (countedIn != null && countedIn.remove()) {
                onNoneLeft.run();
            }
        }
    }

    /** The caller is gone and will be told nothing. False if it was told, or gone, already. */
    boolean abandon() {
        return takeCaller() != null;
    }

    /** To one taker only. */
    private @Nullable SendCallback takeCaller() {
        SendCallback present = caller;
        return present != null && CALLER.compareAndSet(this, present, null) ? present : null;
    }

    void countedIn(Unanswered.Count count) {
        countedIn = count;
    }

    void joined(@Nullable PendingBatch joined) {
        batch = joined;
    }

    @Nullable
    PendingBatch batch() {
        return batch;
    }
}
