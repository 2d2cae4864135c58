package io.tidemark.server.kafka.common;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ClusterMetadata;
import io.tidemark.server.api.MetadataApi;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The topics of one request, which names them or, from some version on, gives their ids. Immutable. */
public final class RequestedTopics {
    /** Of a version with names. */
    public static final RequestedTopics BY_NAME = new RequestedTopics(null);

    private final @Nullable Map<UUID, Topic> byId;

    /**
     * @param name empty if the id is unknown, or its topic is hidden from the caller
     * @param id null if the request names the topic
     * @param error why the id has no name, or NONE
     */
    public record Topic(String name, @Nullable TopicId id, KafkaError error) {
        /** Empty if no partition of this topic can have the index. */
        public Optional<TopicPartition> partition(int index) {
            return name.isEmpty() || index < 0 ? Optional.empty() : Optional.of(new TopicPartition(name, index));
        }
    }

    private RequestedTopics(@Nullable Map<UUID, Topic> byId) {
        this.byId = byId;
    }

    /** Resolves all ids in one state of the cluster, so no two have the same name. */
    public static RequestedTopics byId(MetadataApi metadata, Caller caller, Stream<UUID> ids) {
        return byId(metadata, caller, ids.toList(), Function.identity());
    }

    /** The same without a stream, whose setup costs more than a produce's few look-ups. */
    public static <E> RequestedTopics byId(
            MetadataApi metadata, Caller caller, List<E> entries, Function<E, UUID> idOf) {
        Function<TopicId, ClusterMetadata.Topic> topics = metadata.topicsById(caller);
        Map<UUID, Topic> byId = new HashMap<>(2);
        for (E entry : entries) {
            UUID id = idOf.apply(entry);
            if (!byId.containsKey(id)) {
                ClusterMetadata.Topic found = topics.apply(TopicId.of(id));
                byId.put(id, new Topic(found.name(), found.id(), error(found.error())));
            }
        }
        return new RequestedTopics(byId);
    }

    /** The topic of an entry of the request. */
    public Topic get(String name, UUID id) {
        return byId == null ? new Topic(name, null, KafkaError.NONE) : Objects.requireNonNull(byId.get(id));
    }

    private static KafkaError error(ErrorCode error) {
        if (error == ErrorCode.NONE) {
            return KafkaError.NONE;
        }
        return error.isDenial() ? KafkaError.TOPIC_AUTHORIZATION_FAILED : KafkaError.UNKNOWN_TOPIC_ID;
    }
}
