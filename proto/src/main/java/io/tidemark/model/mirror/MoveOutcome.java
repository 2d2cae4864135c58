package io.tidemark.model.mirror;

/**
 * The end of an operator's move of a group from a link's source.
 *
 * @param offsets how many of the source's offsets the group has moved with
 * @param message why it is refused; else what the operator should know, or empty
 */
public record MoveOutcome(Kind kind, int offsets, String message) {
    /** In a dry run, what would happen. */
    public enum Kind {
        MOVED,
        /** Before this request. */
        HAD_MOVED,
        REFUSED
    }

    public static MoveOutcome refused(String reason) {
        return new MoveOutcome(Kind.REFUSED, 0, reason);
    }
}
