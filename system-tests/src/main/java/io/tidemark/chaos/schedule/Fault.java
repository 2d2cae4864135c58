package io.tidemark.chaos.schedule;

import io.tidemark.chaos.nemesis.Nemesis;
import io.tidemark.chaos.nemesis.Target;
import java.util.Objects;

/**
 * One planned fault.
 *
 * @param fromMs when it strikes, from the beginning of its round
 * @param untilMs when it is healed, likewise
 */
public record Fault(Nemesis nemesis, Target target, long fromMs, long untilMs) {
    /** Throws {@link IllegalArgumentException} unless it is healed after it strikes. */
    public Fault {
        Objects.requireNonNull(nemesis, "unknown nemesis");
        Objects.requireNonNull(target, "unknown target");
        if (fromMs < 0 || untilMs <= fromMs) {
            throw new IllegalArgumentException(nemesis + " cannot last from " + fromMs + " to " + untilMs + " ms");
        }
    }
}
