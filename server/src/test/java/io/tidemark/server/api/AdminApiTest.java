package io.tidemark.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.config.TopicDefaults;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.grpc.FakeCall;
import io.tidemark.server.grpc.UnaryResponder;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.wire.v1.DescribeReplicasRequest;
import io.tidemark.wire.v1.DescribeReplicasResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AdminApiTest {
    @Test
    void shouldDescribeOffTheCallersThreadAndRefuseWhatIsTooMuch() {
        // given
        ManualScheduler scheduler = new ManualScheduler(new ManualClock());
        Deque<Runnable> waiting = new ArrayDeque<>();
        AdminApi api = new AdminApi(
                null,
                null,
                () -> new BrokerReplicas(7, List.of(), List.of()),
                waiting::add,
                new StrayCalls(Optional::empty, chosen -> {}, waiting::add),
                new PartitionChanges(() -> ClusterView.EMPTY, new TopicDefaults(1, 1, 1, false)),
                scheduler);
        RequestMeter meter = new RequestMeters(new SimpleMeterRegistry(), scheduler.clock()).of("DescribeReplicas");
        Consumer<FakeCall<DescribeReplicasResponse>> describe = call -> api.call(
                Caller.ANONYMOUS,
                AdminRequest.DESCRIBE_REPLICAS,
                DescribeReplicasRequest.getDefaultInstance(),
                new UnaryResponder<>(call, meter));
        List<FakeCall<DescribeReplicasResponse>> calls = Stream.generate(FakeCall<DescribeReplicasResponse>::new)
                .limit(AdminApi.MAX_DESCRIPTIONS + 1)
                .toList();

        // when
        calls.forEach(describe);

        // then
        assertThat(calls.get(0).sent).isEmpty();
        assertThat(calls.get(AdminApi.MAX_DESCRIPTIONS).sent)
                .extracting(AdminMapper::error)
                .containsExactly(ErrorCode.THROTTLED);

        // and one that is answered makes room
        waiting.remove().run();
        describe.accept(new FakeCall<>());
        assertThat(calls.get(0).sent.get(0).getBrokerId()).isEqualTo(7);
        assertThat(waiting).hasSize(AdminApi.MAX_DESCRIPTIONS);
    }
}
