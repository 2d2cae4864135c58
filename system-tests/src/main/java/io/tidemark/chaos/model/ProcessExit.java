package io.tidemark.chaos.model;

/**
 * The end of a process: one line of {@code exits.jsonl}.
 *
 * @param timeNanos when it was noticed, on the clock of the history
 * @param status the exit status; 128 + n after signal n
 * @param requested whether the harness had killed or stopped it
 */
public record ProcessExit(Host host, long timeNanos, int status, boolean requested) {}
