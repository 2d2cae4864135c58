package io.tidemark.core.log.internal;

/**
 * How much of what a tiered log lacks was deleted, as opposed to evicted.
 *
 * @param generation of the tier in which the replica last had a role; 0 if it had none, and -1 if that is not known
 * @param offset the records below it were deleted, or left the log before that generation
 */
public record DeletedBound(int generation, long offset) {
    /** Of a log that has stored none. */
    public static final DeletedBound UNKNOWN = new DeletedBound(-1, 0);

    /** After a log with that start has taken a role in a generation, which is 0 without a tier. */
    public DeletedBound entering(int next, long startOffset) {
        if (next == generation || (next == 0 && generation > 0)) {
            return atMost(startOffset);
        }
        return new DeletedBound(next, generation >= 0 && next > generation ? startOffset : 0);
    }

    public DeletedBound atLeast(long least) {
        return least > offset ? new DeletedBound(generation, least) : this;
    }

    public DeletedBound atMost(long most) {
        return most < offset ? new DeletedBound(generation, most) : this;
    }
}
