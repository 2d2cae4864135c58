package io.tidemark.server.api;

import com.google.protobuf.Message;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.wire.v1.AddPartitionsRequest;
import io.tidemark.wire.v1.AddPartitionsResponse;
import io.tidemark.wire.v1.AdoptTopicRequest;
import io.tidemark.wire.v1.AdoptTopicResponse;
import io.tidemark.wire.v1.AlterBrokerConfigsRequest;
import io.tidemark.wire.v1.AlterBrokerConfigsResponse;
import io.tidemark.wire.v1.AlterBrokerRequest;
import io.tidemark.wire.v1.AlterMirrorRequest;
import io.tidemark.wire.v1.AlterMirrorResponse;
import io.tidemark.wire.v1.AlterReassignmentRequest;
import io.tidemark.wire.v1.AlterTopicRequest;
import io.tidemark.wire.v1.AlterTopicResponse;
import io.tidemark.wire.v1.BrokersResponse;
import io.tidemark.wire.v1.CheckStopRequest;
import io.tidemark.wire.v1.CheckStopResponse;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.CreateTopicResponse;
import io.tidemark.wire.v1.DeleteRecordsRequest;
import io.tidemark.wire.v1.DeleteRecordsResponse;
import io.tidemark.wire.v1.DeleteTopicRequest;
import io.tidemark.wire.v1.DeleteTopicResponse;
import io.tidemark.wire.v1.DescribeBrokersRequest;
import io.tidemark.wire.v1.DescribeReplicasRequest;
import io.tidemark.wire.v1.DescribeReplicasResponse;
import io.tidemark.wire.v1.ElectLeadersRequest;
import io.tidemark.wire.v1.ElectLeadersResponse;
import io.tidemark.wire.v1.ListReassignmentsRequest;
import io.tidemark.wire.v1.ListStraysRequest;
import io.tidemark.wire.v1.ListStraysResponse;
import io.tidemark.wire.v1.MovePartitionsRequest;
import io.tidemark.wire.v1.MovePartitionsResponse;
import io.tidemark.wire.v1.PlannedMove;
import io.tidemark.wire.v1.ReassignmentsResponse;
import io.tidemark.wire.v1.RemoveStraysRequest;
import io.tidemark.wire.v1.RemoveStraysResponse;
import io.tidemark.wire.v1.ResignControllerRequest;
import io.tidemark.wire.v1.ResignControllerResponse;
import io.tidemark.wire.v1.RestoreTierRequest;
import io.tidemark.wire.v1.RestoreTierResponse;
import io.tidemark.wire.v1.StartReassignmentRequest;
import io.tidemark.wire.v1.TopicPartition;
import io.tidemark.wire.v1.TransferLeaderRequest;
import io.tidemark.wire.v1.TransferLeaderResponse;
import io.tidemark.wire.v1.UpgradeFormatRequest;
import io.tidemark.wire.v1.UpgradeFormatResponse;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * A kind of admin request, with the right that it needs. There is no other way to make one, so none can lack its right.
 *
 * @param <Q> the request
 * @param <A> the response
 */
public final class AdminRequest<Q, A extends Message> {
    public static final AdminRequest<CreateTopicRequest, CreateTopicResponse> CREATE_TOPIC = new AdminRequest<>(
            "CreateTopic",
            CreateTopicResponse.getDefaultInstance(),
            onTopic(Operation.CREATE, CreateTopicRequest::getName));
    public static final AdminRequest<AddPartitionsRequest, AddPartitionsResponse> ADD_PARTITIONS = new AdminRequest<>(
            "AddPartitions",
            AddPartitionsResponse.getDefaultInstance(),
            onTopic(Operation.ALTER, AddPartitionsRequest::getName));
    public static final AdminRequest<AlterTopicRequest, AlterTopicResponse> ALTER_TOPIC = new AdminRequest<>(
            "AlterTopic",
            AlterTopicResponse.getDefaultInstance(),
            onTopic(Operation.ALTER_CONFIGS, AlterTopicRequest::getName));
    public static final AdminRequest<AlterTopicRequest, AlterTopicResponse> RECONFIGURE_TOPIC = new AdminRequest<>(
            "ReconfigureTopic",
            AlterTopicResponse.getDefaultInstance(),
            onTopic(Operation.ALTER_CONFIGS, AlterTopicRequest::getName));
    public static final AdminRequest<DeleteTopicRequest, DeleteTopicResponse> DELETE_TOPIC = new AdminRequest<>(
            "DeleteTopic",
            DeleteTopicResponse.getDefaultInstance(),
            onTopic(Operation.DELETE, DeleteTopicRequest::getName));
    public static final AdminRequest<DeleteRecordsRequest, DeleteRecordsResponse> DELETE_RECORDS = new AdminRequest<>(
            "DeleteRecords",
            DeleteRecordsResponse.getDefaultInstance(),
            onTopic(Operation.DELETE, request -> request.getPartition().getTopic()));
    public static final AdminRequest<AdoptTopicRequest, AdoptTopicResponse> ADOPT_TOPIC = new AdminRequest<>(
            "AdoptTopic",
            AdoptTopicResponse.getDefaultInstance(),
            alterClusterAnd(onTopic(Operation.CREATE, AdoptTopicRequest::getName)));
    public static final AdminRequest<RestoreTierRequest, RestoreTierResponse> RESTORE_TIER = new AdminRequest<>(
            "RestoreTier",
            RestoreTierResponse.getDefaultInstance(),
            alterClusterAnd((caller, request) -> caller.refusal(Operation.CREATE, request.getName())
                    .or(() -> caller.refusal(Operation.ALTER_CONFIGS, request.getName()))));
    public static final AdminRequest<AlterMirrorRequest, AlterMirrorResponse> ALTER_MIRROR =
            new AdminRequest<>("AlterMirror", AlterMirrorResponse.getDefaultInstance(), onCluster(Operation.ALTER));
    public static final AdminRequest<RemoveStraysRequest, RemoveStraysResponse> REMOVE_STRAYS = new AdminRequest<>(
            "RemoveStrays",
            RemoveStraysResponse.getDefaultInstance(),
            alterClusterAnd(onTopic(Operation.DELETE, RemoveStraysRequest::getTopic)));
    public static final AdminRequest<TransferLeaderRequest, TransferLeaderResponse> TRANSFER_LEADER =
            new AdminRequest<>(
                    "TransferLeader",
                    TransferLeaderResponse.getDefaultInstance(),
                    alterClusterAnd(visible(request -> Stream.of(request.getPartition()))));
    public static final AdminRequest<ElectLeadersRequest, ElectLeadersResponse> ELECT_LEADERS = new AdminRequest<>(
            "ElectLeaders",
            ElectLeadersResponse.getDefaultInstance(),
            alterClusterAnd(visible(request -> request.getPartitionsList().stream())));
    public static final AdminRequest<StartReassignmentRequest, ReassignmentsResponse> START_REASSIGNMENT =
            new AdminRequest<>(
                    "StartReassignment",
                    ReassignmentsResponse.getDefaultInstance(),
                    alterClusterAnd(
                            visible(request -> request.getMovesList().stream().map(PlannedMove::getPartition))));
    public static final AdminRequest<AlterReassignmentRequest, ReassignmentsResponse> ALTER_REASSIGNMENT =
            new AdminRequest<>(
                    "AlterReassignment",
                    ReassignmentsResponse.getDefaultInstance(),
                    alterClusterAnd(visible(
                            request -> request.hasCancelMove() ? Stream.of(request.getCancelMove()) : Stream.empty())));
    public static final AdminRequest<MovePartitionsRequest, MovePartitionsResponse> MOVE_PARTITIONS =
            new AdminRequest<>(
                    "MovePartitions",
                    MovePartitionsResponse.getDefaultInstance(),
                    alterClusterAnd(visible(request ->
                            request.getTargetsList().stream().map(MovePartitionsRequest.Target::getPartition))));
    public static final AdminRequest<AlterBrokerRequest, BrokersResponse> ALTER_BROKER =
            new AdminRequest<>("AlterBroker", BrokersResponse.getDefaultInstance(), onCluster(Operation.ALTER));
    public static final AdminRequest<AlterBrokerConfigsRequest, AlterBrokerConfigsResponse> ALTER_BROKER_CONFIGS =
            new AdminRequest<>(
                    "AlterBrokerConfigs",
                    AlterBrokerConfigsResponse.getDefaultInstance(),
                    onCluster(Operation.ALTER_CONFIGS));
    public static final AdminRequest<ResignControllerRequest, ResignControllerResponse> RESIGN_CONTROLLER =
            new AdminRequest<>(
                    "ResignController", ResignControllerResponse.getDefaultInstance(), onCluster(Operation.ALTER));
    public static final AdminRequest<UpgradeFormatRequest, UpgradeFormatResponse> UPGRADE_FORMAT =
            new AdminRequest<>("UpgradeFormat", UpgradeFormatResponse.getDefaultInstance(), onCluster(Operation.ALTER));
    public static final AdminRequest<DescribeReplicasRequest, DescribeReplicasResponse> DESCRIBE_REPLICAS =
            new AdminRequest<>(
                    "DescribeReplicas", DescribeReplicasResponse.getDefaultInstance(), onCluster(Operation.DESCRIBE));
    public static final AdminRequest<ListStraysRequest, ListStraysResponse> LIST_STRAYS =
            new AdminRequest<>("ListStrays", ListStraysResponse.getDefaultInstance(), onCluster(Operation.DESCRIBE));
    public static final AdminRequest<ListReassignmentsRequest, ReassignmentsResponse> LIST_REASSIGNMENTS =
            new AdminRequest<>(
                    "ListReassignments", ReassignmentsResponse.getDefaultInstance(), onCluster(Operation.DESCRIBE));
    public static final AdminRequest<DescribeBrokersRequest, BrokersResponse> DESCRIBE_BROKERS =
            new AdminRequest<>("DescribeBrokers", BrokersResponse.getDefaultInstance(), onCluster(Operation.DESCRIBE));
    public static final AdminRequest<CheckStopRequest, CheckStopResponse> CHECK_STOP =
            new AdminRequest<>("CheckStop", CheckStopResponse.getDefaultInstance(), onCluster(Operation.DESCRIBE));

    public static final AdminRequest<DeleteTopicRequest, DeleteTopicResponse> VALIDATE_DELETE_TOPIC =
            DELETE_TOPIC.validation();
    public static final AdminRequest<DeleteRecordsRequest, DeleteRecordsResponse> VALIDATE_DELETE_RECORDS =
            DELETE_RECORDS.validation();
    public static final AdminRequest<ResignControllerRequest, ResignControllerResponse> VALIDATE_RESIGN_CONTROLLER =
            RESIGN_CONTROLLER.validation();

    public static final List<AdminRequest<?, ?>> ALL = List.of(
            CREATE_TOPIC,
            ADD_PARTITIONS,
            ALTER_TOPIC,
            RECONFIGURE_TOPIC,
            DELETE_TOPIC,
            DELETE_RECORDS,
            ADOPT_TOPIC,
            RESTORE_TIER,
            ALTER_MIRROR,
            REMOVE_STRAYS,
            TRANSFER_LEADER,
            ELECT_LEADERS,
            START_REASSIGNMENT,
            ALTER_REASSIGNMENT,
            MOVE_PARTITIONS,
            ALTER_BROKER,
            ALTER_BROKER_CONFIGS,
            RESIGN_CONTROLLER,
            UPGRADE_FORMAT,
            DESCRIBE_REPLICAS,
            LIST_STRAYS,
            LIST_REASSIGNMENTS,
            DESCRIBE_BROKERS,
            CHECK_STOP,
            VALIDATE_DELETE_TOPIC,
            VALIDATE_DELETE_RECORDS,
            VALIDATE_RESIGN_CONTROLLER);

    private static final String VALIDATE = "Validate";

    private final String name;
    private final A emptyResponse;
    private final Right<Q> right;

    @FunctionalInterface
    private interface Right<Q> {
        Optional<String> refusal(Caller caller, Q request);
    }

    private AdminRequest(String name, A emptyResponse, Right<Q> right) {
        this.name = name;
        this.emptyResponse = emptyResponse;
        this.right = right;
    }

    /** The dry run of this request, which needs the same right. */
    private AdminRequest<Q, A> validation() {
        return new AdminRequest<>(VALIDATE + name, emptyResponse, right);
    }

    boolean isValidation() {
        return name.startsWith(VALIDATE);
    }

    /** Whether no request of this kind changes anything. */
    boolean isReadOnly() {
        return isValidation()
                || List.of(DESCRIBE_REPLICAS, LIST_STRAYS, LIST_REASSIGNMENTS, DESCRIBE_BROKERS, CHECK_STOP)
                        .contains(this);
    }

    /** As in {@code admin.proto}; also a label of the request metrics. */
    public String name() {
        return name;
    }

    /** A response that has nothing but an error. */
    public A error(ErrorCode error, String message) {
        return Responses.withError(emptyResponse, error, message);
    }

    /** Why the caller may not make this request, if it may not. */
    Optional<String> refusal(Caller caller, Q request) {
        return right.refusal(caller, request);
    }

    @Override
    public String toString() {
        return name;
    }

    private static <Q> Right<Q> onTopic(Operation operation, Function<Q, String> topic) {
        return (caller, request) -> caller.refusal(operation, topic.apply(request));
    }

    private static <Q> Right<Q> onCluster(Operation operation) {
        return (caller, request) -> caller.refusal(Access.toCluster(operation));
    }

    private static <Q> Right<Q> alterClusterAnd(Right<Q> other) {
        return (caller, request) ->
                caller.refusal(Access.toCluster(Operation.ALTER)).or(() -> other.refusal(caller, request));
    }

    /** DESCRIBE on the partitions that a request names, because its response shows whether they exist, and where. */
    private static <Q> Right<Q> visible(Function<Q, Stream<TopicPartition>> named) {
        return (caller, request) -> named.apply(request)
                .map(TopicPartition::getTopic)
                .filter(topic -> !caller.sees(topic))
                .findFirst()
                .flatMap(topic -> caller.refusal(Operation.DESCRIBE, topic));
    }
}
