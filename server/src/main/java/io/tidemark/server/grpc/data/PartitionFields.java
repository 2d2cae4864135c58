package io.tidemark.server.grpc.data;

import io.tidemark.server.api.PartError;
import io.tidemark.server.api.mapping.TopicIdField;
import org.jspecify.annotations.Nullable;

/** The fields by which a part of a request names its partition. */
final class PartitionFields {
    private PartitionFields() {}

    /** Null if the fields can be turned into values. */
    static @Nullable PartError malformed(String topic, int partition, String topicId) {
        if (topic.isEmpty() || partition < 0) {
            return PartError.invalid("a topic's name and a partition from 0 are needed");
        }
        return TopicIdField.isValid(topicId) ? null : PartError.invalid(TopicIdField.MALFORMED);
    }
}
