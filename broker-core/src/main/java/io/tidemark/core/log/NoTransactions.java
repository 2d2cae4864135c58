package io.tidemark.core.log;

import io.tidemark.model.AbortedTxn;
import io.tidemark.model.ActiveProducer;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TxnMarker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/** For an implementation of {@link Log} that does not support transactions: it has none, and refuses all. */
enum NoTransactions implements LogTransactions {
    INSTANCE;

    private static final AppendResult REFUSED =
            new AppendResult.Refused(ErrorCode.INVALID_TXN_STATE, "this log does not support transactions");

    @Override
    public AppendResult append(ByteBuffer batches, int leaderEpoch, UnknownProducers unknown, long number) {
        return REFUSED;
    }

    @Override
    public AppendResult appendMarker(TxnMarker marker, long wallMs, int leaderEpoch) {
        return REFUSED;
    }

    @Override
    public AppendResult abortOpenAt(long firstOffset, long wallMs, int leaderEpoch) {
        return REFUSED;
    }

    @Override
    public boolean isOpen(ProducerIdAndEpoch producer) {
        return false;
    }

    @Override
    public Optional<Start> firstUnstable(long highWatermark) {
        return Optional.empty();
    }

    @Override
    public List<AbortedTxn> aborted(long fromOffset, long toOffset) {
        return List.of();
    }

    @Override
    public Object segmentsVersion() {
        return this;
    }

    @Override
    public List<ActiveProducer> producers() {
        return List.of();
    }

    @Override
    public long replicatedBound() {
        return 0;
    }

    @Override
    public void replicatedBound(long offset) {
        // There are no markers to keep.
    }
}
