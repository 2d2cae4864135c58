package io.tidemark.server.boot;

import io.tidemark.coordination.broker.AclStore;
import io.tidemark.coordination.broker.GroupSettingsStore;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.metrics.UnreadableItems;
import io.tidemark.mirror.sync.LocalAcls;
import io.tidemark.server.api.AclApi;
import io.tidemark.server.api.LocalController;
import io.tidemark.server.api.LocalLeader;
import io.tidemark.server.api.SettingsApi;
import io.tidemark.server.audit.AuditSink;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.RequestLayer;
import io.tidemark.server.broker.RequestPorts;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.server.broker.Transport;
import io.tidemark.server.grpc.control.BrokerCommandService;
import io.tidemark.server.metrics.CapacityMeters;
import io.tidemark.server.peer.GrpcControllerChannel;
import io.tidemark.server.peer.GrpcLeaderRoute;
import io.tidemark.server.peer.GrpcPinger;
import io.tidemark.server.peer.PeerConnections;
import io.tidemark.server.settings.GroupOverrides;
import io.tidemark.server.settings.LogLevels;
import java.io.IOException;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** What a broker process needs before it listens: the cluster's ACLs, users and quotas, and the routes of requests that it forwards. */
final class GrpcInbound implements Transport.Inbound {
    private static final int READ_TIMEOUT_SECONDS = 60;

    private final GrpcTransport.Host host;
    private final BrokerAssembly broker;
    private final Outbound outbound;
    private final AclStore acls;
    private final SaslUsers users;
    private final ClusterQuotas quotas;
    private final LocalLeader leader;
    private final GroupLags lags;
    private final SettingsApi settings;

    /** The parts of the outgoing side that requests use. */
    record Outbound(
            PeerConnections connections,
            GrpcControllerChannel channel,
            LocalController controller,
            GrpcPinger pinger) {}

    GrpcInbound(GrpcTransport.Host host, BrokerAssembly broker, Outbound outbound)
            throws StartFailure, InterruptedException {
        this.host = host;
        this.broker = broker;
        this.outbound = outbound;
        acls = host.security().watchAcls(host.zooKeeper().access());
        users = SaslUsers.watch(host.config(), host.runtime(), host.zooKeeper().access());
        CapacityMeters.ofAclsAndUsers(
                host.runtime().registry(),
                host.metadata()::view,
                () -> host.security().policy().acls().size(),
                users::count);
        quotas = ClusterQuotas.watch(host.runtime(), host.zooKeeper().access());
        settings = watchSettings(host, broker.groupOverrides());
        leader = new LocalLeader(broker.replication().deletions()::delete);
        lags = new GroupLags(host, broker, outbound.connections());
    }

    /** Waits for the first read, so that this broker coordinates no group with the wrong timeouts. */
    private static SettingsApi watchSettings(GrpcTransport.Host host, GroupOverrides groups)
            throws StartFailure, InterruptedException {
        BrokerContext.ZooKeeper zooKeeper = host.zooKeeper().access();
        CountDownLatch read = new CountDownLatch(1);
        GroupSettingsStore store = new GroupSettingsStore(zooKeeper.session(), zooKeeper.loop(), stored -> {
            groups.adopt(stored);
            read.countDown();
        });
        UnreadableItems.register(host.runtime().registry(), "group_settings", store::unreadable);
        store.start();
        if (!read.await(READ_TIMEOUT_SECONDS, TimeUnit.SECONDS)) {
            throw new StartFailure(
                    ExitStatus.FAILED,
                    "cannot read the settings of groups in ZooKeeper within " + READ_TIMEOUT_SECONDS + " s");
        }
        LogLevels levels = host.runtime().isEmbedded() ? LogLevels.ofEmbeddedBroker() : LogLevels.ofProcess();
        return new SettingsApi(host.config().brokerId(), store::alter, groups, levels);
    }

    @Override
    public RequestPorts ports() {
        return new RequestPorts(
                outbound.channel(),
                new GrpcLeaderRoute(host.config().brokerId(), leader, host.metadata(), outbound.connections()),
                lags.cluster(),
                settings,
                new AclApi(acls::alter, host.security()::policy),
                users.api(host.security()::policy),
                quotas,
                () -> ConfigFile.readAgain(host.configFile()));
    }

    @Override
    public Optional<LocalAcls> acls() {
        return Optional.of(new LinkedAcls(acls, host.security()::policy, linkAudit()));
    }

    @Override
    public AuditSink audit() {
        return host.security().audit();
    }

    @Override
    public Transport.Listening listen(RequestLayer requests) throws StartFailure {
        quotas.enforceWith(requests.throttling()::adopt);
        PeerServices peers = new PeerServices(
                host,
                broker,
                outbound.controller(),
                leader,
                lags.leader(),
                requests.api().admin());
        try {
            Listeners listeners = new Listeners(
                    host,
                    new Listeners.Components(
                            broker,
                            requests,
                            users,
                            peers,
                            host.telemetry().pages(broker, host.zooKeeper()::state, lags::sample)));
            host.onListening().accept(listeners);
            if (!host.config().unresponsiveTimeout().isZero()) {
                host.runtime().watchRequestThreads();
            }
            return new OpenListeners(host.config(), listeners, peers.commands(), outbound.pinger());
        } catch (IOException e) {
            throw new StartFailure(ExitStatus.FAILED, String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void close() {
        lags.close();
    }

    private record OpenListeners(
            BrokerConfig config, Listeners listeners, BrokerCommandService commands, GrpcPinger pinger)
            implements Transport.Listening {
        @Override
        public Transport.Endpoints advertised() {
            return new Transport.Endpoints(
                    config.clientListener().advertisedWith(listeners.clientPort()),
                    config.peerListener().advertisedWith(listeners.peerPort()),
                    config.httpListener().advertisedWith(listeners.httpPort()),
                    listeners.kafka().firstAddress(),
                    listeners.kafka().namedAddresses());
        }

        @Override
        public boolean announceStorageFailure() {
            return commands.announceStorageFailure() > 0;
        }

        @Override
        public void closeClients() {
            listeners.closeClients();
        }

        @Override
        public void close() {
            pinger.close();
            listeners.close();
        }
    }
}
