package io.tidemark.server.boot;

import io.tidemark.coordination.broker.ControllerChannel;
import io.tidemark.coordination.broker.PeerProbe;
import io.tidemark.coordination.broker.Pinger;
import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.coordination.controller.BrokerCommands;
import io.tidemark.coordination.zookeeper.ZkContent.Controller;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.metrics.LoopMetrics;
import io.tidemark.mirror.net.NettySources;
import io.tidemark.mirror.source.Sources;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionTarget;
import io.tidemark.model.TopicAdoption;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorReport;
import io.tidemark.model.tier.TierReport;
import io.tidemark.replication.DamageChannel;
import io.tidemark.replication.IsrChannel;
import io.tidemark.replication.LeaderChannels;
import io.tidemark.runtime.Randomness;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.LocalController;
import io.tidemark.server.api.SharePeers;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.server.broker.BrokerEpoch;
import io.tidemark.server.broker.LocalControllerHandle;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.server.broker.Transport;
import io.tidemark.server.clock.PeerClocks;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.peer.GrpcBrokerCommands;
import io.tidemark.server.peer.GrpcControllerChannel;
import io.tidemark.server.peer.GrpcLeaderChannels;
import io.tidemark.server.peer.GrpcPeerIdentifier;
import io.tidemark.server.peer.GrpcPeerProbe;
import io.tidemark.server.peer.GrpcPinger;
import io.tidemark.server.peer.GrpcReplicaReports;
import io.tidemark.server.peer.GrpcSharePeers;
import io.tidemark.server.peer.GrpcSurveyPeers;
import io.tidemark.server.peer.GrpcTxnPeers;
import io.tidemark.server.peer.OwnAdminCalls;
import io.tidemark.server.peer.PeerConnections;
import io.tidemark.server.peer.PeerSettings;
import io.tidemark.server.restore.SurveyPeers;
import io.tidemark.server.txn.TxnPeers;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A broker's connections to its peers, over gRPC. */
final class GrpcTransport implements Transport.Peers {
    private final Host host;
    private final PeerConnections connections;
    private final GrpcPeerProbe probe;
    private final GrpcPinger pinger;
    private final PeerClocks clocks;
    private final GrpcBrokerCommands commands;
    private final LocalController localController;
    private final GrpcControllerChannel channel;
    private final GrpcLeaderChannels leaders;
    private final IsrChannel isrChanges;
    private final Optional<NettySources> sources;

    /**
     * The parts of the process that the transport uses.
     *
     * @param onListening gets the listeners once they are open
     */
    record Host(
            BrokerConfig config,
            Optional<Path> configFile,
            BrokerRuntime runtime,
            Security security,
            ZooKeeperConnection zooKeeper,
            MetadataCache metadata,
            Telemetry telemetry,
            Consumer<Listeners> onListening) {}

    GrpcTransport(Host host, BrokerEpoch epoch, LocalControllerHandle controller) {
        this.host = host;
        BrokerConfig config = host.config();
        Scheduler scheduler = host.runtime().scheduler();
        Randomness randomness = host.runtime().randomness("transport");
        PeerSettings settings = PeerSettings.of(Listeners.messageLimits(config))
                .withThreads(host.runtime().threadCounts().background())
                .withOverrides(config.peerOverrides());
        connections = new PeerConnections(
                settings, scheduler, randomness, host.security().credentials());
        probe = new GrpcPeerProbe(connections, settings);
        pinger = new GrpcPinger(connections);
        clocks = new GrpcPeerIdentifier(connections, settings);
        commands = new GrpcBrokerCommands(connections, settings, scheduler, new BrokerFailures(controller));
        localController =
                new LocalController(controller::request, host.runtime().clock(), randomness);
        channel = new GrpcControllerChannel(
                new GrpcControllerChannel.Self(config.brokerId(), epoch::current),
                localController,
                connections,
                settings,
                scheduler);
        leaders = new GrpcLeaderChannels(
                connections,
                settings,
                host.runtime().taskFailures(),
                new LoopMetrics(host.runtime().registry()));
        isrChanges = host.telemetry().proposals(channel);
        sources = config.mirrorSources()
                .map(directory -> NettySources.ofDirectory(
                        directory, host.runtime().mirrorSettings().lanes(), randomness));
    }

    @Override
    public Transport.Inbound inbound(BrokerAssembly broker) throws StartFailure, InterruptedException {
        return new GrpcInbound(host, broker, new GrpcInbound.Outbound(connections, channel, localController, pinger));
    }

    @Override
    public LeaderChannels leaders() {
        return host.telemetry().leaders(leaders);
    }

    @Override
    public IsrChannel isrChanges() {
        return isrChanges;
    }

    @Override
    public void reportMirrors(List<MirrorReport> reports) {
        channel.reportMirrors(reports);
    }

    @Override
    public void reportTiers(List<TierReport> reports, Runnable ifUnsupported) {
        channel.reportTiers(reports, ifUnsupported);
    }

    @Override
    public DamageChannel damageReports() {
        return channel;
    }

    @Override
    public ControllerChannel controller() {
        return channel;
    }

    @Override
    public BrokerCommands commands() {
        return commands;
    }

    @Override
    public PeerProbe probe() {
        return probe;
    }

    @Override
    public PeerClocks clocks() {
        return clocks;
    }

    @Override
    public Pinger pinger() {
        return pinger;
    }

    @Override
    public Sources sources() {
        return sources.isPresent() ? sources.get() : Sources.NONE;
    }

    @Override
    public SharePeers queues() {
        return new GrpcSharePeers(connections);
    }

    @Override
    public TxnPeers transactions() {
        return new GrpcTxnPeers(connections);
    }

    @Override
    public void createTopic(TopicSpec topic, BiConsumer<ErrorCode, String> callback) {
        channel.createTopic(topic, callback);
    }

    @Override
    public void adoptTopic(TopicAdoption adoption, List<BrokerStrays> lists, BiConsumer<ErrorCode, String> callback) {
        new OwnAdminCalls(channel).adoptTopic(adoption, lists, callback);
    }

    @Override
    public void movePartitions(List<PartitionTarget> targets, BiConsumer<ErrorCode, String> callback) {
        new OwnAdminCalls(channel).movePartitions(targets, callback);
    }

    @Override
    public void transferLeader(TopicPartition partition, int toBroker, BiConsumer<ErrorCode, String> callback) {
        new OwnAdminCalls(channel).transferLeader(partition, toBroker, callback);
    }

    @Override
    public void describeReplicas(BrokerRegistration broker, Consumer<Optional<BrokerReplicas>> callback) {
        new GrpcReplicaReports(connections).describe(broker, callback);
    }

    @Override
    public SurveyPeers surveys() {
        return new GrpcSurveyPeers(connections, new OwnAdminCalls(channel));
    }

    @Override
    public void controllerIs(@Nullable Controller controller) {
        if (controller == null) {
            channel.noController();
        } else {
            channel.controllerIs(controller.brokerId(), controller.peer());
        }
    }

    @Override
    public void brokersAre(Collection<BrokerRegistration> brokers) {
        connections.brokersAre(brokers);
    }

    @Override
    public void close() {
        sources.ifPresent(NettySources::close);
        commands.close();
        probe.close();
        leaders.close();
        connections.close();
    }

    private record BrokerFailures(LocalControllerHandle controller) implements GrpcBrokerCommands.Listener {
        @Override
        public void brokerStorageFailed(int brokerId, long brokerEpoch) {
            controller.brokerStorageFailed(brokerId, brokerEpoch);
        }

        @Override
        public void brokerStreamBroke(int brokerId, long brokerEpoch) {
            controller.brokerStreamBroke(brokerId, brokerEpoch);
        }
    }
}
