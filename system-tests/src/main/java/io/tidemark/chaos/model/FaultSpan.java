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
 * @param harm which errors of those hosts it explains
 */
public record FaultSpan(String nemesis, List<Host> hosts, String detail, long beganNanos, long healedNanos, Harm harm) {
    /** Copies the list. */
    public FaultSpan {
        hosts = List.copyOf(hosts);
    }

    /** What a fault does to storage. No other fault gives a broker a reason to log an error or to exit. */
    public enum Harm {
        NONE,
        /** File operations fail: the broker may log that and halt with status 3. */
        FAILING_DISK,
        /** Files were altered: the broker may log that and cut its log, whenever it finds out. */
        DAMAGED_FILES
    }
}
