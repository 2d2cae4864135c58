package io.tidemark.chaos.nemesis;

import java.util.Optional;

/**
 * A fault that is in effect.
 *
 * @param detail what was done, for a person
 * @param heal undoes it; to be run once
 */
public record ActiveFault(String detail, Runnable heal) {
    static Optional<ActiveFault> of(String detail, Runnable heal) {
        return Optional.of(new ActiveFault(detail, heal));
    }

    /** One that leaves nothing to undo. */
    static Optional<ActiveFault> momentary(String detail) {
        return of(detail, () -> {});
    }
}
