package io.tidemark.server.grpc;

import com.google.protobuf.Message;
import io.grpc.ForwardingServerCall;
import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthGrpc;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.TopicRedaction;
import io.tidemark.wire.internal.v1.AllocateProducerIdsRequest;
import io.tidemark.wire.internal.v1.BrokerCommandServiceGrpc;
import io.tidemark.wire.internal.v1.ControlledShutdownRequest;
import io.tidemark.wire.internal.v1.ControllerServiceGrpc;
import io.tidemark.wire.internal.v1.LeaderServiceGrpc;
import io.tidemark.wire.internal.v1.ProposeIsrRequest;
import io.tidemark.wire.internal.v1.PushRequest;
import io.tidemark.wire.internal.v1.ReplicaFetchRequest;
import io.tidemark.wire.internal.v1.ReplicaFetchServiceGrpc;
import io.tidemark.wire.internal.v1.ReportDamageRequest;
import io.tidemark.wire.v1.AclServiceGrpc;
import io.tidemark.wire.v1.AddPartitionsRequest;
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.AlterTopicRequest;
import io.tidemark.wire.v1.CreateTopicRequest;
import io.tidemark.wire.v1.DeleteTopicRequest;
import io.tidemark.wire.v1.FetchServiceGrpc;
import io.tidemark.wire.v1.MetadataServiceGrpc;
import io.tidemark.wire.v1.PlainServiceGrpc;
import io.tidemark.wire.v1.PlannedMove;
import io.tidemark.wire.v1.ProduceServiceGrpc;
import io.tidemark.wire.v1.TopicPartition;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToIntFunction;
import java.util.stream.Stream;

/**
 * What each rpc of one listener demands of an authenticated caller, checked for every message before the service sees it. An rpc
 * without a rule is refused.
 */
final class AccessRules implements ServerInterceptor {
    private final Map<String, Rule<?>> rules = new HashMap<>();

    @FunctionalInterface
    private interface Rule<Q> {
        Optional<String> refusal(Caller caller, Q request);
    }

    private AccessRules() {
        open(HealthGrpc.getServiceDescriptor().getMethods());
    }

    /** What passes here goes on to other brokers in this broker's name. */
    static AccessRules ofClients() {
        AccessRules all = new AccessRules();
        // These services ask the Caller for each partition or record, so that a refusal takes nothing else with it.
        all.open(List.of(
                ProduceServiceGrpc.getProduceMethod(),
                FetchServiceGrpc.getFetchMethod(),
                PlainServiceGrpc.getPublishMethod(),
                PlainServiceGrpc.getPublishStreamMethod(),
                PlainServiceGrpc.getSubscribeMethod()));
        all.rule(ProduceServiceGrpc.getInitProducerIdMethod(), (caller, request) -> caller.refusalOfStranger());
        all.rule(MetadataServiceGrpc.getMetadataMethod(), (caller, request) -> caller.refusalOfStranger());
        all.rule(
                FetchServiceGrpc.getListOffsetsMethod(),
                (caller, request) -> request.getPartitionsList().stream()
                        .flatMap(part -> caller.refusal(Operation.DESCRIBE, part.getTopic()).stream())
                        .findFirst());
        all.rule(
                MetadataServiceGrpc.getDescribeConfigsMethod(),
                (caller, request) -> request.getTopic().isEmpty()
                        ? caller.refusal(Access.toCluster(Operation.DESCRIBE))
                        : caller.refusal(Operation.DESCRIBE, request.getTopic()));
        all.adminCalls();
        return all;
    }

    private void adminCalls() {
        topic(AdminServiceGrpc.getCreateTopicMethod(), Operation.CREATE, CreateTopicRequest::getName);
        topic(AdminServiceGrpc.getAddPartitionsMethod(), Operation.ALTER, AddPartitionsRequest::getName);
        topic(AdminServiceGrpc.getAlterTopicMethod(), Operation.ALTER, AlterTopicRequest::getName);
        topic(AdminServiceGrpc.getDeleteTopicMethod(), Operation.DELETE, DeleteTopicRequest::getName);
        topic(
                AdminServiceGrpc.getDeleteRecordsMethod(),
                Operation.DELETE,
                request -> request.getPartition().getTopic());
        cluster(AdminServiceGrpc.getDescribeReplicasMethod(), Operation.DESCRIBE);
        cluster(AdminServiceGrpc.getListStraysMethod(), Operation.DESCRIBE);
        rule(
                AdminServiceGrpc.getRemoveStraysMethod(),
                (caller, request) -> caller.refusal(Access.toCluster(Operation.ALTER))
                        .or(() -> caller.refusal(Operation.DELETE, request.getTopic())));
        rule(
                AdminServiceGrpc.getAdoptTopicMethod(),
                (caller, request) -> caller.refusal(Access.toCluster(Operation.ALTER))
                        .or(() -> caller.refusal(Operation.CREATE, request.getName())));
        cluster(AdminServiceGrpc.getListReassignmentsMethod(), Operation.DESCRIBE);
        cluster(AdminServiceGrpc.getDescribeBrokersMethod(), Operation.DESCRIBE);
        cluster(AdminServiceGrpc.getCheckStopMethod(), Operation.DESCRIBE);
        partitions(AdminServiceGrpc.getTransferLeaderMethod(), request -> Stream.of(request.getPartition()));
        partitions(AdminServiceGrpc.getElectLeadersMethod(), request -> request.getPartitionsList().stream());
        partitions(
                AdminServiceGrpc.getStartReassignmentMethod(),
                request -> request.getMovesList().stream().map(PlannedMove::getPartition));
        partitions(
                AdminServiceGrpc.getAlterReassignmentMethod(),
                request -> request.hasCancelMove() ? Stream.of(request.getCancelMove()) : Stream.empty());
        cluster(AdminServiceGrpc.getAlterBrokerMethod(), Operation.ALTER);
        cluster(AdminServiceGrpc.getResignControllerMethod(), Operation.ALTER);
        cluster(AdminServiceGrpc.getAlterBrokerConfigsMethod(), Operation.ALTER);
        cluster(AclServiceGrpc.getDescribeAclsMethod(), Operation.DESCRIBE);
        cluster(AclServiceGrpc.getAlterAclsMethod(), Operation.ALL);
    }

    /** Only brokers get this far; a message that names its sender must name the one of the certificate. */
    static AccessRules ofPeers() {
        AccessRules all = new AccessRules();
        all.sender(ReplicaFetchServiceGrpc.getReplicaFetchMethod(), ReplicaFetchRequest::getFollowerId);
        all.sender(BrokerCommandServiceGrpc.getPushMethod(), PushRequest::getControllerId);
        all.sender(ControllerServiceGrpc.getProposeIsrMethod(), ProposeIsrRequest::getBrokerId);
        all.sender(ControllerServiceGrpc.getReportDamageMethod(), ReportDamageRequest::getBrokerId);
        all.sender(ControllerServiceGrpc.getControlledShutdownMethod(), ControlledShutdownRequest::getBrokerId);
        all.sender(ControllerServiceGrpc.getAllocateProducerIdsMethod(), AllocateProducerIdsRequest::getBrokerId);
        all.open(List.of(
                BrokerCommandServiceGrpc.getIdentifyMethod(),
                BrokerCommandServiceGrpc.getProbePeerMethod(),
                BrokerCommandServiceGrpc.getDescribeLogEndsMethod(),
                LeaderServiceGrpc.getDeleteRecordsMethod()));
        all.open(AdminServiceGrpc.getServiceDescriptor().getMethods());
        // For the plain API behind NAT. A broker may do all of this at the client listener too.
        all.open(ProduceServiceGrpc.getServiceDescriptor().getMethods());
        all.open(FetchServiceGrpc.getServiceDescriptor().getMethods());
        all.open(MetadataServiceGrpc.getServiceDescriptor().getMethods());
        return all;
    }

    private <Q> void rule(MethodDescriptor<Q, ?> method, Rule<Q> rule) {
        rules.put(method.getFullMethodName(), rule);
    }

    private void open(Collection<MethodDescriptor<?, ?>> methods) {
        methods.forEach(method -> rule(method, (caller, request) -> Optional.empty()));
    }

    private <Q> void topic(MethodDescriptor<Q, ?> method, Operation operation, Function<Q, String> topic) {
        rule(method, (caller, request) -> caller.refusal(operation, topic.apply(request)));
    }

    private void cluster(MethodDescriptor<?, ?> method, Operation operation) {
        rule(method, (caller, request) -> caller.refusal(Access.toCluster(operation)));
    }

    /** A change of the cluster that names partitions: its response would show whether they exist, and where. */
    private <Q> void partitions(MethodDescriptor<Q, ?> method, Function<Q, Stream<TopicPartition>> named) {
        rule(
                method,
                (caller, request) -> caller.refusal(Access.toCluster(Operation.ALTER))
                        .or(() -> named.apply(request)
                                .map(TopicPartition::getTopic)
                                .filter(topic -> !caller.sees(topic))
                                .findFirst()
                                .flatMap(topic -> caller.refusal(Operation.DESCRIBE, topic))));
    }

    private <Q> void sender(MethodDescriptor<Q, ?> method, ToIntFunction<Q> brokerId) {
        rule(method, (caller, request) -> caller.refusalToSpeakFor(brokerId.applyAsInt(request)));
    }

    /** A refusal is thrown, and {@link UnreadableMessages} ends the call with it. */
    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        String name = call.getMethodDescriptor().getFullMethodName();
        @SuppressWarnings("unchecked") // each rule is filed under the method whose requests it takes
        Rule<Q> rule = (Rule<Q>) rules.getOrDefault(name, (who, request) -> who.refuse(name + " has no rule"));
        Caller caller = Caller.current();
        boolean admin =
                AdminServiceGrpc.SERVICE_NAME.equals(call.getMethodDescriptor().getServiceName());
        ServerCall.Listener<Q> service =
                next.startCall(admin && caller.isRestricted() ? redacted(call, caller) : call, headers);
        return new ForwardingServerCallListener.SimpleForwardingServerCallListener<>(service) {
            @Override
            public void onMessage(Q request) {
                Optional<String> refusal = rule.refusal(caller, request);
                if (refusal.isPresent()) {
                    throw Errors.unauthorized(refusal.get());
                }
                super.onMessage(request);
            }
        };
    }

    /** Here, because the controller that made the response knows only the broker that passed the call on. */
    private static <Q, A> ServerCall<Q, A> redacted(ServerCall<Q, A> call, Caller caller) {
        return new ForwardingServerCall.SimpleForwardingServerCall<>(call) {
            @Override
            @SuppressWarnings("unchecked") // a redacted message keeps its type
            public void sendMessage(A response) {
                Map<String, Boolean> visible = new HashMap<>();
                TopicRedaction redaction = new TopicRedaction(topic -> visible.computeIfAbsent(topic, caller::sees));
                super.sendMessage((A) redaction.apply((Message) response));
            }
        };
    }
}
