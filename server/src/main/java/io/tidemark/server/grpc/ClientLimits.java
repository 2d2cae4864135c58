package io.tidemark.server.grpc;

import com.sun.management.UnixOperatingSystemMXBean;
import io.grpc.ServerInterceptors;
import io.grpc.ServerServiceDefinition;
import io.grpc.netty.shaded.io.grpc.netty.NettyServerBuilder;
import io.grpc.netty.shaded.io.netty.util.internal.PlatformDependent;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.runtime.Clock;
import io.tidemark.server.api.FetchPort;
import io.tidemark.server.api.Limit;
import io.tidemark.server.api.LimitedFetches;
import io.tidemark.server.grpc.plain.LimitedSubscriptions;
import io.tidemark.server.grpc.plain.SubscribePort;
import io.tidemark.server.metrics.LimitMeters;
import java.lang.management.ManagementFactory;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/** What the clients of a broker may use together. docs/limits.md lists each limit, and what happens at it. */
public final class ClientLimits {
    /** A connection that does not speak HTTP/2 by then gives its descriptor back. */
    private static final int HANDSHAKE_SECONDS = 20;

    private final Limit connections;
    private final Limit calls;
    private final Limit receivedBytes;
    private final Limit requestBytes;
    private final Limit responseBytes;
    private final Limit subscriberBytes;
    private final ConnectionLimits connectionLimits;
    private final CallLimits callLimits;
    private final RequestLimits requestLimits;

    /**
     * The size of each limit.
     *
     * @param calls open at a time, streams included
     * @param messageBytes of one request, which is on the heap twice while it is parsed
     * @param receivedBytes direct memory for requests that are incomplete, or that wait to be read
     * @param requestBytes heap for requests that wait for their responses
     * @param responseBytes of responses that are not sent yet, on the heap or in direct memory
     * @param subscriberBytes heap for batches that subscribers of the plain API have yet to take
     */
    public record Sizes(
            long connections,
            long calls,
            long messageBytes,
            long receivedBytes,
            long requestBytes,
            long responseBytes,
            long subscriberBytes) {
        private static final int HEAP_PER_CONNECTION = 64 << 10;
        private static final int HEAP_PER_CALL = 32 << 10;

        /** What a process with these resources can carry. Three quarters of the descriptors are left to logs, peers and HTTP. */
        public static Sizes of(long heapBytes, long directBytes, long descriptors) {
            return new Sizes(
                    Math.min(descriptors / 4, heapBytes / HEAP_PER_CONNECTION),
                    heapBytes / HEAP_PER_CALL,
                    heapBytes / 8,
                    directBytes / 3,
                    heapBytes / 8,
                    Math.min(heapBytes, directBytes) / 8,
                    heapBytes / 4);
        }

        /** What this process can carry. */
        public static Sizes ofThisProcess() {
            long descriptors = ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                    ? system.getMaxFileDescriptorCount()
                    : Long.MAX_VALUE;
            return of(Runtime.getRuntime().maxMemory(), PlatformDependent.maxDirectMemory(), descriptors);
        }
    }

    /** @param streams of the clients' listener, whose queued responses count */
    public ClientLimits(Sizes sizes, OpenStreams streams, MeterRegistry registry, Clock clock) {
        connections = new Limit("connections", sizes.connections(), new AtomicLong(), clock);
        calls = new Limit("calls", sizes.calls(), new AtomicLong(), clock);
        receivedBytes = new Limit("received_bytes", sizes.receivedBytes(), new AtomicLong(), clock);
        requestBytes = new Limit("request_bytes", sizes.requestBytes(), new AtomicLong(), clock);
        responseBytes = new Limit("response_bytes", sizes.responseBytes(), streams.unsentBytes(), clock);
        subscriberBytes = new Limit("subscriber_bytes", sizes.subscriberBytes(), new AtomicLong(), clock);
        for (Limit limit : List.of(connections, calls, receivedBytes, requestBytes, responseBytes, subscriberBytes)) {
            LimitMeters.register(registry, limit.resource(), limit.max(), limit, Limit::used, Limit::hits);
        }
        connectionLimits = new ConnectionLimits(connections, receivedBytes);
        callLimits = new CallLimits(calls, responseBytes, clock);
        requestLimits = new RequestLimits(sizes.messageBytes(), requestBytes);
    }

    /** The port, with responses that keep to the memory that is left for them. */
    public FetchPort fetches(FetchPort port) {
        return new LimitedFetches(port, responseBytes, callLimits::closeStalled);
    }

    /** The port, with subscribers that keep to their memory. */
    public SubscribePort subscriptions(SubscribePort port) {
        return new LimitedSubscriptions(port, subscriberBytes);
    }

    void showIn(Health health) {
        connectionLimits.showIn(health);
    }

    /** Limits the connections of a server that has no channel type yet. */
    void limit(NettyServerBuilder server) {
        server.channelFactory(connectionLimits::newServerChannel)
                .addTransportFilter(connectionLimits)
                .handshakeTimeout(HANDSHAKE_SECONDS, TimeUnit.SECONDS);
    }

    /** The service behind {@link UnreadableMessages} and the limits of calls, requests and responses. */
    ServerServiceDefinition limit(ServerServiceDefinition service) {
        return ServerInterceptors.intercept(UnreadableMessages.refusedBy(service, requestLimits), callLimits);
    }
}
