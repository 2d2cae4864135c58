package io.tidemark.server.grpc;

import io.grpc.ForwardingServerCallListener;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.health.v1.HealthGrpc;
import io.tidemark.server.api.Caller;
import io.tidemark.wire.internal.v1.AllocateProducerIdsRequest;
import io.tidemark.wire.internal.v1.BrokerCommandServiceGrpc;
import io.tidemark.wire.internal.v1.ControlledShutdownRequest;
import io.tidemark.wire.internal.v1.ControllerServiceGrpc;
import io.tidemark.wire.internal.v1.LeaderServiceGrpc;
import io.tidemark.wire.internal.v1.ProposeIsrRequest;
import io.tidemark.wire.internal.v1.ProposeIsrsRequest;
import io.tidemark.wire.internal.v1.PushRequest;
import io.tidemark.wire.internal.v1.ReplicaFetchRequest;
import io.tidemark.wire.internal.v1.ReplicaFetchServiceGrpc;
import io.tidemark.wire.internal.v1.ReportDamageRequest;
import io.tidemark.wire.internal.v1.ReportMirrorsRequest;
import io.tidemark.wire.internal.v1.ReportTiersRequest;
import io.tidemark.wire.v1.AclServiceGrpc;
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.AutopilotServiceGrpc;
import io.tidemark.wire.v1.FetchServiceGrpc;
import io.tidemark.wire.v1.FindingServiceGrpc;
import io.tidemark.wire.v1.GroupServiceGrpc;
import io.tidemark.wire.v1.LagServiceGrpc;
import io.tidemark.wire.v1.MetadataServiceGrpc;
import io.tidemark.wire.v1.MirrorServiceGrpc;
import io.tidemark.wire.v1.PlainServiceGrpc;
import io.tidemark.wire.v1.ProduceServiceGrpc;
import io.tidemark.wire.v1.QueueServiceGrpc;
import io.tidemark.wire.v1.QuotaServiceGrpc;
import io.tidemark.wire.v1.SettingsServiceGrpc;
import io.tidemark.wire.v1.TierServiceGrpc;
import io.tidemark.wire.v1.TransactionServiceGrpc;
import io.tidemark.wire.v1.UserServiceGrpc;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.ToIntFunction;

/**
 * The rpcs that one listener accepts, and for brokers' messages the check of their sender. An rpc that is not listed is refused.
 * ACLs are checked in {@code server.api}.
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

    /** The services of these rpcs pass the caller to {@code server.api}; the plain API checks each record itself. */
    static AccessRules ofClients() {
        AccessRules all = new AccessRules();
        all.open(List.of(
                ProduceServiceGrpc.getProduceMethod(),
                ProduceServiceGrpc.getInitProducerIdMethod(),
                FetchServiceGrpc.getFetchMethod(),
                FetchServiceGrpc.getListOffsetsMethod(),
                MetadataServiceGrpc.getMetadataMethod(),
                MetadataServiceGrpc.getDescribeConfigsMethod(),
                AclServiceGrpc.getDescribeAclsMethod(),
                AclServiceGrpc.getAlterAclsMethod(),
                UserServiceGrpc.getDescribeUsersMethod(),
                UserServiceGrpc.getAlterUserMethod(),
                UserServiceGrpc.getValidateAlterUserMethod(),
                QuotaServiceGrpc.getDescribeQuotasMethod(),
                QuotaServiceGrpc.getAlterQuotasMethod(),
                QuotaServiceGrpc.getDescribeUsageMethod(),
                FindingServiceGrpc.getDescribeHealthMethod(),
                AutopilotServiceGrpc.getDescribeAutopilotMethod(),
                LagServiceGrpc.getDescribeLagMethod(),
                PlainServiceGrpc.getPublishMethod(),
                PlainServiceGrpc.getPublishStreamMethod(),
                PlainServiceGrpc.getSubscribeQueueMethod(),
                PlainServiceGrpc.getSubscribeGroupMethod(),
                PlainServiceGrpc.getSubscribeMethod()));
        all.open(GroupServiceGrpc.getServiceDescriptor().getMethods());
        all.open(QueueServiceGrpc.getServiceDescriptor().getMethods());
        all.open(SettingsServiceGrpc.getServiceDescriptor().getMethods());
        all.open(TierServiceGrpc.getServiceDescriptor().getMethods());
        all.open(MirrorServiceGrpc.getServiceDescriptor().getMethods());
        all.open(TransactionServiceGrpc.getServiceDescriptor().getMethods());
        // The service does not start unless each of these is an AdminRequest.
        all.open(AdminServiceGrpc.getServiceDescriptor().getMethods());
        return all;
    }

    /** Only brokers get this far; a message that names its sender must name the one of the certificate. */
    static AccessRules ofPeers() {
        AccessRules all = new AccessRules();
        all.sender(ReplicaFetchServiceGrpc.getReplicaFetchMethod(), ReplicaFetchRequest::getFollowerId);
        all.sender(BrokerCommandServiceGrpc.getPushMethod(), PushRequest::getControllerId);
        all.sender(ControllerServiceGrpc.getProposeIsrMethod(), ProposeIsrRequest::getBrokerId);
        all.sender(ControllerServiceGrpc.getProposeIsrsMethod(), ProposeIsrsRequest::getBrokerId);
        all.sender(ControllerServiceGrpc.getReportDamageMethod(), ReportDamageRequest::getBrokerId);
        all.sender(ControllerServiceGrpc.getReportMirrorsMethod(), ReportMirrorsRequest::getBrokerId);
        all.sender(ControllerServiceGrpc.getReportTiersMethod(), ReportTiersRequest::getBrokerId);
        all.sender(ControllerServiceGrpc.getControlledShutdownMethod(), ControlledShutdownRequest::getBrokerId);
        all.sender(ControllerServiceGrpc.getAllocateProducerIdsMethod(), AllocateProducerIdsRequest::getBrokerId);
        all.open(List.of(
                BrokerCommandServiceGrpc.getIdentifyMethod(),
                BrokerCommandServiceGrpc.getProbePeerMethod(),
                BrokerCommandServiceGrpc.getDescribeLogEndsMethod(),
                LeaderServiceGrpc.getDeleteRecordsMethod(),
                LeaderServiceGrpc.getValidateDeleteRecordsMethod(),
                LeaderServiceGrpc.getMeasureLagMethod(),
                LeaderServiceGrpc.getWriteMarkersMethod(),
                LeaderServiceGrpc.getClaimWritesMethod(),
                LeaderServiceGrpc.getSaveQueueMethod(),
                LeaderServiceGrpc.getAttendQueuesMethod(),
                LeaderServiceGrpc.getTakeInventoryMethod(),
                LeaderServiceGrpc.getDescribeReplicasMethod(),
                LeaderServiceGrpc.getConfirmPartitionsMethod()));
        all.open(AdminServiceGrpc.getServiceDescriptor().getMethods());
        // For the plain API behind NAT. A broker may do all of this at the client listener too.
        all.open(ProduceServiceGrpc.getServiceDescriptor().getMethods());
        all.open(FetchServiceGrpc.getServiceDescriptor().getMethods());
        all.open(MetadataServiceGrpc.getServiceDescriptor().getMethods());
        all.open(GroupServiceGrpc.getServiceDescriptor().getMethods());
        all.open(QueueServiceGrpc.getServiceDescriptor().getMethods());
        return all;
    }

    private <Q> void rule(MethodDescriptor<Q, ?> method, Rule<Q> rule) {
        rules.put(method.getFullMethodName(), rule);
    }

    private void open(Collection<MethodDescriptor<?, ?>> methods) {
        methods.forEach(method -> rule(method, (caller, request) -> Optional.empty()));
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
        Rule<Q> rule = (Rule<Q>) rules.getOrDefault(name, (who, request) -> who.refuse(name + " has no access rule"));
        Caller caller = CallerContext.current();
        ServerCall.Listener<Q> service = next.startCall(call, headers);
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
}
