package io.tidemark.model;

import java.util.Optional;

/**
 * A key of which a broker's file says something else now than when the broker started.
 *
 * @param running what the file said then; empty if it did not have the key
 * @param pending what it says now; empty if it does not have the key
 */
public record PendingSetting(String key, Optional<String> running, Optional<String> pending) {
    /** What was done to the key in the file. */
    public enum Change {
        ADDED,
        CHANGED,
        REMOVED
    }

    public PendingSetting {
        if (running.equals(pending)) {
            throw new IllegalArgumentException("no change of " + key);
        }
    }

    /** What was done to this one. */
    public Change change() {
        if (running.isEmpty()) {
            return Change.ADDED;
        }
        return pending.isEmpty() ? Change.REMOVED : Change.CHANGED;
    }
}
