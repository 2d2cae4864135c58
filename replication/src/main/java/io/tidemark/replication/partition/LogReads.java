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
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.fetch.ColdReads;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.FetchEntry;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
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
    private final ReplicaTier tier;
    private final SafetyRules rules;
    private final FollowerFence fence;

    LogReads(Log log, ReplicaTier tier, SafetyRules rules) {
        this.log = log;
        this.tier = tier;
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
            return new FollowerRead.Data(
                    data.batches(), view.highWatermark(), tier.logStartFor(data.startOffset()), data.position());
        }
        if (result instanceof ReadResult.Corrupt) {
            return new FollowerRead.Refused(ErrorCode.CORRUPT_MESSAGE, log.startOffset());
        }
        // Evicted, and perhaps trimmed too, since it was counted. Out of range would restart the follower at the local
        // start, without the producer states of what only the tier has. Its next fetch is counted anew.
        long localStart = log.startOffset();
        boolean needsTier = entry.fetchOffset() < localStart && tier.logStartFor(localStart) < localStart;
        ErrorCode error = needsTier ? ErrorCode.OFFSET_NOT_AVAILABLE : ErrorCode.OFFSET_OUT_OF_RANGE;
        return new FollowerRead.Refused(error, localStart);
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
        if (tier.hidesEndOf(entry.lastFetchedEpoch())) {
            return waiting(view);
        }
        Optional<EpochEnd> diverging = Fencing.divergence(tier.epochs(), entry.lastFetchedEpoch(), offset);
        if (diverging.isPresent()) {
            return new ConsumerRead.Diverging(diverging.get());
        }
        LogEnd end = log.end();
        if (offset < tier.logStartOffset() || offset > end.offset()) {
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
     * two may then not match; and if the offset was evicted meanwhile.
     */
    private @Nullable ConsumerRead tryRead(ConsumerReads.Request asked, ReadRequest request, PartitionView view) {
        Isolation isolation = asked.isolation();
        BatchSource source = BatchSource.at(request.offset(), log, tier);
        EmptyBatchSkipper.Read read = asked.reader().skipsEmptyBatches()
                ? asked.skipper().read(source::read, request)
                : new EmptyBatchSkipper.Read(source.read(request), false);
        if (!(read.result() instanceof ReadResult.Data found)) {
            return withoutData(source.miss(read.result(), request.offset()), request.offset(), view);
        }
        ByteBuffer batches = found.batches();
        FileRange range = asked.lease().ranges().of(batches);
        int readBytes = range == null ? batches.remaining() : range.sizeBytes();
        List<AbortedTxn> aborted = List.of();
        boolean isCommittedOnly = isolation == Isolation.READ_COMMITTED;
        boolean hidesMarkers = !asked.reader().showsMarkers();
        if ((isCommittedOnly || hidesMarkers) && hasTransactional(batches, range)) {
            if (isCommittedOnly) {
                BatchSummary summary = range == null ? BatchSummary.of(batches) : range.batches();
                aborted = abortedIn(summary, request.offset(), source);
                if (aborted == null) {
                    return null;
                }
            }
            if (hidesMarkers) {
                batches = TransactionalBatches.hide(batches, aborted, request.limitOffset(), rules);
                aborted = List.of();
            }
        }
        long localStart = log.startOffset();
        return new ConsumerRead.Data(
                batches,
                view.highWatermark(),
                tier.logStartFor(localStart),
                read.onlyEmpty() ? view.endPosition(isolation) : found.position(),
                view.leaderEpoch(),
                read.onlyEmpty(),
                view.lastStableOffsetFrom(localStart),
                aborted,
                readBytes);
    }

    private @Nullable ConsumerRead withoutData(BatchSource.Miss miss, long offset, PartitionView view) {
        if (miss instanceof BatchSource.Pending pending) {
            boolean yields = pending.isOverdue()
                    && view.role() == PartitionView.Role.FOLLOWER
                    && rules.keeps(SafetyRule.FOLLOWER_YIELDS_TIER_READS);
            return yields ? toLeader(view) : waiting(view);
        }
        if (miss instanceof BatchSource.Damaged damaged) {
            return corrupt(damaged.how(), view);
        }
        return miss instanceof BatchSource.Evicted ? null : outOfRange(offset, view, log.end());
    }

    private static boolean hasTransactional(ByteBuffer batches, @Nullable FileRange range) {
        return range == null
                ? TransactionalBatches.anyIn(batches)
                : range.batches().hasTransactional();
    }

    /**
     * A Kafka client drops a listed producer's batches until it sees an abort marker. So a transaction whose marker was skipped must not be
     * listed: the client would drop the committed one after it.
     *
     * @return null if the batches must be read again
     */
    private static @Nullable List<AbortedTxn> abortedIn(BatchSummary batches, long fetchOffset, BatchSource source) {
        return source.aborted(Math.max(fetchOffset, batches.baseOffset()), batches.nextOffset());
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
                    tier.epochs().epochAt(found.offset()));
        }
        ErrorCode givenUp = tier.isTiered() ? ErrorCode.OFFSET_NOT_AVAILABLE : ErrorCode.REQUEST_TIMED_OUT;
        return result instanceof TimeSearch.None
                ? new OffsetLookup.Found(latest.offset(), latest.leaderEpoch())
                : new OffsetLookup.Refused(givenUp, PartitionState.NO_LEADER, latest.leaderEpoch());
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
        long localStart = log.startOffset();
        return new ConsumerRead.Data(
                NO_BATCHES,
                view.highWatermark(),
                tier.logStartFor(localStart),
                position,
                view.leaderEpoch(),
                false,
                view.lastStableOffsetFrom(localStart),
                List.of(),
                0);
    }

    /** No batches, and no append ends the wait for them. */
    ConsumerRead waiting(PartitionView view) {
        return nothing(view, TierReads.PENDING_POSITION);
    }

    private ConsumerRead toLeader(PartitionView view) {
        return new ConsumerRead.Refused(
                ErrorCode.NOT_LEADER_OR_FOLLOWER,
                "this follower cannot read the tier of " + log.partition(),
                view.leader(),
                view.leaderEpoch(),
                tier.logStartOffset());
    }

    private ConsumerRead corrupt(String how, PartitionView view) {
        return new ConsumerRead.Refused(
                ErrorCode.CORRUPT_MESSAGE,
                log.partition() + how,
                PartitionState.NO_LEADER,
                view.leaderEpoch(),
                tier.logStartOffset());
    }

    private ConsumerRead outOfRange(long offset, PartitionView view, LogEnd end) {
        String message = "offset " + offset + " of " + log.partition() + " is outside " + tier.logStartOffset() + ".."
                + end.offset();
        return new ConsumerRead.Refused(
                ErrorCode.OFFSET_OUT_OF_RANGE,
                message,
                PartitionState.NO_LEADER,
                view.leaderEpoch(),
                tier.logStartOffset());
    }
}
