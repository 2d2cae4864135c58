package io.tidemark.replication.partition;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.buffer.internal.BatchSummary;
import io.tidemark.core.buffer.internal.FileRange;
import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.LogClosedException;
import io.tidemark.core.log.LogEnd;
import io.tidemark.core.log.ReadRequest;
import io.tidemark.core.log.ReadResult;
import io.tidemark.core.log.TimeSearch;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRules;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.fetch.ColdReads;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.FetchEntry;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A replica's reads. They use only one {@link PartitionView} and the log, and take no lock. The caller must check that
 * the view is still valid after the bytes were copied.
 */
final class LogReads {
    private static final Logger LOG = LoggerFactory.getLogger(LogReads.class);

    /** Can be shared: without capacity, its position and limit cannot change. */
    private static final ByteBuffer NO_BATCHES = ByteBuffer.allocate(0);

    private final Log log;
    private final SafetyRules rules;
    private final FollowerFence fence;

    LogReads(Log log, SafetyRules rules) {
        this.log = log;
        this.rules = rules;
        this.fence = new FollowerFence(rules);
    }

    /** Reads whole batches up to the log end, for a follower that passed the epoch checks. */
    FollowerRead forFollower(
            FetchEntry entry, PartitionView view, int maxBytes, ReadRequest.Minimum minimum, ReadLease lease) {
        Optional<EpochEnd> diverging = fence.divergence(log.epochs(), entry);
        if (diverging.isPresent()) {
            return new FollowerRead.Diverging(diverging.get());
        }
        ReadResult result =
                log.read(new ReadRequest(entry.fetchOffset(), maxBytes, ReadRequest.TO_END, minimum, lease));
        if (result instanceof ReadResult.Data data) {
            return new FollowerRead.Data(data.batches(), view.highWatermark(), data.startOffset(), data.position());
        }
        if (result instanceof ReadResult.Corrupt) {
            return new FollowerRead.Refused(ErrorCode.CORRUPT_MESSAGE, log.startOffset());
        }
        return new FollowerRead.Refused(ErrorCode.OFFSET_OUT_OF_RANGE, log.startOffset());
    }

    /** Whole batches below the view's end for the request's isolation (I15), for a consumer that passed the epoch checks. */
    ConsumerRead forConsumer(
            ConsumerReads.Request asked,
            ConsumerFetch.Entry entry,
            int maxBytes,
            ReadRequest.Minimum minimum,
            PartitionView view) {
        ConsumerRead read = withoutBatches(entry, view, asked.isolation(), maxBytes);
        while (read == null) {
            long end = view.endOffset(asked.isolation());
            read = tryRead(asked, new ReadRequest(entry.fetchOffset(), maxBytes, end, minimum, asked.lease()), view);
        }
        return read;
    }

    /** Null if the log must be read. */
    private @Nullable ConsumerRead withoutBatches(
            ConsumerFetch.Entry entry, PartitionView view, Isolation isolation, int maxBytes) {
        long offset = entry.fetchOffset();
        Optional<EpochEnd> diverging = Fencing.divergence(log.epochs(), entry.lastFetchedEpoch(), offset);
        if (diverging.isPresent()) {
            return new ConsumerRead.Diverging(diverging.get());
        }
        LogEnd end = log.end();
        if (offset < log.startOffset() || offset > end.offset()) {
            return outOfRange(offset, view, end);
        }
        long limit = view.endOffset(isolation);
        if (offset >= limit) {
            return nothing(view, offset == limit ? view.endPosition(isolation) : positionOf(offset, end));
        }
        return maxBytes == ConsumerReads.SKIP_READ ? nothing(view, view.endPosition(isolation)) : null;
    }

    /**
     * Returns null if compaction or retention ran between the read and the lookup of aborted transactions, since the
     * two may then not match.
     */
    private @Nullable ConsumerRead tryRead(ConsumerReads.Request asked, ReadRequest request, PartitionView view) {
        Isolation isolation = asked.isolation();
        Object segments = log.transactions().segmentsVersion();
        EmptyBatchSkipper.Read read = asked.reader().skipsEmptyBatches()
                ? asked.skipper().read(log, request)
                : new EmptyBatchSkipper.Read(log.read(request), false);
        if (!(read.result() instanceof ReadResult.Data found)) {
            return read.result() instanceof ReadResult.Corrupt corrupt
                    ? corrupt(corrupt, view)
                    : outOfRange(request.offset(), view, log.end());
        }
        ByteBuffer batches = found.batches();
        FileRange range = asked.lease().ranges().of(batches);
        int readBytes = range == null ? batches.remaining() : range.sizeBytes();
        List<AbortedTxn> aborted = List.of();
        boolean isCommittedOnly = isolation == Isolation.READ_COMMITTED;
        boolean hidesMarkers = !asked.reader().showsMarkers();
        if ((isCommittedOnly || hidesMarkers) && hasTransactional(batches, range)) {
            if (isCommittedOnly) {
                aborted = abortedIn(range == null ? BatchSummary.of(batches) : range.batches(), request.offset());
                if (!segments.equals(log.transactions().segmentsVersion()) || log.startOffset() > request.offset()) {
                    return null;
                }
            }
            if (hidesMarkers) {
                batches = TransactionalBatches.hide(batches, aborted, request.limitOffset(), rules);
                aborted = List.of();
            }
        }
        long start = log.startOffset();
        return new ConsumerRead.Data(
                batches,
                view.highWatermark(),
                start,
                read.onlyEmpty() ? view.endPosition(isolation) : found.position(),
                view.leaderEpoch(),
                read.onlyEmpty(),
                view.lastStableOffsetFrom(start),
                aborted,
                readBytes);
    }

    private static boolean hasTransactional(ByteBuffer batches, @Nullable FileRange range) {
        return range == null
                ? TransactionalBatches.anyIn(batches)
                : range.batches().hasTransactional();
    }

    /**
     * A Kafka client drops a listed producer's batches until it sees an abort marker. So a transaction whose marker was skipped must not be
     * listed: the client would drop the committed one after it.
     */
    private List<AbortedTxn> abortedIn(BatchSummary batches, long fetchOffset) {
        return log.transactions().aborted(Math.max(fetchOffset, batches.baseOffset()), batches.nextOffset());
    }

    /** The record that a search below {@code latest} finds; {@code latest} if it finds none. */
    OffsetLookup forTime(LongFunction<TimeSearch.Result> below, OffsetLookup.Found latest) {
        TimeSearch.Result result;
        try {
            result = below.apply(latest.offset());
        } catch (InvalidBatchException e) {
            LOG.error("a search by timestamp found a damaged batch: {}", e.getMessage());
            return new OffsetLookup.Refused(ErrorCode.CORRUPT_MESSAGE, PartitionState.NO_LEADER, latest.leaderEpoch());
        }
        if (result instanceof TimeSearch.Found found) {
            return new OffsetLookup.Found(
                    found.offset(),
                    latest.leaderEpoch(),
                    found.timestampMs(),
                    log.epochs().epochAt(found.offset()));
        }
        return result instanceof TimeSearch.None
                ? new OffsetLookup.Found(latest.offset(), latest.leaderEpoch())
                : new OffsetLookup.Refused(ErrorCode.REQUEST_TIMED_OUT, PartitionState.NO_LEADER, latest.leaderEpoch());
    }

    /**
     * Finds the largest timestamp by bisection, in at most 64 searches; those above every segment's largest timestamp
     * read nothing. The segments' own maximum is not enough: its record may be deleted, compacted away or uncommitted.
     */
    TimeSearch.Result largestTimestamp(long boundOffset, BooleanSupplier isWanted) {
        TimeSearch.Result largest = new TimeSearch.None();
        long foundMs = -1;
        long atMostMs = Long.MAX_VALUE;
        while (foundMs < atMostMs) {
            long middleMs = (foundMs + 1 + atMostMs) >>> 1;
            TimeSearch.Result result = log.search(new TimeSearch(middleMs, boundOffset, isWanted));
            if (result instanceof TimeSearch.Found found) {
                largest = found;
                foundMs = Math.max(middleMs, found.timestampMs());
            } else if (result instanceof TimeSearch.None) {
                atMostMs = middleMs - 1;
            } else {
                return result;
            }
        }
        return largest;
    }

    /** The append time of the first batch; -1 if it has none. */
    static long appendTimeMs(ByteBuffer batches) {
        RecordBatch first = RecordBatch.at(batches, batches.position());
        return first.hasAppendTime() ? first.maxTimestampMs() : -1;
    }

    /** The append time of the batch at {@code offset}, which {@code duplicate} repeats; -1 if it is gone or too old for an event loop to read. */
    long originalAppendTimeMs(ByteBuffer duplicate, long offset) {
        if (appendTimeMs(duplicate) < 0 || ColdReads.isCold(log, offset)) {
            return -1;
        }
        ReadResult result;
        try {
            result = log.read(
                    new ReadRequest(offset, duplicate.remaining(), ReadRequest.TO_END, ReadRequest.Minimum.NONE));
        } catch (LogClosedException e) {
            return -1;
        }
        return result instanceof ReadResult.Data data && data.batches().hasRemaining()
                ? appendTimeMs(data.batches())
                : -1;
    }

    private long positionOf(long offset, LogEnd end) {
        return offset == end.offset() ? end.position() : log.positionOf(offset);
    }

    private ConsumerRead nothing(PartitionView view, long position) {
        long start = log.startOffset();
        return new ConsumerRead.Data(
                NO_BATCHES,
                view.highWatermark(),
                start,
                position,
                view.leaderEpoch(),
                false,
                view.lastStableOffsetFrom(start),
                List.of(),
                0);
    }

    private ConsumerRead corrupt(ReadResult.Corrupt corrupt, PartitionView view) {
        return new ConsumerRead.Refused(
                ErrorCode.CORRUPT_MESSAGE,
                log.partition() + " is " + corrupt.damage().message(),
                PartitionState.NO_LEADER,
                view.leaderEpoch(),
                log.startOffset());
    }

    private ConsumerRead outOfRange(long offset, PartitionView view, LogEnd end) {
        String message = "offset " + offset + " of " + log.partition() + " is outside " + log.startOffset() + ".."
                + end.offset();
        return new ConsumerRead.Refused(
                ErrorCode.OFFSET_OUT_OF_RANGE,
                message,
                PartitionState.NO_LEADER,
                view.leaderEpoch(),
                log.startOffset());
    }
}
