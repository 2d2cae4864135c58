package io.tidemark.model;

/** Which records of transactions a consumer reads. */
public enum Isolation {
    /** All records below the high watermark, also those of open and aborted transactions. */
    READ_UNCOMMITTED,
    /** The records below the last stable offset, without those of aborted transactions. */
    READ_COMMITTED
}
