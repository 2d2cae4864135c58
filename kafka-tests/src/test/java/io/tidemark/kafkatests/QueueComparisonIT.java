package io.tidemark.kafkatests;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.consumer.AcknowledgeType;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** Runs the same share consumers on three brokers of Kafka and of Tidemark, and kills consumers and brokers while they work. */
@Tag("slow")
final class QueueComparisonIT {
    private static final int PARTITIONS = 6;
    private static final int BATCH = 200;

    /** Broker 1 is Kafka's only controller. */
    private static final List<Integer> VICTIMS = List.of(2, 3);

    private static final Map<String, String> SETTINGS = Map.of(
            "offsets.topic.num.partitions", "3",
            "offsets.topic.replication.factor", "3",
            "min.insync.replicas", "2",
            // So that the kills alone give no record up.
            "group.share.delivery.count.limit", "10");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private final Deque<Process> workers = new ArrayDeque<>();

    private record Line(String type, int number, int deliveries) {}

    private interface BrokerAction {
        void apply(int id) throws IOException;
    }

    @Test
    @Timeout(value = 15, unit = TimeUnit.MINUTES)
    void shouldAcceptTheSameRecordsAsKafka() throws Exception {
        List<Line> ours;
        try (var cluster = new TidemarkCluster(directory.resolve("tidemark"), 3, SETTINGS)) {
            ours = run(cluster, id -> cluster.local().kill(Integer.toString(id)), cluster.local()::launch);
        }
        assertExactCounts(ours);
        assertThat(accepted(ours))
                .isEqualTo(IntStream.range(0, (VICTIMS.size() + 1) * PARTITIONS * BATCH)
                        .filter(number -> QueueWorker.verdict(number, 2) == AcknowledgeType.ACCEPT)
                        .boxed()
                        .toList());

        Map<String, String> settings = new HashMap<>(SETTINGS);
        settings.put("share.coordinator.state.topic.num.partitions", "3");
        try (var cluster = new KafkaCluster(directory.resolve("kafka"), 3, settings)) {
            assertThat(accepted(run(cluster, cluster::kill, cluster::launch))).isEqualTo(accepted(ours));
        }
    }

    /** No count repeats, and no delivery follows a confirmation. Kafka does not promise the first, which is how the second is seen. */
    private static void assertExactCounts(List<Line> lines) {
        Map<Integer, TreeSet<Integer>> counts = new HashMap<>();
        for (Line line : lines) {
            if (!line.type().equals("CONFIRMED")) {
                assertThat(counts.computeIfAbsent(line.number(), first -> new TreeSet<>())
                                .add(line.deliveries()))
                        .as("%s has a new count", line)
                        .isTrue();
            }
        }
        assertThat(lines)
                .filteredOn(line -> line.type().equals("CONFIRMED"))
                .isNotEmpty()
                .allMatch(line -> counts.get(line.number()).last() == line.deliveries());
    }

    private List<Line> run(Cluster cluster, BrokerAction kill, BrokerAction launch) throws Exception {
        Path output = Files.createFile(directory.resolve(cluster.getClass().getSimpleName() + ".out"));
        try (Admin admin = cluster.admin();
                JavaQueue queue = new JavaQueue(cluster, admin, new NewTopic("jobs", PARTITIONS, (short) 3))) {
            startWorker(cluster, output);
            startWorker(cluster, output);
            for (int victim : VICTIMS) {
                int first = queue.produced().size();
                produce(queue);
                Patience.until(
                        "the new records are being worked on",
                        () -> read(output).stream().anyMatch(line -> line.number() >= first));
                killWorker();
                kill.apply(victim);
                System.out.println("killed with " + accepted(read(output)).size() + " accepted");
                startWorker(cluster, output);
                Patience.until("the broker has left the in-sync sets", () -> allHaveInSync(admin, 2));
                launch.apply(victim);
                Patience.until("the broker is in sync again", () -> allHaveInSync(admin, 3));
            }
            produce(queue);
            queue.awaitFinished();
            assertThat(workers).as("no poll has thrown").allMatch(Process::isAlive);
        } finally {
            while (!workers.isEmpty()) {
                killWorker();
            }
        }
        List<Line> lines = read(output);
        System.out.println(output.getFileName() + ": " + accepted(lines).size() + " records accepted; "
                + lines.stream().collect(Collectors.groupingBy(Line::type, Collectors.counting())));
        return lines;
    }

    private static void produce(JavaQueue queue) throws Exception {
        for (int partition = 0; partition < PARTITIONS; partition++) {
            queue.produce(partition, BATCH);
        }
    }

    private static boolean allHaveInSync(Admin admin, int replicas) throws Exception {
        return admin.describeTopics(List.of("jobs", "__consumer_offsets")).allTopicNames().get().values().stream()
                .flatMap(topic -> topic.partitions().stream())
                .allMatch(partition -> partition.isr().size() == replicas);
    }

    private void startWorker(Cluster cluster, Path output) throws IOException {
        List<String> command = Clients.newestWithTests(QueueWorker.class, cluster.bootstrap(), "jobs");
        workers.add(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(output.toFile()))
                .start());
    }

    private void killWorker() {
        workers.remove().destroyForcibly().onExit().join();
    }

    private static List<Line> read(Path output) throws IOException {
        return Pattern.compile("(?m)^([A-Z]+) (\\d+) (\\d+)\n")
                .matcher(Files.readString(output))
                .results()
                .map(line -> new Line(line.group(1), Integer.parseInt(line.group(2)), Integer.parseInt(line.group(3))))
                .toList();
    }

    private static List<Integer> accepted(List<Line> lines) {
        return lines.stream()
                .filter(line -> line.type().equals("ACCEPT"))
                .map(Line::number)
                .distinct()
                .sorted()
                .toList();
    }
}
