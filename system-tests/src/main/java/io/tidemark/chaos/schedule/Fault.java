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
    /** Throws {@link IllegalArgumentException} unless it strikes somebody and is healed afterwards. */
    public Fault {
        Objects.requireNonNull(nemesis, "unknown nemesis");
        Objects.requireNonNull(target, "unknown target");
        if (target == Target.NOBODY && !RandomMix.targets(nemesis).contains(target)) {
            throw new IllegalArgumentException(nemesis + " needs a target");
        }
        if (fromMs < 0 || untilMs <= fromMs) {
            throw new IllegalArgumentException(nemesis + " cannot last from " + fromMs + " to " + untilMs + " ms");
        }
    }
}
