package io.tidemark.system.threebrokers;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.dev.FreePorts;
import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Wire;
import io.tidemark.coordination.zookeeper.EmbeddedZooKeeper;
import io.tidemark.coordination.zookeeper.EmbeddedZooKeeperConfig;
import io.tidemark.coordination.zookeeper.StoredIdentity;
import io.tidemark.coordination.zookeeper.ZkPaths;
import io.tidemark.core.config.BrokerConfig;
import io.tidemark.core.config.ConfigOutcome;
import io.tidemark.model.Endpoint;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.SystemRandomness;
import io.tidemark.server.boot.Broker;
import io.tidemark.server.boot.Platform;
import java.io.IOException;
import java.io.InputStream;
import java.net.Proxy;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;

/**
 * Three whole brokers and their ZooKeeper in this process, over real gRPC on free ports of the loopback. All that comes to a
 * broker, and all that it says to ZooKeeper, goes through cables which the test can stall and cut; its files are on a disk that
 * the test can break. A broker that halts is cut off as a dead process is. Used by one thread.
 */
final class ThreeBrokers implements AutoCloseable {
    private static final String LOCALHOST = "127.0.0.1";
    /** A question at a broker that stands still is not waited for. */
    private static final Duration CALL_LIMIT = Duration.ofSeconds(3);

    private static final Duration CREATION_LIMIT = Duration.ofSeconds(60);

    private final Path directory;
    private final Map<String, String> settings;
    private final EmbeddedZooKeeper zooKeeper;
    private final SortedMap<Integer, Site> sites = new TreeMap<>();
    private final SortedMap<Integer, Broker> brokers = new TreeMap<>();
    private final List<Halt> halts = new CopyOnWriteArrayList<>();
    private final Thread.UncaughtExceptionHandler handlerBefore = Thread.getDefaultUncaughtExceptionHandler();
    private final Admin admin;

    /** A broker wanted its process to end. */
    record Halt(int broker, int status) {}

    /** What outlives the process of a broker. */
    private record Site(Cable clients, Cable peers, Cable agreement, BrokerDisk disk) {
        List<Cable> cables() {
            return List.of(clients, peers, agreement);
        }
    }

    /** @param settings of each broker, beside those that make it one of the three; {@code log.dirs} are below {@link #logDirectory} */
    ThreeBrokers(Path directory, Map<String, String> settings) throws Exception {
        this(directory, settings, StorageFormat.LATEST);
    }

    /** @param format an earlier one gives a cluster that an earlier release has created */
    ThreeBrokers(Path directory, Map<String, String> settings, int format) throws Exception {
        this.directory = directory;
        this.settings = settings;
        zooKeeper = EmbeddedZooKeeper.start(EmbeddedZooKeeperConfig.onLoopback(directory.resolve("zk"), 0), () -> {});
        if (format < StorageFormat.LATEST) {
            createIdentity(new StoredIdentity("0123456789abcdef0123456789abcdef", format));
        }
        for (int id = 1; id <= 3; id++) {
            sites.put(id, new Site(new Cable(), new Cable(), new Cable(), new BrokerDisk()));
            start(id);
        }
        admin = Tidemark.admin(new Admin.Settings(bootstrap(), CALL_LIMIT));
    }

    private void createIdentity(StoredIdentity identity) throws Exception {
        byte[] text = identity.encode("").getBytes(StandardCharsets.UTF_8);
        ZooKeeper client = new ZooKeeper(LOCALHOST + ":" + zooKeeper.port(), 30_000, event -> {});
        try {
            client.create("/cluster", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            client.create(ZkPaths.CLUSTER_ID, text, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        } finally {
            client.close();
        }
    }

    /** A new process over what the last one left. */
    void start(int id) throws Exception {
        Site site = sites.get(id);
        int peerPort = freePort();
        Map<String, String> all = new TreeMap<>(settings);
        all.put("broker.id", Integer.toString(id));
        all.put(
                "log.dirs",
                Arrays.stream(settings.getOrDefault("log.dirs", "").split(",", -1))
                        .map(name -> logDirectory(id).resolve(name).toString())
                        .collect(Collectors.joining(",")));
        all.put("zookeeper.connect", LOCALHOST + ":" + site.agreement().port());
        all.put("listeners", "client://127.0.0.1:0");
        all.put("advertised.listeners", "client://127.0.0.1:" + site.clients().port());
        all.put("peer.listeners", "peer://127.0.0.1:" + peerPort);
        all.put("peer.advertised.listeners", "peer://127.0.0.1:" + site.peers().port());
        all.put("http.listeners", "http://127.0.0.1:0");
        ConfigOutcome<BrokerConfig> parsed = BrokerConfig.parse(all);
        assertThat(parsed).isInstanceOf(ConfigOutcome.Valid.class);
        site.agreement().leadTo(zooKeeper.port());
        site.peers().leadTo(peerPort);
        Broker broker = Broker.start(
                ((ConfigOutcome.Valid<BrokerConfig>) parsed).config(),
                Platform.over(site.disk().files()),
                status -> halted(id, status));
        site.clients().leadTo(broker.clientPort());
        brokers.put(id, broker);
    }

    /** Below the range from which the system takes ports: nobody else gets it before the broker has it. */
    static int freePort() throws IOException {
        return FreePorts.of(new SystemRandomness()).find(1).get(0);
    }

    private void halted(int id, int status) {
        sites.get(id).cables().forEach(Cable::cut);
        halts.add(new Halt(id, status));
    }

    /** As {@code controlled.shutdown.enable} says: with its leaders handed over, or without. */
    void stop(int id) {
        brokers.remove(id).stop();
    }

    /** Leaves the logs closed cleanly, which {@link #close} does not. */
    void stopAll() {
        endTogether(Broker::stop);
        brokers.clear();
    }

    /** Nobody is heard by that broker any more, nor hears from ZooKeeper of it; its own calls to its peers pass. */
    void stall(int id) {
        sites.get(id).cables().forEach(Cable::stall);
    }

    void cutFromClusterButNotFromClients(int id) {
        sites.get(id).peers().cut();
        sites.get(id).agreement().cut();
    }

    /** Its client listener is silent; peers and ZooKeeper are as they were. */
    void stallClients(int id) {
        sites.get(id).clients().stall();
    }

    int httpPort(int id) {
        return brokers.get(id).httpPort();
    }

    void mend(int id) {
        sites.get(id).cables().forEach(Cable::mend);
    }

    BrokerDisk disk(int id) {
        return sites.get(id).disk();
    }

    List<Halt> halts() {
        return halts;
    }

    int zooKeeperPort() {
        return zooKeeper.port();
    }

    /** Where clients begin. */
    List<Endpoint> bootstrap() {
        return sites.values().stream()
                .map(site -> new Endpoint(LOCALHOST, site.clients().port()))
                .toList();
    }

    /** The broker itself, without its cable. */
    Endpoint listenerOf(int id) {
        return new Endpoint(LOCALHOST, brokers.get(id).clientPort());
    }

    /** What the broker serves to Prometheus. */
    String metrics(int id) throws IOException {
        return scrape(brokers.get(id).httpPort());
    }

    static String scrape(int port) throws IOException {
        return get(port, "/metrics");
    }

    static String get(int port, String path) throws IOException {
        try (InputStream page = URI.create("http://" + LOCALHOST + ":" + port + path)
                .toURL()
                .openConnection(Proxy.NO_PROXY)
                .getInputStream()) {
            return new String(page.readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    /** Fails until all brokers are registered. */
    void createTopic(String name, int partitions, Map<String, String> configs) throws Exception {
        try (Admin patient = Tidemark.admin(new Admin.Settings(bootstrap(), CREATION_LIMIT))) {
            patient.createTopic(new Wire.TopicCreation(name, partitions, 3, new TreeMap<>(configs)))
                    .get(CREATION_LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    Metadata describe(String topic) throws Exception {
        return admin.describeTopic(topic).get(2 * CALL_LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    /** Answers the new leader epoch. */
    int transfer(TopicPartition partition, int to) throws Exception {
        return admin.transferLeader(partition, to).get(2 * CALL_LIMIT.toSeconds(), TimeUnit.SECONDS);
    }

    @Override
    public void close() {
        sites.values().forEach(site -> site.disk().goOn());
        admin.close();
        // A clean stop would wait for gRPC, which keeps idle connections for a second on each listener.
        endTogether(Broker::kill);
        sites.values().forEach(site -> site.cables().forEach(Cable::close));
        zooKeeper.close();
        Thread.setDefaultUncaughtExceptionHandler(handlerBefore);
    }

    private void endTogether(Consumer<Broker> end) {
        brokers.values().stream()
                .map(broker -> CompletableFuture.runAsync(() -> end.accept(broker), task -> new Thread(task).start()))
                .toList()
                .forEach(CompletableFuture::join);
    }

    Path logDirectory(int id) {
        return directory.resolve("log-" + id);
    }
}
