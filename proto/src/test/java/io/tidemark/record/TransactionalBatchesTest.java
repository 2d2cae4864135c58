package io.tidemark.record;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TxnMarker;
import java.nio.ByteBuffer;
import java.util.List;
import org.apache.kafka.common.record.ControlRecordType;
import org.apache.kafka.common.record.EndTransactionMarker;
import org.apache.kafka.common.record.MemoryRecords;
import org.apache.kafka.common.record.MutableRecordBatch;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Markers and transactional batches, beside Kafka's. */
final class TransactionalBatchesTest {
    private static final ProducerIdAndEpoch PRODUCER = new ProducerIdAndEpoch(7, (short) 3);
    private static final ProducerStamp STAMP = new ProducerStamp(7, (short) 3, 0);
    private static final ProducedLimits LIMITS = ProducedLimits.ofBytes(1 << 10);

    private static RecordBatchBuilder oneRecord() {
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, 1 << 10, 1 << 10);
        builder.tryAppend(5, ByteBuffer.allocate(4), ByteBuffer.allocate(6), List.of());
        return builder;
    }

    private static void assertInvalid(ByteBuffer batch, ProducedLimits limits, String reason) {
        BatchValidation found = BatchValidator.validateProduced(batch, limits);
        assertThat(found.error()).isEqualTo(ErrorCode.INVALID_RECORD);
        assertThat(found.message()).contains(reason);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void shouldWriteMarkersThatKafkaReadsAndReadKafkas(boolean commit) {
        TxnMarker marker = new TxnMarker(PRODUCER, commit, 11, 1L << 40);
        EndTransactionMarker kafkas =
                new EndTransactionMarker(commit ? ControlRecordType.COMMIT : ControlRecordType.ABORT, 11);
        ByteBuffer ours = MarkerBatch.of(marker, 1_234);

        MutableRecordBatch read = MemoryRecords.readableRecords(ours.duplicate())
                .batches()
                .iterator()
                .next();
        read.ensureValid();
        assertThat(read.isControlBatch() && read.isTransactional()).isTrue();
        assertThat(List.of(
                        read.producerId(),
                        (long) read.producerEpoch(),
                        (long) read.baseSequence(),
                        read.maxTimestamp()))
                .containsExactly(7L, 3L, -1L, 1_234L);
        assertThat(EndTransactionMarker.deserialize(read.iterator().next())).isEqualTo(kafkas);
        assertThat(MarkerBatch.in(RecordBatch.at(ours, 0))).contains(marker);
        ByteBuffer theirs =
                MemoryRecords.withEndTransactionMarker(7, (short) 3, kafkas).buffer();
        assertThat(MarkerBatch.in(RecordBatch.at(theirs, 0)))
                .contains(new TxnMarker(PRODUCER, commit, 11, TxnMarker.NO_NUMBER));
    }

    @Test
    void shouldFindNoMarkerInDataOrInAnUnreadableControlBatch() {
        ByteBuffer marker = MarkerBatch.of(new TxnMarker(PRODUCER, true, 0, 1), 0);
        int typeAt = RecordBatch.HEADER_BYTES + 8;

        assertThat(MarkerBatch.in(RecordBatch.at(oneRecord().buildTransactional(STAMP), 0)))
                .isEmpty();
        assertThat(marker.get(typeAt)).isEqualTo((byte) 1);
        assertThat(MarkerBatch.in(RecordBatch.at(marker.put(typeAt, (byte) 2), 0)))
                .isEmpty();
        assertThat(MarkerBatch.in(RecordBatch.at(marker.put(RecordBatch.HEADER_BYTES, (byte) 0x7e), 0)))
                .isEmpty();
    }

    @Test
    void shouldAcceptTransactionalBatchesOnlyInATransactionAndMarkersOnlyFromALeader() {
        ByteBuffer transactional = oneRecord().buildTransactional(STAMP);
        ByteBuffer marker = MarkerBatch.of(new TxnMarker(PRODUCER, true, 0, 1), 0);

        assertThat(BatchValidator.validateProduced(transactional, LIMITS.transactional())
                        .isValid())
                .isTrue();
        assertInvalid(transactional, LIMITS, "needs a request with a transactional id");
        assertInvalid(oneRecord().build(STAMP), LIMITS.transactional(), "only transactional batches");
        assertInvalid(marker, LIMITS.transactional(), "control");
        RecordBatch.at(marker, 0).assign(0, 0);
        assertThat(BatchValidator.validateReplicated(marker, 0, 0).isValid()).isTrue();
        RecordBatch.at(transactional, 0).stamp(ProducerStamp.NONE);
        assertInvalid(transactional, LIMITS.transactional(), "needs a producer id");
        assertThatIllegalArgumentException().isThrownBy(() -> oneRecord().buildTransactional(ProducerStamp.NONE));
    }
}
