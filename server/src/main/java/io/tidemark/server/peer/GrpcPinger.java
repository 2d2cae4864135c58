package io.tidemark.server.peer;

import io.grpc.Channel;
import io.grpc.ManagedChannel;
import io.grpc.Status;
import io.grpc.health.v1.HealthCheckRequest;
import io.grpc.health.v1.HealthCheckResponse;
import io.grpc.health.v1.HealthGrpc;
import io.tidemark.coordination.broker.Pinger;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.Endpoint;
import io.tidemark.server.grpc.Health;
import java.nio.channels.ClosedChannelException;
import java.time.Duration;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;

/**
 * Pings with {@code grpc.health.v1}, which both listeners of every version serve on their request threads. It has connections of its
 * own, so a ping never queues behind replication traffic. Thread-safe.
 */
public final class GrpcPinger implements Pinger, AutoCloseable {
    /** A firewall may keep established connections and drop new ones, so each is replaced after this many pings. */
    private static final int PINGS_PER_CONNECTION = 30;

    /** Any other status comes from the broker, and so is a response: an older version does not know the service. */
    private static final Set<Status.Code> SILENCE =
            EnumSet.of(Status.Code.UNAVAILABLE, Status.Code.DEADLINE_EXCEEDED, Status.Code.CANCELLED);

    private final PeerConnections connections;
    private final Map<Target, Connection> open = new LinkedHashMap<>();
    private final Map<Target, Connection> steady = new LinkedHashMap<>();

    /** Where each target last responded. It outlives the connection: a broker may be full from the moment that it returns. */
    private final Map<Target, Endpoint> reached = new ConcurrentHashMap<>();

    private boolean closed;

    private record Target(int brokerId, Port port) {}

    private static final class Connection {
        private final Endpoint address;
        private final ManagedChannel channel;
        private long pings;

        Connection(Endpoint address, ManagedChannel channel) {
            this.address = address;
            this.channel = channel;
        }
    }

    public GrpcPinger(PeerConnections connections) {
        this.connections = connections;
    }

    @Override
    public synchronized void ping(BrokerRegistration broker, Port port, Duration timeout, Consumer<Pong> response) {
        if (closed) {
            return;
        }
        Target target = new Target(broker.id(), port);
        Connection connection;
        try {
            connection = connection(open, target, port == Port.PEER ? broker.peer() : broker.client());
        } catch (IllegalArgumentException e) {
            // An address that gRPC rejects does not respond.
            return;
        }
        ManagedChannel channel = connection.channel;
        if (++connection.pings % PINGS_PER_CONNECTION == 0) {
            channel.enterIdle();
        }
        Consumer<Boolean> onResponse = responsive -> {
            reached.put(target, connection.address);
            if (responsive) {
                response.accept(Pong.OK);
            } else {
                // A broker that is stopping denies everything, even that it is alive.
                check(channel, "", timeout, alive -> response.accept(alive ? Pong.STALLED : Pong.OK), () -> {});
            }
        };
        Connection peer = open.get(new Target(broker.id(), Port.PEER));
        check(channel, Health.Condition.RESPONSIVE.service(), timeout, onResponse, () -> {
            // An address behind NAT that has never responded must not seem to have done so.
            if (port == Port.CLIENT && connection.address.equals(reached.get(target)) && peer != null) {
                respondIfFull(peer.channel, timeout, response);
            }
        });
    }

    @Override
    public synchronized void pingSteadily(BrokerRegistration broker, Duration timeout, Runnable response) {
        if (closed) {
            return;
        }
        Connection connection;
        try {
            connection = connection(steady, new Target(broker.id(), Port.PEER), broker.peer());
        } catch (IllegalArgumentException e) {
            // An address that gRPC rejects does not respond.
            return;
        }
        check(connection.channel, "", timeout, alive -> response.run(), () -> {});
    }

    /**
     * A listener at its limit of connections closes those of pings too, while it serves the clients that it has. Demoting the broker
     * would send them all to the next one.
     */
    private static void respondIfFull(ManagedChannel peer, Duration timeout, Consumer<Pong> response) {
        Consumer<Boolean> onResponse = accepting -> {
            if (!accepting) {
                response.accept(Pong.OK);
            }
        };
        check(peer, Health.Condition.ACCEPTING.service(), timeout, onResponse, () -> {});
    }

    @Override
    public synchronized void close() {
        closed = true;
        retain(Set.of());
    }

    @Override
    public synchronized void retain(Set<Integer> brokerIds) {
        for (Map<Target, Connection> pool : List.of(open, steady)) {
            pool.forEach((target, connection) -> {
                if (!brokerIds.contains(target.brokerId())) {
                    connection.channel.shutdownNow();
                }
            });
            pool.keySet().removeIf(target -> !brokerIds.contains(target.brokerId()));
        }
    }

    private Connection connection(Map<Target, Connection> pool, Target target, Endpoint address) {
        Connection connection = pool.get(target);
        if (connection == null || !connection.address.equals(address)) {
            if (connection != null) {
                connection.channel.shutdownNow();
            }
            connection = new Connection(address, connections.fresh(target.brokerId(), address));
            pool.put(target, connection);
        }
        // gRPC's own backoff would hide a broker that is back for up to two minutes.
        connection.channel.resetConnectBackoff();
        return connection;
    }

    /** Any status that the broker itself has sent counts as a response. */
    static void check(
            Channel channel, String service, Duration timeout, Consumer<Boolean> serving, Runnable onSilence) {
        var _ = UnaryCall.send(
                new UnaryCall.Target<>(
                        channel, HealthGrpc.getCheckMethod(), timeout, UnaryCall.Unreachable.FAIL_AT_ONCE),
                HealthCheckRequest.newBuilder().setService(service).build(),
                response -> serving.accept(response.getStatus() != HealthCheckResponse.ServingStatus.NOT_SERVING),
                status -> {
                    // A write to a connection that has just been reset gives UNKNOWN.
                    if (SILENCE.contains(status.getCode()) || status.getCause() instanceof ClosedChannelException) {
                        onSilence.run();
                    } else {
                        serving.accept(true);
                    }
                });
    }
}
