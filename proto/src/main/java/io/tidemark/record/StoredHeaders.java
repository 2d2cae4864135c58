package io.tidemark.record;

import java.nio.ByteBuffer;
import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The headers of a record in which a key may not be UTF-8. {@link Header#key} has U+FFFD for such bytes, so this list keeps them for a
 * batch that is written again. A copy of the list loses them. Unmodifiable.
 */
final class StoredHeaders extends AbstractList<Header> {
    private final List<Header> headers;
    private final Map<Integer, ByteBuffer> keys;

    /** @param keys by index, the bytes of those keys that have U+FFFD */
    StoredHeaders(List<Header> headers, Map<Integer, ByteBuffer> keys) {
        this.headers = headers;
        this.keys = keys;
    }

    /** Null if the header's key is to be written as UTF-8. */
    static @Nullable ByteBuffer keyOf(List<Header> headers, int index) {
        return headers instanceof StoredHeaders stored ? stored.keys.get(index) : null;
    }

    @Override
    public Header get(int index) {
        return headers.get(index);
    }

    @Override
    public int size() {
        return headers.size();
    }
}
