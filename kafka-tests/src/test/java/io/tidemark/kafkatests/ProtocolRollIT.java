package io.tidemark.kafkatests;

import static io.tidemark.kafkatests.Patience.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafkatests.RollingGroup.Outcome;
import io.tidemark.kafkatests.RollingGroup.Style;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.producer.KafkaProducer;
import org.apache.kafka.clients.producer.ProducerRecord;
import org.apache.kafka.common.serialization.StringSerializer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Applications move to KIP-848 and back under load, one instance at a time, with the default heartbeats and sessions. librdkafka takes part
 * if {@code -Dtidemark.librdkafka.python} names a Python with confluent-kafka 2.12 or later.
 */
@Tag("slow")
@Timeout(value = 20, unit = TimeUnit.MINUTES)
final class ProtocolRollIT {
    private static final int MEMBERS = Integer.getInteger("tidemark.roll.members", 6);
    private static final int LOAD_INTERVAL_MS = 200;

    /** A partition waits for its next owner's heartbeat, whose phase is chance, so one group's runs differ by up to this. */
    private static final int HEARTBEAT_MS = 5_000;

    /** So that all groups have one coordinator. */
    private static final Map<String, String> SETTINGS = Map.of("offsets.topic.num.partitions", "1");

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    private interface Fault {
        void strike(Admin admin) throws Exception;
    }

    @Test
    void shouldReadEachRecordOnceAndPauseAsBrieflyAsWithKafka() throws Exception {
        Map<Style, Outcome> ours;
        try (Cluster cluster = new TidemarkCluster(directory.resolve("tidemark"), 1, SETTINGS)) {
            ours = roll("Tidemark", cluster, 1, admin -> {});
        }
        assertThat(ours)
                .allSatisfy(
                        (style, outcome) -> assertThat(outcome).isEqualTo(new Outcome(0, 0, outcome.pausesMs(), "")));

        try (Cluster cluster = new KafkaCluster(directory.resolve("kafka"), 1, SETTINGS)) {
            Map<Style, Outcome> theirs = roll("Kafka", cluster, 1, admin -> {});
            theirs.values().removeIf(outcome -> !outcome.failure().isEmpty());
            assertThat(theirs)
                    .isNotEmpty()
                    .allSatisfy((style, outcome) -> assertThat(ours.get(style).longestPauseMs())
                            .isLessThan(outcome.longestPauseMs() + HEARTBEAT_MS));
            assertThat(longestPauseMs(ours)).isLessThanOrEqualTo(longestPauseMs(theirs));
        }
    }

    private static long longestPauseMs(Map<Style, Outcome> outcomes) {
        return outcomes.values().stream()
                .mapToLong(Outcome::longestPauseMs)
                .max()
                .orElseThrow();
    }

    @Test
    void shouldMissNoRecordWhenTheCoordinatorIsKilledInEachStep() throws Exception {
        try (var cluster = new TidemarkCluster(directory, 3, SETTINGS)) {
            String group = Style.JAVA_EAGER.name();
            Map<Style, Outcome> outcomes = roll("Tidemark with kills", cluster, 3, admin -> {
                int coordinator = admin.describeConsumerGroups(List.of(group))
                        .all()
                        .get()
                        .get(group)
                        .coordinator()
                        .id();
                cluster.local().kill(Integer.toString(coordinator));
                cluster.local().launch(coordinator);
                cluster.local().awaitReady(coordinator);
            });

            assertThat(outcomes.values())
                    .allMatch(each -> each.missing() == 0 && each.failure().isEmpty());
        }
    }

    private static Map<Style, Outcome> roll(String name, Cluster cluster, int replicas, Fault fault) throws Exception {
        List<RollingGroup> groups = Stream.of(Style.values())
                .filter(Style::isInstalled)
                // With Kafka 4.4 this group never becomes stable once an instance is upgraded.
                .filter(style -> !(cluster instanceof KafkaCluster && style == Style.LIBRDKAFKA_COOPERATIVE))
                .map(style -> new RollingGroup(style, cluster.bootstrap(), () -> System.nanoTime() / 1_000_000))
                .toList();
        AtomicInteger sent = new AtomicInteger();
        ScheduledExecutorService load = Executors.newSingleThreadScheduledExecutor();
        int end;
        try (Admin admin = cluster.admin();
                var producer = new KafkaProducer<>(
                        Map.of("bootstrap.servers", cluster.bootstrap()),
                        new StringSerializer(),
                        new StringSerializer())) {
            admin.createTopics(List.of(new NewTopic(RollingGroup.TOPIC, RollingGroup.PARTITIONS, (short) replicas)))
                    .all()
                    .get();
            for (int seat = 0; seat < MEMBERS; seat++) {
                replace(groups, seat, false);
            }
            end = awaitReading(groups, admin, sent);
            var unused =
                    load.scheduleWithFixedDelay(() -> send(producer, sent), 0, LOAD_INTERVAL_MS, TimeUnit.MILLISECONDS);
            until("all partitions are read", () -> groups.stream().allMatch(group -> group.hasReached(1)));
            for (int step = 0; step < 2 * MEMBERS; step++) {
                replace(groups, step % MEMBERS, step < MEMBERS);
                fault.strike(admin);
                end = awaitReading(groups, admin, sent);
            }
        } finally {
            load.shutdownNow();
            for (RollingGroup group : groups) {
                group.stop();
            }
        }
        return report(name, groups, end);
    }

    private static Map<Style, Outcome> report(String name, List<RollingGroup> groups, int end) {
        Map<Style, Outcome> outcomes = new TreeMap<>();
        groups.forEach(group -> outcomes.put(group.style, group.outcome(end)));
        outcomes.forEach((style, outcome) ->
                System.out.printf("%s, %s, %d records: %s%n", name, style, end * RollingGroup.PARTITIONS, outcome));
        System.out.printf("%s, longest pause: %d ms%n", name, longestPauseMs(outcomes));
        return outcomes;
    }

    private static void replace(List<RollingGroup> groups, int seat, boolean isUpgraded) throws Exception {
        for (RollingGroup group : groups) {
            if (!group.hasFailed()) {
                group.replace(seat, isUpgraded);
            }
        }
    }

    /** Returns the offset that all groups have reached in all partitions, after they became stable. */
    private static int awaitReading(List<RollingGroup> groups, Admin admin, AtomicInteger sent) {
        groups.forEach(group -> until(group.style + " is stable", () -> group.hasFailed() || group.isStable(admin)));
        int end = sent.get();
        until("all read on", () -> groups.stream().allMatch(group -> group.hasFailed() || group.hasReached(end)));
        return end;
    }

    private static void send(KafkaProducer<String, String> producer, AtomicInteger sent) {
        for (int partition = 0; partition < RollingGroup.PARTITIONS; partition++) {
            var unused = producer.send(new ProducerRecord<>(RollingGroup.TOPIC, partition, null, "value"));
        }
        sent.incrementAndGet();
    }
}
