package io.tidemark.client.typed;

import java.io.IOException;

/** Turns a key or value into bytes, on the threads that send. It is never given null, and must not return null. */
@FunctionalInterface
public interface Serializer<T> {
    byte[] serialize(T value) throws IOException;
}
