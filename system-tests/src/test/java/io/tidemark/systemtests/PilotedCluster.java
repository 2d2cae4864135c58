package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.Tidemark;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.AutopilotStatus;
import io.tidemark.model.AutopilotStatus.Hold;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;

/** Four real brokers whose autopilot has short times and begins in the mode off, under a light load with acks=all. For one thread. */
final class PilotedCluster implements AutoCloseable {
    static final Duration GONE = Duration.ofSeconds(5);
    static final Duration SETTLE = Duration.ofSeconds(10);
    private static final int PARTITIONS = 4;

    final Admin admin;
    private final Path scratch;
    private final Path directory;
    private final CommandLine tidemark;
    private final Producer producer;
    private final ScheduledExecutorService ticks = Executors.newSingleThreadScheduledExecutor();
    private final List<String> topics = new CopyOnWriteArrayList<>();
    private final Queue<String> acknowledged = new ConcurrentLinkedQueue<>();
    private final AtomicLong sent = new AtomicLong();
    private final Future<?> load;

    PilotedCluster(Path scratch) {
        this.scratch = scratch;
        directory = scratch.resolve("cluster");
        tidemark = CommandLine.inThisJvm(scratch);
        dev(tidemark, "start --brokers=4");
        List<Endpoint> bootstrap = Stream.of(CommandLine.bootstrapOf(directory).split(","))
                .map(Endpoint::parse)
                .toList();
        admin = Tidemark.admin(new Admin.Settings(bootstrap, Duration.ofSeconds(30)));
        producer = Tidemark.producer(ProducerConfig.of(bootstrap));
        load = ticks.scheduleWithFixedDelay(
                () -> {
                    var unused = sendToAll(1);
                },
                0,
                500,
                TimeUnit.MILLISECONDS);
    }

    /** Demotions are off, because a busy machine would cause some. The mode is, so that filling the topics raises no throttle. */
    void shortenTimes() {
        run("config set cluster autopilot.mode=off broker.silence.timeout.ms=0 broker.slow.threshold.ms=0"
                + " autopilot.throttle.bytes.per.second=100000 autopilot.disk.percent=95 autopilot.broker.gone.ms="
                + GONE.toMillis()
                + " autopilot.settle.ms=" + SETTLE.toMillis());
    }

    /** With three replicas, and a megabyte in each partition. */
    void createTopics(int... minIsrs) {
        for (int minIsr : minIsrs) {
            run("topic create min" + minIsr + " -p " + PARTITIONS + " -r 3 -c min.insync.replicas=" + minIsr);
            topics.add("min" + minIsr);
        }
        for (int batch = 0; batch < 50; batch++) {
            sendToAll(20_000).join();
        }
    }

    /** Completes when every partition has acknowledged a record of that size. */
    CompletableFuture<Void> sendToAll(int bytes) {
        List<CompletableFuture<?>> all = new ArrayList<>();
        for (String topic : topics) {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                String key = Long.toString(sent.incrementAndGet());
                ProducerRecord record = new ProducerRecord(
                        topic,
                        partition,
                        null,
                        StandardCharsets.UTF_8.encode(key),
                        ByteBuffer.allocate(bytes),
                        List.of());
                all.add(producer.send(record).thenRun(() -> acknowledged.add(key)));
            }
        }
        return CompletableFuture.allOf(all.toArray(CompletableFuture[]::new));
    }

    String run(String command) {
        return tidemark.run(words(command));
    }

    String[] words(String command) {
        return (command + " --timeout=60s --bootstrap=" + CommandLine.bootstrapOf(directory)).split(" ");
    }

    void dev(CommandLine build, String command) {
        build.run(("dev " + command + " --dir=" + directory).split(" "));
    }

    /** Kills a broker that is not the controller, and returns its id. */
    int killOne() {
        Metadata now = metadata();
        int victim = now.brokers().keySet().stream()
                .filter(id -> id != now.controllerId())
                .findFirst()
                .orElseThrow();
        dev(tidemark, "kill " + victim);
        return victim;
    }

    /** Returns the ids of the restarted brokers. */
    List<Integer> restartAll(CommandLine build) {
        List<String> words = new ArrayList<>(
                List.of(words("broker rolling-restart --yes --checks=1 --interval=0s --output=name --journal="
                        + scratch.resolve("journal"))));
        words.add("--exec=" + build.executable() + " dev restart {id} --dir " + directory);
        return tidemark.run(words.toArray(String[]::new))
                .lines()
                .map(Integer::valueOf)
                .toList();
    }

    /** Takes a backup, goes on for a moment, kills everything, and starts ZooKeeper from the backup. */
    void restoreZooKeeper() throws IOException {
        Path data = directory.resolve("zookeeper/data");
        copy(data, scratch.resolve("backup"));
        run("config set cluster autopilot.disk.percent=94");
        sendToAll(1).join();
        CommandLine.killCluster(directory);
        Files.move(data, scratch.resolve("lost"));
        Files.move(scratch.resolve("backup"), data);
        dev(tidemark, "restart zookeeper");
        tidemark.run("zk", "mark-restored", "-z", CommandLine.zooKeeperOf(directory));
    }

    /** This build's jars under another version. */
    CommandLine anotherBuild() throws IOException {
        Path home = scratch.resolve("another-build");
        copy(Path.of(System.getProperty("tidemark.home")), home);
        Files.writeString(home.resolve("VERSION"), "99.0.0+1.g00000000\n");
        return new CommandLine(home, scratch);
    }

    private static void copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file)), StandardCopyOption.COPY_ATTRIBUTES);
            }
        }
    }

    Metadata metadata() {
        return admin.describeCluster().join();
    }

    SortedMap<TopicPartition, Metadata.Partition> partitions() {
        SortedMap<TopicPartition, Metadata.Partition> all = new TreeMap<>();
        metadata()
                .topics()
                .forEach((name, topic) -> topic.partitions()
                        .forEach((number, state) -> all.put(new TopicPartition(name, number), state)));
        return all;
    }

    AutopilotStatus status() {
        return admin.describeAutopilot(false).join();
    }

    List<String> holds() {
        return status().holds().stream().map(Hold::kind).toList();
    }

    /** Every partition takes a write, and all that was acknowledged is there once. */
    void requireWhole() {
        assertThat(load).isNotDone();
        ticks.shutdown();
        sendToAll(1).join();
        List<String> expected = List.copyOf(acknowledged);
        List<String> read = topics.stream()
                .flatMap(topic ->
                        run("consume " + topic + " -o start -e -f %k\\n").lines())
                .toList();
        assertThat(read).doesNotHaveDuplicates().containsAll(expected);
    }

    @Override
    public void close() {
        ticks.shutdownNow();
        CommandLine.killCluster(directory);
        producer.close(Duration.ofSeconds(1));
        admin.close();
    }
}
