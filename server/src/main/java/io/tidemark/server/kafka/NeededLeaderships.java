package io.tidemark.server.kafka;

import io.tidemark.kafka.wire.messages.DeleteRecordsMessages;
import io.tidemark.kafka.wire.messages.DescribeProducersMessages;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages;
import io.tidemark.kafka.wire.messages.OffsetForLeaderEpochMessages;
import io.tidemark.kafka.wire.messages.ProduceMessages;
import io.tidemark.kafka.wire.messages.ShareFetchMessages;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicNames;
import io.tidemark.server.metadata.PendingPush;

/** Says whether a request needs a leadership that this broker is still taking over. Each {@link Route} has one. Pure. */
@FunctionalInterface
public interface NeededLeaderships<Q> {
    boolean anyIn(PendingPush push, Q request);

    /** The request never waits for a takeover. */
    static <Q> NeededLeaderships<Q> none() {
        return (push, request) -> false;
    }

    /** A request to the group coordinator counts as needing each partition of its topic: their logs rarely have to be created. */
    static <Q> NeededLeaderships<Q> ofGroups() {
        return (push, request) -> push.takesOver(TopicNames.OFFSETS);
    }

    /** As {@link #ofGroups}, for the transaction coordinator. */
    static <Q> NeededLeaderships<Q> ofTransactions() {
        return (push, request) -> push.takesOver(TopicNames.TRANSACTIONS);
    }

    static NeededLeaderships<ProduceMessages.Request> ofProduce() {
        return (push, request) -> request.topicData().stream()
                .anyMatch(topic -> topic.partitionData().stream()
                        .anyMatch(each -> push.takesOver(topic.name(), each.index())
                                || push.takesOver(TopicId.of(topic.topicId()), each.index())));
    }

    static NeededLeaderships<FetchMessages.Request> ofFetch() {
        return (push, request) -> request.topics().stream()
                .anyMatch(topic -> topic.partitions().stream()
                        .anyMatch(each -> push.takesOver(topic.topic(), each.partition())
                                || push.takesOver(TopicId.of(topic.topicId()), each.partition())));
    }

    static NeededLeaderships<ShareFetchMessages.Request> ofShareFetch() {
        return (push, request) -> request.topics().stream()
                .anyMatch(topic -> topic.partitions().stream()
                        .anyMatch(each -> push.takesOver(TopicId.of(topic.topicId()), each.partitionIndex())));
    }

    static NeededLeaderships<ListOffsetsMessages.Request> ofListOffsets() {
        return (push, request) -> request.topics().stream()
                .anyMatch(topic -> topic.partitions().stream()
                        .anyMatch(each -> push.takesOver(topic.name(), each.partitionIndex())));
    }

    static NeededLeaderships<OffsetForLeaderEpochMessages.Request> ofOffsetForLeaderEpoch() {
        return (push, request) -> request.topics().stream()
                .anyMatch(topic ->
                        topic.partitions().stream().anyMatch(each -> push.takesOver(topic.topic(), each.partition())));
    }

    static NeededLeaderships<DeleteRecordsMessages.Request> ofDeleteRecords() {
        return (push, request) -> request.topics().stream().anyMatch(topic -> push.takesOver(topic.name()));
    }

    static NeededLeaderships<DescribeProducersMessages.Request> ofDescribeProducers() {
        return (push, request) -> request.topics().stream().anyMatch(topic -> push.takesOver(topic.name()));
    }
}
