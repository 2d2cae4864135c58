package io.tidemark.groups.shell;

import io.tidemark.groups.Now;
import java.nio.ByteBuffer;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds a shard from the records of its log. One thread at a time. Damage makes its methods throw IllegalArgumentException. */
public interface Replay<D> {
    /** Returns false for a key that only a later release knows. A null value deletes its key. */
    boolean apply(ByteBuffer key, @Nullable ByteBuffer value);

    /** The last value of each key so far. */
    Map<?, ?> values();

    /** The estimated heap of those. */
    long heapBytes();

    D finish(Now now);
}
