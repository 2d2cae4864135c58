package io.tidemark.server.api;

import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.TierRestore;
import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.mapping.BrokersMapper;
import io.tidemark.mapping.ElectionMapper;
import io.tidemark.mapping.ReassignmentMapper;
import io.tidemark.mapping.StraysMapper;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.ConfigChange;
import io.tidemark.model.ElectionType;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionTarget;
import io.tidemark.model.ReassignmentAction;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicAdoption;
import io.tidemark.model.TopicConfigOptions;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.api.ControllerCall.Visibility;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.api.mapping.TierRestoreMapper;
import io.tidemark.wire.v1.AddPartitionsResponse;
import io.tidemark.wire.v1.AdoptTopicRequest;
import io.tidemark.wire.v1.AdoptTopicResponse;
import io.tidemark.wire.v1.AlterBrokerConfigsRequest;
import io.tidemark.wire.v1.AlterBrokerConfigsResponse;
import io.tidemark.wire.v1.AlterBrokerRequest;
import io.tidemark.wire.v1.AlterMirrorResponse;
import io.tidemark.wire.v1.AlterReassignmentRequest;
import io.tidemark.wire.v1.AlterTopicRequest;
import io.tidemark.wire.v1.AlterTopicResponse;
import io.tidemark.wire.v1.BrokersResponse;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.CreateTopicResponse;
import io.tidemark.wire.v1.DeleteTopicRequest;
import io.tidemark.wire.v1.DeleteTopicResponse;
import io.tidemark.wire.v1.DescribeBrokersRequest;
import io.tidemark.wire.v1.ElectLeadersRequest;
import io.tidemark.wire.v1.MovePartitionsRequest;
import io.tidemark.wire.v1.MovePartitionsResponse;
import io.tidemark.wire.v1.ReassignmentsResponse;
import io.tidemark.wire.v1.RemoveStraysRequest;
import io.tidemark.wire.v1.RemoveStraysResponse;
import io.tidemark.wire.v1.ResignControllerRequest;
import io.tidemark.wire.v1.ResignControllerResponse;
import io.tidemark.wire.v1.StartReassignmentRequest;
import io.tidemark.wire.v1.TransferLeaderRequest;
import io.tidemark.wire.v1.TransferLeaderResponse;
import io.tidemark.wire.v1.UpgradeFormatResponse;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.LongFunction;

/**
 * The admin calls that the controller decides. Both listeners, the way between brokers and the simulator work from this table: a
 * new rpc of {@code admin.proto} needs a constant of {@link AdminRequest} and a row here.
 */
public final class ControllerCalls {
    /** The controller's half of the call: what is assigned. The broker that has the replicas removes them ({@link StrayCalls}). */
    public static final ControllerCall<RemoveStraysRequest, RemoveStraysResponse> REMOVE_STRAYS = ControllerCall.of(
            AdminRequest.REMOVE_STRAYS,
            (request, context) -> {
                TopicId id = TopicId.parse(request.getTopicId());
                return token -> new ClusterEvent.AssignmentAsked(token, request.getBrokerId(), id);
            },
            Answer.AssignedPartitions.class,
            assigned -> RemoveStraysResponse.newBuilder()
                    .addAllAssignedPartitions(assigned.partitions())
                    .build(),
            Visibility.notAwaited());

    public static final ControllerCall<CreateTopicRequest, CreateTopicResponse> CREATE_TOPIC = ControllerCall.of(
            AdminRequest.CREATE_TOPIC,
            ControllerCalls::createTopic,
            Answer.TopicCreated.class,
            created -> CreateTopicResponse.newBuilder()
                    .setTopicId(created.topicId().toString())
                    .build(),
            VisibleEffects::topicCreated);

    public static final ControllerCall<AdoptTopicRequest, AdoptTopicResponse> ADOPT_TOPIC = ControllerCall.of(
            AdminRequest.ADOPT_TOPIC,
            (request, context) -> adoptTopic(request),
            Answer.TopicAdopted.class,
            adopted -> StraysMapper.toWire(adopted.topic()),
            VisibleEffects::topicAdopted);

    public static final ControllerCall<TransferLeaderRequest, TransferLeaderResponse> TRANSFER_LEADER =
            ControllerCall.of(
                    AdminRequest.TRANSFER_LEADER,
                    (request, context) -> transferLeader(request),
                    Answer.LeaderTransferred.class,
                    moved -> TransferLeaderResponse.newBuilder()
                            .setLeaderEpoch(moved.leaderEpoch())
                            .build(),
                    Visibility.notAwaited());

    public static final ControllerCall<MovePartitionsRequest, MovePartitionsResponse> MOVE_PARTITIONS =
            ControllerCall.of(
                    AdminRequest.MOVE_PARTITIONS,
                    ControllerCalls::movePartitions,
                    Answer.MoveResults.class,
                    ControllerCalls::moveResults,
                    Visibility.notAwaited());

    public static final ControllerCall<DescribeBrokersRequest, BrokersResponse> DESCRIBE_BROKERS = ControllerCall.of(
            AdminRequest.DESCRIBE_BROKERS,
            (request, context) -> ClusterEvent.BrokersAsked::new,
            Answer.Brokers.class,
            told -> BrokersMapper.brokersToWire(told.statuses()),
            Visibility.notAwaited());

    static final ControllerCall<DeleteTopicRequest, DeleteTopicResponse> DELETE_TOPIC =
            deleteTopic(AdminRequest.DELETE_TOPIC);

    static final ControllerCall<DeleteTopicRequest, DeleteTopicResponse> VALIDATE_DELETE_TOPIC =
            deleteTopic(AdminRequest.VALIDATE_DELETE_TOPIC);

    public static final List<ControllerCall<?, ?>> ALL = List.of(
            CREATE_TOPIC,
            ControllerCall.of(
                    AdminRequest.ADD_PARTITIONS,
                    (request, context) -> token -> new ClusterEvent.PartitionsRequested(
                            token,
                            request.getName(),
                            request.getTotal(),
                            AdminMapper.assignment(request.getAssignmentList()),
                            effect(request.getValidateOnly())),
                    Answer.PartitionsAdded.class,
                    added -> AddPartitionsResponse.newBuilder()
                            .addAllAssignment(AdminMapper.replicaLists(added.assignment()))
                            .build(),
                    VisibleEffects::partitionsAdded),
            DELETE_TOPIC,
            VALIDATE_DELETE_TOPIC,
            ADOPT_TOPIC,
            ControllerCall.of(
                    AdminRequest.RESTORE_TIER,
                    (request, context) -> {
                        TierRestore wanted = TierRestoreMapper.fromWire(request);
                        return token ->
                                new ClusterEvent.TierRestoreRequested(token, wanted, effect(request.getValidateOnly()));
                    },
                    Answer.TierRestored.class,
                    TierRestoreMapper::toWire,
                    VisibleEffects::tierRestored),
            ControllerCall.of(
                    AdminRequest.ALTER_MIRROR,
                    MirrorAlterations::event,
                    Answer.Done.class,
                    done -> AlterMirrorResponse.getDefaultInstance(),
                    VisibleEffects::mirrorAltered),
            REMOVE_STRAYS,
            ofTopicConfigs(AdminRequest.ALTER_TOPIC, (request, context) -> alterTopic(request)),
            ofTopicConfigs(AdminRequest.RECONFIGURE_TOPIC, (request, context) -> reconfigureTopic(request)),
            MOVE_PARTITIONS,
            ControllerCall.of(
                    AdminRequest.ELECT_LEADERS,
                    (request, context) -> electLeaders(request),
                    Answer.Elections.class,
                    held -> ElectionMapper.toWire(held.results()),
                    Visibility.notAwaited()),
            TRANSFER_LEADER,
            ofReassignments(AdminRequest.START_REASSIGNMENT, ControllerCalls::startReassignment),
            ofReassignments(AdminRequest.ALTER_REASSIGNMENT, (request, context) -> alterReassignment(request)),
            ofReassignments(
                    AdminRequest.LIST_REASSIGNMENTS,
                    (request, context) -> token ->
                            new ClusterEvent.ReassignmentsAsked(token, request.getId(), request.getIncludeAutopilot())),
            DESCRIBE_BROKERS,
            ControllerCall.of(
                    AdminRequest.ALTER_BROKER,
                    (request, context) -> alterBroker(request),
                    Answer.Brokers.class,
                    told -> BrokersMapper.brokersToWire(told.statuses()),
                    Visibility.notAwaited()),
            ControllerCall.of(
                    AdminRequest.CHECK_STOP,
                    (request, context) -> token -> new ClusterEvent.StopAsked(token, request.getBrokerIdsList()),
                    Answer.StopObstacles.class,
                    told -> BrokersMapper.obstaclesToWire(told.obstacles()),
                    Visibility.notAwaited()),
            resign(AdminRequest.RESIGN_CONTROLLER),
            resign(AdminRequest.VALIDATE_RESIGN_CONTROLLER),
            ControllerCall.of(
                    AdminRequest.UPGRADE_FORMAT,
                    (request, context) -> token -> new ClusterEvent.FormatUpgradeRequested(
                            token, request.getFormat(), effect(request.getValidateOnly())),
                    Answer.FormatUpgraded.class,
                    upgraded -> UpgradeFormatResponse.newBuilder()
                            .setPreviousFormat(upgraded.before())
                            .setFormat(upgraded.after())
                            .build(),
                    VisibleEffects::formatUpgraded),
            ControllerCall.of(
                    AdminRequest.ALTER_BROKER_CONFIGS,
                    (request, context) -> alterBrokerConfigs(request),
                    Answer.BrokerConfigs.class,
                    altered -> AlterBrokerConfigsResponse.newBuilder()
                            .putAllConfigs(altered.configs())
                            .build(),
                    VisibleEffects::brokersConfigured));

    private ControllerCalls() {}

    private static LongFunction<ClusterEvent.Request> createTopic(
            CreateTopicRequest request, ControllerCall.Context context) {
        TopicSpec spec = new TopicSpec(
                request.getName(),
                request.getPartitions(),
                request.getReplicationFactor(),
                new TreeMap<>(request.getConfigsMap()),
                AdminMapper.assignment(request.getAssignmentList()));
        TopicId drawn = TopicId.random(context.randomness());
        // Half of the id stays random: no caller, and no late attempt, can give a topic the id of another.
        TopicId id = request.getRequestId() == 0 ? drawn : new TopicId(drawn.high(), request.getRequestId());
        long start = context.randomness().nextLong();
        return token ->
                new ClusterEvent.TopicCreationRequested(token, spec, id, start, effect(request.getValidateOnly()));
    }

    private static ControllerCall<DeleteTopicRequest, DeleteTopicResponse> deleteTopic(
            AdminRequest<DeleteTopicRequest, DeleteTopicResponse> kind) {
        return ControllerCall.of(
                kind,
                (request, context) -> {
                    Optional<TopicId> id = Optional.of(request.getTopicId())
                            .filter(text -> !text.isEmpty())
                            .map(TopicId::parse);
                    return token -> new ClusterEvent.TopicDeletionRequested(
                            token, request.getName(), id, effect(kind.isValidation()));
                },
                Answer.Done.class,
                done -> DeleteTopicResponse.getDefaultInstance(),
                VisibleEffects::topicDeleted);
    }

    private static ControllerCall<?, ?> resign(AdminRequest<ResignControllerRequest, ResignControllerResponse> kind) {
        return ControllerCall.of(
                kind,
                (request, context) -> token -> new ClusterEvent.ResignationRequested(
                        token, request.getControllerEpoch(), effect(kind.isValidation())),
                Answer.Done.class,
                done -> ResignControllerResponse.getDefaultInstance(),
                Visibility.notAwaited());
    }

    private static ControllerCall<AlterTopicRequest, AlterTopicResponse> ofTopicConfigs(
            AdminRequest<AlterTopicRequest, AlterTopicResponse> kind,
            ControllerCall.EventMapper<AlterTopicRequest> event) {
        return ControllerCall.of(
                kind,
                event,
                Answer.TopicConfigs.class,
                altered -> AlterTopicResponse.newBuilder()
                        .putAllConfigs(altered.configs())
                        .build(),
                VisibleEffects::topicConfigured);
    }

    private static LongFunction<ClusterEvent.Request> alterTopic(AlterTopicRequest request) {
        if (!AdminMapper.options(request).equals(TopicConfigOptions.NONE)) {
            throw new IllegalArgumentException(
                    "replace_all, ignore_absent, append and subtract require ReconfigureTopic");
        }
        return reconfigureTopic(request);
    }

    private static LongFunction<ClusterEvent.Request> reconfigureTopic(AlterTopicRequest request) {
        return token -> new ClusterEvent.TopicConfigsRequested(
                token,
                request.getName(),
                new TreeMap<>(request.getSetMap()),
                new TreeSet<>(request.getUnsetList()),
                effect(request.getValidateOnly()),
                AdminMapper.options(request));
    }

    private static LongFunction<ClusterEvent.Request> movePartitions(
            MovePartitionsRequest request, ControllerCall.Context context) {
        List<PartitionTarget> targets = AdminMapper.targets(request);
        long random = context.randomness().nextLong();
        return token -> new ClusterEvent.MovesRequested(token, request.getOwner(), targets, random, context.nowMs());
    }

    private static MovePartitionsResponse moveResults(Answer.MoveResults results) {
        MovePartitionsResponse.Builder response = MovePartitionsResponse.newBuilder();
        results.refusals()
                .forEach(refusal -> response.addResultsBuilder()
                        .setError(ErrorCodes.toWire(
                                refusal.map(Answer.Refused::error).orElse(ErrorCode.NONE)))
                        .setErrorMessage(refusal.map(Answer.Refused::message).orElse("")));
        return response.build();
    }

    private static LongFunction<ClusterEvent.Request> adoptTopic(AdoptTopicRequest request) {
        TopicAdoption adoption = StraysMapper.fromWire(request);
        List<BrokerStrays> lists =
                request.getListsList().stream().map(StraysMapper::fromWire).toList();
        return token -> new ClusterEvent.AdoptionRequested(token, adoption, lists, effect(request.getValidateOnly()));
    }

    private static LongFunction<ClusterEvent.Request> transferLeader(TransferLeaderRequest request) {
        TopicPartition partition = AdminMapper.fromWire(request.getPartition());
        return token -> new ClusterEvent.LeaderTransferRequested(
                token, partition, request.getToBroker(), effect(request.getValidateOnly()));
    }

    private static LongFunction<ClusterEvent.Request> electLeaders(ElectLeadersRequest request) {
        ElectionType type = ElectionMapper.type(request);
        SortedSet<TopicPartition> partitions = ElectionMapper.partitions(request);
        return token -> new ClusterEvent.ElectionRequested(token, type, partitions, effect(request.getValidateOnly()));
    }

    private static <Q> ControllerCall<Q, ReassignmentsResponse> ofReassignments(
            AdminRequest<Q, ReassignmentsResponse> kind, ControllerCall.EventMapper<Q> event) {
        return ControllerCall.of(
                kind,
                event,
                Answer.Reassignments.class,
                told -> ReassignmentMapper.toWire(told.statuses()),
                Visibility.notAwaited());
    }

    private static LongFunction<ClusterEvent.Request> startReassignment(
            StartReassignmentRequest request, ControllerCall.Context context) {
        ReassignmentSpec spec = ReassignmentMapper.fromWire(request);
        return token ->
                new ClusterEvent.ReassignmentRequested(token, spec, context.nowMs(), effect(request.getValidateOnly()));
    }

    private static LongFunction<ClusterEvent.Request> alterReassignment(AlterReassignmentRequest request) {
        ReassignmentAction action = ReassignmentMapper.fromWire(request);
        return token ->
                new ClusterEvent.ReassignmentAltered(token, request.getId(), action, effect(request.getValidateOnly()));
    }

    private static LongFunction<ClusterEvent.Request> alterBroker(AlterBrokerRequest request) {
        BrokerAction action = BrokersMapper.action(request);
        return token ->
                new ClusterEvent.BrokerAltered(token, request.getBrokerId(), action, effect(request.getValidateOnly()));
    }

    private static LongFunction<ClusterEvent.Request> alterBrokerConfigs(AlterBrokerConfigsRequest request) {
        ConfigChange change = BrokersMapper.change(request);
        return token -> new ClusterEvent.BrokerConfigsRequested(token, change, effect(request.getValidateOnly()));
    }

    static ClusterEvent.Effect effect(boolean validateOnly) {
        return validateOnly ? ClusterEvent.Effect.SAID : ClusterEvent.Effect.APPLIED;
    }
}
