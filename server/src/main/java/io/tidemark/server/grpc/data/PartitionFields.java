package io.tidemark.server.grpc.data;

import io.tidemark.model.Isolation;
import io.tidemark.server.api.PartError;
import io.tidemark.server.api.mapping.TopicIdField;
import org.jspecify.annotations.Nullable;

/** The fields by which a part of a request names its partition, and the isolation that applies to it. */
final class PartitionFields {
    private PartitionFields() {}

    /** Null if the fields can be turned into values. */
    static @Nullable PartError malformed(String topic, int partition, String topicId) {
        if (topic.isEmpty() || partition < 0) {
            return PartError.invalid("a topic's name and a partition from 0 are needed");
        }
        return TopicIdField.isValid(topicId) ? null : PartError.invalid(TopicIdField.MALFORMED);
    }

    /** The same for a read. An isolation of a later version is refused: a weaker one in its place would return records that it excludes. */
    static @Nullable PartError malformed(
            String topic, int partition, String topicId, io.tidemark.wire.v1.Isolation isolation) {
        return isolation == io.tidemark.wire.v1.Isolation.UNRECOGNIZED
                ? PartError.invalid("isolation must be READ_UNCOMMITTED or READ_COMMITTED")
                : malformed(topic, partition, topicId);
    }

    static Isolation isolation(io.tidemark.wire.v1.Isolation wire) {
        return wire == io.tidemark.wire.v1.Isolation.ISOLATION_READ_COMMITTED
                ? Isolation.READ_COMMITTED
                : Isolation.READ_UNCOMMITTED;
    }
}
