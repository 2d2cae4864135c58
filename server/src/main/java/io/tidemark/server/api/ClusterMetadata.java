package io.tidemark.server.api;

import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicState;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The part of the cluster's state that one caller asked for and may see.
 *
 * @param brokerId of the broker that responds
 * @param controllerId -1 until the first update from a controller
 * @param brokers the live ones
 * @param drained the ids of drained brokers
 * @param format the cluster's storage format
 * @param kafkaListener the caller's
 * @param isFenced whether a live broker is unresponsive and leads nothing; never the one that responds
 */
public record ClusterMetadata(
        String clusterId,
        int brokerId,
        int controllerId,
        int controllerEpoch,
        SortedMap<Integer, BrokerRegistration> brokers,
        Set<Integer> drained,
        List<Topic> topics,
        int format,
        KafkaListenerId kafkaListener,
        IntPredicate isFenced) {
    /** Where the caller reaches that broker with Kafka's protocol; empty if it is not live, or lacks the caller's listener. */
    public Optional<Endpoint> kafkaAddress(int id) {
        return Optional.ofNullable(brokers.get(id)).flatMap(kafkaListener::addressOf);
    }

    /** Whether that broker is live and serves Kafka's clients, but not at the caller's listener. */
    public boolean lacksListener(int id) {
        BrokerRegistration broker = brokers.get(id);
        return broker != null && broker.kafka().isPresent() && kafkaAddress(id).isEmpty();
    }

    /**
     * One topic's state, or the reason why it is missing.
     *
     * @param name empty if a request by id failed
     * @param id null if a request by name failed
     * @param state null unless the error is NONE
     */
    public record Topic(
            String name,
            @Nullable TopicId id,
            ErrorCode error,
            @Nullable TopicState state) {
        static Topic of(TopicState state) {
            return new Topic(state.name(), state.id(), ErrorCode.NONE, state);
        }
    }
}
