package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import java.util.List;

/** The APIs that have a codec. */
public final class Apis {
    public static final List<Api<?, ?>> ALL = List.of(
            ApiVersionsMessages.API,
            MetadataMessages.API,
            DescribeTopicPartitionsMessages.API,
            ProduceMessages.API,
            FetchMessages.API,
            ListOffsetsMessages.API,
            OffsetForLeaderEpochMessages.API,
            InitProducerIdMessages.API,
            DescribeClusterMessages.API,
            FindCoordinatorMessages.API,
            CreateTopicsMessages.API,
            DeleteTopicsMessages.API,
            CreatePartitionsMessages.API,
            DeleteRecordsMessages.API,
            DescribeConfigsMessages.API,
            AlterConfigsMessages.API,
            IncrementalAlterConfigsMessages.API,
            ListConfigResourcesMessages.API,
            DescribeLogDirsMessages.API,
            ElectLeadersMessages.API,
            AlterPartitionReassignmentsMessages.API,
            ListPartitionReassignmentsMessages.API,
            DescribeAclsMessages.API,
            CreateAclsMessages.API,
            DeleteAclsMessages.API,
            SaslHandshakeMessages.API,
            SaslAuthenticateMessages.API,
            DescribeClientQuotasMessages.API,
            AlterClientQuotasMessages.API,
            DescribeUserScramCredentialsMessages.API,
            AlterUserScramCredentialsMessages.API,
            OffsetCommitMessages.API,
            OffsetFetchMessages.API,
            JoinGroupMessages.API,
            SyncGroupMessages.API,
            HeartbeatMessages.API,
            LeaveGroupMessages.API,
            DescribeGroupsMessages.API,
            ListGroupsMessages.API,
            DeleteGroupsMessages.API,
            OffsetDeleteMessages.API,
            ConsumerGroupHeartbeatMessages.API,
            ConsumerGroupDescribeMessages.API,
            AddPartitionsToTxnMessages.API,
            AddOffsetsToTxnMessages.API,
            EndTxnMessages.API,
            TxnOffsetCommitMessages.API,
            WriteTxnMarkersMessages.API,
            DescribeProducersMessages.API,
            DescribeTransactionsMessages.API,
            ListTransactionsMessages.API);

    private Apis() {}
}
