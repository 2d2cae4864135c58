package io.tidemark.replication.fetch;

/** How a leader's throttle lets one follower have one partition. */
enum ThrottleAllowance {
    /** It is not throttled. */
    FREE,
    /** There are tokens: what it gets is counted. */
    COUNTED,
    /** There are none, or it wants no records: it gets no data now. Errors, high watermark and log start are told as ever. */
    HELD
}
