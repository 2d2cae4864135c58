package io.tidemark.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.ForwardingServerCall;
import io.grpc.Metadata;
import io.grpc.MethodDescriptor;
import io.grpc.ServerCall;
import io.grpc.Status;
import io.grpc.netty.shaded.io.netty.channel.embedded.EmbeddedChannel;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaEntity.Part;
import io.tidemark.model.QuotaKey;
import io.tidemark.server.api.Caller;
import io.tidemark.server.quota.LoopLoad;
import io.tidemark.server.quota.Throttle;
import io.tidemark.server.quota.Throttling;
import io.tidemark.wire.v1.AdminServiceGrpc;
import io.tidemark.wire.v1.GroupServiceGrpc;
import io.tidemark.wire.v1.MetadataServiceGrpc;
import io.tidemark.wire.v1.QuotaServiceGrpc;
import io.tidemark.wire.v1.TransactionServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

final class CallThrottlesTest {
    private final ManualClock clock = new ManualClock();
    private final Throttling throttling = new Throttling(clock, () -> false);
    private final List<String> refused = new ArrayList<>();

    private <Q, A> void call(MethodDescriptor<Q, A> method) {
        ServerCall<Q, A> call = new ForwardingServerCall.SimpleForwardingServerCall<>(null) {
            @Override
            public Attributes getAttributes() {
                return Attributes.newBuilder()
                        .set(ClientChannel.KEY, new ClientChannel(new EmbeddedChannel()))
                        .build();
            }

            @Override
            public MethodDescriptor<Q, A> getMethodDescriptor() {
                return method;
            }

            @Override
            public void close(Status status, Metadata trailers) {
                refused.add(method.getBareMethodName() + " " + status.getCode());
            }
        };
        CallerContext.with(Caller.ANONYMOUS)
                .run(() -> new CallThrottles(throttling, clock)
                        .interceptCall(call, new Metadata(), (started, headers) -> new ServerCall.Listener<>() {}));
    }

    @Test
    void shouldLetAClientInDeepDebtKeepItsGroupAndCorrectItsQuota() {
        throttling.adopt(List.of(new ClientQuota(
                QuotaEntity.ofClient(Part.DEFAULT, Part.ABSENT), Map.of(QuotaKey.REQUEST_PERCENTAGE, 1.0))));
        throttling
                .open(Caller.ANONYMOUS.clientName(), new LoopLoad(), (delay, task) -> {})
                .handled(Throttle.Kind.OTHER, Duration.ofSeconds(1).toNanos());

        call(MetadataServiceGrpc.getMetadataMethod());
        call(QuotaServiceGrpc.getAlterQuotasMethod());
        call(GroupServiceGrpc.getHeartbeatMethod());
        call(GroupServiceGrpc.getCommitOffsetsMethod());
        call(TransactionServiceGrpc.getEndTransactionMethod());
        call(AdminServiceGrpc.getCreateTopicMethod());

        assertThat(refused).containsExactly("CreateTopic RESOURCE_EXHAUSTED");
    }
}
