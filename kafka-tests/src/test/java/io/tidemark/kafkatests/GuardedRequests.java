package io.tidemark.kafkatests;

import java.util.List;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.message.AddOffsetsToTxnRequestData;
import org.apache.kafka.common.message.AddPartitionsToTxnRequestData;
import org.apache.kafka.common.message.AlterClientQuotasRequestData;
import org.apache.kafka.common.message.AlterConfigsRequestData;
import org.apache.kafka.common.message.AlterPartitionReassignmentsRequestData;
import org.apache.kafka.common.message.AlterShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.AlterUserScramCredentialsRequestData;
import org.apache.kafka.common.message.ConsumerGroupDescribeRequestData;
import org.apache.kafka.common.message.ConsumerGroupHeartbeatRequestData;
import org.apache.kafka.common.message.CreateAclsRequestData;
import org.apache.kafka.common.message.CreatePartitionsRequestData;
import org.apache.kafka.common.message.CreateTopicsRequestData;
import org.apache.kafka.common.message.DeleteAclsRequestData;
import org.apache.kafka.common.message.DeleteGroupsRequestData;
import org.apache.kafka.common.message.DeleteRecordsRequestData;
import org.apache.kafka.common.message.DeleteShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DeleteTopicsRequestData;
import org.apache.kafka.common.message.DescribeAclsRequestData;
import org.apache.kafka.common.message.DescribeConfigsRequestData;
import org.apache.kafka.common.message.DescribeGroupsRequestData;
import org.apache.kafka.common.message.DescribeLogDirsRequestData;
import org.apache.kafka.common.message.DescribeProducersRequestData;
import org.apache.kafka.common.message.DescribeShareGroupOffsetsRequestData;
import org.apache.kafka.common.message.DescribeTopicPartitionsRequestData;
import org.apache.kafka.common.message.DescribeTransactionsRequestData;
import org.apache.kafka.common.message.ElectLeadersRequestData;
import org.apache.kafka.common.message.EndTxnRequestData;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FindCoordinatorRequestData;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.IncrementalAlterConfigsRequestData;
import org.apache.kafka.common.message.InitProducerIdRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.ListOffsetsRequestData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetDeleteRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetForLeaderEpochRequestData;
import org.apache.kafka.common.message.ProduceRequestData;
import org.apache.kafka.common.message.ShareAcknowledgeRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareGroupDescribeRequestData;
import org.apache.kafka.common.message.ShareGroupHeartbeatRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.TxnOffsetCommitRequestData;
import org.apache.kafka.common.message.WriteTxnMarkersRequestData;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.SimpleRecord;

/** For each API that needs a right, a valid request about the topic, group or transactional id {@link #TOPIC}, or the cluster. */
final class GuardedRequests {
    static final String TOPIC = "secret";

    private static final byte TOPIC_RESOURCE = 2;

    private GuardedRequests() {}

    static ApiMessage of(ApiKeys api) {
        return switch (api) {
            case PRODUCE -> produce();
            case FETCH ->
                new FetchRequestData()
                        .setTopics(List.of(new FetchRequestData.FetchTopic()
                                .setTopic(TOPIC)
                                .setPartitions(
                                        List.of(new FetchRequestData.FetchPartition().setPartitionMaxBytes(999)))));
            case LIST_OFFSETS ->
                new ListOffsetsRequestData()
                        .setReplicaId(-1)
                        .setTopics(List.of(new ListOffsetsRequestData.ListOffsetsTopic()
                                .setName(TOPIC)
                                .setPartitions(
                                        List.of(new ListOffsetsRequestData.ListOffsetsPartition().setTimestamp(-1)))));
            case OFFSET_FOR_LEADER_EPOCH -> epochs();
            case METADATA ->
                new MetadataRequestData()
                        .setTopics(List.of(new MetadataRequestData.MetadataRequestTopic().setName(TOPIC)));
            case DESCRIBE_TOPIC_PARTITIONS ->
                new DescribeTopicPartitionsRequestData()
                        .setTopics(List.of(new DescribeTopicPartitionsRequestData.TopicRequest().setName(TOPIC)));
            case INIT_PRODUCER_ID -> new InitProducerIdRequestData().setTransactionalId(null);
            default -> group(api);
        };
    }

    private static ApiMessage group(ApiKeys api) {
        List<String> ids = List.of(TOPIC);
        return switch (api) {
            case FIND_COORDINATOR -> new FindCoordinatorRequestData().setCoordinatorKeys(ids);
            case JOIN_GROUP -> new JoinGroupRequestData().setGroupId(TOPIC);
            case SYNC_GROUP -> new SyncGroupRequestData().setGroupId(TOPIC);
            case HEARTBEAT -> new HeartbeatRequestData().setGroupId(TOPIC);
            case LEAVE_GROUP -> new LeaveGroupRequestData().setGroupId(TOPIC);
            case DESCRIBE_GROUPS -> new DescribeGroupsRequestData().setGroups(ids);
            case DELETE_GROUPS -> new DeleteGroupsRequestData().setGroupsNames(ids);
            case OFFSET_DELETE -> new OffsetDeleteRequestData().setGroupId(TOPIC);
            case CONSUMER_GROUP_DESCRIBE -> new ConsumerGroupDescribeRequestData().setGroupIds(ids);
            case CONSUMER_GROUP_HEARTBEAT ->
                new ConsumerGroupHeartbeatRequestData().setGroupId(TOPIC).setMemberId("m");
            case OFFSET_FETCH ->
                new OffsetFetchRequestData()
                        .setGroups(List.of(new OffsetFetchRequestData.OffsetFetchRequestGroup().setGroupId(TOPIC)));
            case OFFSET_COMMIT ->
                new OffsetCommitRequestData()
                        .setGroupId(TOPIC)
                        .setTopics(List.of(new OffsetCommitRequestData.OffsetCommitRequestTopic()
                                .setName(TOPIC)
                                .setPartitions(List.of(new OffsetCommitRequestData.OffsetCommitRequestPartition()))));
            default -> queue(api);
        };
    }

    private static ApiMessage queue(ApiKeys api) {
        return switch (api) {
            case SHARE_GROUP_HEARTBEAT ->
                new ShareGroupHeartbeatRequestData().setGroupId(TOPIC).setMemberId("m");
            case SHARE_GROUP_DESCRIBE -> new ShareGroupDescribeRequestData().setGroupIds(List.of(TOPIC));
            case SHARE_FETCH -> new ShareFetchRequestData().setGroupId(TOPIC).setMemberId("m");
            case SHARE_ACKNOWLEDGE ->
                new ShareAcknowledgeRequestData().setGroupId(TOPIC).setMemberId("m");
            case DESCRIBE_SHARE_GROUP_OFFSETS ->
                new DescribeShareGroupOffsetsRequestData()
                        .setGroups(
                                List.of(new DescribeShareGroupOffsetsRequestData.DescribeShareGroupOffsetsRequestGroup()
                                        .setGroupId(TOPIC)));
            case ALTER_SHARE_GROUP_OFFSETS -> new AlterShareGroupOffsetsRequestData().setGroupId(TOPIC);
            case DELETE_SHARE_GROUP_OFFSETS -> new DeleteShareGroupOffsetsRequestData().setGroupId(TOPIC);
            default -> transaction(api);
        };
    }

    private static ApiMessage transaction(ApiKeys api) {
        List<Integer> first = List.of(0);
        return switch (api) {
            case ADD_PARTITIONS_TO_TXN -> {
                var add = new AddPartitionsToTxnRequestData().setV3AndBelowTransactionalId(TOPIC);
                add.v3AndBelowTopics()
                        .add(new AddPartitionsToTxnRequestData.AddPartitionsToTxnTopic()
                                .setName(TOPIC)
                                .setPartitions(first));
                yield add;
            }
            case ADD_OFFSETS_TO_TXN ->
                new AddOffsetsToTxnRequestData().setTransactionalId(TOPIC).setGroupId(TOPIC);
            case END_TXN -> new EndTxnRequestData().setTransactionalId(TOPIC);
            case TXN_OFFSET_COMMIT ->
                new TxnOffsetCommitRequestData()
                        .setTransactionalId(TOPIC)
                        .setGroupId(TOPIC)
                        .setTopics(List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestTopic()
                                .setName(TOPIC)
                                .setPartitions(
                                        List.of(new TxnOffsetCommitRequestData.TxnOffsetCommitRequestPartition()))));
            case DESCRIBE_TRANSACTIONS -> new DescribeTransactionsRequestData().setTransactionalIds(List.of(TOPIC));
            case DESCRIBE_PRODUCERS -> {
                var describe = new DescribeProducersRequestData();
                describe.topics()
                        .add(new DescribeProducersRequestData.TopicRequest()
                                .setName(TOPIC)
                                .setPartitionIndexes(first));
                yield describe;
            }
            case WRITE_TXN_MARKERS ->
                new WriteTxnMarkersRequestData()
                        .setMarkers(List.of(new WriteTxnMarkersRequestData.WritableTxnMarker()
                                .setTopics(List.of(new WriteTxnMarkersRequestData.WritableTxnMarkerTopic()
                                        .setName(TOPIC)
                                        .setPartitionIndexes(first)))));
            default -> admin(api);
        };
    }

    private static ApiMessage admin(ApiKeys api) {
        return switch (api) {
            case DELETE_TOPICS ->
                new DeleteTopicsRequestData()
                        .setTopics(List.of(new DeleteTopicsRequestData.DeleteTopicState().setName(TOPIC)));
            case DELETE_RECORDS ->
                new DeleteRecordsRequestData()
                        .setTopics(List.of(new DeleteRecordsRequestData.DeleteRecordsTopic()
                                .setName(TOPIC)
                                .setPartitions(List.of(new DeleteRecordsRequestData.DeleteRecordsPartition()))));
            case DESCRIBE_CONFIGS ->
                new DescribeConfigsRequestData()
                        .setResources(List.of(new DescribeConfigsRequestData.DescribeConfigsResource()
                                .setResourceType(TOPIC_RESOURCE)
                                .setResourceName(TOPIC)));
            case DESCRIBE_LOG_DIRS -> new DescribeLogDirsRequestData().setTopics(null);
            case ELECT_LEADERS -> new ElectLeadersRequestData().setTopicPartitions(null);
            case ALTER_PARTITION_REASSIGNMENTS ->
                new AlterPartitionReassignmentsRequestData()
                        .setTopics(List.of(new AlterPartitionReassignmentsRequestData.ReassignableTopic()
                                .setName(TOPIC)
                                .setPartitions(
                                        List.of(new AlterPartitionReassignmentsRequestData.ReassignablePartition()
                                                .setReplicas(List.of(1))))));
            case LIST_PARTITION_REASSIGNMENTS, DESCRIBE_USER_SCRAM_CREDENTIALS, DESCRIBE_CLIENT_QUOTAS ->
                api.messageType.newRequest();
            case ALTER_CLIENT_QUOTAS ->
                new AlterClientQuotasRequestData().setEntries(List.of(new AlterClientQuotasRequestData.EntryData()));
            case LIST_CONFIG_RESOURCES -> api.messageType.newRequest();
            case ALTER_USER_SCRAM_CREDENTIALS ->
                new AlterUserScramCredentialsRequestData()
                        .setDeletions(List.of(new AlterUserScramCredentialsRequestData.ScramCredentialDeletion()
                                .setName("app")
                                .setMechanism((byte) 1)));
            case DESCRIBE_ACLS, CREATE_ACLS, DELETE_ACLS -> acls(api);
            default -> topicChange(api);
        };
    }

    private static ApiMessage topicChange(ApiKeys api) {
        ApiMessage request = api.messageType.newRequest();
        if (request instanceof CreateTopicsRequestData create) {
            create.topics()
                    .add(new CreateTopicsRequestData.CreatableTopic()
                            .setName("new")
                            .setNumPartitions(1)
                            .setReplicationFactor((short) 1));
        } else if (request instanceof CreatePartitionsRequestData grow) {
            grow.topics()
                    .add(new CreatePartitionsRequestData.CreatePartitionsTopic()
                            .setName(TOPIC)
                            .setCount(2)
                            .setAssignments(null));
        } else if (request instanceof AlterConfigsRequestData alter) {
            alter.resources()
                    .add(new AlterConfigsRequestData.AlterConfigsResource()
                            .setResourceType(TOPIC_RESOURCE)
                            .setResourceName(TOPIC));
        } else if (request instanceof IncrementalAlterConfigsRequestData alter) {
            var resource = new IncrementalAlterConfigsRequestData.AlterConfigsResource()
                    .setResourceType(TOPIC_RESOURCE)
                    .setResourceName(TOPIC);
            resource.configs()
                    .add(new IncrementalAlterConfigsRequestData.AlterableConfig()
                            .setName("retention.ms")
                            .setValue("1"));
            alter.resources().add(resource);
        } else {
            throw new AssertionError(api + " is advertised, so it needs a request in GuardedRequests");
        }
        return request;
    }

    private static ApiMessage produce() {
        ProduceRequestData request =
                new ProduceRequestData().setAcks((short) -1).setTimeoutMs(30_000);
        MemoryRecords records = MemoryRecords.withRecords(Compression.NONE, new SimpleRecord(new byte[1]));
        request.topicData()
                .add(new ProduceRequestData.TopicProduceData()
                        .setName(TOPIC)
                        .setPartitionData(List.of(new ProduceRequestData.PartitionProduceData().setRecords(records))));
        return request;
    }

    private static ApiMessage epochs() {
        OffsetForLeaderEpochRequestData request = new OffsetForLeaderEpochRequestData().setReplicaId(-1);
        request.topics()
                .add(new OffsetForLeaderEpochRequestData.OffsetForLeaderTopic()
                        .setTopic(TOPIC)
                        .setPartitions(List.of(new OffsetForLeaderEpochRequestData.OffsetForLeaderPartition())));
        return request;
    }

    private static ApiMessage acls(ApiKeys api) {
        byte any = 1;
        byte all = 2;
        byte literal = 3;
        byte allow = 3;
        return switch (api) {
            case DESCRIBE_ACLS ->
                new DescribeAclsRequestData()
                        .setResourceTypeFilter(any)
                        .setPatternTypeFilter(any)
                        .setOperation(any)
                        .setPermissionType(any);
            case DELETE_ACLS ->
                new DeleteAclsRequestData()
                        .setFilters(List.of(new DeleteAclsRequestData.DeleteAclsFilter()
                                .setResourceTypeFilter(any)
                                .setPatternTypeFilter(any)
                                .setOperation(any)
                                .setPermissionType(any)));
            default ->
                new CreateAclsRequestData()
                        .setCreations(List.of(new CreateAclsRequestData.AclCreation()
                                .setResourceType(TOPIC_RESOURCE)
                                .setResourceName(TOPIC)
                                .setResourcePatternType(literal)
                                .setPrincipal("User:stranger")
                                .setHost("*")
                                .setOperation(all)
                                .setPermissionType(allow)));
        };
    }
}
