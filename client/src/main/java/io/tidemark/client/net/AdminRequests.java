package io.tidemark.client.net;

import io.tidemark.mapping.AclMapper;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.mapping.BrokersMapper;
import io.tidemark.mapping.ElectionMapper;
import io.tidemark.mapping.FindingsMapper;
import io.tidemark.mapping.MirrorChangeMapper;
import io.tidemark.mapping.QuotaMapper;
import io.tidemark.mapping.ReassignmentMapper;
import io.tidemark.mapping.ReplicasMapper;
import io.tidemark.mapping.StraysMapper;
import io.tidemark.mapping.UserMapper;
import io.tidemark.mapping.internal.AutopilotMapper;
import io.tidemark.model.AclChange;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.AdoptedTopic;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.BrokerUsage;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.ConfigEntry;
import io.tidemark.model.ElectionResult;
import io.tidemark.model.ElectionType;
import io.tidemark.model.Finding;
import io.tidemark.model.PendingSetting;
import io.tidemark.model.QuotaChange;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.SettingsChange;
import io.tidemark.model.StopObstacle;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.StrayRemoval;
import io.tidemark.model.StrayReplica;
import io.tidemark.model.TopicAdoption;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.User;
import io.tidemark.model.UserChange;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.wire.v1.AclServiceGrpc;
import io.tidemark.wire.v1.AddPartitionsRequest;
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.AlterGroupSettingsRequest;
import io.tidemark.wire.v1.AlterLogLevelsRequest;
import io.tidemark.wire.v1.AlterTopicRequest;
import io.tidemark.wire.v1.AutopilotServiceGrpc;
import io.tidemark.wire.v1.CheckStopRequest;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.CreateTopicResponse;
import io.tidemark.wire.v1.DeleteRecordsRequest;
import io.tidemark.wire.v1.DeleteRecordsResponse;
import io.tidemark.wire.v1.DeleteTopicRequest;
import io.tidemark.wire.v1.DescribeAclsRequest;
import io.tidemark.wire.v1.DescribeAutopilotRequest;
import io.tidemark.wire.v1.DescribeBrokersRequest;
import io.tidemark.wire.v1.DescribeConfigsRequest;
import io.tidemark.wire.v1.DescribeGroupSettingsRequest;
import io.tidemark.wire.v1.DescribeHealthRequest;
import io.tidemark.wire.v1.DescribeLogLevelsRequest;
import io.tidemark.wire.v1.DescribeQuotasRequest;
import io.tidemark.wire.v1.DescribeReplicasRequest;
import io.tidemark.wire.v1.DescribeUsageRequest;
import io.tidemark.wire.v1.DescribeUsersRequest;
import io.tidemark.wire.v1.FindingServiceGrpc;
import io.tidemark.wire.v1.ListGroupSettingsRequest;
import io.tidemark.wire.v1.ListReassignmentsRequest;
import io.tidemark.wire.v1.ListStraysRequest;
import io.tidemark.wire.v1.MetadataServiceGrpc;
import io.tidemark.wire.v1.QuotaServiceGrpc;
import io.tidemark.wire.v1.ReassignmentsResponse;
import io.tidemark.wire.v1.ResignControllerRequest;
import io.tidemark.wire.v1.SettingsServiceGrpc;
import io.tidemark.wire.v1.TransferLeaderRequest;
import io.tidemark.wire.v1.TransferLeaderResponse;
import io.tidemark.wire.v1.UpgradeFormatRequest;
import io.tidemark.wire.v1.UserServiceGrpc;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Builds each admin request, with the decoder of its response. {@code Admin} documents what they do. Pure. */
public final class AdminRequests {
    private AdminRequests() {}

    /** Returns the topic's id. {@code requestId} is random, or 0 for none. */
    public static AdminRequest<?, ?, String> createTopic(Wire.TopicCreation topic, long requestId) {
        return new AdminRequest<>(
                AdminServiceGrpc.getCreateTopicMethod(),
                CreateTopicRequest.newBuilder()
                        .setName(topic.name())
                        .setPartitions(topic.partitions())
                        .setReplicationFactor(topic.replicationFactor())
                        .putAllConfigs(topic.configs())
                        .setRequestId(requestId)
                        .addAllAssignment(AdminMapper.replicaLists(topic.assignment()))
                        .setValidateOnly(topic.effect() == Wire.Effect.VALIDATE_ONLY)
                        .build(),
                CreateTopicResponse::getTopicId);
    }

    /** Returns the topic's name. {@code topicId} is empty for whichever topic has it. */
    public static AdminRequest<?, ?, String> deleteTopic(String topic, String topicId) {
        return new AdminRequest<>(
                AdminServiceGrpc.getDeleteTopicMethod(),
                DeleteTopicRequest.newBuilder()
                        .setName(topic)
                        .setTopicId(topicId)
                        .build(),
                response -> topic);
    }

    /** Returns all overrides that the topic has afterwards. */
    public static AdminRequest<?, ?, SortedMap<String, String>> alterTopic(Wire.TopicAlteration topic) {
        return new AdminRequest<>(
                AdminServiceGrpc.getAlterTopicMethod(),
                AlterTopicRequest.newBuilder()
                        .setName(topic.name())
                        .putAllSet(topic.set())
                        .addAllUnset(topic.unset())
                        .setValidateOnly(topic.effect() == Wire.Effect.VALIDATE_ONLY)
                        .build(),
                response -> new TreeMap<>(response.getConfigsMap()));
    }

    /** Returns the assignment of the new partitions. */
    public static AdminRequest<?, ?, List<List<Integer>>> addPartitions(
            String topic, int total, List<List<Integer>> assignment, Wire.Effect effect) {
        return new AdminRequest<>(
                AdminServiceGrpc.getAddPartitionsMethod(),
                AddPartitionsRequest.newBuilder()
                        .setName(topic)
                        .setTotal(total)
                        .addAllAssignment(AdminMapper.replicaLists(assignment))
                        .setValidateOnly(effect == Wire.Effect.VALIDATE_ONLY)
                        .build(),
                response -> AdminMapper.assignment(response.getAssignmentList()));
    }

    /** Returns a result for each partition. */
    public static AdminRequest<?, ?, List<ElectionResult>> electLeaders(
            ElectionType type, Collection<TopicPartition> partitions, Wire.Effect effect) {
        return new AdminRequest<>(
                AdminServiceGrpc.getElectLeadersMethod(),
                ElectionMapper.toWire(type, partitions)
                        .setValidateOnly(effect == Wire.Effect.VALIDATE_ONLY)
                        .build(),
                ElectionMapper::fromWire);
    }

    /** Returns the new leader epoch. */
    public static AdminRequest<?, ?, Integer> transferLeader(
            TopicPartition partition, int toBroker, Wire.Effect effect) {
        return new AdminRequest<>(
                AdminServiceGrpc.getTransferLeaderMethod(),
                TransferLeaderRequest.newBuilder()
                        .setPartition(AdminMapper.toWire(partition))
                        .setToBroker(toBroker)
                        .setValidateOnly(effect == Wire.Effect.VALIDATE_ONLY)
                        .build(),
                TransferLeaderResponse::getLeaderEpoch);
    }

    /** Returns the first offset that is left. */
    public static AdminRequest<?, ?, Long> deleteRecords(TopicPartition partition, long beforeOffset) {
        return deleteRecords(partition, beforeOffset, "");
    }

    /** Deletes records only in the topic with this id; an empty id matches any. */
    public static AdminRequest<?, ?, Long> deleteRecords(TopicPartition partition, long beforeOffset, String topicId) {
        return new AdminRequest<>(
                AdminServiceGrpc.getDeleteRecordsMethod(),
                DeleteRecordsRequest.newBuilder()
                        .setPartition(AdminMapper.toWire(partition))
                        .setBeforeOffset(beforeOffset)
                        .setTopicId(topicId)
                        .build(),
                DeleteRecordsResponse::getLogStartOffset);
    }

    /** Returns the replicas of the responding broker. */
    public static AdminRequest<?, ?, BrokerReplicas> describeReplicas() {
        return new AdminRequest<>(
                AdminServiceGrpc.getDescribeReplicasMethod(),
                DescribeReplicasRequest.getDefaultInstance(),
                ReplicasMapper::fromWire);
    }

    /** Returns the stray replicas of the broker that is asked. */
    public static AdminRequest<?, ?, BrokerStrays> listStrays() {
        return new AdminRequest<>(
                AdminServiceGrpc.getListStraysMethod(),
                ListStraysRequest.getDefaultInstance(),
                response -> StraysMapper.fromWire(response.getList()));
    }

    /** Returns the replicas that were removed. */
    public static AdminRequest<?, ?, List<StrayReplica>> removeStrays(StrayRemoval removal, Wire.Effect effect) {
        return new AdminRequest<>(
                AdminServiceGrpc.getRemoveStraysMethod(),
                StraysMapper.toWire(removal)
                        .setValidateOnly(effect == Wire.Effect.VALIDATE_ONLY)
                        .build(),
                response -> response.getRemovedList().stream()
                        .map(StraysMapper::fromWire)
                        .toList());
    }

    /** Returns what was adopted. */
    public static AdminRequest<?, ?, AdoptedTopic> adoptTopic(
            TopicAdoption adoption, List<BrokerStrays> lists, Wire.Effect effect) {
        return new AdminRequest<>(
                AdminServiceGrpc.getAdoptTopicMethod(),
                StraysMapper.toWire(adoption, lists)
                        .setValidateOnly(effect == Wire.Effect.VALIDATE_ONLY)
                        .build(),
                StraysMapper::fromWire);
    }

    /** Returns the reassignment as accepted. */
    public static AdminRequest<?, ?, ReassignmentStatus> startReassignment(ReassignmentSpec spec, Wire.Effect effect) {
        return new AdminRequest<>(
                AdminServiceGrpc.getStartReassignmentMethod(),
                ReassignmentMapper.toWire(spec)
                        .setValidateOnly(effect == Wire.Effect.VALIDATE_ONLY)
                        .build(),
                AdminRequests::only);
    }

    /** Returns the reassignment afterwards. */
    public static AdminRequest<?, ?, ReassignmentStatus> alterReassignment(
            String id, ReassignmentAction action, Wire.Effect effect) {
        return new AdminRequest<>(
                AdminServiceGrpc.getAlterReassignmentMethod(),
                ReassignmentMapper.toWire(action)
                        .setId(id)
                        .setValidateOnly(effect == Wire.Effect.VALIDATE_ONLY)
                        .build(),
                AdminRequests::only);
    }

    /** Returns one reassignment. */
    public static AdminRequest<?, ?, ReassignmentStatus> describeReassignment(String id) {
        return new AdminRequest<>(
                AdminServiceGrpc.getListReassignmentsMethod(),
                ListReassignmentsRequest.newBuilder().setId(id).build(),
                AdminRequests::only);
    }

    /** Returns all reassignments. */
    public static AdminRequest<?, ?, List<ReassignmentStatus>> listReassignments() {
        return new AdminRequest<>(
                AdminServiceGrpc.getListReassignmentsMethod(),
                ListReassignmentsRequest.newBuilder().setIncludeAutopilot(true).build(),
                ReassignmentMapper::fromWire);
    }

    /** Returns the autopilot's status, if the responding broker is the controller. */
    public static AdminRequest<?, ?, AutopilotStatus> describeAutopilot(boolean withPlan) {
        return new AdminRequest<>(
                AutopilotServiceGrpc.getDescribeAutopilotMethod(),
                DescribeAutopilotRequest.newBuilder().setWithPlan(withPlan).build(),
                AutopilotMapper::fromWire);
    }

    /** Returns all brokers. */
    public static AdminRequest<?, ?, List<BrokerStatus>> describeBrokers() {
        return new AdminRequest<>(
                AdminServiceGrpc.getDescribeBrokersMethod(),
                DescribeBrokersRequest.getDefaultInstance(),
                BrokersMapper::brokers);
    }

    /** Returns the broker afterwards. */
    public static AdminRequest<?, ?, BrokerStatus> alterBroker(int brokerId, BrokerAction action, Wire.Effect effect) {
        return new AdminRequest<>(
                AdminServiceGrpc.getAlterBrokerMethod(),
                BrokersMapper.toWire(brokerId, action)
                        .setValidateOnly(effect == Wire.Effect.VALIDATE_ONLY)
                        .build(),
                response -> BrokersMapper.brokers(response).stream()
                        .findFirst()
                        .orElseThrow(() -> new IllegalArgumentException("it names no broker")));
    }

    /** Returns the obstacles. */
    public static AdminRequest<?, ?, List<StopObstacle>> checkStop(List<Integer> brokerIds) {
        return new AdminRequest<>(
                AdminServiceGrpc.getCheckStopMethod(),
                CheckStopRequest.newBuilder().addAllBrokerIds(brokerIds).build(),
                BrokersMapper::obstacles);
    }

    /** Returns the epoch that has ended. */
    public static AdminRequest<?, ?, Integer> resignController(int controllerEpoch) {
        return new AdminRequest<>(
                AdminServiceGrpc.getResignControllerMethod(),
                ResignControllerRequest.newBuilder()
                        .setControllerEpoch(controllerEpoch)
                        .build(),
                response -> controllerEpoch);
    }

    /**
     * Returns the link's name.
     *
     * @throws IllegalArgumentException for {@link MirrorChange.AddTopic}
     */
    public static AdminRequest<?, ?, String> alterMirror(MirrorChange change, Wire.Effect effect) {
        return new AdminRequest<>(
                AdminServiceGrpc.getAlterMirrorMethod(),
                MirrorChangeMapper.toWire(change, effect == Wire.Effect.VALIDATE_ONLY),
                response -> change.link());
    }

    /** Returns the storage format before and after. */
    public static AdminRequest<?, ?, StorageFormat.Upgrade> upgradeFormat(int format, Wire.Effect effect) {
        return new AdminRequest<>(
                AdminServiceGrpc.getUpgradeFormatMethod(),
                UpgradeFormatRequest.newBuilder()
                        .setFormat(format)
                        .setValidateOnly(effect == Wire.Effect.VALIDATE_ONLY)
                        .build(),
                response -> new StorageFormat.Upgrade(response.getPreviousFormat(), response.getFormat()));
    }

    /** Returns all overrides that the broker or the cluster has afterwards. */
    public static AdminRequest<?, ?, SortedMap<String, String>> alterBrokerConfigs(
            ConfigChange change, Wire.Effect effect) {
        return new AdminRequest<>(
                AdminServiceGrpc.getAlterBrokerConfigsMethod(),
                BrokersMapper.changeToWire(change)
                        .setValidateOnly(effect == Wire.Effect.VALIDATE_ONLY)
                        .build(),
                response -> new TreeMap<>(response.getConfigsMap()));
    }

    /** Returns a topic's settings on the broker that is asked, or for an empty name that broker's own. */
    public static AdminRequest<?, ?, List<ConfigEntry>> describeConfigs(String topic) {
        return new AdminRequest<>(
                MetadataServiceGrpc.getDescribeConfigsMethod(),
                DescribeConfigsRequest.newBuilder().setTopic(topic).build(),
                BrokersMapper::entries);
    }

    /** Returns a group's settings. */
    public static AdminRequest<?, ?, List<ConfigEntry>> describeGroupSettings(String group) {
        return new AdminRequest<>(
                SettingsServiceGrpc.getDescribeGroupSettingsMethod(),
                DescribeGroupSettingsRequest.newBuilder().setGroup(group).build(),
                BrokersMapper::entries);
    }

    /** Returns all overrides that the group has afterwards. */
    public static AdminRequest<?, ?, SortedMap<String, String>> alterGroupSettings(
            String group, SettingsChange change, Wire.Effect effect) {
        return new AdminRequest<>(
                SettingsServiceGrpc.getAlterGroupSettingsMethod(),
                AlterGroupSettingsRequest.newBuilder()
                        .setGroup(group)
                        .putAllSet(change.set())
                        .addAllUnset(change.unset())
                        .setValidateOnly(effect == Wire.Effect.VALIDATE_ONLY)
                        .build(),
                response -> new TreeMap<>(response.getOverridesMap()));
    }

    /** Returns the ids of the groups that have overrides. */
    public static AdminRequest<?, ?, List<String>> listGroupsWithSettings() {
        return new AdminRequest<>(
                SettingsServiceGrpc.getListGroupSettingsMethod(),
                ListGroupSettingsRequest.getDefaultInstance(),
                response -> List.copyOf(response.getGroupsList()));
    }

    /** Returns the loggers of the responding broker. */
    public static AdminRequest<?, ?, List<ConfigEntry>> describeLogLevels() {
        return new AdminRequest<>(
                SettingsServiceGrpc.getDescribeLogLevelsMethod(),
                DescribeLogLevelsRequest.getDefaultInstance(),
                BrokersMapper::entries);
    }

    /** Returns all levels that are overridden afterwards. */
    public static AdminRequest<?, ?, SortedMap<String, String>> alterLogLevels(
            SettingsChange change, Wire.Effect effect) {
        return new AdminRequest<>(
                SettingsServiceGrpc.getAlterLogLevelsMethod(),
                AlterLogLevelsRequest.newBuilder()
                        .putAllSet(change.set())
                        .addAllUnset(change.unset())
                        .setValidateOnly(effect == Wire.Effect.VALIDATE_ONLY)
                        .build(),
                response -> new TreeMap<>(response.getOverridesMap()));
    }

    /** Returns the findings of the responding broker. */
    public static AdminRequest<?, ?, List<Finding>> describeHealth() {
        return new AdminRequest<>(
                FindingServiceGrpc.getDescribeHealthMethod(),
                DescribeHealthRequest.getDefaultInstance(),
                FindingsMapper::fromWire);
    }

    /** Returns the changes in the responding broker's configuration file that a restart would apply. */
    public static AdminRequest<?, ?, List<PendingSetting>> describePendingRestart() {
        return new AdminRequest<>(
                MetadataServiceGrpc.getDescribeConfigsMethod(),
                DescribeConfigsRequest.newBuilder().setPendingRestart(true).build(),
                BrokersMapper::pending);
    }

    /** Returns the policy of the broker that is asked. */
    public static AdminRequest<?, ?, AclPolicy> describeAcls() {
        return new AdminRequest<>(
                AclServiceGrpc.getDescribeAclsMethod(), DescribeAclsRequest.getDefaultInstance(), AclMapper::policy);
    }

    /** Returns the ACLs that were actually created or deleted. */
    public static AdminRequest<?, ?, AclChange> alterAcls(AclChange change, Wire.Effect effect) {
        return new AdminRequest<>(
                AclServiceGrpc.getAlterAclsMethod(),
                AclMapper.toWire(change, effect == Wire.Effect.VALIDATE_ONLY),
                response -> AclMapper.change(response.getCreatedList(), response.getDeletedList()));
    }

    /** Returns the users that the responding broker knows. */
    public static AdminRequest<?, ?, List<User>> describeUsers() {
        return new AdminRequest<>(
                UserServiceGrpc.getDescribeUsersMethod(), DescribeUsersRequest.getDefaultInstance(), UserMapper::users);
    }

    /** Returns whether the change was applied. */
    public static AdminRequest<?, ?, UserChange.Result> alterUser(UserChange change) {
        return new AdminRequest<>(UserServiceGrpc.getAlterUserMethod(), UserMapper.toWire(change), UserMapper::result);
    }

    /** Returns the quotas that the responding broker knows. */
    public static AdminRequest<?, ?, List<ClientQuota>> describeQuotas() {
        return new AdminRequest<>(
                QuotaServiceGrpc.getDescribeQuotasMethod(),
                DescribeQuotasRequest.getDefaultInstance(),
                response -> QuotaMapper.quotas(response.getQuotasList()));
    }

    /** Returns what each change's entity had before. */
    public static AdminRequest<?, ?, List<ClientQuota>> alterQuotas(List<QuotaChange> changes, Wire.Effect effect) {
        return new AdminRequest<>(
                QuotaServiceGrpc.getAlterQuotasMethod(),
                QuotaMapper.request(changes, effect == Wire.Effect.VALIDATE_ONLY),
                response -> QuotaMapper.quotas(response.getBeforeList()));
    }

    /** Returns who uses the responding broker. */
    public static AdminRequest<?, ?, BrokerUsage> describeUsage() {
        return new AdminRequest<>(
                QuotaServiceGrpc.getDescribeUsageMethod(),
                DescribeUsageRequest.getDefaultInstance(),
                QuotaMapper::usage);
    }

    private static ReassignmentStatus only(ReassignmentsResponse response) {
        if (response.getReassignmentsCount() != 1) {
            throw new IllegalArgumentException(response.getReassignmentsCount() + " reassignments instead of one");
        }
        return ReassignmentMapper.fromWire(response).getFirst();
    }
}
