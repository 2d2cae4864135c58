package io.tidemark.tiering.read;

import static io.tidemark.tiering.TierSettings.UNLIMITED;
import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.log.ReadRequest;
import io.tidemark.core.log.TimeSearch;
import io.tidemark.replication.internal.tier.TierReader;
import io.tidemark.tiering.format.Extent;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Many readers, fast readers and random ones, against a model. */
final class ReadLoadTest {
    private static final long SEED = Long.getLong("tidemark.seed", 4_601);
    private static final int BLOCK = 4096;
    private static final Duration PAUSE = Duration.ofMillis(1);

    /** Its blocks have four batches, and are nearly full. */
    private static StoredPartition full(ReadRig rig, int parts, int blocks) {
        return rig.partition().addParts(parts, blocks, 4, () -> 920);
    }

    private static long sizeOf(StoredPartition partition) {
        return partition.parts.stream().mapToLong(Extent::sizeBytes).sum();
    }

    /** A block each millisecond is 1 GB/s in a broker. */
    @Test
    void shouldKeepASequentialReaderAtItsSpeedAcrossPartsAndPages() {
        ReadRig rig = new ReadRig(SEED, ReadRig.settings(BLOCK, 128 * BLOCK, UNLIMITED));
        StoredPartition partition = full(rig, 8, 64).page();
        for (int i = 0; i < 4; i++) {
            partition.addParts(8, 64, 4, () -> 920).page();
        }
        partition.addParts(1, 64, 4, () -> 920).commit(0);

        Duration took = rig.runUntil(rig.new Consumer(partition, BLOCK, PAUSE)::isDone);

        assertThat(41.0 * 64 / (double) took.toMillis()).isGreaterThan(0.8);
        assertThat(rig.fetchedBytes).isLessThan(sizeOf(partition) * 102 / 100);
        assertThat(rig.calls.size()).as("gets").isLessThan(41 * 64 * 3 / 10);
    }

    /** Blocks 40 to 43 share a get. */
    @Test
    void shouldServeTheBlocksThatShareAGetWithADamagedOne() {
        ReadRig rig = new ReadRig(SEED, ReadRig.settings(BLOCK, 128 * BLOCK, UNLIMITED));
        StoredPartition partition = full(rig, 2, 64).commit(0);
        Extent part = partition.parts.get(1);
        String key = partition.keys.of(part.name());
        Objects.requireNonNull(rig.store.objects().get(key))[(int) (part.sizeBytes() * 83 / 128)] ^= 1;
        PartitionReader reader = rig.readers.ofLeader(partition.keys, partition, () -> {});

        List<Integer> refused = new ArrayList<>();
        for (int block = 0; block < 128; block++) {
            ReadRequest request = ReadRig.at(8L * block, BLOCK);
            rig.runUntil(() -> reader.prepare(request.offset()));
            if (reader.read(request) instanceof TierReader.Batches batches) {
                ReadRig.check(partition, request, batches);
            } else {
                refused.add(block);
            }
        }

        assertThat(refused).containsExactly(64 + 41);
        assertThat(rig.calls).filteredOn(key::equals).hasSizeLessThan(32);
    }

    @Test
    void shouldRecoverFromFailuresOfSharedGetsWithinTheCache() {
        System.out.println("seed " + SEED);
        ReadRig rig = new ReadRig(SEED, ReadRig.settings(BLOCK, 64 * BLOCK, UNLIMITED));
        rig.latency = () -> Duration.ofMillis(rig.random.nextInt(4) * 20L);
        rig.fails = () -> rig.random.nextInt(10) == 0;
        ReadRig.Consumer one = rig.new Consumer(full(rig, 4, 63).commit(0), BLOCK, PAUSE);
        ReadRig.Consumer other = rig.new Consumer(full(rig, 4, 65).commit(0), 3 * BLOCK, PAUSE);

        rig.runUntil(() -> one.isDone() && other.isDone());

        assertThat(rig.calls).hasSizeLessThan(8 * 64);
        assertThat(rig.mostCachedBytes).isLessThanOrEqualTo(64 * BLOCK);
    }

    @Test
    void shouldReadLittleAheadOfASlowReader() {
        ReadRig rig = new ReadRig(SEED, ReadRig.settings(BLOCK, 128 * BLOCK, UNLIMITED));
        ReadRig.Consumer consumer = rig.new Consumer(full(rig, 1, 64).commit(0), BLOCK, Duration.ofMillis(200));

        rig.runUntil(() -> consumer.offset >= 20 * 8);

        assertThat(rig.fetchedBytes).isLessThan(27 * BLOCK);
    }

    @ParameterizedTest
    @ValueSource(ints = {50, 1_000})
    void shouldLetColdReadersTakeTurnsInASmallCache(int count) {
        ReadRig rig = new ReadRig(SEED, ReadRig.settings(BLOCK, 16 * BLOCK, UNLIMITED));
        List<StoredPartition> partitions = IntStream.range(0, count)
                .mapToObj(i -> full(rig, 1, 4).commit(0))
                .toList();
        List<ReadRig.Consumer> consumers = partitions.stream()
                .map(partition -> rig.new Consumer(partition, BLOCK / 3, PAUSE))
                .toList();

        rig.runUntil(consumers.get(0)::isDone);
        assertThat(consumers).allMatch(consumer -> consumer.offset >= 16);
        consumers.forEach(consumer -> rig.runUntil(consumer::isDone));

        assertThat(rig.calls.size()).as("gets").isLessThan(count * 5 * 11 / 10);
        assertThat(rig.mostCachedBytes).isLessThanOrEqualTo(16 * BLOCK);
    }

    @Test
    void shouldShareTheRateLimitAmongPartitions() {
        ReadRig rig = new ReadRig(SEED, ReadRig.settings(BLOCK, 128 * BLOCK, 10 * BLOCK));
        StoredPartition crowded = full(rig, 1, 40).commit(0);
        PartitionReader reader = rig.readers.ofLeader(crowded.keys, crowded, () -> {});
        IntStream.range(0, 40).forEach(block -> reader.prepare(8L * block));
        rig.scheduler.advance(Duration.ofMillis(100));

        Duration took = rig.runUntil(rig.new Consumer(full(rig, 1, 10).commit(0), BLOCK, PAUSE)::isDone);

        assertThat(took).isBetween(Duration.ofMillis(1_800), Duration.ofMillis(2_400));
    }

    @Test
    void shouldDropTheQueuedLoadsOfReadersThatHaveLeft() {
        ReadRig rig = new ReadRig(SEED, ReadRig.settings(BLOCK, 4 * BLOCK, UNLIMITED));
        StoredPartition left = full(rig, 1, 100).commit(0);
        PartitionReader reader = rig.readers.ofLeader(left.keys, left, () -> {});
        IntStream.range(0, 100).forEach(block -> reader.prepare(8L * block));

        rig.scheduler.advance(Duration.ofSeconds(11));

        assertThat(rig.calls).hasSizeLessThan(8);
        assertThat(rig.scheduler.size()).isZero();
    }

    @Test
    void shouldNotHoldAReaderUpForSearchesThatWereGivenUp() {
        ReadRig rig = new ReadRig(SEED, ReadRig.settings(BLOCK, 16 * BLOCK, UNLIMITED));
        StoredPartition left = full(rig, 1, 40).commit(0);
        PartitionReader reader = rig.readers.ofLeader(left.keys, left, () -> {});
        for (int block = 0; block < 40; block++) {
            assertThat(reader.search(new TimeSearch(0, Long.MAX_VALUE, () -> true), 8L * block))
                    .isInstanceOf(TimeSearch.GivenUp.class);
        }
        rig.scheduler.advance(ReadRig.LATENCY.multipliedBy(3));

        Duration took = rig.runUntil(rig.new Consumer(full(rig, 1, 4).commit(0), BLOCK, PAUSE)::isDone);

        assertThat(took).isLessThan(LoadCache.PIN.dividedBy(2));
    }

    @Test
    void shouldNotHoldAReaderUpForReadAheadOnceAFollowersManifestTakesTheRestOfTheCache() {
        ReadRig rig = new ReadRig(SEED, ReadRig.settings(BLOCK, 16 * BLOCK, UNLIMITED));
        StoredPartition left = full(rig, 1, 64).commit(0);
        PartitionReader reader = rig.readers.ofLeader(left.keys, left, () -> {});
        for (long offset = 0; offset < 8 * 20; offset += 8) {
            long block = offset;
            rig.runUntil(() -> reader.read(ReadRig.at(block, BLOCK)) instanceof TierReader.Batches);
        }
        rig.scheduler.advance(ReadRig.LATENCY.multipliedBy(3));
        StoredPartition followed = full(rig, 200, 1).commit(0);
        PartitionReader follower = rig.readers.ofFollower(followed.keys, () -> {});

        Duration took = rig.runUntil(() -> follower.read(ReadRig.at(0, BLOCK)) instanceof TierReader.Batches);

        assertThat(took).isLessThan(LoadCache.PIN_OF_REST);
    }

    @Test
    void shouldReadBatchesThatAreLargerThanTheCache() {
        ReadRig rig = new ReadRig(SEED, ReadRig.settings(BLOCK, 8 * BLOCK, UNLIMITED));
        StoredPartition partition = full(rig, 1, 4)
                .addParts(2, 2, 1, () -> 20 * BLOCK)
                .page()
                .addParts(1, 4, 4, () -> 920)
                .commit(0);

        assertThat(rig.runUntil(rig.new Consumer(partition, BLOCK, PAUSE)::isDone))
                .isLessThan(Duration.ofSeconds(2));
    }

    @Test
    void shouldReadAndSearchAsTheModelDoes() {
        for (long seed = SEED; seed < SEED + 60; seed++) {
            try {
                runRandomly(seed);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError("-Dtidemark.seed=" + seed, e);
            }
        }
    }

    private static void runRandomly(long seed) {
        Random random = new Random(seed);
        long rate = random.nextBoolean() ? UNLIMITED : 20_000;
        ReadRig rig = new ReadRig(seed, ReadRig.settings(512, 256L << random.nextInt(9), rate));
        rig.latency = () -> Duration.ofMillis(random.nextInt(4) * 20L);
        rig.fails = () -> random.nextInt(10) == 0;
        List<StoredPartition> partitions = new ArrayList<>();
        List<ReadRig.Consumer> consumers = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            StoredPartition partition = rig.partition();
            for (int page = 0; page < 3; page++) {
                partition.addParts(1 + random.nextInt(3), 1 + random.nextInt(4), 2, () -> random.nextInt(300));
                if (page < 2) {
                    partition.page();
                }
            }
            partitions.add(partition.commit(0));
            consumers.add(rig.new Consumer(partition, random.nextInt(2_000), PAUSE));
        }
        for (int i = 0; i < 20; i++) {
            StoredPartition partition = partitions.get(random.nextInt(partitions.size()));
            try (PartitionReader reader = random.nextBoolean()
                    ? rig.readers.ofLeader(partition.keys, partition, () -> {})
                    : rig.readers.ofFollower(partition.keys, () -> {})) {
                askRandomly(rig, partition, reader);
            }
        }
        consumers.forEach(consumer -> rig.runUntil(consumer::isDone));
    }

    private static void askRandomly(ReadRig rig, StoredPartition partition, PartitionReader reader) {
        Random random = rig.random;
        int end = (int) partition.endOffset();
        long offset = random.nextInt(end);
        ReadRequest request = new ReadRequest(
                offset,
                random.nextInt(1_500),
                offset + 1 + random.nextInt(20),
                random.nextBoolean() ? ReadRequest.Minimum.NONE : ReadRequest.Minimum.ONE_BATCH);
        TierReader.Read read = reader.read(request);
        for (int i = 0; i < 1_000 && read instanceof TierReader.Pending; i++) {
            long before = reader.wakeUps();
            rig.runUntil(() -> reader.wakeUps() > before);
            read = reader.read(request);
        }
        ReadRig.check(partition, request, (TierReader.Batches) read);

        TimeSearch search = new TimeSearch(random.nextInt(10 * end + 300), random.nextInt(2 * end), () -> true);
        long from = random.nextInt(end);
        TimeSearch.Result result = reader.search(search, from);
        for (int i = 0; i < 10_000 && result instanceof TimeSearch.GivenUp; i++) {
            rig.scheduler.advance(Duration.ofMillis(50));
            result = reader.search(search, from);
        }
        assertThat(result).isEqualTo(partition.expected(search, from));
    }

    /** Each thread in turn also runs the cache's tasks, so loads end and blocks are evicted while others copy. */
    @Test
    void shouldNotReuseABlockWhileAThreadCopiesIt() {
        ReadRig rig = new ReadRig(SEED, ReadRig.settings(BLOCK, BLOCK, UNLIMITED));
        StoredPartition partition = full(rig, 2, 8).commit(0);
        List<Throwable> failures = new CopyOnWriteArrayList<>();
        CachedReaders readers = new CachedReaders(
                rig.store,
                ReadRig.settings(BLOCK, 6 * BLOCK, UNLIMITED),
                rig.clock,
                rig.scheduler,
                (runner, failure) -> failures.add(failure),
                new SimpleMeterRegistry());
        PartitionReader reader = readers.ofLeader(partition.keys, partition, () -> {});

        List<CompletableFuture<Void>> threads = IntStream.range(0, 4)
                .mapToObj(thread -> CompletableFuture.runAsync(
                        () -> readInCircles(rig, partition, reader, 32L * thread), task -> new Thread(task).start()))
                .toList();

        threads.forEach(CompletableFuture::join);
        assertThat(failures).isEmpty();
    }

    private static void readInCircles(ReadRig rig, StoredPartition partition, PartitionReader reader, long start) {
        long offset = start;
        int reads = 0;
        for (int i = 0; i < 1_000_000 && reads < 2_000; i++) {
            ReadRequest request = ReadRig.at(offset, 2 * BLOCK);
            if (reader.read(request) instanceof TierReader.Batches batches) {
                offset = ReadRig.check(partition, request, batches) % partition.endOffset();
                reads++;
            } else {
                synchronized (rig) {
                    rig.scheduler.advance(Duration.ofMillis(10));
                }
            }
        }
        assertThat(reads).isEqualTo(2_000);
    }
}
