package io.tidemark.server.boot;

import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.io.Files.LockHeldException;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.server.autopilot.AutopilotFeature;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.broker.BrokerFeature;
import io.tidemark.server.broker.BrokerLifecycle;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.server.broker.Transport;
import io.tidemark.server.health.HealthChecks;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.mirror.MirrorFeature;
import io.tidemark.server.share.DeadLetterFeature;
import io.tidemark.server.share.ShareFeature;
import io.tidemark.server.tier.TierFeature;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutionException;
import java.util.function.IntConsumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A running broker: a {@link BrokerAssembly} on real threads, disks, ZooKeeper and gRPC. Its methods wait; the assembly never does. */
public final class Broker {
    private static final Logger LOG = LoggerFactory.getLogger(Broker.class);

    /** Leaves the first moments to the start itself. */
    private static final Duration CONTROLLER_WARMUP_DELAY = Duration.ofSeconds(2);

    private final BrokerRuntime runtime;
    private final ZooKeeperConnection zooKeeper;
    private final BrokerLifecycle lifecycle;
    private final Auditing auditing;
    private final CallerThread thread = new CallerThread();
    private final CompletableFuture<BrokerAssembly> assembly = new CompletableFuture<>();
    private final CompletableFuture<Listeners> listeners = new CompletableFuture<>();
    private final CountDownLatch stopped = new CountDownLatch(1);
    private boolean stoppedCleanly;

    private Broker(BrokerConfig config, Optional<Path> file, BrokerRuntime runtime) throws StartFailure {
        this.runtime = runtime;
        runtime.openStore();
        MetadataCache metadata = new MetadataCache();
        Telemetry telemetry = new Telemetry(config, runtime, metadata);
        HealthChecks health = new HealthChecks(runtime.clock(), runtime.registry());
        auditing = new Auditing(config, runtime, health);
        Security security = new Security(config, runtime, auditing.sink());
        zooKeeper = new ZooKeeperConnection(config, runtime);
        GrpcTransport.Host host = new GrpcTransport.Host(
                config, file, runtime, security, zooKeeper, metadata, telemetry, listeners::complete);
        Transport transport = (epoch, controller) -> new GrpcTransport(host, epoch, controller);
        BrokerContext context =
                new BrokerContext(config, runtime, thread, zooKeeper.access(), transport, metadata, telemetry, health);
        DeadLetterFeature deadLetters = new DeadLetterFeature(context);
        List<BrokerFeature> features = List.of(
                new TierFeature(context),
                deadLetters,
                new ShareFeature(context, deadLetters),
                new MirrorFeature(context, Optional.of(runtime.scheduler())),
                new AutopilotFeature(context));
        lifecycle = new BrokerLifecycle(context, features, assembly::complete, assembly::completeExceptionally);
    }

    /**
     * Starts a broker; returns when it listens, has its logs and is on its way to be registered.
     *
     * @param halt ends the process at once with a status, after a storage failure or a broken invariant
     */
    public static Broker start(BrokerConfig config, IntConsumer halt) throws StartFailure, InterruptedException {
        return start(config, Platform.system(), halt);
    }

    /** The same on another platform: for tests that break disks and clocks. */
    public static Broker start(BrokerConfig config, Platform platform, IntConsumer halt)
            throws StartFailure, InterruptedException {
        return start(config, Optional.empty(), platform, halt);
    }

    /** @param file that {@code config} was read from, if any */
    static Broker start(BrokerConfig config, Optional<Path> file, Platform platform, IntConsumer halt)
            throws StartFailure, InterruptedException {
        return start(config, file, new BrokerRuntime(config, platform, halt));
    }

    static Broker start(BrokerConfig config, Optional<Path> file, BrokerRuntime runtime)
            throws StartFailure, InterruptedException {
        Broker broker;
        try {
            broker = new Broker(config, file, runtime);
        } catch (StartFailure | RuntimeException e) {
            runtime.close();
            throw startFailure(e);
        }
        broker.awaitStart();
        LOG.info("broker {} is started", config.brokerId());
        return broker;
    }

    private void awaitStart() throws StartFailure, InterruptedException {
        try {
            lifecycle.start();
            thread.runUntil(assembly);
            zooKeeper
                    .access()
                    .loop()
                    .schedule(CONTROLLER_WARMUP_DELAY, assembly.get().controller()::warmUp);
        } catch (ExecutionException e) {
            close();
            if (e.getCause() instanceof InterruptedException interrupted) {
                throw interrupted;
            }
            throw startFailure(Objects.requireNonNull(e.getCause()));
        } catch (InterruptedException | Error e) {
            close();
            throw e;
        }
    }

    static StartFailure startFailure(Throwable cause) {
        if (cause instanceof StartFailure failure) {
            return failure;
        }
        if (cause instanceof KafkaStorageException) {
            String message = cause.getCause() instanceof LockHeldException held
                    ? held.getMessage() + "; is another broker running with the same log.dirs?"
                    : String.valueOf(cause.getMessage());
            return new StartFailure(ExitStatus.STORAGE_FAILURE, message);
        }
        LOG.error("the start failed", cause);
        return new StartFailure(ExitStatus.FAILED, "cannot start: " + cause);
    }

    /** The port that the client listener is bound to. */
    public int clientPort() {
        return listeners.join().clientPort();
    }

    /** The port of the metrics and the status page. */
    public int httpPort() {
        return listeners.join().httpPort();
    }

    /** Hands leaders over, deregisters, and closes everything; returns when that is done. Idempotent. */
    public synchronized void stop() {
        if (stopped.getCount() == 0) {
            return;
        }
        try {
            stoppedCleanly = close();
            if (stoppedCleanly) {
                LOG.info("the broker is stopped");
            } else {
                LOG.error("the broker did not stop cleanly");
            }
        } finally {
            stopped.countDown();
        }
    }

    /** As {@link #stop}, but drops all connections first, hands nothing over, and leaves the logs to be recovered. */
    public synchronized void kill() {
        if (stopped.getCount() > 0) {
            listeners.join().abort();
            lifecycle.abort();
            close();
            stopped.countDown();
        }
    }

    BrokerAssembly assembly() {
        return assembly.join();
    }

    /** Stops whatever has started; false if any of it failed. */
    private boolean close() {
        CompletableFuture<List<RuntimeException>> failures = new CompletableFuture<>();
        boolean clean = true;
        while (!failures.isDone()) {
            try {
                lifecycle.stop(failures::complete);
                thread.runUntil(failures);
                zooKeeper.awaitClosed();
            } catch (InterruptedException | RuntimeException | Error e) {
                // The next round goes on with the next step: the logs must still be closed.
                LOG.error("a step of the stop was aborted", e);
                clean = false;
            }
        }
        auditing.flush();
        runtime.close();
        return clean && failures.join().isEmpty();
    }

    /** Whether every step of {@link #stop} has succeeded. */
    synchronized boolean stoppedCleanly() {
        return stoppedCleanly;
    }

    /** Waits until the broker is registered and has received the cluster's state for the first time. */
    void awaitReady() throws InterruptedException {
        CountDownLatch ready = new CountDownLatch(1);
        assembly.join().readiness().whenFirstReady(ready::countDown);
        ready.await();
    }

    /** Waits for the end of {@link #stop}. */
    public void awaitStopped() throws InterruptedException {
        stopped.await();
    }
}
