package io.tidemark.client.typed;

/** A serializer and the matching deserializer. */
public interface Serde<T> extends Serializer<T>, Deserializer<T> {}
