package io.tidemark.tiering.store;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The bytes of a put. They can be read any number of times, and are the same each time. */
public interface Content {
    long sizeBytes();

    /** Begins a pass over the bytes. */
    Chunks open();

    /** One pass; for one thread at a time. */
    interface Chunks extends AutoCloseable {
        /**
         * The next bytes, valid until the next call; null at the end. May read a log, so the calling thread must never be interrupted: that
         * would close the log's file.
         *
         * @throws IOException if the bytes are gone; the put then fails with {@link StoreException.Kind#CONTENT_GONE}
         */
        @Nullable
        ByteBuffer next() throws IOException;

        @Override
        default void close() {}
    }

    /** The remaining bytes of a buffer, which must not change. */
    static Content of(ByteBuffer bytes) {
        return new Content() {
            @Override
            public long sizeBytes() {
                return bytes.remaining();
            }

            @Override
            public Chunks open() {
                Iterator<ByteBuffer> once = List.of(bytes.duplicate()).iterator();
                return () -> once.hasNext() ? once.next() : null;
            }
        };
    }
}
