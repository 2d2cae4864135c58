package io.tidemark.model;

/** Where the last transaction of a transactional id stands. */
public enum TxnState {
    /** The producer has begun none. */
    EMPTY,
    ONGOING,
    /** The decision is final, and its markers are being written. */
    PREPARE_COMMIT,
    PREPARE_ABORT,
    /** Every partition has committed its marker. */
    COMPLETE_COMMIT,
    COMPLETE_ABORT;

    /** Whether the transaction can hold back a partition's last stable offset. */
    public boolean isOpen() {
        return this == ONGOING || this == PREPARE_COMMIT || this == PREPARE_ABORT;
    }
}
