package io.tidemark.client.typed;

import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.record.LogRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Deserializes the key and the value of a record. */
record RecordDecoder<K, V>(Deserializer<K> keys, Deserializer<V> values) {
    TypedRecord<K, V> decode(ConsumerRecord raw) {
        LogRecord record = raw.record();
        return new TypedRecord<>(
                raw.partition(),
                record.offset(),
                record.timestampMs(),
                decode(keys, record.key(), raw, "key"),
                decode(values, record.value(), raw, "value"),
                record.headers());
    }

    private static <T> @Nullable T decode(
            Deserializer<T> deserializer, @Nullable ByteBuffer buffer, ConsumerRecord raw, String part) {
        if (buffer == null) {
            return null;
        }
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        try {
            return deserializer.deserialize(bytes);
        } catch (IOException | RuntimeException e) {
            throw new DeserializationException(raw, part, e);
        }
    }
}
