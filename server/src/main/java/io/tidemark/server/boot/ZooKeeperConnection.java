package io.tidemark.server.boot;

import io.micrometer.core.instrument.Counter;
import io.tidemark.coordination.zookeeper.CuratorZkSession;
import io.tidemark.coordination.zookeeper.ZkSession;
import io.tidemark.coordination.zookeeper.ZkSettings;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ZooKeeperConfig;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.server.metrics.ControllerMeters;
import io.tidemark.server.metrics.MeteredZkSession;
import java.io.IOException;
import java.time.Duration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The process's ZooKeeper client, with its loop and meters. */
final class ZooKeeperConnection {
    private static final Logger LOG = LoggerFactory.getLogger(ZooKeeperConnection.class);
    private static final Duration CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final CuratorZkSession client;
    private final BrokerContext.ZooKeeper access;
    private volatile ZkSession.State state = ZkSession.State.SUSPENDED;

    ZooKeeperConnection(BrokerConfig config, BrokerRuntime runtime) throws StartFailure {
        EventLoop loop = runtime.loops().open(BrokerContext.ZOOKEEPER_LOOP);
        ZkSettings settings = settings(config.zooKeeper());
        client = CuratorZkSession.open(
                config.security().zooKeeperTls().map(settings::withTls).orElse(settings), loop);
        access = new BrokerContext.ZooKeeper(
                new MeteredZkSession(client, runtime.registry()), loop, settings.chrootBytes());
        ControllerMeters.probeQueue(runtime.registry(), loop, runtime.scheduler());
        Counter expirations = Counter.builder("tidemark.zk.session.expirations")
                .description("ZooKeeper sessions that expired since this broker started")
                .register(runtime.registry());
        access.session().onState(now -> {
            state = now;
            if (now == ZkSession.State.EXPIRED) {
                expirations.increment();
            }
        });
    }

    static ZkSettings settings(ZooKeeperConfig config) throws StartFailure {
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

    BrokerContext.ZooKeeper access() {
        return access;
    }

    /** Thread-safe. */
    ZkSession.State state() {
        return state;
    }

    /** Waits until ZooKeeper has ended the session that the broker closed, and with it the ephemeral nodes. */
    void awaitClosed() throws InterruptedException {
        if (!client.awaitClosed(CLOSE_TIMEOUT)) {
            LOG.warn("ZooKeeper did not confirm the end of the session; it will time out");
        }
    }
}
