package io.tidemark.server.share;

import io.tidemark.groups.PartitionId;
import io.tidemark.groups.share.SharePartition;
import io.tidemark.server.api.PartError;
import io.tidemark.server.api.SharePort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The fetch of one request. It reads the share session's partitions one after another, and ends when it has records and none has more at
 * once. Without records it waits in all of them. Guarded by the queue's lock.
 */
final class ShareFetching implements QueueLock.Settling {
    /** Bounds the buffers of one response, and the work of a fetch whose wait has ended. */
    private static final int MAX_READS = 64;

    private final LedQueue queue;
    private final ShareExchange exchange;
    private final SharePort.Fetch asked;
    private final List<LedPartition> partitions = new ArrayList<>();

    /** Where its next read of a partition may begin, so that batches ascend and none is sent twice. */
    private final Map<PartitionId, Long> floors = new HashMap<>();

    private int turn;
    private int reads;
    private int records;
    private long bytes;
    private boolean isReading;
    private boolean mayWait;
    private boolean isFull;
    private boolean isDone;

    ShareFetching(LedQueue queue, ShareExchange exchange, SharePort.Fetch asked) {
        this.queue = queue;
        this.exchange = exchange;
        this.asked = asked;
        this.mayWait = asked.maxWaitMs() > 0;
        queue.host().meters().onFetches(1);
    }

    void add(LedPartition partition) {
        partitions.add(partition);
        partition.join(this);
    }

    boolean isDone() {
        return isDone;
    }

    boolean mayWait() {
        return mayWait && !isDone;
    }

    /** It still takes the records that are there, even if other fetches are reading ahead of it. */
    void stopWaiting() {
        mayWait = false;
        queue.lock().touch(this);
    }

    /** A read that is under way acquires nothing. */
    void end() {
        if (!isDone) {
            isDone = true;
            partitions.forEach(partition -> partition.leave(this));
            queue.host().meters().onFetches(-1);
            queue.lock().touch(exchange);
        }
    }

    /** A partition is no longer being read, and has nothing for this fetch. */
    void onTurnMissed() {
        if (!mayWait) {
            queue.lock().touch(this);
        }
    }

    /** If this broker still leads the partition, the member's next fetch claims it again. */
    void onDropped(LedPartition partition) {
        if (queue.host().logs().open(partition.id()).isEmpty()) {
            exchange.part(partition.id()).failFetch(queue.absence(partition.id()));
        }
        stopWaiting();
    }

    @Override
    public void settle() {
        if (isDone || isReading) {
            return;
        }
        boolean isInLine = false;
        for (int i = 0; i < partitions.size() && wantsMore(); i++) {
            LedPartition partition = partitions.get(turn);
            if (tryRead(partition)) {
                return;
            }
            isInLine |= partition.isReading();
            turn = (turn + 1) % partitions.size();
        }
        if (records > 0 || !(mayWait || isInLine)) {
            end();
        }
    }

    private boolean wantsMore() {
        if (records == 0) {
            return mayWait || reads < MAX_READS;
        }
        // It must not wait for memory while it holds some.
        return !isFull
                && reads < MAX_READS
                && records < asked.maxRecords()
                && bytes < asked.maxBytes()
                && !queue.host().limits().areResponsesCrowded();
    }

    /** Starts a read of the partition, if it has records that this fetch can take now. */
    boolean tryRead(LedPartition partition) {
        SharePartition.Read next = isReading || !wantsMore() ? null : partition.nextRead();
        if (next == null || next.offset() < floors.getOrDefault(partition.id(), 0L) || isSecondLastAttempt(partition)) {
            return false;
        }
        long wantedBytes = partition.readSize().bytesFor(Math.min(next.records(), asked.maxRecords() - records));
        int maxBytes = (int) Math.max(1, Math.min(wantedBytes, asked.maxBytes() - bytes));
        isReading = true;
        reads++;
        partition.beginRead();
        queue.read(
                partition, exchange.caller(), next.offset(), maxBytes, read -> onRead(partition, next.offset(), read));
        return true;
    }

    /** Kafka's consumer may fetch again before its application has seen a record. A crash would then end both last attempts. */
    private boolean isSecondLastAttempt(LedPartition partition) {
        SharePartition state = partition.progress().records();
        if (state == null || !state.isLastAttemptNext() || exchange.holder().isNative()) {
            return false;
        }
        return queue.partitions().stream()
                .flatMap(each -> Stream.ofNullable(each.progress().records()))
                .anyMatch(each -> each.hasLastAttemptAt(exchange.holder()));
    }

    private void onRead(LedPartition partition, long offset, ReadBatches read) {
        isReading = false;
        queue.lock().touch(this);
        PartError error = errorForMember(read);
        boolean jumps = read.logStart() > offset && !partition.log().awaitsCommitAt(read.logStart());
        partition.endRead(read.batches().isEmpty() && error == null && !jumps);
        SharePartition state = partition.verifyLive() ? partition.edit() : null;
        boolean isKept = false;
        if (state != null && !isDone) {
            partition.progress().onLogStart(read.logStart());
            isKept = !read.batches().isEmpty() && acquire(partition, state, offset, read);
            if (error != null) {
                floors.put(partition.id(), Long.MAX_VALUE);
                exchange.part(partition.id()).failFetch(error);
                mayWait = false;
            }
        }
        if (!isKept) {
            queue.lock().afterwards(read.release());
        }
    }

    /** Null for errors that pass or that the queue handles: Kafka's consumer would throw them at the application. */
    private static @Nullable PartError errorForMember(ReadBatches read) {
        return switch (read.error()) {
            case AUTHORIZATION_FAILED, CORRUPT_MESSAGE, KAFKA_STORAGE_ERROR ->
                new PartError(read.error(), read.message());
            default -> null;
        };
    }

    private boolean acquire(LedPartition partition, SharePartition state, long offset, ReadBatches read) {
        partition.readSize().learn(read);
        List<SharePartition.Batch> batches = read.headers(records == 0 ? Long.MAX_VALUE : asked.maxBytes() - bytes);
        if (batches.isEmpty()) {
            isFull = true;
            return false;
        }
        batches = BatchHoles.skipLeading(batches, read.batches().getFirst(), offset);
        boolean readsNew = offset >= state.next();
        SharePartition.Acquisition acquired =
                state.acquire(exchange.holder(), offset, batches, asked.maxRecords() - records, asked.isExact());
        if (acquired.isEmpty()) {
            return false;
        }
        isFull = acquired.isLastAttempt();
        if (isFull && records > 0) {
            state.undelivered(acquired);
            return false;
        }
        List<Integer> sent = acquired.batches();
        // A second read of new records would add few, and cost a copy of them all.
        floors.put(
                partition.id(),
                readsNew ? Long.MAX_VALUE : batches.get(sent.getLast()).last() + 1);
        if (records == 0) {
            exchange.session().onServed(partition.id());
        }
        records += acquired.records();
        bytes += read.bytes().remaining();
        exchange.part(partition.id()).add(partition, acquired, read);
        return true;
    }
}
