package io.tidemark.sim;

import io.tidemark.coordination.broker.Pinger;
import io.tidemark.coordination.broker.Push;
import io.tidemark.coordination.broker.QuotaStore;
import io.tidemark.coordination.cluster.Answer;
import io.tidemark.coordination.cluster.ClusterEvent;
import io.tidemark.coordination.cluster.ClusterState;
import io.tidemark.coordination.cluster.Notice;
import io.tidemark.coordination.controller.BrokerCommands;
import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.log.LogDirectories;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.Endpoint;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.autopilot.AutopilotFeature;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.broker.BrokerFeature;
import io.tidemark.server.broker.BrokerLifecycle;
import io.tidemark.server.broker.BrokerObserver;
import io.tidemark.server.broker.ControllerCommands;
import io.tidemark.server.broker.ExitStatus;
import io.tidemark.server.broker.LifecycleThread;
import io.tidemark.server.broker.RequestLayer;
import io.tidemark.server.broker.StartFailure;
import io.tidemark.server.broker.Transport;
import io.tidemark.server.health.HealthChecks;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.mirror.MirrorFeature;
import io.tidemark.server.share.DeadLetterFeature;
import io.tidemark.server.share.ShareFeature;
import io.tidemark.server.tier.TierFeature;
import io.tidemark.sim.check.StartsFromRecord;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** A broker process in the simulator: the shipped {@link BrokerAssembly} on simulated threads, messages, disk and ZooKeeper. */
public final class SimProcess {
    private final SimSurroundings around;
    private final ProcessThreads threads;
    private final Endpoint endpoint;
    private final Ends ends;
    private final SimEnvironment environment;
    private final SimZooKeeperClient zooKeeper;
    private final MetadataCache metadata = new MetadataCache();
    private final BrokerLifecycle lifecycle;
    private @Nullable BrokerAssembly broker;
    private @Nullable RequestLayer requests;
    private boolean listening;
    private boolean servesClients;
    private boolean stopping;

    /** How a process ends by itself; it is gone when these return. */
    interface Ends {
        /** It was asked to stop, and has. */
        void stopped();

        /** It halts, and a start may help. */
        void halted(String reason);

        /** It cannot run like this: no start helps before somebody has changed something. */
        void gaveUp(String reason);
    }

    SimProcess(
            SimSurroundings around,
            BrokerConfig config,
            ProcessThreads threads,
            Endpoint endpoint,
            SimEnvironment.Disk disk,
            Ends ends) {
        this.around = around;
        this.threads = threads;
        this.endpoint = endpoint;
        this.ends = ends;
        environment = new SimEnvironment(config, around, threads, disk, ends);
        EventLoop loop = environment.loops().open(BrokerContext.ZOOKEEPER_LOOP);
        zooKeeper = around.zooKeeper().connect(threads, loop, config.zooKeeper().sessionTimeout());
        BrokerContext context = new BrokerContext(
                config,
                environment,
                new MainThread(threads.open("main")),
                new BrokerContext.ZooKeeper(zooKeeper, loop, 0),
                (epoch, controller) -> new SimPeers(around, this, epoch, controller),
                metadata,
                new Notes(),
                new HealthChecks(environment.clock(), environment.registry()));
        DeadLetterFeature deadLetters = new DeadLetterFeature(context);
        List<BrokerFeature> features = List.of(
                new TierFeature(context),
                deadLetters,
                new ShareFeature(context, deadLetters),
                new MirrorFeature(context, Optional.empty()),
                new AutopilotFeature(context));
        lifecycle = new BrokerLifecycle(context, features, started -> {}, this::onStartFailure);
    }

    /** The process's first task. */
    void start() {
        lifecycle.start();
    }

    BrokerReplicas describeReplicas() {
        return replication().inventory().take(environment.files());
    }

    private void onStartFailure(Exception failure) {
        if (failure instanceof StartFailure refused) {
            environment.halt(refused.status(), String.valueOf(refused.getMessage()));
        } else if (failure instanceof KafkaStorageException) {
            environment.halt(ExitStatus.STORAGE_FAILURE, String.valueOf(failure.getMessage()));
        } else {
            throw failure instanceof RuntimeException bug ? bug : new IllegalStateException(failure);
        }
    }

    /** Messages reach the broker from now on. */
    Transport.Listening listen(BrokerAssembly assembled, RequestLayer layer, BooleanSupplier announceStorageFailure) {
        broker = assembled;
        requests = layer;
        listening = true;
        servesClients = true;
        return new Ports(announceStorageFailure);
    }

    /** As after SIGTERM: a clean stop, or an immediate end while it starts. */
    void stop() {
        if (broker == null) {
            ends.stopped();
        } else if (!stopping) {
            stopping = true;
            lifecycle.stop(this::onStopped);
        }
    }

    private void onStopped(List<RuntimeException> failures) {
        for (RuntimeException failure : failures) {
            if (!(failure instanceof KafkaStorageException)) {
                throw failure;
            }
        }
        if (failures.isEmpty()) {
            ends.stopped();
        } else {
            ends.halted(String.valueOf(failures.getFirst().getMessage()));
        }
    }

    /** Whether it was asked to stop, or its disk has failed, and it is still there. */
    boolean isStopping() {
        return stopping || hasFailedDisk();
    }

    boolean hasFailedDisk() {
        return environment.storageFailures().isTripped();
    }

    /** The process is gone at once. */
    void die() {
        threads.die();
        zooKeeper.kill();
    }

    /** It stops in its tracks: nothing of it runs, what reaches it waits. */
    void pause() {
        threads.pause();
        zooKeeper.pause();
    }

    /** It goes on, and finds how much time has passed. */
    void resume() {
        threads.resume();
        zooKeeper.resume();
    }

    /** The part runs nothing until the returned task is run. */
    public Runnable hang(HangingPart part) {
        return threads.hang(part.loopPrefix());
    }

    ProcessThreads threads() {
        return threads;
    }

    SimZooKeeperClient zooKeeper() {
        return zooKeeper;
    }

    /** Whether others reach it. */
    boolean isListening() {
        return listening;
    }

    /** Whether it accepts requests of clients; that ends before it stops listening. */
    public boolean servesClients() {
        return servesClients;
    }

    /** Its components, once it has begun to listen. */
    public BrokerAssembly broker() {
        if (broker == null) {
            throw new IllegalStateException(threads + " does not listen yet");
        }
        return broker;
    }

    /** Its replicas and their request handlers. */
    public ReplicationAssembly replication() {
        return broker().replication();
    }

    /** The logs on its disk; null until it has loaded them. */
    @Nullable
    LogDirectories logs() {
        return broker == null ? null : broker.logs();
    }

    /** Its view of the cluster. */
    public MetadataCache metadata() {
        return metadata;
    }

    /** The time that the broker goes by, which need not be its machine's. */
    public Clock brokerClock() {
        return environment.clock();
    }

    /** The request layer that the shipped listeners call, once the broker has begun to listen. */
    public RequestLayer requests() {
        return Objects.requireNonNull(requests, "the broker does not listen yet");
    }

    public BrokerApi api() {
        return requests().api();
    }

    /** From now on it reads the cluster's quotas and enforces them. {@code observer} gets what it has adopted. */
    public QuotaStore watchQuotas(Consumer<List<ClientQuota>> observer) {
        EventLoop loop = threads.open("quota-store");
        QuotaStore store = new QuotaStore(zooKeeper, loop, all -> {
            requests().throttling().adopt(all);
            observer.accept(all);
        });
        loop.execute(store::start);
        return store;
    }

    ReadBufferPool readBuffers() {
        return environment.readBuffers();
    }

    /** The request layer for groups in front of another coordinator, such as one that is observed. */
    public GroupApi groupApi(GroupCoordinator coordinator) {
        return new GroupApi(coordinator, metadata::view, Runnable::run, threads, () -> {});
    }

    /** What this broker has committed, while it is the controller. */
    public Optional<ClusterState> controllerState() {
        return broker == null ? Optional.empty() : broker.controller().state();
    }

    /** Sends a request to this broker's controller. */
    public void ask(LongFunction<ClusterEvent.Request> request, Consumer<Answer> response) {
        broker().controller().request(request, response);
    }

    /** Its response to a health ping. */
    Pinger.Pong pong() {
        return environment.watchdog().stall().isPresent() ? Pinger.Pong.STALLED : Pinger.Pong.OK;
    }

    void describeLogEnds(List<BrokerCommands.LogQuery> queries, Consumer<BrokerCommands.LogEnds> response) {
        ControllerCommands commands = broker().commands();
        commands.loop().execute(() -> response.accept(commands.logEnds(queries)));
    }

    void onPush(Push.Request push, Consumer<Push.Answer> response) {
        ControllerCommands commands = broker().commands();
        commands.loop().execute(() -> {
            try {
                response.accept(commands.onPush(push));
            } catch (ProcessEnd end) {
                // The real thread never comes back from a storage failure, so it confirms no later push.
                commands.loop().close();
                throw end;
            }
        });
    }

    private record MainThread(EventLoop loop) implements LifecycleThread {
        @Override
        public void execute(Runnable task) {
            loop.execute(task);
        }

        @Override
        public Cancellable schedule(Duration delay, Runnable task) {
            return loop.schedule(delay, task);
        }
    }

    private final class Ports implements Transport.Listening {
        private final BooleanSupplier announce;

        Ports(BooleanSupplier announce) {
            this.announce = announce;
        }

        @Override
        public Transport.Endpoints advertised() {
            return new Transport.Endpoints(
                    endpoint, endpoint, endpoint, around.links().get().map(links -> endpoint));
        }

        @Override
        public boolean announceStorageFailure() {
            return listening && announce.getAsBoolean();
        }

        @Override
        public void closeClients() {
            servesClients = false;
        }

        @Override
        public void close() {
            listening = false;
        }
    }

    /** Feeds the trace and the checks. */
    private final class Notes implements BrokerObserver {
        @Override
        public void registered() {
            around.world().note(() -> "broker " + threads.id() + " is registered");
        }

        @Override
        public void registrationLost() {
            around.world().note(() -> "broker " + threads.id() + " lost its registration");
        }

        @Override
        public void becameController(int controllerEpoch, ClusterState state) {
            around.world().note(() -> "broker " + threads.id() + " is the controller with epoch " + controllerEpoch);
            StartsFromRecord.check(state, zooKeeper.tree());
        }

        @Override
        public void noticed(Notice notice) {
            around.decisions().accept(notice);
        }
    }
}
