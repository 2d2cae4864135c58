package io.tidemark.mapping;

import java.nio.ByteBuffer;
import java.util.List;

/**
 * A message from {@link BatchesMarshaller}, with its batches beside it. The batches are in memory that is reused after {@link #close}:
 * whoever needs them for longer copies them. The message itself stays valid.
 */
public final class Received<T> implements AutoCloseable {
    private final T message;
    private final List<ByteBuffer> batches;
    private final Runnable release;
    private boolean closed;

    Received(T message, List<ByteBuffer> batches, Runnable release) {
        this.message = message;
        this.batches = batches;
        this.release = release;
    }

    /** Without the batches: its getters for them are not to be used. */
    public T message() {
        return message;
    }

    /** The batches of the message's partition with this index: contiguous, writable, and empty if it has none. */
    public ByteBuffer batches(int index) {
        if (closed) {
            throw new IllegalStateException("the batches of a message were requested after its memory was released");
        }
        return batches.get(index);
    }

    /** Of all partitions. */
    public long batchesBytes() {
        long sum = 0;
        for (ByteBuffer each : batches) {
            sum += each.capacity();
        }
        return sum;
    }

    @Override
    public void close() {
        if (!closed) {
            closed = true;
            release.run();
        }
    }
}
