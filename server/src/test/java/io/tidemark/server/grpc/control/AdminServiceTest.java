package io.tidemark.server.grpc.control;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.InFlightBytes;
import io.tidemark.server.api.RequestMeters;
import io.tidemark.server.api.StrayCalls;
import io.tidemark.server.grpc.FakeCall;
import io.tidemark.server.grpc.OpenStreams;
import io.tidemark.server.grpc.StreamContext;
import io.tidemark.wire.v1.DescribeReplicasResponse;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class AdminServiceTest {
    @Test
    void shouldDescribeOffTheCallersThreadAndRefuseWhatIsTooMuch() {
        // given
        ManualScheduler scheduler = new ManualScheduler(new ManualClock());
        Deque<Runnable> waiting = new ArrayDeque<>();
        AdminService service = new AdminService(
                null,
                null,
                () -> new BrokerReplicas(7, List.of(), List.of()),
                waiting::add,
                new StrayCalls(Optional::empty, chosen -> {}, waiting::add),
                scheduler,
                new StreamContext(
                        new OpenStreams(),
                        InFlightBytes.unlimited(),
                        new RequestMeters(new SimpleMeterRegistry(), scheduler.clock())));
        List<FakeCall<DescribeReplicasResponse>> calls = Stream.generate(FakeCall<DescribeReplicasResponse>::new)
                .limit(AdminService.MAX_DESCRIPTIONS + 1)
                .toList();

        // when
        calls.forEach(service::describeReplicas);

        // then
        assertThat(calls.get(0).sent).isEmpty();
        assertThat(calls.get(AdminService.MAX_DESCRIPTIONS).sent)
                .extracting(AdminMapper::error)
                .containsExactly(ErrorCode.THROTTLED);

        // and one that is answered makes room
        waiting.remove().run();
        service.describeReplicas(new FakeCall<>());
        assertThat(calls.get(0).sent.get(0).getBrokerId()).isEqualTo(7);
        assertThat(waiting).hasSize(AdminService.MAX_DESCRIPTIONS);
    }
}
