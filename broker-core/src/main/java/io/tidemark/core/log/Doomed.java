package io.tidemark.core.log;

/** Files whose space {@link PacedDeleter} frees. For one thread at a time. */
interface Doomed {
    long leftBytes();

    boolean isGone();

    /** Whether a read that began before the deletion has the batches open. No new one can begin. */
    boolean isBeingRead();

    /**
     * Truncates by {@code stepBytes}, or by more where sockets may hold the file's pages. Unlinks instead if no more is left, or if
     * the file must not be truncated.
     *
     * @return bytes by which {@link #leftBytes()} fell
     */
    long free(long stepBytes);
}
