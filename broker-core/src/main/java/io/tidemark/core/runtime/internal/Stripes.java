package io.tidemark.core.runtime.internal;

/** Spreads threads over the parts of a structure that has a lock for each part. */
public final class Stripes {
    private static final int MAX_OF_OVERWRITES = 16;

    private Stripes() {}

    /** The stripes of a file that is overwritten in place. They are few, because each has a pipe and a mapping. */
    public static int ofOverwrites(int processors) {
        return Math.min(MAX_OF_OVERWRITES, ThreadCounts.of(processors).stripes());
    }

    /** The same for each call of a thread. The threads of a pool start together, so their ids are consecutive and they spread evenly. */
    public static int ofThisThread(int stripes) {
        return (int) (Thread.currentThread().threadId() % stripes);
    }
}
