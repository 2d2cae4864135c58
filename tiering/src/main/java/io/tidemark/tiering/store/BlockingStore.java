package io.tidemark.tiering.store;

import java.nio.ByteBuffer;
import java.util.List;

/** The calls of an {@link ObjectStore}, which wait for their result and throw {@link StoreException}. Thread-safe. Keys are valid. */
interface BlockingStore {
    void put(Call call, String key, Content content);

    ByteBuffer get(Call call, String key, int maxBytes);

    /** Writes to the buffers only inside {@link Call#fill}, and may move their positions. */
    void get(Call call, String key, long position, List<ByteBuffer> into);

    List<String> list(Call call, String prefix, String after, int limit);

    void delete(Call call, String key);

    default void close() {}
}
