package io.tidemark.client.queue.internal;

import io.tidemark.client.net.internal.QueueWire;
import io.tidemark.client.net.internal.QueueWire.AckType;
import io.tidemark.client.net.internal.QueueWire.Partition;
import io.tidemark.model.ErrorCode;
import java.util.function.Consumer;

/** A member's hold on one record, with which it acknowledges that delivery. It keeps none of the record's bytes. {@link Holds} changes it. */
public final class Hold {
    final Partition partition;
    final long offset;

    /** Tells the record from another that a truncation puts at its offset; negative if its batch was not read. */
    int batchEpoch = -1;

    /** The number of the response that brought it. */
    final long response;

    /** When it was acquired, and later when it was acknowledged. */
    long sinceNs;

    /** RENEW until it is acknowledged. */
    AckType type = AckType.RENEW;

    int delayMs = QueueWire.QUEUE_DELAY;
    Consumer<ErrorCode> callback = error -> {};

    /** The number of the first attempt that had its acknowledgement; 0 before. */
    long firstAttempt;

    /** It came alone and not for the first time. Only the leader knows the delivery limit. */
    boolean mayBeLastAttempt;

    boolean isRenewable = true;

    /** It was refused together with others, which may have been the cause. */
    boolean isSuspect;

    boolean isOver;

    Hold(Partition partition, long offset, long response, long nowNs) {
        this.partition = partition;
        this.offset = offset;
        this.response = response;
        this.sinceNs = nowNs;
    }
}
