package io.tidemark.client.typed;

import io.tidemark.model.TopicPartition;
import io.tidemark.record.Header;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A committed record with its key and value deserialized.
 *
 * @param key null if the record has none
 * @param value null for a tombstone
 */
public record TypedRecord<K, V>(
        TopicPartition partition,
        long offset,
        long timestampMs,
        @Nullable K key,
        @Nullable V value,
        List<Header> headers) {
    public String topic() {
        return partition.topic();
    }
}
