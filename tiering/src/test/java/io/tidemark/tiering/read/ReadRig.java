package io.tidemark.tiering.read;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.log.ReadRequest;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatches;
import io.tidemark.replication.internal.tier.TierReader;
import io.tidemark.tiering.TierSettings;
import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import io.tidemark.tiering.testkit.MemoryStore;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/** One broker's readers on one thread, with a store that takes time and may fail. */
final class ReadRig implements ObjectStore {
    static final Duration LATENCY = Duration.ofMillis(50);
    static final Duration TICK = TierSettings.DEFAULTS.tick();

    final ManualClock clock = new ManualClock();
    final ManualScheduler scheduler = new ManualScheduler(clock);
    final MeterRegistry registry = new SimpleMeterRegistry();
    final MemoryStore store = new MemoryStore();
    final CachedReaders readers;
    final Random random;

    /** The key of each call. */
    final List<String> calls = new ArrayList<>();

    Supplier<Duration> latency = () -> LATENCY;
    BooleanSupplier fails = () -> false;
    long fetchedBytes;
    long mostCachedBytes;

    private int partitions;

    ReadRig(long seed, TierSettings settings) {
        random = new Random(seed);
        readers = new CachedReaders(
                this,
                settings,
                clock,
                scheduler,
                (runner, failure) -> scheduler.schedule(Duration.ZERO, () -> {
                    throw new AssertionError(runner, failure);
                }),
                registry);
    }

    /** Read-ahead is 64 blocks, as in a broker. */
    static TierSettings settings(int blockBytes, long cacheBytes, long bytesPerSecond) {
        TierSettings usual = TierSettings.DEFAULTS;
        return new TierSettings(
                new TierSettings.Sizes(64 * blockBytes, blockBytes, 4, 1 << 30, 64 * blockBytes),
                new TierSettings.Limits(1, 1, cacheBytes, TierSettings.UNLIMITED, bytesPerSecond),
                usual.tick(),
                usual.retentionInterval(),
                usual.sweepInterval(),
                usual.claimLifetime());
    }

    static ReadRequest at(long offset, int maxBytes) {
        return new ReadRequest(offset, maxBytes, ReadRequest.TO_END, ReadRequest.Minimum.ONE_BATCH);
    }

    /** Checks that the batches begin what the model gives, and returns the offset after them. */
    static long check(StoredPartition partition, ReadRequest request, TierReader.Batches read) {
        byte[] bytes = StoredPartition.bytesOf(read.batches());
        byte[] expected = partition.expected(request);
        assertThat(bytes.length).isBetween(Math.min(1, expected.length), expected.length);
        assertThat(Arrays.mismatch(bytes, Arrays.copyOf(expected, bytes.length)))
                .isEqualTo(-1);
        assertThat(RecordBatches.of(read.batches()).wholeBytes()).isEqualTo(bytes.length);
        long next = request.offset();
        for (RecordBatch batch : RecordBatches.of(read.batches())) {
            next = batch.nextOffset();
        }
        assertThat(read.aborted())
                .isEqualTo(bytes.length == 0 ? List.of() : partition.abortedIn(request.offset(), next));
        return next;
    }

    StoredPartition partition() {
        return new StoredPartition(store, partitions++, random);
    }

    double counter(String name, String... tags) {
        return registry.get("tidemark.tier." + name).tags(tags).counter().count();
    }

    /** Returns how long it took. */
    Duration runUntil(BooleanSupplier isDone) {
        long startNs = clock.monotonicNs();
        while (!isDone.getAsBoolean()) {
            assertThat(scheduler.runNext(startNs + Duration.ofHours(1).toNanos()))
                    .as("something is left to happen")
                    .isTrue();
        }
        scheduler.runDue();
        return Duration.ofNanos(clock.monotonicNs() - startNs);
    }

    /** A consumer that asks again only when it is woken, like one in a fetch session. */
    final class Consumer {
        final PartitionReader reader;
        long offset;

        private final StoredPartition partition;
        private final int maxBytes;
        private final Duration pause;
        private boolean isParked;

        /** @param pause after each read */
        Consumer(StoredPartition partition, int maxBytes, Duration pause) {
            this.partition = partition;
            this.maxBytes = maxBytes;
            this.pause = pause;
            this.reader = readers.ofLeader(partition.keys, partition, this::wake);
            scheduler.schedule(Duration.ZERO, this::read);
        }

        boolean isDone() {
            return offset == partition.endOffset();
        }

        private void wake() {
            if (isParked) {
                isParked = false;
                scheduler.schedule(pause, this::read);
            }
        }

        private void read() {
            ReadRequest request = at(offset, maxBytes);
            TierReader.Read read = reader.read(request);
            isParked = read instanceof TierReader.Pending;
            if (!isParked) {
                offset = check(partition, request, (TierReader.Batches) read);
            }
            if (!isParked && !isDone()) {
                scheduler.schedule(pause, this::read);
            }
        }
    }

    private <T> CompletableFuture<T> call(String key, Supplier<CompletableFuture<T>> call) {
        calls.add(key);
        mostCachedBytes = Math.max(mostCachedBytes, (long)
                registry.get("tidemark.tier.cache.bytes").gauge().value());
        CompletableFuture<Boolean> due = new CompletableFuture<>();
        Duration delay = latency.get();
        if (delay.isZero()) {
            due.complete(true);
        } else {
            scheduler.schedule(delay, () -> due.complete(true));
        }
        return due.thenCompose(unused -> fails.getAsBoolean()
                ? CompletableFuture.failedFuture(new StoreException(StoreException.Kind.DOWN, "down"))
                : call.get());
    }

    @Override
    public CompletableFuture<ByteBuffer> get(String key, int maxBytes) {
        return call(key, () -> store.get(key, maxBytes));
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, ByteBuffer into) {
        return get(key, position, List.of(into));
    }

    @Override
    public CompletableFuture<Void> get(String key, long position, List<ByteBuffer> into) {
        fetchedBytes += into.stream().mapToLong(ByteBuffer::remaining).sum();
        return call(key, () -> store.get(key, position, into));
    }

    @Override
    public CompletableFuture<List<String>> list(String prefix, String after, int limit) {
        return call(prefix, () -> store.list(prefix, after, limit));
    }

    @Override
    public CompletableFuture<Void> put(String key, Content content) {
        throw new AssertionError("a reader has put " + key);
    }

    @Override
    public CompletableFuture<Void> delete(String key) {
        throw new AssertionError("a reader has deleted " + key);
    }
}
