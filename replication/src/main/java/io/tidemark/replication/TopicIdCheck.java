package io.tidemark.replication;

import io.tidemark.model.TopicId;
import io.tidemark.replication.partition.Partition;
import org.jspecify.annotations.Nullable;

/** Keeps a client's request away from another topic of the same name. */
public final class TopicIdCheck {
    /** The message of INCONSISTENT_TOPIC_ID. It does not say which side is out of date, because ids have no order. */
    public static final String MISMATCH = "the topic was deleted and created again: this broker has another topic id";

    private TopicIdCheck() {}

    /** @param requested null if the request goes by name alone */
    public static boolean fails(@Nullable TopicId requested, Partition replica) {
        return requested != null && !requested.equals(replica.topicId());
    }
}
