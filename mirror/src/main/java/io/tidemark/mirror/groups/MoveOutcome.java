package io.tidemark.mirror.groups;

import java.util.Optional;

/**
 * The end of an operator's move of a group.
 *
 * @param offsets how many of the source's offsets the group has moved with
 * @param message why it is refused; else what the operator should know, or empty. It may have a source's text
 */
public record MoveOutcome(Kind kind, int offsets, String message) {
    /** In a dry run, what would happen. */
    public enum Kind {
        MOVED,
        HAD_MOVED,
        REFUSED
    }

    static MoveOutcome refused(String reason) {
        return new MoveOutcome(Kind.REFUSED, 0, reason);
    }

    static MoveOutcome moved(Optional<CopyPlan> plan, Optional<String> warning) {
        return new MoveOutcome(
                Kind.MOVED, plan.map(each -> each.offsets().size()).orElse(0), warning.orElse(""));
    }
}
