package io.tidemark.server.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import io.grpc.Attributes;
import io.grpc.ForwardingServerCall;
import io.grpc.ServerCall;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.mapping.ClientIdHeader;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class ClientIdsTest {
    private final MeterRegistry registry = new SimpleMeterRegistry();
    private final ClientIds ids = new ClientIds(registry);

    /** A connection that makes a call under each of the ids. */
    private Attributes connect(String... sent) {
        Attributes connection = ids.transportReady(Attributes.EMPTY);
        ServerCall<String, String> call = new ForwardingServerCall.SimpleForwardingServerCall<>(null) {
            @Override
            public Attributes getAttributes() {
                return connection;
            }
        };
        for (String id : sent) {
            ids.interceptCall(call, ClientIdHeader.of(id), (started, headers) -> null);
        }
        return connection;
    }

    private List<String> series() {
        return registry.get("tidemark.client.connections").gauges().stream()
                .map(gauge -> gauge.getId().getTag("client.id") + "=" + (int) gauge.value())
                .toList();
    }

    @Test
    void shouldCountAConnectionOnceAndEndASeriesWithItsLastConnection() {
        List<Attributes> open = List.of(connect("shop", "shop", "later"), connect("shop"), connect(""));
        assertThat(series()).containsExactlyInAnyOrder("shop=2", "__other__=0");

        open.forEach(ids::transportTerminated);

        assertThat(series()).containsExactly("__other__=0");
    }

    @Test
    void shouldBoundTheNumberAndLengthOfIds() {
        connect("x".repeat(300));
        IntStream.rangeClosed(0, ClientIds.MAX_IDS).forEach(number -> connect("id-" + number));
        connect("id-0");

        assertThat(series()).hasSize(ClientIds.MAX_IDS + 1).contains("x".repeat(255) + "=1", "id-0=2", "__other__=2");
    }
}
