package io.tidemark.server.boot;

import io.micrometer.core.instrument.Counter;
import io.tidemark.coordination.broker.AclStore;
import io.tidemark.coordination.broker.BrokerRegistrar;
import io.tidemark.coordination.broker.ClusterIdentity;
import io.tidemark.coordination.broker.DiskLowFlag;
import io.tidemark.coordination.broker.PeerIdentifier;
import io.tidemark.coordination.broker.RegistrarPorts;
import io.tidemark.coordination.broker.RegistrationListener;
import io.tidemark.coordination.broker.RestoreDetector;
import io.tidemark.coordination.cluster.ClusterSettings;
import io.tidemark.coordination.controller.BrokerCommands;
import io.tidemark.coordination.controller.ControllerLoop;
import io.tidemark.coordination.controller.ControllerPorts;
import io.tidemark.coordination.controller.FailureDetection;
import io.tidemark.coordination.zookeeper.CuratorZkSession;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.coordination.zookeeper.ZkResult;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkSettings;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ZooKeeperConfig;
import io.tidemark.core.metrics.UnreadableItems;
import io.tidemark.model.Acl;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.SafetyRules;
import io.tidemark.runtime.EventLoops;
import io.tidemark.server.metrics.ControllerMeters;
import io.tidemark.server.metrics.MeteredZkSession;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** This broker's part in the cluster's agreement: its ZooKeeper session, its registration, and its controller. */
final class ZkCoordination {
    private static final Logger LOG = LoggerFactory.getLogger(ZkCoordination.class);
    private static final Duration IDENTITY_PATIENCE = Duration.ofSeconds(60);
    private static final Duration CLOSE_PATIENCE = Duration.ofSeconds(5);
    private static final Duration RECOVERY_RETRY = Duration.ofSeconds(1);
    private static final int MAX_PARTITIONS_PER_TOPIC = 1_000;

    private final BrokerConfig config;
    private final EventLoops.Loop loop;
    private final CuratorZkSession connection;
    private final ZkSession session;
    private final BrokerRuntime foundation;
    private final int chrootBytes;
    private volatile ZkSession.State state = ZkSession.State.SUSPENDED;

    ZkCoordination(BrokerConfig config, BrokerRuntime foundation) throws StartFailure {
        this.config = config;
        this.foundation = foundation;
        this.loop = foundation.loops().open("tidemark-agreement");
        ZkSettings settings = sessionSettings(config.zooKeeper());
        this.chrootBytes = settings.chrootBytes();
        this.connection = CuratorZkSession.open(
                config.security().zooKeeperTls().map(settings::withTls).orElse(settings), loop);
        this.session = new MeteredZkSession(connection, foundation.registry());
        ControllerMeters.probeQueue(foundation.registry(), loop, foundation.scheduler());
        Counter expirations = Counter.builder("tidemark.zk.session.expirations")
                .description("ZooKeeper sessions that ended while this broker lived")
                .register(foundation.registry());
        session.onState(now -> {
            state = now;
            if (now == ZkSession.State.EXPIRED) {
                expirations.increment();
            }
        });
    }

    static ZkSettings sessionSettings(ZooKeeperConfig config) throws StartFailure {
        try {
            ZkSettings settings = ZkSettings.of(config.connect(), config.sessionTimeout(), config.digestFile());
            if (config.digestFile().isPresent() && settings.chroot().isEmpty()) {
                throw new StartFailure(
                        ExitStatus.CONFIGURATION,
                        "zookeeper.digest.file needs a chroot in zookeeper.connect, such as " + settings.servers()
                                + "/tidemark: anybody may delete the nodes directly below ZooKeeper's root");
            }
            return settings;
        } catch (IOException e) {
            throw new StartFailure(ExitStatus.CONFIGURATION, "zookeeper.digest.file: " + e.getMessage());
        } catch (IllegalArgumentException e) {
            throw new StartFailure(ExitStatus.CONFIGURATION, "zookeeper.connect: " + e.getMessage());
        }
    }

    /** State of the ZooKeeper session, as last told. Thread-safe. */
    ZkSession.State state() {
        return state;
    }

    /** The id of the cluster, made up if both the cluster and this broker are new; waits for ZooKeeper. */
    String clusterId(Optional<String> own) throws StartFailure, InterruptedException {
        CompletableFuture<ClusterIdentity.Resolved> resolved = new CompletableFuture<>();
        loop.execute(() -> ClusterIdentity.resolve(session, loop, foundation.randomness(), own, resolved::complete));
        try {
            ClusterIdentity.Resolved answer = resolved.get(IDENTITY_PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
            String clusterId = answer.clusterId();
            if (clusterId == null) {
                throw new StartFailure(ExitStatus.CONFIGURATION, answer.problem());
            }
            return clusterId;
        } catch (TimeoutException e) {
            throw new StartFailure(
                    ExitStatus.FAILED,
                    "no ZooKeeper answered at " + config.zooKeeper().connect() + " within "
                            + IDENTITY_PATIENCE.toSeconds() + " s");
        } catch (ExecutionException e) {
            throw new StartFailure(ExitStatus.FAILED, "cannot find the cluster's id: " + e.getCause());
        }
    }

    /** Whether a controller has ever recorded a broker of this id; waits for ZooKeeper. */
    boolean knowsThisBroker() throws StartFailure, InterruptedException {
        CompletableFuture<Boolean> known = new CompletableFuture<>();
        askWhetherKnown(known);
        try {
            return known.get(IDENTITY_PATIENCE.toMillis(), TimeUnit.MILLISECONDS);
        } catch (ExecutionException | TimeoutException e) {
            throw new StartFailure(ExitStatus.FAILED, "ZooKeeper did not say whether this broker is new: " + e);
        }
    }

    private void askWhetherKnown(CompletableFuture<Boolean> known) {
        session.get(ZkPaths.incarnation(config.brokerId()), ZkSession.ZkWatch.NONE, read -> {
            if (read.isOk() || read.kind() == ZkResult.Kind.NO_NODE) {
                known.complete(read.isOk());
            } else {
                loop.schedule(RECOVERY_RETRY, () -> askWhetherKnown(known));
            }
        });
    }

    /** The controller that this broker can be. */
    ControllerLoop controller(
            BrokerRegistration self,
            String clusterId,
            BrokerCommands commands,
            FailureDetection detection,
            ControllerLoop.Listener listener) {
        ControllerPorts ports = new ControllerPorts(
                self.id(),
                self.peer(),
                loop,
                foundation.clock(),
                session,
                commands,
                clusterId,
                config.fastDetection() ? detection : null);
        return new ControllerLoop(ports, settings(), listener);
    }

    /** The ACLs, watched from now on. */
    AclStore acls(Consumer<List<Acl>> listener) {
        AclStore store = new AclStore(session, loop, listener);
        UnreadableItems.register(foundation.registry(), "acl", store::unreadable);
        store.start();
        return store;
    }

    /** Publishes in the registration whether a disk is low. */
    DiskLowFlag diskLowFlag() {
        return new DiskLowFlag(session, loop, config.brokerId());
    }

    /** What notices a restore of ZooKeeper. */
    RestoreDetector restoreDetector(Storage storage, Runnable onRestore) {
        RestoreDetector.Local local =
                new RestoreDetector.Local(config.brokerId(), storage.marks().read(), storage::storeMark, onRestore);
        return new RestoreDetector(session, loop, local, SafetyRules.ALL);
    }

    /** The registration, not started yet. */
    BrokerRegistrar registrar(
            BrokerRegistration self, String clusterId, PeerIdentifier peers, RegistrationListener listener) {
        RegistrarPorts ports =
                new RegistrarPorts(session, loop, peers, config.zooKeeper().sessionTimeout());
        return new BrokerRegistrar(ports, clusterId, self, listener);
    }

    EventLoops.Loop loop() {
        return loop;
    }

    /** Ends the session: what is ephemeral goes at once. */
    void close() throws InterruptedException {
        session.close();
        if (!connection.awaitClosed(CLOSE_PATIENCE)) {
            LOG.warn("ZooKeeper did not confirm the end of the session; it will time out");
        }
    }

    private ClusterSettings settings() {
        return new ClusterSettings(
                        config.zooKeeper().sessionTimeout(),
                        RECOVERY_RETRY,
                        MAX_PARTITIONS_PER_TOPIC,
                        config.topicDefaults())
                .withChrootBytes(chrootBytes)
                .withCleanupPolicy(config.log().compaction().policy());
    }
}
