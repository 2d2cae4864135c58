package io.tidemark.txn.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnState;
import io.tidemark.record.Codec;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.txn.StoredTxn;
import io.tidemark.txn.StoredTxn.Cause;
import io.tidemark.txn.StoredTxn.Outcome;
import io.tidemark.txn.TxnDecision.TxnRecord;
import io.tidemark.txn.TxnSettings;
import java.nio.ByteBuffer;
import java.util.HexFormat;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;

final class TxnCodecTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final ProducerIdAndEpoch LARGEST = new ProducerIdAndEpoch(Long.MAX_VALUE, Short.MAX_VALUE);

    /** Stored data must open in later releases. */
    @Test
    void shouldKeepTheFormat() {
        ProducerIdAndEpoch old = new ProducerIdAndEpoch(7, (short) 1);
        ProducerIdAndEpoch next = new ProducerIdAndEpoch(7, (short) 2);
        StoredTxn txn = new StoredTxn(
                next,
                TxnState.PREPARE_COMMIT,
                5,
                6,
                9,
                new TreeSet<>(
                        List.of(new TopicPartition("a", 0), new TopicPartition("a", 3), new TopicPartition("b", 1))),
                List.of(new Outcome(old, Cause.ENDED, true, next)));
        ByteBuffer key = bytes("03e8 0002 6964");
        ByteBuffer value = bytes(
                "0000 0a0408071002 1003 1805 2006 2809 32070a016112020003 32060a0162120101 3a100a0408071001100118012204 08071002");

        assertThat(TxnCodec.key("id")).isEqualTo(key);
        assertThat(TxnCodec.value(txn)).isEqualTo(value);
        assertThat(TxnCodec.decode(key, value)).isEqualTo(new TxnRecord("id", txn));
        assertThat(TxnCodec.decode(key, null)).isEqualTo(new TxnRecord("id", null));
    }

    @ParameterizedTest
    @EnumSource(TxnState.class)
    void shouldReadWhatItWroteAndStayWithinTheBound(TxnState state) {
        String id = "\u20ac".repeat(TxnSettings.MAX_ID_LENGTH);
        SortedSet<TopicPartition> partitions = new TreeSet<>();
        IntStream.range(0, 500)
                .forEach(i -> partitions.add(new TopicPartition("x".repeat(240) + i, Integer.MAX_VALUE)));
        List<Outcome> history = IntStream.range(0, 16)
                .mapToObj(
                        i -> new Outcome(new ProducerIdAndEpoch(-1, (short) -1), Cause.values()[i % 4], true, LARGEST))
                .toList();
        StoredTxn txn = new StoredTxn(LARGEST, state, Long.MAX_VALUE, Integer.MAX_VALUE, -1, partitions, history);
        RecordBatchBuilder batch = new RecordBatchBuilder(Codec.NONE, 1 << 20, 1 << 20);
        batch.tryAppend(0, TxnCodec.key(id), TxnCodec.value(txn), List.of());

        assertThat(TxnCodec.decode(TxnCodec.key(id), TxnCodec.value(txn))).isEqualTo(new TxnRecord(id, txn));
        assertThat((long) batch.sizeBytes()).isLessThanOrEqualTo(txn.maxRecordBytes());
    }

    @Test
    void shouldSkipOtherKeyVersions() {
        assertThat(TxnCodec.decode(bytes("0000 0002 6964"), bytes("ff"))).isNull();
    }

    @ParameterizedTest
    @CsvSource({
        "03e8 0009 69, 0000, too short",
        "03e8 0001 69, 00, too short",
        "03e8 0001 69, 0001, unknown version 1",
        "03e8 0001 69, 0000 ff, not a valid protobuf",
        "03e8 0001 69, 0000 1009, unknown state",
        "03e8 0001 69, 0000 1003, no outcome"
    })
    void shouldRefuseDamage(String key, String value, String reason) {
        assertThatThrownBy(() -> TxnCodec.decode(bytes(key), bytes(value)))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining(reason);
    }

    private static ByteBuffer bytes(String hex) {
        return ByteBuffer.wrap(HEX.parseHex(hex.replace(" ", "")));
    }
}
