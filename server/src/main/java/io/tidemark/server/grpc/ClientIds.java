package io.tidemark.server.grpc;

import io.grpc.Attributes;
import io.grpc.Metadata;
import io.grpc.ServerCall;
import io.grpc.ServerCallHandler;
import io.grpc.ServerInterceptor;
import io.grpc.ServerTransportFilter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.mapping.ClientIdHeader;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Counts open connections by the first client id that they send. An id's series ends with its last connection. Thread-safe. */
final class ClientIds extends ServerTransportFilter implements ServerInterceptor {
    static final int MAX_IDS = 1_000;

    private static final String OTHER = "__other__";
    private static final Attributes.Key<Connection> CONNECTION = Attributes.Key.create("tidemark-client-id");

    private final MeterRegistry registry;
    private final Map<String, Series> byId = new HashMap<>();

    private record Series(String id, AtomicInteger connections, Gauge gauge) {}

    /** Used on its event loop alone. */
    private static final class Connection {
        private @Nullable Series series;
    }

    ClientIds(MeterRegistry registry) {
        this.registry = registry;
        byId.put(OTHER, register(OTHER));
    }

    @Override
    public Attributes transportReady(Attributes attributes) {
        return attributes.toBuilder().set(CONNECTION, new Connection()).build();
    }

    @Override
    public <Q, A> ServerCall.Listener<Q> interceptCall(
            ServerCall<Q, A> call, Metadata headers, ServerCallHandler<Q, A> next) {
        Connection connection = call.getAttributes().get(CONNECTION);
        if (connection != null && connection.series == null) {
            String id = ClientIdHeader.read(headers);
            connection.series = id.isEmpty() ? null : add(id);
        }
        return next.startCall(call, headers);
    }

    @Override
    public void transportTerminated(@Nullable Attributes attributes) {
        Connection connection = attributes == null ? null : attributes.get(CONNECTION);
        if (connection != null && connection.series != null) {
            remove(connection.series);
        }
    }

    private synchronized Series add(String id) {
        Series series =
                byId.computeIfAbsent(byId.containsKey(id) || byId.size() <= MAX_IDS ? id : OTHER, this::register);
        series.connections().incrementAndGet();
        return series;
    }

    private synchronized void remove(Series series) {
        if (series.connections().decrementAndGet() == 0 && !series.id().equals(OTHER)) {
            byId.remove(series.id());
            registry.remove(series.gauge());
        }
    }

    private Series register(String id) {
        AtomicInteger connections = new AtomicInteger();
        Gauge gauge = Gauge.builder("tidemark.client.connections", connections::get)
                .description("open gRPC connections of clients that sent an id")
                .tag("client.id", id)
                .register(registry);
        return new Series(id, connections, gauge);
    }
}
