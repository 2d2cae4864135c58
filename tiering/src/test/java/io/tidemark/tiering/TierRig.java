package io.tidemark.tiering;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.buffer.ReadBufferPool;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.config.LogConfig;
import io.tidemark.core.config.RetentionConfig;
import io.tidemark.core.config.TieringConfig;
import io.tidemark.core.io.SimDisk;
import io.tidemark.core.log.LoadProgress;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogDirectories;
import io.tidemark.core.log.ReadRequest;
import io.tidemark.core.runtime.StorageLatch;
import io.tidemark.core.runtime.TaskFailureHandler;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.Member;
import io.tidemark.model.MirrorState;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TierState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.model.TxnProtocol;
import io.tidemark.model.tier.TierReport;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.record.RecordBatches;
import io.tidemark.replication.LocalReplicas;
import io.tidemark.replication.Signals;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.FetchEntry;
import io.tidemark.replication.fetch.ReaderKind;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.replication.partition.Advance;
import io.tidemark.replication.partition.ConsumerRead;
import io.tidemark.replication.partition.ConsumerReads;
import io.tidemark.replication.partition.EmptyBatchSkipper;
import io.tidemark.replication.partition.Follower;
import io.tidemark.replication.partition.FollowerCount;
import io.tidemark.replication.partition.FollowerPosition;
import io.tidemark.replication.partition.FollowerRead;
import io.tidemark.replication.partition.LeaderAppend;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.ReplicaSettings;
import io.tidemark.replication.space.DiskLevels;
import io.tidemark.tiering.format.DataName;
import io.tidemark.tiering.format.Extent;
import io.tidemark.tiering.format.Manifest;
import io.tidemark.tiering.format.MetaName;
import io.tidemark.tiering.format.TierKeys;
import io.tidemark.tiering.format.TierObjects;
import io.tidemark.tiering.read.CachedReaders;
import io.tidemark.tiering.store.Bucket;
import io.tidemark.tiering.store.Content;
import io.tidemark.tiering.store.ObjectStore;
import io.tidemark.tiering.store.StoreException;
import io.tidemark.tiering.testkit.MemoryStore;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Replicas of one partition with real logs and one bucket, on one thread. The test is their controller and their network. */
final class TierRig implements AutoCloseable {
    static final TopicPartition NAME = new TopicPartition("orders", 0);
    static final TierKeys KEYS = new TierKeys(new TopicId(1, 2), 0);
    static final Duration TICK = Duration.ofMillis(10);
    static final Duration UPLOAD_INTERVAL = Duration.ofSeconds(1);
    static final Duration CLAIM_LIFETIME = Duration.ofSeconds(20);
    static final Duration SWEEP_INTERVAL = Duration.ofSeconds(10);

    /** Keeps all records, and none on the disk that it may evict. */
    static final LogConfig CONFIG = LogConfig.DEFAULTS
            .withSegmentBytes(1_024)
            .with(RetentionConfig.DEFAULTS.withLimits(-1, -1))
            .with(new TieringConfig(true, -1, 0, false, UPLOAD_INTERVAL));

    private static final TierSettings SETTINGS = new TierSettings(
            new TierSettings.Sizes(300, 160, 2, 2_000, 1_024),
            new TierSettings.Limits(2, 2, 1 << 20, TierSettings.UNLIMITED, TierSettings.UNLIMITED),
            TICK,
            TICK,
            SWEEP_INTERVAL,
            CLAIM_LIFETIME);

    final MemoryStore bucket = new MemoryStore();
    final ManualClock clock = new ManualClock();

    /** What the leaders have reported, which all later states have. */
    TierState recorded = TierState.NONE;

    Controller controller = Controller.RECORDS;
    boolean isWrongBucket;

    private final List<Throwable> failures = new ArrayList<>();
    private final ManualScheduler scheduler = new ManualScheduler(clock, (runner, failure) -> failures.add(failure));
    private final ManualEventLoops loops = new ManualEventLoops(scheduler, (runner, failure) -> failures.add(failure));

    /** What becomes of reports. */
    enum Controller {
        RECORDS,
        UNREACHABLE,
        OLD
    }

    void pass(Duration time) {
        loops.advance(time);
        assertThat(failures).isEmpty();
    }

    /** Long enough for everything stable to be uploaded and swept. */
    void settle() {
        pass(UPLOAD_INTERVAL.multipliedBy(3));
    }

    Manifest head() {
        return new TierObjects(bucket, KEYS).head().join().orElseThrow();
    }

    List<DataName> storedData() {
        return KEYS.dataNames(
                bucket.list(KEYS.dataPrefix(), "", Integer.MAX_VALUE).join());
    }

    List<MetaName> storedMeta() {
        return new TierObjects(bucket, KEYS).metaNames().join();
    }

    /** The parts and pages that the head names. */
    List<DataName> namedData() {
        List<DataName> names = new ArrayList<>();
        for (Extent extent : head().extents()) {
            names.add(extent.name());
            if (extent.isPage()) {
                new TierObjects(bucket, KEYS).page(extent).join().parts().forEach(part -> names.add(part.name()));
            }
        }
        return names;
    }

    /** With all three brokers assigned, generation 1 and a min ISR of 1. */
    static PartitionState state(int leader, int epoch, int lossEpoch, Integer... isr) {
        return new PartitionState(
                KEYS.topicId(),
                NAME,
                leader,
                epoch,
                epoch,
                List.of(1, 2, 3),
                Stream.of(isr).map(id -> new Member(id, 1)).toList(),
                List.of(),
                1,
                1,
                Movement.NONE,
                new TierState(1, lossEpoch),
                MirrorState.NONE);
    }

    static List<String> values(int from, int to) {
        return IntStream.range(from, to)
                .mapToObj(offset -> offset + "=v" + offset)
                .toList();
    }

    @Override
    public void close() {
        assertThat(failures).isEmpty();
    }

    /** One broker. */
    final class Broker implements Signals {
        final int id;
        final SimDisk disk = new SimDisk();
        final DiskLevels disks = new DiskLevels();
        final List<String> calls = new ArrayList<>();
        final List<Listing> listings = new ArrayList<>();
        ObjectStore store;

        /** The calls that fail, such as "put KEY". */
        Predicate<String> failing = call -> false;

        /** By the name of a method of the log: what another thread does just before its next call. */
        final Map<String, Runnable> beforeLogCall = new HashMap<>();

        /** Added to the timestamps of new records. */
        long timestampShiftMs;

        Partition partition;
        TieredReplicas tiers;

        Broker(int id) {
            this.id = id;
            start();
        }

        void start() {
            if (tiers != null) {
                tiers.close();
            }
            Log log = LogDirectories.load(
                            disk,
                            new ManualScheduler(clock),
                            LogDirectories.Settings.of(List.of(Path.of("/logs")), CONFIG),
                            Runnable::run,
                            LoadProgress.SILENT)
                    .open(NAME, KEYS.topicId(), CONFIG);
            partition = new Partition(interleaved(log), id, () -> 1, ReplicaSettings.DEFAULTS, 0);
            store = new FailingStore(
                    bucket,
                    call -> calls.add(call) && failing.test(call),
                    (prefix, after) -> listings.add(new Listing(prefix, after, calls.size())));
            TaskFailureHandler handler = (runner, failure) -> failures.add(failure);
            TierEnvironment environment = new TierEnvironment(
                    Bucket.of(store),
                    () -> true,
                    () -> isWrongBucket,
                    this::onReports,
                    SETTINGS,
                    topic -> Optional.of(new Manifest.Source("c", NAME.topic(), 1, new TreeMap<>())),
                    new LocalReplicas(name -> Optional.of(partition), this, new StorageLatch(failures::add)),
                    disks,
                    ReadBufferPool.poisoning(1 << 20, 1 << 12),
                    clock,
                    loops,
                    new SeededRandomness(id),
                    handler,
                    SafetyRules.ALL);
            tiers = new TieredReplicas(
                    environment,
                    new CachedReaders(store, SETTINGS, clock, scheduler, handler, new SimpleMeterRegistry()));
        }

        private Log interleaved(Log log) {
            InvocationHandler handler = (proxy, method, arguments) -> {
                Optional.ofNullable(beforeLogCall.remove(method.getName())).ifPresent(Runnable::run);
                try {
                    return method.invoke(log, arguments);
                } catch (InvocationTargetException e) {
                    throw e.getCause();
                }
            };
            return (Log) Proxy.newProxyInstance(Log.class.getClassLoader(), new Class<?>[] {Log.class}, handler);
        }

        Broker become(PartitionState state) {
            partition.become(withRecorded(state), clock.monotonicNs());
            tiers.onRole(partition);
            pass(TICK);
            return this;
        }

        private void onReports(List<TierReport> reports, Runnable ifUnsupported) {
            if (controller == Controller.OLD) {
                ifUnsupported.run();
            } else if (controller == Controller.RECORDS) {
                reports.forEach(report -> recorded = recorded.withReported(report.startOffset(), report.hasHadParts()));
                PartitionState state = partition.state().orElseThrow();
                partition.become(
                        withRecorded(state).toBuilder()
                                .partitionEpoch(state.partitionEpoch() + 1)
                                .build(),
                        clock.monotonicNs());
            }
        }

        private PartitionState withRecorded(PartitionState state) {
            return state.withTier(state.tier().withReported(recorded.startOffset(), recorded.hasHadParts()));
        }

        Log log() {
            return partition.log();
        }

        TierStatus status() {
            return tiers.status(NAME).orElseThrow();
        }

        void produce(int count) {
            for (int i = 0; i < count; i++) {
                assertThat(send(ProducerStamp.NONE)).isInstanceOf(LeaderAppend.Appended.class);
            }
        }

        LeaderAppend send(ProducerStamp stamp) {
            return partition.appendAsLeader(batch(stamp), -1, Acks.ALL);
        }

        void sendInTransaction(long producerId, int sequence, long number) {
            ProducerStamp stamp = new ProducerStamp(producerId, (short) 0, sequence);
            ByteBuffer batch = batch(stamp);
            RecordBatch.at(batch, 0).stampTransactional(stamp);
            assertThat(partition.appendTransactional(batch, -1, TxnProtocol.V1, number, 0))
                    .isInstanceOf(LeaderAppend.Appended.class);
        }

        void endTransaction(long producerId, long number, boolean commit) {
            assertThat(partition.appendMarker(
                            new TxnMarker(new ProducerIdAndEpoch(producerId, (short) 0), commit, 0, number),
                            clock.wallMs()))
                    .isInstanceOf(LeaderAppend.Appended.class);
        }

        private ByteBuffer batch(ProducerStamp stamp) {
            RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1 << 10, 1 << 10);
            builder.tryAppend(
                    clock.wallMs() + timestampShiftMs,
                    null,
                    StandardCharsets.UTF_8.encode("v" + log().end().offset()),
                    List.of());
            return builder.build(stamp);
        }

        void evict() {
            log().applyRetention(clock.wallMs());
        }

        FollowerCount fetchFrom(Broker leader) {
            return leader.partition.countFollowerFetch(entry(), new Follower(id, 1), clock.monotonicNs());
        }

        /** Copies batch by batch up to an offset, and acknowledges them. */
        void copy(Broker leader, long endOffset) {
            while (true) {
                assertThat(fetchFrom(leader)).isInstanceOf(FollowerCount.Counted.class);
                boolean isDone = log().end().offset() >= endOffset;
                FollowerRead.Data data = (FollowerRead.Data) leader.partition.readForFollower(
                        entry(), 0, isDone ? ReadRequest.Minimum.NONE : ReadRequest.Minimum.ONE_BATCH);
                partition.appendAsFollower(
                        entry().currentLeaderEpoch(),
                        new ReplicaFetch.Result(
                                NAME,
                                ErrorCode.NONE,
                                data.highWatermark(),
                                data.logStartOffset(),
                                data.batches(),
                                null,
                                0,
                                leader.partition.tier().endOffset()));
                if (isDone) {
                    return;
                }
            }
        }

        FetchEntry entry() {
            FollowerPosition at = partition.followerPosition().orElseThrow();
            return new FetchEntry(
                    KEYS.topicId(),
                    NAME,
                    at.leaderEpoch(),
                    at.fetchOffset(),
                    at.lastFetchedEpoch(),
                    at.logStartOffset(),
                    1 << 20);
        }

        ConsumerRead read(long offset, Isolation isolation) {
            return read(offset, -1, isolation);
        }

        ConsumerRead read(long offset, int lastFetchedEpoch, Isolation isolation) {
            return partition
                    .consumerReads()
                    .read(
                            new ConsumerReads.Request(
                                    ReaderKind.NATIVE, isolation, new EmptyBatchSkipper(), ReadLease.NONE),
                            new ConsumerFetch.Entry(NAME, -1, offset, lastFetchedEpoch, 1 << 20),
                            1 << 20,
                            ReadRequest.Minimum.ONE_BATCH);
        }

        /** All committed records from an offset on, as "offset=value". */
        List<String> consume(long from) {
            List<String> records = new ArrayList<>();
            long offset = from;
            for (int reads = 0; offset < partition.view().lastStableOffset(); reads++) {
                assertThat(reads).as("reads, at offset %d", offset).isLessThan(1_000);
                ConsumerRead read = read(offset, Isolation.READ_COMMITTED);
                assertThat(read).isInstanceOf(ConsumerRead.Data.class);
                for (RecordBatch batch : RecordBatches.of(((ConsumerRead.Data) read).batches())) {
                    batch.records()
                            .forEach(record ->
                                    records.add(record.offset() + "=" + StandardCharsets.UTF_8.decode(record.value())));
                    offset = batch.nextOffset();
                }
                pass(Duration.ZERO);
            }
            return records;
        }

        /** The offset, or the error. */
        Object lookup(OffsetLookup.Which which) {
            OffsetLookup found = partition.consumerReads().lookup(which, -1);
            return found instanceof OffsetLookup.Found at
                    ? (Object) at.offset()
                    : ((OffsetLookup.Refused) found).error();
        }

        @Override
        public void appended(TopicPartition name) {}

        @Override
        public void advanced(TopicPartition name, Advance advance) {}

        @Override
        public void followersMoved(TopicPartition name) {}

        @Override
        public void startMoved(TopicPartition name) {}

        @Override
        public void ended(TopicPartition name, ErrorCode error) {}
    }

    record Listing(String prefix, String after, int callsBefore) {}

    private record FailingStore(ObjectStore store, Predicate<String> fails, BiConsumer<String, String> onListing)
            implements ObjectStore {
        @Override
        public CompletableFuture<Void> put(String key, Content content) {
            return call("put " + key, () -> store.put(key, content));
        }

        @Override
        public CompletableFuture<ByteBuffer> get(String key, int maxBytes) {
            return call("get " + key, () -> store.get(key, maxBytes));
        }

        @Override
        public CompletableFuture<Void> get(String key, long position, ByteBuffer into) {
            return call("get " + key, () -> store.get(key, position, into));
        }

        @Override
        public CompletableFuture<List<String>> list(String prefix, String after, int limit) {
            onListing.accept(prefix, after);
            return call("list " + prefix, () -> store.list(prefix, after, limit));
        }

        @Override
        public CompletableFuture<Void> delete(String key) {
            return call("delete " + key, () -> store.delete(key));
        }

        private <T> CompletableFuture<T> call(String name, Supplier<CompletableFuture<T>> call) {
            return fails.test(name)
                    ? CompletableFuture.failedFuture(new StoreException(StoreException.Kind.DOWN, "refused " + name))
                    : call.get();
        }
    }
}
