package io.tidemark.bench.probe;

import java.util.function.Consumer;

/** A consumer that gets every record that is written after it was opened. Used by one thread. */
interface Subscriber extends AutoCloseable {
    /** Passes the values of the next records to {@code handler}; waits briefly if there are none. */
    void poll(Consumer<byte[]> handler);

    @Override
    void close();
}
