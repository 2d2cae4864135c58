package io.tidemark.systemtests;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.google.gson.JsonObject;
import io.tidemark.chaos.machine.Shell;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.ToLongFunction;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** How long the only replica of a partition takes to move, with and without a tier. Needs four times the large size of disk. */
@Tag("slow")
@Tag("alone")
final class TierMoveIT {
    private static final long MB = 1_000_000;
    private static final long TARGET_BYTES = 5_000 * MB;
    private static final long LARGE_BYTES = Long.getLong("tidemark.move.largeMb", TARGET_BYTES / MB) * MB;
    private static final long SMALL_BYTES = Long.getLong("tidemark.move.smallMb", 500) * MB;
    private static final int RECORD_BYTES = 100_000;
    private static final long PART_BYTES = 64 << 20;

    /** Nearly a part, so nearly the most that a tiered partition has to copy. */
    private static final long TAIL_BYTES = 60 * MB;

    @TempDir
    private Path directory;

    private TieredCluster cluster;

    /** @param seconds from the start of {@code reassign apply} until the new replica leads, and the old one is gone */
    private record Move(long sizeBytes, long copiedBytes, double seconds) {}

    @Test
    @Timeout(value = 20, unit = TimeUnit.MINUTES)
    void shouldCopyOnlyTheTailHoweverLargeThePartitionIs() throws IOException {
        try (TieredCluster started = new TieredCluster(
                directory.resolve("cluster"), 2, TieredCluster.directoryStore(directory.resolve("bucket")))) {
            cluster = started;
            move("warm-up", SMALL_BYTES, true);
            Move smallUntiered = move("small", SMALL_BYTES, false);
            Move smallTiered = move("small-tiered", SMALL_BYTES, true);
            Move largeTiered = move("large-tiered", LARGE_BYTES, true);
            Move largeUntiered = move("large", LARGE_BYTES, false);

            for (Move untiered : List.of(smallUntiered, largeUntiered)) {
                assertThat(untiered.copiedBytes()).isGreaterThanOrEqualTo(untiered.sizeBytes());
            }
            for (Move tiered : List.of(smallTiered, largeTiered)) {
                assertThat(tiered.copiedBytes()).isBetween(TAIL_BYTES - RECORD_BYTES, 128L << 20);
            }
            assertThat(largeUntiered.seconds() / largeTiered.seconds())
                    .as("ten times sooner at 5 GB, and in proportion at another size")
                    .isGreaterThanOrEqualTo(10.0 * LARGE_BYTES / TARGET_BYTES);
            assertThat(largeTiered.seconds())
                    .as("as long as the small one")
                    .isLessThan(2 * smallTiered.seconds() + 0.5);
        }
    }

    private Move move(String topic, long bytes, boolean tiered) {
        TopicPartition partition = new TopicPartition(topic, 0);
        cluster.run("topic create " + topic + " --replica-assignment 1 -c remote.storage.enable=" + tiered);
        long size = tiered ? fillTiered(topic, bytes) : produce(topic, bytes);
        String apply = cluster.planMove(partition, "2") + " --wait";
        // Or the move's fsyncs would wait for what was produced.
        Shell.run("sync -f " + Shell.quote(directory));

        long startNs = System.nanoTime();
        CompletableFuture<Double> command = CompletableFuture.supplyAsync(() -> {
            cluster.run(apply);
            return secondsSince(startNs);
        });
        await().atMost(Duration.ofMinutes(5))
                .pollInterval(Duration.ofMillis(20))
                .until(() ->
                        cluster.state(partition).replicas().equals(List.of(2)) || command.isCompletedExceptionally());
        double seconds = secondsSince(startNs);

        Move move = new Move(size, cluster.replicatedBytes(2, topic), seconds);
        System.out.printf(
                Locale.ROOT,
                "MOVED %s: %,d bytes, copied %,d in %.2f s; the command returned after %.2f s%n",
                topic,
                size,
                move.copiedBytes(),
                seconds,
                command.join());
        return move;
    }

    /** Whole parts go to the tier, and then the tail is filled up. Returns the bytes produced. */
    private long fillTiered(String topic, long bytes) {
        long size = produce(topic, bytes);
        return size + produce(topic, Math.max(RECORD_BYTES, TAIL_BYTES - awaitUploads(topic, size)));
    }

    /** Returns the bytes that are left for the next part. By offsets, since the reported lag may be older than the last record. */
    private long awaitUploads(String topic, long size) {
        ToLongFunction<JsonObject> tail =
                tier -> size - tier.get("tierEndOffset").getAsLong() * RECORD_BYTES;
        return tail.applyAsLong(cluster.awaitTiers(topic, tier -> tail.applyAsLong(tier) < PART_BYTES)
                .get(0));
    }

    private long produce(String topic, long bytes) {
        long records = bytes / RECORD_BYTES;
        cluster.run("perf produce " + topic + " --records " + records + " --record-size " + RECORD_BYTES
                + " --batch-size 600000");
        return records * RECORD_BYTES;
    }

    private static double secondsSince(long startNs) {
        return (System.nanoTime() - startNs) / 1e9;
    }
}
