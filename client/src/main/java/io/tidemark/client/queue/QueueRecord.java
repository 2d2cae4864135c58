package io.tidemark.client.queue;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.queue.internal.HeldRecord;
import io.tidemark.client.typed.Deserializer;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.LogRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * One delivery of a record, which is acknowledged once with its {@link QueueConsumer}. Key and value are deserialized by each call that asks
 * for them, so an unreadable record fails where the worker handles it, and not the whole poll.
 */
public final class QueueRecord<K, V> {
    final QueueConsumer<K, V> consumer;
    final HeldRecord held;
    final AtomicBoolean isAcknowledged = new AtomicBoolean();

    QueueRecord(QueueConsumer<K, V> consumer, HeldRecord held) {
        this.consumer = consumer;
        this.held = held;
    }

    public TopicPartition partition() {
        return held.partition();
    }

    public long offset() {
        return raw().offset();
    }

    /** 1 for the first delivery. */
    public int deliveryCount() {
        return held.deliveries();
    }

    /** Null if the record has none. Throws {@link TidemarkException} with INVALID_RECORD if the deserializer fails. */
    public @Nullable K key() {
        return decode(consumer.keys, raw().key(), "key");
    }

    /** Null for a tombstone. Throws as {@link #key} does. */
    public @Nullable V value() {
        return decode(consumer.values, raw().value(), "value");
    }

    /** The record as it is stored, with its timestamp and headers. */
    public LogRecord raw() {
        return held.record();
    }

    private <T> @Nullable T decode(Deserializer<T> deserializer, @Nullable ByteBuffer buffer, String part) {
        if (buffer == null) {
            return null;
        }
        byte[] bytes = new byte[buffer.remaining()];
        buffer.get(buffer.position(), bytes);
        try {
            return deserializer.deserialize(bytes);
        } catch (IOException | RuntimeException e) {
            var failure =
                    new TidemarkException(ErrorCode.INVALID_RECORD, "cannot deserialize the " + part + " at " + this);
            failure.initCause(e);
            throw failure;
        }
    }

    @Override
    public String toString() {
        return "offset " + offset() + " of " + partition();
    }
}
