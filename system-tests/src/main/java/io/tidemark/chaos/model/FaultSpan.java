package io.tidemark.chaos.model;

import java.util.List;

/**
 * A fault that really struck: one line of {@code faults.jsonl}. Times are on the clock of the history.
 *
 * @param nemesis its name, as {@code tidemark-chaos list} shows it
 * @param hosts whom it struck
 * @param detail what was done, for a person
 * @param beganNanos when it took effect
 * @param healedNanos when it was undone
 */
public record FaultSpan(String nemesis, List<Host> hosts, String detail, long beganNanos, long healedNanos) {
    /** Copies the list. */
    public FaultSpan {
        hosts = List.copyOf(hosts);
    }
}
