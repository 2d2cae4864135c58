package io.tidemark.kafkatests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.client.Tidemark;
import io.tidemark.client.typed.Serdes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Java's and librdkafka's share consumers, Tidemark's client and the Python example work on one queue. */
@Tag("slow")
final class MixedQueueIT {
    private static final String QUEUE = "jobs";
    private static final int PARTITIONS = 3;
    private static final int DELIVERY_LIMIT = 5;
    private static final int MIN_DELIVERIES = 200;
    private static final List<String> CLIENTS = List.of("java", "librdkafka", "python", "tidemark");
    private static final Path PYTHON_EXAMPLE = Path.of("..", "examples", "python");
    private static final Pattern LINE = Pattern.compile("(?m)^(ACCEPT|RELEASE|REJECT) (\\d+) (\\d+)\n");
    private static final Pattern PYTHON_LINE = Pattern.compile("\"delivery\": (\\d+), \"value\": \"(\\d+)\"");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final Map<String, Process> workers = new TreeMap<>();
    private final Collection<Delivery> ours = new ConcurrentLinkedQueue<>();
    private final ExecutorService thread = Executors.newSingleThreadExecutor();
    private volatile boolean isEnding;

    private record Delivery(String client, AcknowledgeType verdict, int number, int count) {
        Delivery(String client, String verdict, String number, String count) {
            this(client, AcknowledgeType.valueOf(verdict), Integer.parseInt(number), Integer.parseInt(count));
        }

        boolean finishes() {
            return verdict != AcknowledgeType.RELEASE || count == DELIVERY_LIMIT;
        }
    }

    @BeforeEach
    void build() {
        String stubs = PYTHON_EXAMPLE.resolve("make_stubs.sh").toString();
        Clients.require(Program.run(List.of(stubs, "--check")).status() == 0, "gRPC for Python");
        Program.run(List.of(stubs, directory.toString())).succeeded();
        Path library = Clients.librdkafka();
        Program.run(List.of(
                        "cc",
                        "-o" + directory.resolve("queue-worker"),
                        "-I" + library,
                        "-Wl,-rpath," + library,
                        Client.testClasses().resolve("drivers/queue-worker.c").toString(),
                        library.resolve("librdkafka.so.1").toString()))
                .succeeded();
    }

    @AfterEach
    void stop() {
        thread.shutdownNow();
        workers.values().forEach(Process::destroyForcibly);
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldFinishEachRecordOnceAndPassReleasedOnesBetweenClients() throws Exception {
        Map<String, String> settings = Map.of(
                "offsets.topic.num.partitions", "1",
                "transaction.state.log.num.partitions", "1",
                "group.share.retry.backoff.ms", "50");
        try (var cluster = new TidemarkCluster(directory.resolve("cluster"), 3, settings);
                Admin admin = cluster.admin();
                JavaQueue queue = new JavaQueue(cluster, admin, new NewTopic(QUEUE, PARTITIONS, (short) 3))) {
            startWorkers(cluster);
            Future<?> own = thread.submit(() -> work(cluster.local().bootstrap()));
            Patience.until("all have joined", () -> members(admin) == CLIENTS.size());

            produceUntilAllHaveTheirShare(queue);
            queue.awaitFinished();
            isEnding = true;
            own.get();
            assertThat(workers.values()).as("no worker has failed").allMatch(Process::isAlive);
            close("librdkafka");
            close("python");

            Map<Integer, List<Delivery>> records = deliveriesByNumber();
            assertThat(List.copyOf(records.keySet())).isEqualTo(queue.produced());
            records.values().forEach(MixedQueueIT::assertFinishedOnce);
            System.out.println(records.size() + " records; deliveries: " + shares(records));
        }
    }

    private void produceUntilAllHaveTheirShare(JavaQueue queue) {
        await().pollInSameThread().atMost(Duration.ofMinutes(4)).untilAsserted(() -> {
            for (int partition = 0; partition < PARTITIONS; partition++) {
                queue.produce(partition, 20);
            }
            Map<Integer, List<Delivery>> records = deliveriesByNumber();
            assertThat(shares(records))
                    .containsOnlyKeys(CLIENTS)
                    .allSatisfy((client, count) -> assertThat(count).as(client).isGreaterThanOrEqualTo(MIN_DELIVERIES));
            assertThat(records.values().stream()
                            .flatMap(MixedQueueIT::successors)
                            .distinct())
                    .as("the clients that got a record which another had released")
                    .containsAll(CLIENTS);
        });
    }

    private static Stream<String> successors(List<Delivery> record) {
        return record.stream().map(Delivery::client).distinct().skip(1);
    }

    private static Map<String, Long> shares(Map<Integer, List<Delivery>> records) {
        return records.values().stream()
                .flatMap(List::stream)
                .collect(Collectors.groupingBy(Delivery::client, Collectors.counting()));
    }

    /** Without faults, the counts have no gap, and only a release leads to another delivery. */
    private static void assertFinishedOnce(List<Delivery> record) {
        for (int count = 1; count <= record.size(); count++) {
            Delivery delivery = record.get(count - 1);
            assertThat(delivery.count()).as("%s", record).isEqualTo(count);
            assertThat(delivery.finishes()).as("%s", record).isEqualTo(count == record.size());
        }
    }

    private static int members(Admin admin) throws Exception {
        return admin.describeShareGroups(List.of(QUEUE))
                .all()
                .get()
                .get(QUEUE)
                .members()
                .size();
    }

    private void startWorkers(TidemarkCluster cluster) throws IOException {
        start("java", Clients.newestWithTests(QueueWorker.class, cluster.bootstrap(), QUEUE));
        start("librdkafka", List.of(directory.resolve("queue-worker").toString(), cluster.bootstrap(), QUEUE));
        start(
                "python",
                List.of(
                        PYTHON_EXAMPLE.resolve("work_queue.py").toString(),
                        "--bootstrap=" + cluster.local().bootstrap(),
                        "--queue=" + QUEUE,
                        "--topic=" + QUEUE,
                        "--max-records=10"));
    }

    private void start(String client, List<String> command) throws IOException {
        ProcessBuilder builder = new ProcessBuilder(command)
                .redirectOutput(directory.resolve(client + ".out").toFile())
                .redirectError(directory.resolve(client + ".err").toFile());
        builder.environment().putAll(Map.of("TIDEMARK_STUBS", directory.toString(), "PYTHONDONTWRITEBYTECODE", "1"));
        workers.put(client, builder.start());
    }

    private void close(String client) throws IOException, InterruptedException {
        Process worker = workers.get(client);
        worker.destroy();
        assertThat(worker.waitFor())
                .as("%s", Files.readString(directory.resolve(client + ".err")))
                .isZero();
    }

    private void work(String bootstrap) {
        try (var queue =
                Tidemark.builder().bootstrap(bootstrap).group(QUEUE).queue(Serdes.string(), Serdes.string(), QUEUE)) {
            while (!isEnding) {
                for (var job : queue.poll(Duration.ofSeconds(1))) {
                    int number = Integer.parseInt(job.value());
                    AcknowledgeType verdict = QueueWorker.verdict(number, job.deliveryCount());
                    ours.add(new Delivery("tidemark", verdict, number, job.deliveryCount()));
                    switch (verdict) {
                        case ACCEPT -> queue.accept(job);
                        case REJECT -> queue.reject(job);
                        default -> queue.release(job);
                    }
                }
                queue.commit();
            }
        }
    }

    /** Each record's deliveries, by their counts. The Python example accepts all that it gets. */
    private Map<Integer, List<Delivery>> deliveriesByNumber() throws IOException {
        List<Delivery> all = new ArrayList<>(ours);
        for (String client : List.of("java", "librdkafka")) {
            lines(client, LINE)
                    .forEach(line -> all.add(new Delivery(client, line.group(1), line.group(2), line.group(3))));
        }
        lines("python", PYTHON_LINE)
                .forEach(line -> all.add(new Delivery("python", "ACCEPT", line.group(2), line.group(1))));
        return all.stream()
                .sorted(Comparator.comparingInt(Delivery::count))
                .collect(Collectors.groupingBy(Delivery::number, TreeMap::new, Collectors.toList()));
    }

    private Stream<MatchResult> lines(String client, Pattern line) throws IOException {
        return line.matcher(Files.readString(directory.resolve(client + ".out")))
                .results();
    }
}
