package io.tidemark.core.log;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.internal.LogTiering;
import io.tidemark.core.log.internal.ProducerHistory;
import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.core.log.segment.LogTime;
import io.tidemark.model.ActiveProducer;
import io.tidemark.record.RecordBatch;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** The {@link LogTiering} of a {@link SegmentedLog}. It has no state of its own. */
final class SegmentedTiering implements LogTiering {
    private final LogState state;
    private final LogHead head;
    private final LogTruncator truncator;
    private final SegmentedTransactions transactions;

    SegmentedTiering(LogState state, LogHead head, LogTruncator truncator, SegmentedTransactions transactions) {
        this.state = state;
        this.head = head;
        this.truncator = truncator;
        this.transactions = transactions;
    }

    @Override
    public LogConfig config() {
        return state.config();
    }

    @Override
    public void evictBelow(long bound) {
        head.evictBelow(bound);
    }

    @Override
    public void evictAtOnce(boolean isUrgent) {
        head.evictAtOnce(isUrgent);
    }

    @Override
    public long retainedFrom(long goneBelow, LogTime now) {
        return head.retainedFrom(goneBelow, now);
    }

    @Override
    public LogEnd restartAt(RestartPoint point) {
        return truncator.restartAt(point.offset(), point.lastEpoch(), decode(point.producers()));
    }

    @Override
    public void endTransactions(RestartPoint point, long wallMs, int leaderEpoch) {
        if (point.open().isEmpty()) {
            return;
        }
        Map<Long, Boolean> isCommitted = new HashMap<>();
        point.open().forEach(outcome -> isCommitted.put(outcome.producerId(), outcome.committed()));
        for (ActiveProducer producer : transactions.producers()) {
            long firstOffset = producer.openTxnFirstOffset();
            Boolean commits = isCommitted.get(producer.producer().id());
            if (commits != null && firstOffset >= 0 && firstOffset < point.offset()) {
                // Refused only if the transaction or the leadership has ended meanwhile.
                var _ = transactions.endOpenAt(firstOffset, commits, wallMs, leaderEpoch);
            }
        }
    }

    @Override
    public ProducerHistory producersFrom(ByteBuffer encoded) {
        ProducerStates states = new ProducerStates();
        decode(encoded).ifPresent(states::restore);
        return new History(states);
    }

    private static Optional<ProducerSnapshot> decode(ByteBuffer encoded) {
        byte[] bytes = new byte[encoded.remaining()];
        encoded.duplicate().get(bytes);
        return ProducerSnapshot.decode(bytes);
    }

    private final class History implements ProducerHistory {
        private final ProducerStates states;

        History(ProducerStates states) {
            this.states = states;
        }

        @Override
        public void apply(RecordBatch batch) {
            var _ = states.onAppended(batch, UnstableTransactions.NO_POSITION);
        }

        @Override
        public List<Long> openTransactions() {
            return states.all().stream()
                    .filter(ProducerState::hasOpenTransaction)
                    .map(ProducerState::producerId)
                    .toList();
        }

        @Override
        public ByteBuffer encode(long endOffset, int lastEpoch) {
            states.onCommitted(Long.MAX_VALUE);
            // Only the log can tell how long a producer has been idle: record timestamps cannot.
            state.lock();
            try {
                state.requireUsable();
                states.retainKnownTo(state.producers);
            } finally {
                state.unlock();
            }
            return ByteBuffer.wrap(
                    states.snapshot(new LogEnd(endOffset, 0, lastEpoch), 0).encode());
        }
    }
}
