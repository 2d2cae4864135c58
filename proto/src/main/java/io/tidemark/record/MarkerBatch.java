package io.tidemark.record;

import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TxnMarker;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;

/**
 * A {@link TxnMarker} as Kafka's control batch: transactional, with the producer's id and epoch, the sequence -1 and one record.
 *
 * <pre>
 * key     version int16 0, type int16: 0 abort, 1 commit
 * value   version int16 0, coordinatorEpoch int32
 * header  "txn": the transaction's number, int64. Kafka has no such header, and its clients ignore it
 * </pre>
 */
public final class MarkerBatch {
    /** No marker is larger. */
    public static final int MAX_BYTES = 1024;

    private static final String NUMBER_HEADER = "txn";
    private static final short VERSION = 0;
    private static final short ABORT = 0;
    private static final short COMMIT = 1;
    private static final int KEY_BYTES = 2 * Short.BYTES;
    private static final int VALUE_BYTES = Short.BYTES + Integer.BYTES;
    private static final int EXPECTED_BYTES = 128;

    private MarkerBatch() {}

    /** The batch, in a new buffer, without offset and leader epoch. */
    public static ByteBuffer of(TxnMarker marker, long wallMs) {
        ByteBuffer key = ByteBuffer.allocate(KEY_BYTES).putShort(VERSION).putShort(marker.commit() ? COMMIT : ABORT);
        ByteBuffer value = ByteBuffer.allocate(VALUE_BYTES).putShort(VERSION).putInt(marker.coordinatorEpoch());
        Header number =
                new Header(NUMBER_HEADER, ByteBuffer.allocate(Long.BYTES).putLong(0, marker.number()));
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, EXPECTED_BYTES, MAX_BYTES);
        builder.tryAppend(wallMs, key.flip(), value.flip(), List.of(number));
        ByteBuffer batch = builder.build(ProducerStamp.NONE)
                .putShort(RecordBatch.ATTRIBUTES_AT, (short) (RecordBatch.TRANSACTIONAL_BIT | RecordBatch.CONTROL_BIT))
                .putLong(RecordBatch.PRODUCER_ID_AT, marker.producer().id())
                .putShort(RecordBatch.PRODUCER_EPOCH_AT, marker.producer().epoch());
        RecordBatch.at(batch, 0).updateCrc();
        return batch;
    }

    /**
     * The marker in the batch; empty if it is no control batch, one of another type, or one without a readable record. A marker that
     * Kafka wrote has {@link TxnMarker#NO_NUMBER}. The CRC is not checked.
     *
     * @param batch whole, if it is a control batch
     */
    public static Optional<TxnMarker> in(RecordBatch batch) {
        if (!batch.isControl() || !batch.isTransactional() || batch.recordCount() != 1) {
            return Optional.empty();
        }
        try {
            return decode(batch, batch.records().iterator().next());
        } catch (InvalidBatchException e) {
            return Optional.empty();
        }
    }

    private static Optional<TxnMarker> decode(RecordBatch batch, LogRecord record) {
        ByteBuffer key = record.key();
        ByteBuffer value = record.value();
        if (key == null || key.remaining() < KEY_BYTES || value == null || value.remaining() < VALUE_BYTES) {
            return Optional.empty();
        }
        short type = key.getShort(key.position() + Short.BYTES);
        if (type != ABORT && type != COMMIT) {
            return Optional.empty();
        }
        ProducerIdAndEpoch producer = new ProducerIdAndEpoch(batch.producerId(), batch.producerEpoch());
        int coordinatorEpoch = value.getInt(value.position() + Short.BYTES);
        return Optional.of(new TxnMarker(producer, type == COMMIT, coordinatorEpoch, numberOf(record)));
    }

    private static long numberOf(LogRecord record) {
        for (Header header : record.headers()) {
            ByteBuffer value = header.value();
            if (header.key().equals(NUMBER_HEADER) && value != null && value.remaining() == Long.BYTES) {
                return value.getLong(value.position());
            }
        }
        return TxnMarker.NO_NUMBER;
    }
}
