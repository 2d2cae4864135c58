package io.tidemark.core.log;

import io.tidemark.core.log.segment.Segment;
import io.tidemark.core.log.segment.Segments;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.ActiveProducer;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TxnMarker;
import io.tidemark.record.MarkerBatch;
import io.tidemark.record.RecordBatch;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The transactions of a {@link SegmentedLog}. */
final class SegmentedTransactions implements LogTransactions {
    private static final Logger LOG = LoggerFactory.getLogger(SegmentedTransactions.class);

    private final SegmentedLog log;
    private final LogState state;
    private final LogAppender appender;
    private final FlushTrigger flushes;
    private final SafetyRules rules;
    private volatile long replicatedBound;

    SegmentedTransactions(
            SegmentedLog log, LogState state, LogAppender appender, FlushTrigger flushes, SafetyRules rules) {
        this.flushes = flushes;
        this.log = log;
        this.state = state;
        this.appender = appender;
        this.rules = rules;
    }

    @Override
    public AppendResult append(ByteBuffer batches, int leaderEpoch, UnknownProducers unknown, long number) {
        return append(batches, leaderEpoch, unknown, number, 0);
    }

    @Override
    public AppendResult append(
            ByteBuffer batches, int leaderEpoch, UnknownProducers unknown, long number, long lostMarkers) {
        return log.asLeader(
                leaderEpoch, batches, () -> appender.inTransaction(batches, leaderEpoch, unknown, number, lostMarkers));
    }

    @Override
    public long lostMarkers() {
        return state.producers.lostMarkers();
    }

    @Override
    public AppendResult appendMarker(TxnMarker marker, long wallMs, int leaderEpoch) {
        if (marker.producer().id() < 0 || marker.producer().epoch() < 0) {
            return new AppendResult.Refused(ErrorCode.INVALID_RECORD, "a marker needs a producer id and an epoch");
        }
        ByteBuffer batch = MarkerBatch.of(marker, wallMs);
        return log.asLeader(leaderEpoch, batch, () -> appender.marker(marker, batch, leaderEpoch));
    }

    @Override
    public AppendResult abortOpenAt(long firstOffset, long wallMs, int leaderEpoch) {
        return endOpenAt(firstOffset, false, wallMs, leaderEpoch);
    }

    /** As {@link #abortOpenAt}, with either outcome. */
    AppendResult endOpenAt(long firstOffset, boolean commit, long wallMs, int leaderEpoch) {
        Optional<ActiveProducer> owner = locked(() -> ownerOf(firstOffset));
        AppendResult none =
                new AppendResult.Refused(ErrorCode.INVALID_TXN_STATE, "no open transaction begins at " + firstOffset);
        if (owner.isEmpty()) {
            return none;
        }
        TxnMarker marker =
                new TxnMarker(owner.get().producer(), commit, owner.get().coordinatorEpoch(), TxnMarker.NO_NUMBER);
        ByteBuffer batch = MarkerBatch.of(marker, wallMs);
        return log.asLeader(
                leaderEpoch,
                batch,
                () -> ownerOf(firstOffset).isPresent() ? appender.unchecked(batch, leaderEpoch) : none);
    }

    @Override
    public boolean isOpen(ProducerIdAndEpoch producer) {
        return locked(() -> {
            ProducerState known = state.producers.get(producer.id());
            return known != null && known.hasOpenTransaction() && known.epoch() == producer.epoch();
        });
    }

    @Override
    public Optional<Start> firstUnstable(long highWatermark) {
        long committed = rules.keeps(SafetyRule.STABLE_WHEN_MARKER_COMMITTED) ? highWatermark : Long.MAX_VALUE;
        return state.producers.unstable().first(committed);
    }

    @Override
    public List<AbortedTxn> aborted(long fromOffset, long toOffset) {
        LogView view = state.view();
        try {
            List<AbortedTxn> found = search(view, fromOffset, toOffset);
            // Whoever truncates, swaps or removes a segment publishes other segments before a file name is used again.
            if (state.view().segments() == view.segments()) {
                return found;
            }
        } catch (IOException e) {
            LOG.debug("cannot read an abort index of {}; retrying under the lock", state.partition, e);
        }
        state.lock();
        try {
            return search(state.view(), fromOffset, toOffset);
        } catch (IOException e) {
            throw state.fence("read an abort index of", e);
        } finally {
            state.unlock();
        }
    }

    @Override
    public Object segmentsVersion() {
        return state.lastView().segments();
    }

    @Override
    public void flushAfter(Predicate<RecordBatch> needsFlush) {
        flushes.flushAfter(needsFlush);
    }

    @Override
    public boolean awaitsFlush() {
        return flushes.neededBelow() > log.forcedEnd().offset();
    }

    @Override
    public int openCount() {
        return locked(() -> state.producers.unstable().openCount());
    }

    @Override
    public List<ActiveProducer> producers() {
        return locked(() ->
                state.producers.all().stream().map(ProducerState::describe).toList());
    }

    @Override
    public long replicatedBound() {
        return replicatedBound;
    }

    @Override
    public void replicatedBound(long offset) {
        replicatedBound = offset;
    }

    private static List<AbortedTxn> search(LogView view, long fromOffset, long toOffset) throws IOException {
        Segments segments = view.segments();
        List<AbortedTxn> found = new ArrayList<>();
        for (Segment segment : segments.from(segments.startFor(fromOffset).base())) {
            segment.aborts().search(fromOffset, toOffset, entry -> found.add(entry.txn()));
        }
        found.removeIf(txn -> txn.markerOffset() >= view.end().offset());
        found.sort(Comparator.comparingLong(AbortedTxn::firstOffset));
        return found;
    }

    private Optional<ActiveProducer> ownerOf(long firstOffset) {
        return state.producers.all().stream()
                .filter(each -> each.hasOpenTransaction() && each.txn().firstOffset() == firstOffset)
                .map(ProducerState::describe)
                .findFirst();
    }

    private <T> T locked(Supplier<T> query) {
        state.lock();
        try {
            state.requireUsable();
            return query.get();
        } finally {
            state.unlock();
        }
    }
}
