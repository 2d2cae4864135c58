package io.tidemark.client.typed;

import java.io.IOException;

/** Turns bytes, which it may keep, into a key or value. It is never given null. Any exception marks the record as unreadable. */
@FunctionalInterface
public interface Deserializer<T> {
    T deserialize(byte[] bytes) throws IOException;
}
