package io.tidemark.groups.share;

/**
 * What a member says of the records from {@code first} to {@code last} inclusive.
 *
 * @param delayMs of a RELEASE; {@link #QUEUE_DELAY} leaves it to the queue's settings
 * @param batchEpoch the leader epoch of the batches that the member got; negative if it does not say
 */
public record Acknowledgement(long first, long last, Type type, int delayMs, int batchEpoch) {
    public static final int QUEUE_DELAY = -1;
    public static final int ANY_EPOCH = -1;

    public Acknowledgement(long first, long last, Type type, int delayMs) {
        this(first, last, type, delayMs, ANY_EPOCH);
    }

    public Acknowledgement(long first, long last, Type type) {
        this(first, last, type, QUEUE_DELAY);
    }

    /** All but RETURN are Kafka's. */
    public enum Type {
        /** The batch has no record at these offsets. */
        GAP,
        ACCEPT,
        RELEASE,
        REJECT,
        RENEW,
        /** The application never saw the records, so the delivery does not count. */
        RETURN
    }
}
