package io.tidemark.testkit;

import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.Listener;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.SystemClock;
import io.tidemark.server.boot.EmbeddedBroker;
import io.tidemark.server.metadata.ClusterView;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * Real brokers and their ZooKeeper inside this JVM, on free loopback ports and in a temporary directory. Thread-safe.
 *
 * <p>Where a broker process would halt, as after a storage failure, the broker is killed. From then on {@link #close} and every
 * method that uses a broker throw an {@link IllegalStateException} with the reason. So does a method that has waited for a minute.
 */
public final class TidemarkCluster implements AutoCloseable {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);

    private final Clock clock = new SystemClock();
    private final Host host = new Host();
    private boolean closed;

    /** Describes a cluster; by default it has one broker. */
    public static final class Builder {
        private Settings settings = Settings.DEFAULT;

        private Builder() {}

        /** The number of brokers, from 1 to 9. Their ids begin at 1. Topics and groups survive the loss of one among three. */
        public Builder brokers(int count) {
            settings = settings.withBrokers(count);
            return this;
        }

        /** A setting of every broker, as in its configuration file. Ids, directories and addresses cannot be set. */
        public Builder set(String key, String value) {
            settings = settings.with(key, value);
            return this;
        }

        /**
         * Gives every broker another listener for Kafka's clients, which {@code listener.name.NAME.*} settings apply to.
         *
         * @param protocol PLAINTEXT, SSL, SASL_PLAINTEXT or SASL_SSL
         */
        public Builder kafkaListener(String name, String protocol) {
            settings = settings.withKafkaListener(name, protocol);
            return this;
        }

        /** Starts a new cluster; returns when topics and consumer groups can be used. */
        public TidemarkCluster start() {
            TidemarkCluster cluster = new TidemarkCluster();
            try {
                cluster.open(settings);
                return cluster;
            } catch (RuntimeException | Error e) {
                cluster.host.close();
                throw e;
            }
        }
    }

    private TidemarkCluster() {}

    public static Builder builder() {
        return new Builder();
    }

    private synchronized void open(Settings settings) {
        host.open(settings);
        awaitBrokers();
        // Now, because the topic cannot get all its replicas once a broker is down.
        if (config().groups().topicReplicationFactor() <= settings.brokers()) {
            await("the offsets topic to be created", () -> {
                anyBroker().prepareGroups();
                return everywhere(view -> hasLeaders(view, TopicNames.OFFSETS));
            });
        }
    }

    /** The addresses for Tidemark's clients, as {@code host:port,...}. They never change, and include brokers that are down. */
    public String bootstrap() {
        return addresses(BrokerConfig::clientListener);
    }

    /** The same for Kafka's clients: the value of {@code bootstrap.servers}. */
    public String kafkaBootstrap() {
        return addresses(config -> config.kafka().listener().orElseThrow());
    }

    /** The same for a listener that {@link Builder#kafkaListener} has added. */
    public String kafkaBootstrap(String name) {
        return addresses(config -> config.kafka().listeners().stream()
                .filter(listener -> listener.name().equalsIgnoreCase(name))
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("there is no Kafka listener " + name))
                .address());
    }

    /** The ids of all brokers, running or not, in the order of their addresses. */
    public List<Integer> brokerIds() {
        return List.copyOf(host.configs().keySet());
    }

    /** The temporary directory, with the logs of broker N in {@code broker-N}. */
    public Path directory() {
        return host.directory();
    }

    /** Creates a topic with {@code default.replication.factor} replicas; returns when all running brokers know its leaders. */
    public void createTopic(String name, int partitions) {
        createTopic(name, partitions, Map.of());
    }

    /** The same with settings of the topic, such as {@code cleanup.policy}. */
    public synchronized void createTopic(String name, int partitions, Map<String, String> settings) {
        if (partitions < 1) {
            throw new IllegalArgumentException("a topic needs at least one partition, not " + partitions);
        }
        awaitBrokers();
        int replicas = config().topicDefaults().replicationFactor();
        CompletableFuture<Optional<String>> refusal = new CompletableFuture<>();
        anyBroker()
                .createTopic(
                        new TopicSpec(
                                Objects.requireNonNull(name, "name"), partitions, replicas, new TreeMap<>(settings)),
                        (error, message) -> refusal.complete(
                                error == ErrorCode.NONE ? Optional.empty() : Optional.of(error + ": " + message)));
        await("the controller to create topic " + name, refusal::isDone);
        if (refusal.join().isPresent()) {
            throw new IllegalArgumentException(
                    "cannot create topic " + name + ": " + refusal.join().get());
        }
        await("the leaders of topic " + name, () -> everywhere(view -> hasLeaders(view, name)));
    }

    /** The id of a partition's leader. After a kill it waits until all running brokers know the new one. */
    public synchronized int leaderOf(String topic, int partition) {
        awaitBrokers();
        TopicPartition wanted = new TopicPartition(topic, partition);
        List<Integer> replicas = host.running().values().stream()
                .flatMap(broker -> broker.view().partition(wanted).stream())
                .findAny()
                .orElseThrow(() -> new IllegalArgumentException("there is no partition " + wanted))
                .replicas();
        if (replicas.stream().noneMatch(this::isRunning)) {
            throw new IllegalStateException(wanted + " has no leader: its brokers " + replicas + " are down");
        }
        int[] leader = new int[1];
        await("a leader of " + wanted, () -> {
            leader[0] = leaderIn(anyBroker().view(), wanted);
            return isRunning(leader[0]) && everywhere(view -> leaderIn(view, wanted) == leader[0]);
        });
        return leader[0];
    }

    /** Ends a broker abruptly: open requests get no response, and no leadership is handed over. Does not wait for new leaders. */
    public synchronized void kill(int id) {
        require(id, true);
        host.kill(id);
    }

    /** Stops a broker cleanly, after it has handed its leaderships over. */
    public synchronized void stop(int id) {
        require(id, true);
        host.stop(id);
    }

    /** Starts a broker again, with its addresses and data. Returns when it is in sync, so that another one can be killed. */
    public synchronized void start(int id) {
        require(id, false);
        host.start(id);
        awaitBrokers();
        await(
                "broker " + id + " to be in sync",
                () -> everywhere(view -> view.topics().values().stream()
                        .flatMap(topic -> topic.partitions().values().stream())
                        .allMatch(partition -> !partition.isReplica(id) || isRecovered(partition, id))));
    }

    /** Ends the brokers and ZooKeeper, and removes the directory. Idempotent. */
    @Override
    public synchronized void close() {
        if (!closed) {
            closed = true;
            host.close();
            requireNoFailure();
        }
    }

    /** Throws if a broker has halted. */
    void requireNoFailure() {
        host.failure().ifPresent(reason -> {
            throw new IllegalStateException(reason);
        });
    }

    /** A partition without a leader may need one of its other replicas to start first. */
    private boolean isRecovered(PartitionState partition, int id) {
        return isRunning(partition.leader())
                ? partition.inIsr(id)
                : !partition.replicas().stream().allMatch(this::isRunning);
    }

    private boolean hasLeaders(ClusterView view, String name) {
        TopicState topic = view.topics().get(name);
        return topic != null && topic.partitions().values().stream().allMatch(state -> isRunning(state.leader()));
    }

    private static int leaderIn(ClusterView view, TopicPartition partition) {
        return view.partition(partition).map(PartitionState::leader).orElse(PartitionState.NO_LEADER);
    }

    /** Waits until the controller and all running brokers know which brokers run. */
    private void awaitBrokers() {
        requireOpen();
        if (host.running().isEmpty()) {
            throw new IllegalStateException("no broker is running");
        }
        await(
                "brokers " + host.running().keySet() + " to form a cluster",
                () -> everywhere(view -> isRunning(view.controllerId())
                        && view.brokers().size() == host.running().size()
                        && host.running().values().stream().allMatch(broker -> broker.isRegisteredIn(view))));
    }

    private void await(String what, BooleanSupplier condition) {
        long deadlineNs = clock.monotonicNs() + TIMEOUT.toNanos();
        for (requireNoFailure(); !condition.getAsBoolean(); requireNoFailure()) {
            if (Thread.currentThread().isInterrupted()) {
                throw new IllegalStateException("interrupted while waiting for " + what);
            }
            if (clock.monotonicNs() - deadlineNs > 0) {
                throw new IllegalStateException("waited " + TIMEOUT.toSeconds() + " s for " + what);
            }
            LockSupport.parkNanos(POLL_INTERVAL.toNanos());
        }
    }

    private boolean everywhere(Predicate<ClusterView> condition) {
        return host.running().values().stream().map(EmbeddedBroker::view).allMatch(condition);
    }

    private void require(int id, boolean running) {
        requireOpen();
        if (!host.configs().containsKey(id)) {
            throw new IllegalArgumentException("there is no broker " + id + "; the brokers are " + brokerIds());
        }
        if (isRunning(id) != running) {
            throw new IllegalStateException("broker " + id + (running ? " is not running" : " is already running"));
        }
    }

    private void requireOpen() {
        if (closed) {
            throw new IllegalStateException("the cluster is closed");
        }
        requireNoFailure();
    }

    private boolean isRunning(int id) {
        return host.running().containsKey(id);
    }

    private EmbeddedBroker anyBroker() {
        return host.running().values().iterator().next();
    }

    private BrokerConfig config() {
        return host.configs().values().iterator().next();
    }

    private String addresses(Function<BrokerConfig, Listener> listener) {
        return host.configs().values().stream()
                .map(config -> listener.apply(config).bind().toString())
                .collect(Collectors.joining(","));
    }
}
