package io.tidemark.server.grpc.control;

import io.grpc.stub.StreamObserver;
import io.tidemark.coordination.broker.AclStore;
import io.tidemark.mapping.AclMapper;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.AclChange;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Principal;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.grpc.Errors;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.server.grpc.UnaryAnswer;
import io.tidemark.wire.v1.AclServiceGrpc;
import io.tidemark.wire.v1.AlterAclsRequest;
import io.tidemark.wire.v1.AlterAclsResponse;
import io.tidemark.wire.v1.DescribeAclsRequest;
import io.tidemark.wire.v1.DescribeAclsResponse;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Shows and changes ACLs; each change is logged with who made it. */
public final class AclService extends AclServiceGrpc.AclServiceImplBase {
    private static final Logger LOG = LoggerFactory.getLogger(AclService.class);

    private final AclStore store;
    private final Supplier<AclPolicy> policy;
    private final RequestMeters meters;

    /** @param policy as this broker has it now */
    public AclService(AclStore store, Supplier<AclPolicy> policy, StreamContext context) {
        this.store = store;
        this.policy = policy;
        this.meters = context.meters();
    }

    @Override
    public void describeAcls(DescribeAclsRequest request, StreamObserver<DescribeAclsResponse> observer) {
        new UnaryAnswer<>(observer, meters.of("DescribeAcls")).answer(AclMapper.toWire(policy.get()), ErrorCode.NONE);
    }

    @Override
    public void alterAcls(AlterAclsRequest request, StreamObserver<AlterAclsResponse> observer) {
        UnaryAnswer<AlterAclsResponse> answer = new UnaryAnswer<>(observer, meters.of("AlterAcls"));
        Principal principal = Caller.current().principal();
        AclChange change;
        try {
            change = AclMapper.change(request.getCreateList(), request.getDeleteList());
        } catch (IllegalArgumentException e) {
            refuse(answer, ErrorCode.INVALID_REQUEST, String.valueOf(e.getMessage()));
            return;
        }
        store.alter(change, request.getValidateOnly(), outcome -> {
            if (outcome instanceof AclStore.Outcome.Refused refused) {
                refuse(answer, refused.error(), refused.message());
            } else if (outcome instanceof AclStore.Outcome.Done done) {
                AclChange effect = done.effect();
                if (!request.getValidateOnly()) {
                    LOG.info("{} created the ACLs {} and deleted {}", principal, effect.create(), effect.delete());
                }
                answer.answer(
                        AlterAclsResponse.newBuilder()
                                .addAllCreated(AclMapper.toWire(effect.create()))
                                .addAllDeleted(AclMapper.toWire(effect.delete()))
                                .build(),
                        ErrorCode.NONE);
            }
        });
    }

    private static void refuse(UnaryAnswer<AlterAclsResponse> answer, ErrorCode error, String why) {
        answer.answer(AdminMapper.refusal(AclServiceGrpc.getAlterAclsMethod(), error, Errors.brief(why)), error);
    }
}
