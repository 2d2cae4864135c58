package io.tidemark.core.buffer.internal;

import java.util.function.IntConsumer;

/** Times the transfers from one log directory. Thread-safe. */
public interface TransferTimer {
    /** Monotonic. */
    long nowNs();

    /** Begins a transfer. The same thread must give the result the number of bytes, also after a failure. */
    IntConsumer start();
}
