package io.tidemark.systemtests;

import static io.tidemark.systemtests.TieredCluster.PATIENCE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.tidemark.chaos.machine.Shell;
import io.tidemark.chaos.store.S3Proxy;
import io.tidemark.client.Tidemark;
import io.tidemark.client.producer.Producer;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/** A tiered topic on real processes: a replica moves, a disk is replaced, and then all is lost but the bucket. */
@Timeout(value = 5, unit = TimeUnit.MINUTES)
final class TierRestoreIT {
    private static final String TOPIC = "orders";
    private static final TopicPartition MOVED = new TopicPartition(TOPIC, 0);
    private static final List<TopicPartition> PARTITIONS = List.of(MOVED, new TopicPartition(TOPIC, 1));
    private static final int HISTORY_RECORDS = 3_000;
    private static final int TAIL_RECORDS = 20;

    @TempDir(cleanup = CleanupMode.ON_SUCCESS)
    private Path directory;

    /** The values that a reader must get, by partition and offset. */
    private final Map<TopicPartition, SortedMap<Long, String>> stored = new TreeMap<>();

    @Test
    void shouldCopyOnlyTheTailAndRestoreAllThatWasTiered() throws IOException {
        loseAndRestore(TieredCluster.directoryStore(directory.resolve("bucket")));
    }

    @Test
    @Tag("slow")
    void shouldDoTheSameWithS3() throws IOException {
        try (S3Proxy store = TieredCluster.s3Store(directory.resolve("store"))) {
            loseAndRestore(store.brokerSettings());
        }
    }

    private void loseAndRestore(Map<String, String> store) {
        Path lost = directory.resolve("lost");
        try (TieredCluster cluster = new TieredCluster(lost, 3, store)) {
            cluster.run("topic create " + TOPIC + " --replica-assignment 1:2,2:1" + TieredCluster.EAGER);
            write(cluster, "old", HISTORY_RECORDS);
            cluster.awaitEvicted(TOPIC);
            writeTail(cluster);
            assertMoveCopiesTheTail(cluster);
            assertNewDiskCopiesTheTail(cluster, lost);
        }
        Shell.run("rm -r " + Shell.quote(lost));

        try (TieredCluster cluster = new TieredCluster(directory.resolve("new"), 2, store)) {
            assertThat(cluster.run("tier list")).contains(TOPIC);
            String restore = "tier restore " + TOPIC + " --replication-factor 2 --yes";
            assertThat(cluster.execute(restore).err())
                    .as("the old cluster was just alive")
                    .contains("--force");
            cluster.run(restore + " --force");
            assertWhole(cluster);

            write(cluster, "new", TAIL_RECORDS);
            awaitInSync(cluster);
            for (TopicPartition partition : PARTITIONS) {
                cluster.admin
                        .transferLeader(partition, 3 - cluster.state(partition).leader())
                        .join();
            }
            assertWhole(cluster);
            cluster.run("tier verify");
        }
    }

    /** Idempotent records lie within two transactions, which overlap each other; one is aborted. */
    private void write(TieredCluster cluster, String age, int records) {
        try (Producer idempotent = Tidemark.producer(cluster.producerConfig());
                Producer committing = transactional(cluster, "committing");
                Producer aborting = transactional(cluster, "aborting")) {
            send(committing, "committed " + age, 5);
            send(aborting, "aborted " + age, 5);
            send(idempotent, "idempotent " + age, records);
            send(committing, "committed later " + age, 5);
            aborting.abortTransaction();
            committing.commitTransaction();
        }
    }

    private static Producer transactional(TieredCluster cluster, String id) {
        Producer producer = Tidemark.producer(cluster.producerConfig().withTransactions(id, Duration.ofMinutes(1)));
        producer.initTransactions();
        producer.beginTransaction();
        return producer;
    }

    private void send(Producer producer, String label, int records) {
        for (TopicPartition partition : PARTITIONS) {
            SortedMap<Long, String> sent = TieredCluster.send(producer, partition, label, records);
            SortedMap<Long, String> log = stored.computeIfAbsent(partition, any -> new TreeMap<>());
            assertThat(log.tailMap(sent.firstKey()))
                    .as("offsets are given out once")
                    .isEmpty();
            log.putAll(sent);
        }
    }

    /** These records are never uploaded, so the restore loses them. */
    private static void writeTail(TieredCluster cluster) {
        // The markers of the transactions come after their producers' calls have returned.
        cluster.awaitTiers(TOPIC, tier -> tier.get("tierEndOffset").getAsLong() == HISTORY_RECORDS + 3 * 5 + 2);
        cluster.run("topic alter " + TOPIC + " --yes -c remote.upload.interval.ms=3600000");
        try (Producer producer = Tidemark.producer(cluster.producerConfig())) {
            PARTITIONS.forEach(partition -> TieredCluster.send(producer, partition, "tail", TAIL_RECORDS));
        }
    }

    private static void assertMoveCopiesTheTail(TieredCluster cluster) {
        cluster.run(cluster.planMove(MOVED, "3,2"));
        await().atMost(PATIENCE).until(() -> cluster.state(MOVED).replicas().equals(List.of(3, 2)));
        assertThat(cluster.replicatedBytes(3, TOPIC)).isBetween(TAIL_RECORDS * 1_000L, TAIL_RECORDS * 1_200L);
    }

    private static void assertNewDiskCopiesTheTail(TieredCluster cluster, Path root) {
        cluster.processes.kill("2");
        await().atMost(PATIENCE)
                .until(() -> PARTITIONS.stream()
                        .noneMatch(each -> cluster.state(each).isr().contains(2)));
        Shell.run("cd " + Shell.quote(root.resolve("broker-2/data"))
                + " && find . -mindepth 1 -delete && touch new-log-directory");
        cluster.processes.restart("2");
        awaitInSync(cluster);
        assertThat(cluster.replicatedBytes(2, TOPIC)).isBetween(2 * TAIL_RECORDS * 1_000L, 2 * TAIL_RECORDS * 1_200L);
    }

    private static void awaitInSync(TieredCluster cluster) {
        await().atMost(PATIENCE)
                .until(() -> PARTITIONS.stream()
                        .allMatch(each -> cluster.state(each).isr().size() == 2));
    }

    private void assertWhole(TieredCluster cluster) {
        stored.forEach((partition, all) -> {
            SortedMap<Long, String> committed = new TreeMap<>(all);
            committed.values().removeIf(value -> value.startsWith("aborted"));
            assertThat(cluster.read(partition, 0, Isolation.READ_UNCOMMITTED)).isEqualTo(all);
            assertThat(cluster.read(partition, 0, Isolation.READ_COMMITTED)).isEqualTo(committed);
        });
    }
}
