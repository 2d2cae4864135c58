package io.tidemark.sim.mirror;

import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatch;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RecordMark;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * A batch of Kafka's format, with an encoder of its own. Its offsets count from 0.
 *
 * @param records what compaction has left
 * @param deleteHorizonMs -1 until compaction has kept a tombstone or a marker of it
 */
public record ProducedBatch(
        Kind kind,
        ProducerStamp stamp,
        long timestampMs,
        int lastOffsetDelta,
        List<RecordMark> records,
        long deleteHorizonMs) {
    private static final int TRANSACTIONAL = 0x10;
    private static final int CONTROL = 0x20;
    private static final int DELETE_HORIZON = 0x40;
    private static final int MOST_RECORD_BYTES = 64;
    private static final int VARINT_BITS = 7;

    /** What its attributes say. */
    public enum Kind {
        PLAIN,
        TRANSACTIONAL,
        COMMIT,
        ABORT
    }

    public ProducedBatch {
        records = List.copyOf(records);
    }

    /** As a producer sends it. */
    public static ProducedBatch of(Kind kind, ProducerStamp stamp, long timestampMs, List<RecordMark> records) {
        return new ProducedBatch(kind, stamp, timestampMs, records.size() - 1, records, -1);
    }

    /** One record of a producer without idempotence, with that text as its key and its value. */
    public static ProducedBatch single(String text, long timestampMs) {
        return of(Kind.PLAIN, ProducerStamp.NONE, timestampMs, List.of(new RecordMark(0, text, text)));
    }

    /** As Kafka writes it: without a number. */
    public static ProducedBatch marker(boolean commits, ProducerStamp producer, long timestampMs) {
        RecordMark record = new RecordMark(0, "\0\0\0" + (commits ? "\1" : "\0"), "\0\0\0\0\0\0");
        return of(commits ? Kind.COMMIT : Kind.ABORT, producer, timestampMs, List.of(record));
    }

    public boolean isMarker() {
        return kind == Kind.COMMIT || kind == Kind.ABORT;
    }

    /** What compaction leaves of it. */
    public ProducedBatch keeping(List<RecordMark> kept, long horizonMs) {
        return new ProducedBatch(kind, stamp, timestampMs, lastOffsetDelta, kept, horizonMs);
    }

    /** In a new buffer. */
    public ByteBuffer bytes(long baseOffset, int leaderEpoch) {
        int attributes = (kind == Kind.PLAIN ? 0 : TRANSACTIONAL)
                | (isMarker() ? CONTROL : 0)
                | (deleteHorizonMs < 0 ? 0 : DELETE_HORIZON);
        long baseMs = deleteHorizonMs < 0 ? timestampMs : deleteHorizonMs;
        ByteBuffer out = ByteBuffer.allocate(RecordBatch.HEADER_BYTES + records.size() * MOST_RECORD_BYTES);
        out.putLong(baseOffset)
                .putInt(0)
                .putInt(leaderEpoch)
                .put(RecordBatch.MAGIC)
                .putInt(0);
        out.putShort((short) attributes).putInt(lastOffsetDelta);
        out.putLong(records.isEmpty() ? -1 : baseMs).putLong(timestampMs);
        out.putLong(stamp.producerId()).putShort(stamp.producerEpoch()).putInt(isMarker() ? -1 : stamp.baseSequence());
        out.putInt(records.size());
        for (RecordMark record : records) {
            ByteBuffer body = ByteBuffer.allocate(MOST_RECORD_BYTES).put((byte) 0);
            putVarint(body, timestampMs - baseMs);
            putVarint(body, record.offset());
            putText(body, record.key());
            putText(body, record.value());
            putVarint(body, 0);
            putVarint(out, body.position());
            out.put(body.flip());
        }
        out.flip().putInt(RecordBatch.LENGTH_AT, out.limit() - RecordBatch.ENTRY_OVERHEAD_BYTES);
        CRC32C crc = new CRC32C();
        crc.update(out.slice(RecordBatch.ATTRIBUTES_AT, out.limit() - RecordBatch.ATTRIBUTES_AT));
        return out.putInt(RecordBatch.MAGIC_AT + 1, (int) crc.getValue());
    }

    private static void putText(ByteBuffer out, @Nullable String text) {
        putVarint(out, text == null ? -1 : text.length());
        if (text != null) {
            out.put(LogContents.bytes(text));
        }
    }

    private static void putVarint(ByteBuffer out, long value) {
        long left = (value << 1) ^ (value >> (Long.SIZE - 1));
        while (left >>> VARINT_BITS != 0) {
            out.put((byte) (left | 0x80));
            left >>>= VARINT_BITS;
        }
        out.put((byte) left);
    }
}
