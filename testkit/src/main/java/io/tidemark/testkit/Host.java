package io.tidemark.testkit;

import io.tidemark.coordination.zookeeper.EmbeddedZooKeeper;
import io.tidemark.coordination.zookeeper.EmbeddedZooKeeperConfig;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.server.boot.EmbeddedBroker;
import io.tidemark.server.broker.StartFailure;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a cluster holds: its directory, ports, ZooKeeper and brokers. They start and stop on threads of their own, because an
 * interrupt of the test's thread would close the files that it is using.
 */
final class Host {
    private static final Logger LOG = LoggerFactory.getLogger(Host.class);
    private static final String TLS_PROPERTY = "jdk.tls.rejectClientInitiatedRenegotiation";

    private final Path directory;
    private final Ports ports = new Ports();
    private final SortedMap<Integer, BrokerConfig> configs = new TreeMap<>();
    private final SortedMap<Integer, EmbeddedBroker> running = new ConcurrentSkipListMap<>();
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();
    private @Nullable EmbeddedZooKeeper zooKeeper;

    private interface Task {
        void run() throws IOException, StartFailure, InterruptedException, ClassNotFoundException;
    }

    Host() {
        try {
            directory = Files.createTempDirectory("tidemark-");
        } catch (IOException e) {
            throw new IllegalStateException("cannot create a temporary directory: " + e, e);
        }
    }

    /** Starts ZooKeeper and all brokers. {@link #close} must follow, also if this fails. */
    void open(Settings settings) {
        run("start ZooKeeper", () -> {
            String address = Ports.HOST + ":" + startZooKeeper();
            Settings all = settings.withStore(directory.resolve("tier"));
            for (int id = 1; id <= all.brokers(); id++) {
                configs.put(id, all.of(id, directory.resolve("broker-" + id), address, ports, LOG::warn));
            }
        });
        join(configs.keySet().stream().map(this::starting).toList());
    }

    private int startZooKeeper() throws IOException, InterruptedException, ClassNotFoundException {
        synchronized (Host.class) {
            // ZooKeeper's classes change both when they are loaded.
            boolean wasUnset = System.getProperty(TLS_PROPERTY) == null;
            Thread.UncaughtExceptionHandler handler = Thread.getDefaultUncaughtExceptionHandler();
            try {
                Class.forName("org.apache.zookeeper.common.X509Util");
                zooKeeper = EmbeddedZooKeeper.start(
                        EmbeddedZooKeeperConfig.onLoopback(directory.resolve("zookeeper"), 0),
                        () -> failure.compareAndSet(null, "ZooKeeper has failed; its log has the cause"));
                return zooKeeper.port();
            } finally {
                Thread.setDefaultUncaughtExceptionHandler(handler);
                if (wasUnset) {
                    System.clearProperty(TLS_PROPERTY);
                }
            }
        }
    }

    Path directory() {
        return directory;
    }

    SortedMap<Integer, BrokerConfig> configs() {
        return configs;
    }

    SortedMap<Integer, EmbeddedBroker> running() {
        return running;
    }

    /** The first event that would have ended a process of the cluster. */
    Optional<String> failure() {
        return Optional.ofNullable(failure.get());
    }

    void start(int id) {
        join(List.of(starting(id)));
    }

    void stop(int id) {
        run("stop broker " + id, Objects.requireNonNull(running.remove(id))::stop);
    }

    void kill(int id) {
        run("kill broker " + id, Objects.requireNonNull(running.remove(id))::kill);
    }

    private CompletableFuture<Boolean> starting(int id) {
        CompletableFuture<String> halted = new CompletableFuture<>();
        return begin("start broker " + id, () -> {
            EmbeddedBroker broker = new EmbeddedBroker(Objects.requireNonNull(configs.get(id)), reason -> {
                failure.compareAndSet(null, "broker " + id + " has halted: " + reason);
                halted.complete(reason);
            });
            running.put(id, broker);
            var _ = halted.thenCompose(reason -> begin("kill broker " + id, broker::kill));
        });
    }

    /** Kills the brokers, since their data is not needed again, and releases everything. */
    void close() {
        try {
            join(running.values().stream()
                    .map(broker -> begin("kill a broker", broker::kill))
                    .toList());
        } finally {
            running.clear();
            run("remove " + directory, this::release);
        }
    }

    private void release() throws IOException {
        try (ports) {
            if (zooKeeper != null) {
                zooKeeper.close();
            }
        }
        try (Stream<Path> paths = Files.walk(directory)) {
            for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(path);
            }
        }
    }

    private static void run(String what, Task task) {
        join(List.of(begin(what, task)));
    }

    private static CompletableFuture<Boolean> begin(String what, Task task) {
        return CompletableFuture.supplyAsync(
                () -> {
                    try {
                        task.run();
                        return true;
                    } catch (IOException | StartFailure | InterruptedException | ClassNotFoundException e) {
                        throw new IllegalStateException("cannot " + what + ": " + e.getMessage(), e);
                    }
                },
                work -> {
                    Thread thread = new Thread(work, "tidemark-testkit");
                    // Inherited by ZooKeeper's threads, so that a cluster that nobody closes lets the JVM end.
                    thread.setDaemon(true);
                    thread.start();
                });
    }

    /** Waits for all, also if one fails or this thread is interrupted. */
    private static void join(Collection<CompletableFuture<Boolean>> tasks) {
        try {
            CompletableFuture.allOf(tasks.toArray(CompletableFuture<?>[]::new)).join();
        } catch (CompletionException e) {
            throw e.getCause() instanceof RuntimeException cause ? cause : e;
        }
    }
}
