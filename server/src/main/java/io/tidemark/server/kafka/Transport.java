package io.tidemark.server.kafka;

import java.nio.ByteBuffer;
import java.util.List;

/** The socket, as a {@link KafkaConnection} sees it. Confined to the connection's loop. */
interface Transport {
    /** The client's address, for the log. */
    String client();

    /** The client's IP address. Thread-safe. */
    String host();

    /** A view of the bytes that are received and not consumed; valid until {@link #reserve} or {@link #consume}. */
    ByteBuffer received();

    /** Makes room for a frame of this size, which begins at the start of {@link #received}. */
    void reserve(int frameBytes);

    void consume(int bytes);

    /** The memory that holds {@link #received}, or is reserved for it. */
    int heldBytes();

    void setReading(boolean reading);

    /** Queues the bytes, and reports to {@link KafkaConnection#onSent} as the socket takes them. */
    void write(List<ByteBuffer> frame);

    void close();
}
