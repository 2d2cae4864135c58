package io.tidemark.server.share;

import io.tidemark.server.api.ShareApi;
import io.tidemark.server.api.SharePeers;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.broker.BrokerEnvironment;
import io.tidemark.server.broker.BrokerFeature;
import io.tidemark.server.broker.RequestLayer;
import io.tidemark.server.broker.RequestPorts;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.server.broker.Steps;
import io.tidemark.server.broker.Transport;
import io.tidemark.server.status.BrokerState;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Delivers the records of queues from the partitions that a broker leads. The accessors may be called once it is about to listen. */
public final class ShareFeature implements BrokerFeature {
    private final BrokerContext context;
    private final DeadLetterPort deadLetters;
    private volatile @Nullable Running running;

    private record Running(ShareLeader leader, ShareRoute route, ShareApi api) {}

    public ShareFeature(BrokerContext context, DeadLetterPort deadLetters) {
        this.context = context;
        this.deadLetters = deadLetters;
    }

    @Override
    public void beforeRequestLayer(BrokerAssembly broker, Transport.Inbound inbound, RequestPorts ports, Steps steps)
            throws StartFailure, InterruptedException {
        steps.start("queues", () -> this, ShareFeature::close);
    }

    @Override
    public void beforeListening(BrokerAssembly broker, RequestLayer requests) {
        BrokerEnvironment environment = context.environment();
        ShareLimits limits = ShareLimits.of(
                environment.budget().heapBytes(),
                broker.groupOverrides().maxShareSessions(),
                requests.budgets(),
                environment.clock());
        limits.publish(environment.registry(), context.health());
        ShareRoute route = new ShareRoute(
                context,
                broker.groups(),
                broker.peers().queues(),
                stored -> running().leader().attend(stored));
        ShareHost host = new ShareHost(
                environment.clock(),
                environment.scheduler(),
                environment.passes(),
                environment.rules(),
                new ReplicaLogs(context, broker.replication(), requests),
                route,
                broker.groupOverrides()::share,
                deadLetters,
                limits,
                new ShareMeters(environment.registry(), limits.stateBytes()));
        ShareLeader leader = new ShareLeader(
                host,
                () -> context.metadata().view().format(),
                () -> broker.readiness().state() == BrokerState.STOPPING);
        running = new Running(leader, route, new ShareApi(leader));
        context.health().add(leader::findings);
        context.health().add(leader::partitionsAtLimit);
        broker.groups().onUnattendedLoaded(route::startLooking);
    }

    @Override
    public void afterPush() {
        running().leader().onMetadata();
    }

    /** For clients. */
    public ShareApi api() {
        return running().api();
    }

    /** For other brokers. */
    public SharePeers.Receiver receiver() {
        return running().route();
    }

    private Running running() {
        return Objects.requireNonNull(running);
    }

    private void close() {
        Running started = running;
        if (started != null) {
            started.route().close();
            started.leader().close();
        }
    }
}
