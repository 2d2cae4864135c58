package io.tidemark.server.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.groups.share.SharePolicy;
import io.tidemark.groups.share.ShareSettings;
import io.tidemark.groups.share.ShareState;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.BatchCompactor;
import io.tidemark.record.Codec;
import io.tidemark.record.LogRecord;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.record.RecordBatches;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ClientBudgets;
import io.tidemark.server.api.ShareApi;
import io.tidemark.server.api.SharePeers;
import io.tidemark.server.api.SharePort;
import io.tidemark.server.api.mapping.ShareSaveMapper;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A leader of queues with logs and a coordinator in memory, and a clock that the test moves. The fakes are thread-safe. */
final class LeaderRig implements LedLogs, ShareHost.Coordinators {
    static final PartitionId FIRST = new PartitionId(new TopicId(1, 2), 0);
    static final PartitionId SECOND = new PartitionId(new TopicId(1, 2), 1);
    static final int MAX_SESSIONS = 250;

    final ManualClock clock = new ManualClock();
    final ManualScheduler scheduler = new ManualScheduler(clock);
    final SimpleMeterRegistry registry = new SimpleMeterRegistry();
    final FakeLog first = new FakeLog(FIRST);
    final FakeLog second = new FakeLog(SECOND);
    final List<List<ShareRequest>> calls = new ArrayList<>();
    final List<DeadLetterPort.Source> woken = new ArrayList<>();
    final ShareLimits limits;
    final ShareLeader leader;
    final ShareApi api;

    ShareSettings settings = ShareSettings.DEFAULTS;
    SharePolicy policy = new SharePolicy("earliest", null);
    Coordinator coordinator = Coordinator.RESPONDS;
    int coordinatorId = 1;
    int format = StorageFormat.QUEUES;
    boolean isStopping;
    boolean holdsReads;

    private final List<Runnable> held = new ArrayList<>();

    enum Coordinator {
        RESPONDS,
        HOLDS,
        FAILS,
        REFUSES
    }

    LeaderRig(SafetyRule... waived) {
        ClientBudgets budgets = new ClientBudgets(ClientBudgets.Sizes.of(1L << 30, 1L << 30, 1000), scheduler, clock);
        limits = ShareLimits.of(1L << 30, MAX_SESSIONS, budgets, clock);
        ShareMeters meters = new ShareMeters(registry, limits.stateBytes());
        ShareHost host = new ShareHost(
                clock,
                scheduler,
                Runnable::run,
                SafetyRules.without(waived),
                this,
                this,
                group -> settings,
                woken::add,
                limits,
                meters);
        leader = new ShareLeader(host, () -> format, () -> isStopping);
        api = new ShareApi(leader);
    }

    void pass(long ms) {
        scheduler.advance(Duration.ofMillis(ms));
    }

    /** Lets the held calls and reads go on. */
    void resume(Coordinator from) {
        coordinator = from;
        holdsReads = false;
        List<Runnable> due = List.copyOf(held);
        held.clear();
        due.forEach(Runnable::run);
    }

    Worker worker(String id, PartitionId... partitions) {
        return new Worker(id, partitions.length == 0 ? List.of(FIRST) : List.of(partitions));
    }

    private Optional<FakeLog> log(PartitionId id) {
        return Stream.of(first, second).filter(log -> log.id.equals(id)).findFirst();
    }

    @Override
    public Optional<TopicPartition> nameOf(PartitionId partition) {
        return log(partition).map(FakeLog::name);
    }

    @Override
    public Optional<Leadership> open(PartitionId partition) {
        return log(partition).filter(FakeLog::lasts).map(Leadership.class::cast);
    }

    @Override
    public int brokerOf(String group) {
        return coordinatorId;
    }

    @Override
    public void send(int brokerId, List<ShareRequest> requests, Consumer<List<Response>> callback) {
        Runnable respond = () -> callback.accept(ShareSaveMapper.responses(ShareSaveMapper.saveResponse(
                decideAll(ShareSaveMapper.requests(ShareSaveMapper.saveRequest(requests))))));
        if (coordinator == Coordinator.HOLDS) {
            held.add(respond);
        } else {
            respond.run();
        }
    }

    private synchronized List<Response> decideAll(List<ShareRequest> requests) {
        calls.add(requests);
        return coordinator == Coordinator.FAILS
                ? SharePeers.unavailable(requests, "it is down")
                : requests.stream().map(this::decide).toList();
    }

    private Response decide(ShareRequest request) {
        if (coordinator == Coordinator.REFUSES) {
            return new ShareResponse.Fenced();
        }
        if (request instanceof ShareRequest.Claim claim) {
            FakeLog log = log(claim.partition()).orElseThrow();
            log.sequence = 0;
            return new ShareResponse.Claimed(++log.claim, log.stored, policy, false);
        }
        ShareRequest.Save save = (ShareRequest.Save) request;
        FakeLog log = log(save.partition()).orElseThrow();
        if (save.claim() != log.claim) {
            return new ShareResponse.Fenced();
        }
        if (save.sequence() > log.sequence) {
            log.sequence = save.sequence();
            log.stored = save.state();
        }
        return new ShareResponse.Saved(policy, false);
    }

    /** A partition, and what the coordinator stores of it. */
    final class FakeLog implements Leadership {
        final List<Runnable> watchers = new CopyOnWriteArrayList<>();
        final AtomicInteger reads = new AtomicInteger();
        ShareState stored = ShareState.startingAt(ShareState.UNSET);
        ErrorCode readError = ErrorCode.NONE;
        boolean leads = true;
        volatile boolean hasReadUncommitted;
        boolean hasUncommitted;
        int epochAtStart = -1;
        long start;
        long sequence;

        private final PartitionId id;
        private final ConcurrentSkipListMap<Long, ByteBuffer> byLastOffset = new ConcurrentSkipListMap<>();
        private long claim;

        FakeLog(PartitionId id) {
            this.id = id;
        }

        void append(int batches, int recordsEach) {
            for (int i = 0; i < batches; i++) {
                RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1 << 16, 1 << 16);
                IntStream.range(0, recordsEach)
                        .forEach(record -> builder.tryAppend(0, null, ByteBuffer.allocate(20), List.of()));
                RecordBatch batch = RecordBatch.at(builder.build(ProducerStamp.NONE), 0);
                batch.assign(endOffset(false), 0);
                byLastOffset.put(batch.lastOffset(), batch.bytes());
            }
            watchers.forEach(Runnable::run);
        }

        /** Leaves only these records of the first batch. */
        void compact(Long... kept) {
            RecordBatch batch = RecordBatch.at(byLastOffset.firstEntry().getValue(), 0);
            List<LogRecord> records =
                    batch.select((key, offset) -> List.of(kept).contains(offset));
            byLastOffset.put(batch.lastOffset(), BatchCompactor.retain(batch, records, OptionalLong.empty()));
        }

        void seek(long offset) {
            claim++;
            stored = ShareState.startingAt(offset);
        }

        void lead(boolean isLeader) {
            leads = isLeader;
            leader.onMetadata();
        }

        @Override
        public TopicPartition name() {
            return new TopicPartition("jobs", id.partition());
        }

        @Override
        public int leaderEpoch() {
            return 0;
        }

        @Override
        public boolean lasts() {
            return leads;
        }

        @Override
        public long startOffset() {
            return start;
        }

        @Override
        public int committedEpochAt(long offset) {
            return awaitsCommitAt(offset) ? -1 : epochAtStart;
        }

        @Override
        public boolean awaitsCommitAt(long offset) {
            return hasUncommitted && offset >= endOffset(false);
        }

        @Override
        public long endOffset(boolean readsCommitted) {
            return byLastOffset.isEmpty() ? 0 : byLastOffset.lastKey() + 1;
        }

        @Override
        public Cancellable watch(Runnable listener) {
            watchers.add(listener);
            return () -> watchers.remove(listener);
        }

        @Override
        public Optional<ShareState> reconcile(ShareState state) {
            return Optional.of(state);
        }

        @Override
        public void findStart(String from, boolean readsCommitted, Consumer<OptionalLong> callback) {
            callback.accept(OptionalLong.of(from.equals("latest") ? endOffset(readsCommitted) : start));
        }

        @Override
        public void read(
                Caller caller, long offset, int maxBytes, boolean readsCommitted, Consumer<ReadBatches> callback) {
            if (holdsReads) {
                held.add(() -> read(caller, offset, maxBytes, readsCommitted, callback));
                return;
            }
            reads.incrementAndGet();
            if (!readsCommitted) {
                hasReadUncommitted = true;
            }
            ErrorCode error = offset < start ? ErrorCode.OFFSET_OUT_OF_RANGE : readError;
            ByteBuffer bytes = error == ErrorCode.NONE ? batchesFrom(offset, maxBytes) : ByteBuffer.allocate(0);
            limits.responseBytes().add(bytes.limit());
            callback.accept(ReadBatches.of(
                    new ConsumerFetch.Result(name(), error, "", endOffset(false), start, bytes, null, -1, -1),
                    ReadLease.NONE,
                    () -> limits.responseBytes().add(-bytes.limit())));
        }

        private ByteBuffer batchesFrom(long offset, int maxBytes) {
            ByteBuffer bytes = ByteBuffer.allocate(Math.max(
                    maxBytes, byLastOffset.ceilingEntry(offset).getValue().remaining()));
            for (ByteBuffer batch : byLastOffset.tailMap(offset).values()) {
                if (batch.remaining() > bytes.remaining()) {
                    break;
                }
                bytes.put(batch.duplicate());
            }
            return bytes.flip();
        }
    }

    /** A member. Its acknowledgements are for its first partition. */
    final class Worker {
        Caller caller = Caller.ANONYMOUS;
        Object connection = new Object();
        boolean isNative;
        int epoch;
        int maxBytes = 1 << 20;

        private final String id;
        private final List<PartitionId> partitions;

        Worker(String id, List<PartitionId> partitions) {
            this.id = id;
            this.partitions = partitions;
        }

        Reply fetch(int maxRecords, Acknowledgement... acknowledgements) {
            return fetchWithin(5_000, maxRecords, acknowledgements);
        }

        Reply fetchWithin(int maxWaitMs, int maxRecords, Acknowledgement... acknowledgements) {
            return request(
                    new SharePort.Fetch(
                            new TreeSet<>(partitions), new TreeSet<>(), maxWaitMs, maxBytes, maxRecords, true),
                    acknowledgements);
        }

        Reply acknowledge(Acknowledgement... acknowledgements) {
            return request(null, acknowledgements);
        }

        Reply close(Acknowledgement... acknowledgements) {
            epoch = SharePort.CLOSE;
            return request(null, acknowledgements);
        }

        private Reply request(SharePort.@Nullable Fetch fetch, Acknowledgement... acknowledgements) {
            SortedMap<PartitionId, List<Acknowledgement>> byPartition = new TreeMap<>();
            if (acknowledgements.length > 0) {
                byPartition.put(partitions.get(0), List.of(acknowledgements));
            }
            CompletableFuture<SharePort.Result> done = new CompletableFuture<>();
            SharePort.Member member = new SharePort.Member("workers", id, connection, isNative);
            return new Reply(
                    done, api.exchange(caller, new SharePort.Request(member, epoch++, byPartition, fetch), result -> {
                        result.release().run();
                        assertThat(done.complete(result))
                                .as("the first response")
                                .isTrue();
                    }));
        }
    }

    record Reply(CompletableFuture<SharePort.Result> result, Cancellable waiting) {
        /** "waits", an error, or for each partition its number, its errors and its ranges with their delivery counts. */
        String text() {
            if (!result.isDone()) {
                return "waits";
            }
            return result.join().error() != ErrorCode.NONE
                    ? result.join().error().name()
                    : result.join().partitions().stream().map(Reply::describe).collect(Collectors.joining("; "));
        }

        private static String describe(SharePort.Part part) {
            return "p" + part.partition().partition()
                    + (part.fetchError() == null
                            ? ""
                            : " fetch:" + part.fetchError().error())
                    + (part.acknowledgeError() == null
                            ? ""
                            : " ack:" + part.acknowledgeError().error())
                    + part.acquired().stream()
                            .map(range -> " " + range.first() + "-" + range.last() + "x" + range.deliveries())
                            .collect(Collectors.joining());
        }

        List<Long> baseOffsets() {
            List<Long> offsets = new ArrayList<>();
            RecordBatches.of(result.join().partitions().get(0).batches())
                    .forEach(batch -> offsets.add(batch.baseOffset()));
            return offsets;
        }
    }
}
