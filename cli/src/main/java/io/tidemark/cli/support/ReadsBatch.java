package io.tidemark.cli.support;

/** A command that may have a whole stored batch in memory for a while. */
public interface ReadsBatch {
    /** @param listener run on the command's thread once it needs little memory; never if it keeps a large record to its end */
    void onBatchDropped(Runnable listener);
}
