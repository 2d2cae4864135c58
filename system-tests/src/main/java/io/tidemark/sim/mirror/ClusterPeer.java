package io.tidemark.sim.mirror;

import io.micrometer.core.instrument.composite.CompositeMeterRegistry;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.messages.ConsumerGroupHeartbeatMessages;
import io.tidemark.kafka.wire.messages.DescribeConfigsMessages;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages;
import io.tidemark.kafka.wire.messages.MetadataMessages;
import io.tidemark.kafka.wire.messages.OffsetCommitMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.kafka.wire.messages.OffsetForLeaderEpochMessages;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.internal.Links;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import io.tidemark.server.broker.RequestLayer;
import io.tidemark.server.kafka.ConnectionState;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.Route;
import io.tidemark.server.kafka.admin.AdminRoutes;
import io.tidemark.server.kafka.data.ConsumerSessions;
import io.tidemark.server.kafka.data.DataRoutes;
import io.tidemark.server.kafka.groups.GroupRoutes;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimProcess;
import io.tidemark.sim.SimWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A simulated broker's Kafka listener: the shipped handlers, without the codec and the login. */
final class ClusterPeer implements KafkaPeer {
    private static final List<Api<?, ?>> SERVED = List.of(
            FetchMessages.API,
            ListOffsetsMessages.API,
            MetadataMessages.API,
            OffsetForLeaderEpochMessages.API,
            DescribeConfigsMessages.API,
            FindCoordinatorMessages.API,
            ConsumerGroupHeartbeatMessages.API,
            OffsetCommitMessages.API,
            OffsetFetchMessages.API);

    /** Its id on the network is above those of the brokers that call it. */
    private static final int FIRST_HOST = 20;

    private final SimHost host;
    private final String clientId;
    private @Nullable Listener listener;

    private record Listener(SimProcess process, List<Route<?, ?>> routes) {}

    private ClusterPeer(SimHost host, String clientId) {
        this.host = host;
        this.clientId = clientId;
    }

    /** A network that leads consumers to the brokers of that cluster. */
    static KafkaNetwork networkTo(SimCluster cluster, SimWorld world) {
        return network(cluster, world, "sim");
    }

    /** The same for a link. */
    static KafkaNetwork linkTo(SimCluster cluster, SimWorld world) {
        return network(cluster, world, Links.CLIENT_ID);
    }

    private static KafkaNetwork network(SimCluster cluster, SimWorld world, String clientId) {
        KafkaNetwork network = new KafkaNetwork(world);
        cluster.hosts().values().forEach(host -> network.add(new ClusterPeer(host, clientId)));
        return network;
    }

    @Override
    public int id() {
        return FIRST_HOST + host.id();
    }

    @Override
    public @Nullable ProcessThreads threads() {
        return host.threads();
    }

    @Override
    public Endpoint endpoint() {
        return host.endpoint();
    }

    @Override
    public int version(Api<?, ?> api) {
        return SERVED.contains(api) ? api.maxVersion() : -1;
    }

    @Override
    @SuppressWarnings("unchecked") // The route of that API has its types.
    public <Q, R> void serve(
            Api<Q, R> api, int version, Q request, ConnectionState connection, Consumer<@Nullable R> reply) {
        SimProcess process = host.running();
        if (!process.servesClients() || process.metadata().view().controllerId() < 0) {
            reply.accept(null);
            return;
        }
        Route<Q, R> route = (Route<Q, R>) routes(process).stream()
                .filter(each -> each.api().equals(api))
                .findFirst()
                .orElseThrow();
        route.handler().handle(request, new Call<>(version, clientId, connection, reply));
    }

    private List<Route<?, ?>> routes(SimProcess process) {
        if (listener == null || !listener.process.equals(process)) {
            ProcessThreads threads = Objects.requireNonNull(host.threads());
            RequestLayer requests = process.requests();
            ConsumerSessions sessions = new ConsumerSessions(
                    requests.budgets().requestBytes(),
                    requests::newFetchWatch,
                    threads.randomness().fork("fetch-sessions"),
                    new CompositeMeterRegistry());
            List<Route<?, ?>> routes = new ArrayList<>(
                    DataRoutes.routes(process.api(), sessions, threads, process.brokerClock(), false, name -> false));
            routes.addAll(AdminRoutes.routes(
                    process.api(),
                    host.id(),
                    threads,
                    process.brokerClock(),
                    threads.randomness().fork("kafka")));
            routes.addAll(GroupRoutes.routes(process.api(), process.brokerClock()));
            listener = new Listener(process, routes);
        }
        return listener.routes;
    }

    private record Call<R>(int version, String clientId, ConnectionState connectionState, Consumer<@Nullable R> reply)
            implements Exchange<R> {
        @Override
        public Caller caller() {
            return Caller.ANONYMOUS.withClientId(clientId);
        }

        @Override
        public String clientHost() {
            return "client";
        }

        @Override
        public void respond(R response, ErrorCode outcome, ReadLease lease) {
            reply.accept(response);
        }

        @Override
        public void respondNothing() {
            throw new IllegalStateException("only a produce has no response");
        }

        @Override
        public void close(String reason) {
            reply.accept(null);
        }

        @Override
        public void warn(String problem) {}

        @Override
        public boolean isWanted() {
            return true;
        }

        @Override
        public boolean isStopping() {
            return false;
        }

        @Override
        public void cancelOnClose(Cancellable wait) {}
    }
}
