package io.tidemark.server.share;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.groups.share.Acquired;
import io.tidemark.groups.share.SharePartition;
import io.tidemark.model.ErrorCode;
import io.tidemark.record.BatchCompactor;
import io.tidemark.record.Codec;
import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.record.RecordBatches;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.OptionalLong;
import java.util.Random;
import org.junit.jupiter.api.Test;

final class SentBatchesTest {
    /** Offsets 100 to 199, with values that do not compress. */
    private static ByteBuffer batch(Codec codec) {
        Random random = new Random(932);
        RecordBatchBuilder builder = new RecordBatchBuilder(codec, 1 << 20, 1 << 20);
        for (int i = 0; i < 100; i++) {
            ByteBuffer value = ByteBuffer.allocate(1_000);
            random.nextBytes(value.array());
            builder.tryAppend(5_000L + i, value.slice(0, 4), value, List.of(new Header("h", value.slice(4, 2))));
        }
        ByteBuffer bytes = builder.build(ProducerStamp.NONE);
        RecordBatch.at(bytes, 0).assign(100, 7);
        return bytes;
    }

    private static ByteBuffer sent(ByteBuffer batch, Acquired... ranges) {
        var read = new ReadBatches(
                ErrorCode.NONE, "", 0, batch, List.of(RecordBatch.at(batch, 0)), ReadLease.NONE, () -> {});
        return SentBatches.of(read, new SharePartition.Acquisition(List.of(ranges), List.of(0), false))
                .get(0);
    }

    @Test
    void shouldSendAMemberOnlyItsRecordsOfLargeBatches() {
        LeaderRig rig = new LeaderRig();
        rig.first.append(2, 1_000);
        rig.worker("ann").fetch(998);

        var result = rig.worker("bob").fetch(2).result().join();

        assertThat(RecordBatches.of(result.partitions().get(0).batches()))
                .flatExtracting(batch -> batch.select((key, offset) -> true))
                .extracting(LogRecord::offset)
                .containsExactly(998L, 999L);
    }

    @Test
    void shouldKeepTheRecordsTheOffsetsAndTheEpoch() {
        ByteBuffer stored = batch(Codec.NONE);
        List<LogRecord> all = RecordBatch.at(stored, 0).select((key, offset) -> true);

        ByteBuffer bytes = sent(stored, new Acquired(103, 103, 2), new Acquired(150, 151, 1));

        RecordBatch batch = RecordBatch.at(bytes, 0);
        assertThat(batch.records()).containsExactly(all.get(3), all.get(50), all.get(51));
        assertThat(batch.toString()).startsWith("batch 100..199 epoch 7 records 3 ");
        assertThat(batch.isCrcValid()).isTrue();
        assertThat(bytes.capacity()).isLessThan(2 * bytes.remaining());
    }

    @Test
    void shouldNotGiveADamagedBatchANewChecksum() {
        ByteBuffer stored = batch(Codec.NONE);
        stored.put(500, (byte) ~stored.get(500));

        assertThat(sent(stored, new Acquired(100, 100, 1))).isEqualTo(stored);
    }

    @Test
    void shouldSendNoEmptyBatch() {
        RecordBatch full = RecordBatch.at(batch(Codec.NONE), 0);
        ByteBuffer compacted =
                BatchCompactor.retain(full, full.select((key, offset) -> offset > 110), OptionalLong.empty());

        assertThat(sent(compacted, new Acquired(100, 101, 1))).isEqualTo(compacted);
    }

    @Test
    void shouldNotRebuildWhatIsCompressedOrLargelyAcquired() {
        assertThat(sent(batch(Codec.GZIP), new Acquired(100, 100, 1))).isEqualTo(batch(Codec.GZIP));
        assertThat(sent(batch(Codec.NONE), new Acquired(100, 125, 1))).isEqualTo(batch(Codec.NONE));
    }
}
