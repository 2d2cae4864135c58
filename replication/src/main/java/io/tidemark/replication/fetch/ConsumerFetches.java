package io.tidemark.replication.fetch;

import io.tidemark.core.buffer.ReadRefusedException;
import io.tidemark.core.buffer.internal.FileRanges;
import io.tidemark.core.log.ReadRequest.Minimum;
import io.tidemark.core.purgatory.DelayedOperation;
import io.tidemark.core.purgatory.Purgatory;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.LocalReplicas;
import io.tidemark.replication.TopicIdCheck;
import io.tidemark.replication.internal.DiskIo;
import io.tidemark.replication.internal.IoThreads;
import io.tidemark.replication.internal.ReadPath;
import io.tidemark.replication.internal.Transfers;
import io.tidemark.replication.partition.ConsumerRead;
import io.tidemark.replication.partition.ConsumerReads;
import io.tidemark.replication.partition.EmptyBatchSkipper;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.replication.partition.ReplicaTier;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Randomness;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Consumers' fetches: below the high watermark only (I15). See {@link FetchHandler#fetch}. */
final class ConsumerFetches {
    private static final Cancellable NOTHING_WAITS = () -> {};

    /** A response counts as full after so many partitions had no room for their first batch. */
    static final int MAX_READS_WITHOUT_ROOM = 8;

    private final LocalReplicas replicas;
    private final Purgatory<TopicPartition, DelayedOperation> waiting;
    private final FetchSessions followers;
    private final Randomness randomness;
    private final DiskIo io;
    private final int responseMaxBytes;

    ConsumerFetches(LocalReplicas replicas, FetchWaits waits, Randomness randomness, DiskIo io, int responseMaxBytes) {
        this.replicas = replicas;
        this.waiting = waits.consumers();
        this.followers = waits.sessions();
        this.randomness = randomness;
        this.io = io;
        this.responseMaxBytes = responseMaxBytes;
    }

    /** One pass over all entries of a request. */
    private static final class Pass {
        private final ReadScope reach;
        private final ConsumerFetch.Result[] results;
        private final Isolation isolation;
        private final int minBytes;
        private final boolean mayWait;
        private final List<DelayedFetch.Wait> waits = new ArrayList<>();
        private final ConsumerReads.Request reads;
        private final ReadTime time = new ReadTime();
        private long leftBytes;
        private long availableBytes;
        private int readsWithoutRoom;

        private boolean foundData;
        private boolean mustRespond;
        private boolean holdsRejection;

        /** Set if the pass was given up, to be repeated there. */
        private @Nullable ReadPath movesTo;

        private Pass(ReadScope reach, ConsumerFetch.Request request, long limitBytes, boolean mayWait) {
            this.reach = reach;
            this.results = new ConsumerFetch.Result[request.entries().size()];
            this.reads = new ConsumerReads.Request(
                    request.reader(), request.isolation(), new EmptyBatchSkipper(), request.lease());
            this.leftBytes = limitBytes;
            this.isolation = request.isolation();
            this.minBytes = request.minBytes();
            this.mayWait = mayWait;
        }

        private boolean hasEnough() {
            return mustRespond || availableBytes >= minBytes;
        }

        private boolean mustWait() {
            return mayWait && !hasEnough();
        }

        /** Whose threads a read on that path needs; null if it may run here. */
        private @Nullable ReadPath elsewhere(@Nullable ReadPath path) {
            if (path == null || reach == ReadScope.ALL) {
                return null;
            }
            return path.mayWait() ? path : time.spentBy();
        }
    }

    Cancellable fetch(ConsumerFetch.Request request, Consumer<List<ConsumerFetch.Result>> answer) {
        ReadPath path = route(request);
        if (path == null) {
            Pass pass = readAndRespond(request, ReadScope.INLINE, mayWait(request), answer);
            if (pass.movesTo == null) {
                return waitIfTooLittle(request, pass, answer);
            }
            path = pass.movesTo;
        }
        OffloadedFetch offloaded = new OffloadedFetch(() -> {});
        Consumer<List<ConsumerFetch.Result>> wanted = offloaded.unlessCancelled(answer);
        IoThreads threads = path.consumers();
        boolean taken = threads.tryRun(() -> offloaded.run(() -> firstPass(request, ReadScope.ALL, wanted)));
        return taken ? offloaded : firstPass(request, ReadScope.HOT_ONLY, answer);
    }

    private @Nullable ReadPath route(ConsumerFetch.Request request) {
        ReadRoute route = new ReadRoute(io);
        for (ConsumerFetch.Entry entry : request.entries()) {
            Optional<Partition> partition = replicas.partition(entry.partition());
            if (partition.isPresent()) {
                route.add(partition.get().log(), entry.fetchOffset());
            }
        }
        return route.path();
    }

    private static boolean mayWait(ConsumerFetch.Request request) {
        return request.maxWaitMs() > 0 && !request.entries().isEmpty();
    }

    private Cancellable firstPass(
            ConsumerFetch.Request request, ReadScope reach, Consumer<List<ConsumerFetch.Result>> answer) {
        return waitIfTooLittle(request, readAndRespond(request, reach, mayWait(request), answer), answer);
    }

    private Cancellable waitIfTooLittle(
            ConsumerFetch.Request request, Pass pass, Consumer<List<ConsumerFetch.Result>> answer) {
        if (!pass.mustWait()) {
            return NOTHING_WAITS;
        }
        Set<TopicPartition> keys = new LinkedHashSet<>();
        request.entries().forEach(entry -> keys.add(entry.partition()));
        DelayedFetch operation = new DelayedFetch(
                pass.waits,
                request.isolation(),
                request.minBytes(),
                Duration.ofMillis(request.maxWaitMs()),
                () -> lastPass(request, answer));
        waiting.checkAndMaybeWatch(operation, keys);
        return () -> waiting.cancel(operation);
    }

    /** Runs on the thread that ended the wait: a network thread or a fetcher. */
    private void lastPass(ConsumerFetch.Request request, Consumer<List<ConsumerFetch.Result>> answer) {
        ReadPath path = route(request);
        if (path == null) {
            path = readAndRespond(request, ReadScope.INLINE, false, answer).movesTo;
        }
        if (path != null && !path.consumers().tryRun(() -> readAndRespond(request, ReadScope.ALL, false, answer))) {
            readAndRespond(request, ReadScope.HOT_ONLY, false, answer);
        }
    }

    /**
     * Responds unless the fetch is to wait or to move. The request's lease is released in any case: a fetch that moves reads its partitions
     * again, so that it holds no memory in a directory's queue.
     */
    private Pass readAndRespond(
            ConsumerFetch.Request request,
            ReadScope reach,
            boolean mayWait,
            Consumer<List<ConsumerFetch.Result>> answer) {
        try {
            Pass pass = read(request, reach, mayWait);
            if (pass.movesTo == null && !pass.mustWait()) {
                count(pass.results);
                answer.accept(Arrays.asList(pass.results));
            }
            return pass;
        } finally {
            request.lease().release();
        }
    }

    private void count(ConsumerFetch.Result[] results) {
        for (ConsumerFetch.Result result : results) {
            if (result.sizeBytes() > 0) {
                replicas.partition(result.partition()).ifPresent(partition -> partition.onServed(result.sizeBytes()));
            }
        }
    }

    private Pass read(ConsumerFetch.Request request, ReadScope reach, boolean mayWait) {
        int count = request.entries().size();
        Pass pass = new Pass(reach, request, Math.min(request.maxBytes(), responseMaxBytes), mayWait);
        int start = count > 1 && !request.reader().keepsEntryOrder() ? randomness.nextInt(count) : 0;
        for (int i = 0; i < count && pass.movesTo == null; i++) {
            int at = (start + i) % count;
            ConsumerFetch.Entry entry = request.entries().get(at);
            Optional<Partition> partition = replicas.partition(entry.partition());
            if (partition.isEmpty()) {
                pass.mustRespond = true;
                pass.results[at] = refused(
                        entry, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "this broker has no such partition", -1, -1, -1);
            } else if (TopicIdCheck.fails(entry.topicId(), partition.get())) {
                pass.mustRespond = true;
                pass.results[at] = refused(entry, ErrorCode.INCONSISTENT_TOPIC_ID, TopicIdCheck.MISMATCH, -1, -1, -1);
            } else {
                ConsumerFetch.Result redirect = redirect(pass, entry, partition.get());
                pass.results[at] = redirect != null ? redirect : read(pass, entry, partition.get());
            }
        }
        if (pass.holdsRejection && pass.foundData && pass.movesTo == null) {
            Arrays.setAll(pass.results, at -> besideRecords(pass.results[at]));
        }
        return pass;
    }

    /**
     * kafkajs drops a whole response in which a partition has no leader, and rejoins its group. So a held rejection sends its consumer away
     * only in a response without records. While this broker has other records for it, the consumer waits for its next metadata.
     */
    private static ConsumerFetch.Result besideRecords(ConsumerFetch.Result result) {
        return result.error() != ErrorCode.LEADER_NOT_AVAILABLE
                ? result
                : new ConsumerFetch.Result(
                        result.partition(),
                        ErrorCode.OFFSET_NOT_AVAILABLE,
                        result.message(),
                        result.highWatermark(),
                        result.logStartOffset(),
                        result.batches(),
                        null,
                        result.leader(),
                        result.leaderEpoch());
    }

    /** Null unless the position is valid and a follower is to serve it. The response must not wait (KAFKA-13767). */
    private ConsumerFetch.@Nullable Result redirect(Pass pass, ConsumerFetch.Entry entry, Partition partition) {
        int follower = followers.preferredReplica(partition, entry);
        if (follower < 0) {
            return null;
        }
        // With READ_UNCOMMITTED no offset up to the high watermark needs the disk.
        ConsumerReads.Request validation = ConsumerReads.Request.of(pass.reads.reader());
        if (!(partition.consumerReads().read(validation, entry, ConsumerReads.SKIP_READ, Minimum.NONE)
                instanceof ConsumerRead.Data valid)) {
            return null;
        }
        pass.mustRespond = true;
        replicas.signals().redirected(entry.partition(), follower);
        return new ConsumerFetch.Result(
                entry.partition(),
                ErrorCode.NONE,
                "",
                valid.highWatermark(),
                valid.logStartOffset(),
                valid.batches(),
                null,
                -1,
                -1,
                valid.lastStableOffset(),
                List.of(),
                0,
                follower);
    }

    private ConsumerFetch.Result read(Pass pass, ConsumerFetch.Entry entry, Partition partition) {
        boolean isFull = pass.readsWithoutRoom >= MAX_READS_WITHOUT_ROOM && pass.hasEnough();
        ReadPath path = isFull ? null : io.readAt(partition.log(), entry.fetchOffset());
        ReadPath elsewhere = pass.elsewhere(path);
        if (elsewhere != null) {
            pass.movesTo = pass.reach == ReadScope.INLINE ? elsewhere : null;
            pass.mustRespond = true;
            return refused(entry, ErrorCode.THROTTLED, "too many reads are waiting for the disk", -1, -1, -1);
        }
        // Take the view before the read, so that a later commit triggers another read and a later truncation ends the
        // wait.
        PartitionView before = partition.view();
        long tierWakeUps = partition.tier().wakeUps();
        int limitBytes =
                isFull ? ConsumerReads.SKIP_READ : (int) Math.max(0, Math.min(entry.maxBytes(), pass.leftBytes));
        allowRanges(pass, partition, path);
        ConsumerRead outcome = null;
        pass.time.start(path);
        try {
            Minimum minimum = pass.foundData ? Minimum.NONE : Minimum.ONE_BATCH;
            outcome = partition.consumerReads().readForClient(pass.reads, entry, limitBytes, minimum);
        } catch (ReadRefusedException e) {
            pass.mustRespond = true;
            return refused(entry, ErrorCode.THROTTLED, String.valueOf(e.getMessage()), -1, -1, -1);
        } catch (KafkaStorageException e) {
            replicas.storageFailures().onStorageFailure(e);
            pass.mustRespond = true;
            return refused(entry, ErrorCode.KAFKA_STORAGE_ERROR, "this broker's storage has failed", -1, -1, -1);
        } finally {
            pass.time.stop(outcome instanceof ConsumerRead.Data read ? read.readBytes() : 0);
        }
        if (outcome instanceof ConsumerRead.Data data) {
            return found(pass, entry, partition, before, data, tierWakeUps);
        }
        if (outcome instanceof ConsumerRead.Refused refused && isHeldRejection(refused)) {
            awaitConfirmation(pass, entry, partition, before);
        } else {
            pass.mustRespond = true;
        }
        return withoutData(entry, partition, before, outcome);
    }

    /** See {@link ConsumerReads#readForClient}. */
    private static boolean isHeldRejection(ConsumerRead.Refused refused) {
        return refused.error() == ErrorCode.OFFSET_NOT_AVAILABLE || refused.error() == ErrorCode.LEADER_NOT_AVAILABLE;
    }

    /** The consumer then gets the rejection in this response, and does not ask in a loop if there is no confirmation. */
    private static void awaitConfirmation(
            Pass pass, ConsumerFetch.Entry entry, Partition partition, PartitionView before) {
        ConsumerReads reads = partition.consumerReads();
        pass.holdsRejection = true;
        pass.waits.add(new DelayedFetch.Wait(
                partition::view,
                PartitionView::servesConsumers,
                () -> !reads.awaitsConfirmation(entry),
                before.leaderEpoch(),
                before.truncations(),
                Long.MAX_VALUE));
    }

    /** A range is sent on a network loop, so it must be in the page cache of a fast directory. Only Kafka's clients get batches as stored. */
    private void allowRanges(Pass pass, Partition partition, @Nullable ReadPath path) {
        FileRanges ranges = pass.reads.lease().ranges();
        if (ranges != FileRanges.REFUSED) {
            Transfers transfers = io.of(partition.log().logDirectory()).transfers();
            boolean isAllowed = path != null && pass.reads.reader().showsMarkers() && transfers.areFast(path);
            ranges.allow(isAllowed ? transfers : null, pass.reach == ReadScope.ALL);
        }
    }

    private static ConsumerFetch.Result withoutData(
            ConsumerFetch.Entry entry, Partition partition, PartitionView before, ConsumerRead outcome) {
        if (outcome instanceof ConsumerRead.Diverging diverging) {
            return new ConsumerFetch.Result(
                    entry.partition(),
                    ErrorCode.NONE,
                    "",
                    before.highWatermark(),
                    partition.tier().logStartOffset(),
                    ByteBuffer.allocate(0),
                    diverging.end(),
                    -1,
                    -1,
                    before.lastStableOffset(),
                    List.of());
        }
        ConsumerRead.Refused refused = (ConsumerRead.Refused) outcome;
        return refused(
                entry,
                refused.error(),
                refused.message(),
                refused.logStartOffset(),
                refused.leader(),
                refused.leaderEpoch());
    }

    private static ConsumerFetch.Result found(
            Pass pass,
            ConsumerFetch.Entry entry,
            Partition partition,
            PartitionView before,
            ConsumerRead.Data data,
            long tierWakeUps) {
        // Batches that placeholders have replaced count, so that the limit bounds what one fetch reads.
        pass.leftBytes -= data.readBytes();
        int sizeBytes = data.onlyEmpty() ? 0 : data.readBytes();
        pass.foundData |= sizeBytes > 0;
        long committedBytes = before.endPosition(pass.isolation) - data.fetchPosition();
        pass.availableBytes += Math.max(sizeBytes, committedBytes);
        if (pass.foundData && sizeBytes == 0 && committedBytes > 0 && pass.leftBytes < entry.maxBytes()) {
            pass.readsWithoutRoom++;
        }
        if (pass.mustWait()) {
            pass.waits.add(new DelayedFetch.Wait(
                    partition::view,
                    now -> partition.consumerReads().serves(now, entry),
                    hasMoved(partition, entry, tierWakeUps),
                    data.leaderEpoch(),
                    before.truncations(),
                    data.fetchPosition()));
        }
        boolean isFollower = before.role() == PartitionView.Role.FOLLOWER;
        return new ConsumerFetch.Result(
                entry.partition(),
                ErrorCode.NONE,
                "",
                data.highWatermark(),
                data.logStartOffset(),
                data.batches(),
                null,
                isFollower ? before.leader() : -1,
                isFollower ? before.leaderEpoch() : -1,
                data.lastStableOffset(),
                data.aborted(),
                pass.reads.lease().ranges().sizeOf(data.batches()));
    }

    private static BooleanSupplier hasMoved(Partition partition, ConsumerFetch.Entry entry, long tierWakeUps) {
        ReplicaTier tier = partition.tier();
        if (tier.hidesEndOf(entry.lastFetchedEpoch())) {
            return () -> !tier.mayHideLossOf(entry.lastFetchedEpoch());
        }
        long offset = entry.fetchOffset();
        return tier.holds(offset)
                ? () -> tier.wakeUps() != tierWakeUps || !tier.holds(offset)
                : () -> partition.log().startOffset() > offset;
    }

    private static ConsumerFetch.Result refused(
            ConsumerFetch.Entry entry,
            ErrorCode error,
            String message,
            long logStartOffset,
            int leader,
            int leaderEpoch) {
        return new ConsumerFetch.Result(
                entry.partition(),
                error,
                message,
                -1,
                logStartOffset,
                ByteBuffer.allocate(0),
                null,
                leader,
                leaderEpoch);
    }
}
