package io.tidemark.server.kafka;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.messages.AddOffsetsToTxnMessages;
import io.tidemark.kafka.wire.messages.AddPartitionsToTxnMessages;
import io.tidemark.kafka.wire.messages.ConsumerGroupDescribeMessages;
import io.tidemark.kafka.wire.messages.ConsumerGroupHeartbeatMessages;
import io.tidemark.kafka.wire.messages.DeleteGroupsMessages;
import io.tidemark.kafka.wire.messages.DeleteRecordsMessages;
import io.tidemark.kafka.wire.messages.DescribeGroupsMessages;
import io.tidemark.kafka.wire.messages.DescribeProducersMessages;
import io.tidemark.kafka.wire.messages.DescribeTransactionsMessages;
import io.tidemark.kafka.wire.messages.EndTxnMessages;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.HeartbeatMessages;
import io.tidemark.kafka.wire.messages.InitProducerIdMessages;
import io.tidemark.kafka.wire.messages.JoinGroupMessages;
import io.tidemark.kafka.wire.messages.LeaveGroupMessages;
import io.tidemark.kafka.wire.messages.ListGroupsMessages;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages;
import io.tidemark.kafka.wire.messages.ListTransactionsMessages;
import io.tidemark.kafka.wire.messages.OffsetCommitMessages;
import io.tidemark.kafka.wire.messages.OffsetDeleteMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.kafka.wire.messages.OffsetForLeaderEpochMessages;
import io.tidemark.kafka.wire.messages.ProduceMessages;
import io.tidemark.kafka.wire.messages.SyncGroupMessages;
import io.tidemark.kafka.wire.messages.TxnOffsetCommitMessages;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicNames;
import io.tidemark.server.metadata.PendingPush;
import java.util.Set;

/** Says which requests need a leadership that this broker is still taking over. Pure. */
final class NeededLeaderships {
    private static final Set<Api<?, ?>> OF_GROUPS = Set.of(
            JoinGroupMessages.API,
            SyncGroupMessages.API,
            HeartbeatMessages.API,
            LeaveGroupMessages.API,
            DescribeGroupsMessages.API,
            ListGroupsMessages.API,
            DeleteGroupsMessages.API,
            OffsetCommitMessages.API,
            TxnOffsetCommitMessages.API,
            OffsetFetchMessages.API,
            OffsetDeleteMessages.API,
            ConsumerGroupHeartbeatMessages.API,
            ConsumerGroupDescribeMessages.API);
    private static final Set<Api<?, ?>> OF_TRANSACTIONS = Set.of(
            InitProducerIdMessages.API,
            AddPartitionsToTxnMessages.API,
            AddOffsetsToTxnMessages.API,
            EndTxnMessages.API,
            DescribeTransactionsMessages.API,
            ListTransactionsMessages.API);

    private NeededLeaderships() {}

    /** A request to a coordinator counts as needing each partition of its topic: their logs rarely have to be created. */
    static boolean anyIn(PendingPush push, Api<?, ?> api, Object request) {
        if (request instanceof ProduceMessages.Request produce) {
            return produce.topicData().stream()
                    .anyMatch(topic -> topic.partitionData().stream()
                            .anyMatch(each -> push.takesOver(topic.name(), each.index())
                                    || push.takesOver(TopicId.of(topic.topicId()), each.index())));
        } else if (request instanceof FetchMessages.Request fetch) {
            return fetch.topics().stream()
                    .anyMatch(topic -> topic.partitions().stream()
                            .anyMatch(each -> push.takesOver(topic.topic(), each.partition())
                                    || push.takesOver(TopicId.of(topic.topicId()), each.partition())));
        } else if (request instanceof ListOffsetsMessages.Request list) {
            return list.topics().stream()
                    .anyMatch(topic -> topic.partitions().stream()
                            .anyMatch(each -> push.takesOver(topic.name(), each.partitionIndex())));
        } else if (request instanceof OffsetForLeaderEpochMessages.Request ends) {
            return ends.topics().stream()
                    .anyMatch(topic -> topic.partitions().stream()
                            .anyMatch(each -> push.takesOver(topic.topic(), each.partition())));
        } else if (request instanceof DeleteRecordsMessages.Request deletion) {
            return deletion.topics().stream().anyMatch(topic -> push.takesOver(topic.name()));
        } else if (request instanceof DescribeProducersMessages.Request describe) {
            return describe.topics().stream().anyMatch(topic -> push.takesOver(topic.name()));
        }
        return (OF_GROUPS.contains(api) && push.takesOver(TopicNames.OFFSETS))
                || (OF_TRANSACTIONS.contains(api) && push.takesOver(TopicNames.TRANSACTIONS));
    }
}
