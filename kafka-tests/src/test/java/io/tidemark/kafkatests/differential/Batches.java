package io.tidemark.kafkatests.differential;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.function.LongFunction;
import java.util.zip.CRC32C;
import org.apache.kafka.common.compress.Compression;
import org.apache.kafka.common.header.Header;
import org.apache.kafka.common.header.internals.RecordHeader;
import org.apache.kafka.common.record.internal.DefaultRecord;
import org.apache.kafka.common.record.internal.EndTransactionMarker;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.record.internal.Record;
import org.apache.kafka.common.record.internal.RecordBatch;
import org.apache.kafka.common.record.internal.SimpleRecord;
import org.apache.kafka.common.utils.Utils;
import org.apache.kafka.common.utils.internals.ByteBufferOutputStream;

/** Builds the record batches of a script, valid or not, and describes those that a fetch returns. */
final class Batches {
    private static final int HEADER_BYTES = 61;
    private static final int CRC_AT = 17;
    private static final int ATTRIBUTES_AT = 21;

    private Batches() {}

    /** @param specs one batch, or an array of them */
    static MemoryRecords build(JsonNode specs, long startMs) throws IOException {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (JsonNode spec : specs.isArray() ? specs : List.of(specs)) {
            byte[] batch = spec.has("legacy") ? legacy(spec, startMs) : batch(spec, startMs);
            all.write(Arrays.copyOf(batch, batch.length + spec.path("resize").asInt()));
        }
        return MemoryRecords.readableRecords(ByteBuffer.wrap(all.toByteArray()));
    }

    private static byte[] legacy(JsonNode spec, long startMs) {
        SimpleRecord record = new SimpleRecord(startMs, new byte[1], new byte[100]);
        return Utils.toArray(MemoryRecords.withRecords((byte) spec.get("legacy").asInt(), codec(spec), record)
                .buffer());
    }

    private static byte[] batch(JsonNode spec, long startMs) throws IOException {
        int n = spec.path("n").asInt(1);
        long time = spec.path("timestamp").asLong(startMs + spec.path("time").asLong());
        long maxTimeDelta = 0;
        ByteBufferOutputStream records = new ByteBufferOutputStream(256);
        try (DataOutputStream out =
                new DataOutputStream(codec(spec).wrapForOutput(records, RecordBatch.MAGIC_VALUE_V2))) {
            for (int i = 0; i < n; i++) {
                long timeDelta = spec.path("timeDeltas").path(i).asLong(i);
                maxTimeDelta = Math.max(maxTimeDelta, timeDelta);
                Header[] headers = spec.has("header")
                        ? new Header[] {new RecordHeader("h", Utils.toNullableArray(bytes(spec.get("header"), "")))}
                        : new Header[0];
                DefaultRecord.writeTo(
                        out,
                        spec.path("offsetDeltas").path(i).asInt(i),
                        timeDelta,
                        bytes(spec.path("key"), "k"),
                        bytes(spec.path("value"), "v"),
                        headers);
            }
        }
        ByteBuffer body = records.buffer().flip();
        ByteBuffer batch = ByteBuffer.allocate(HEADER_BYTES + body.remaining());
        batch.putLong(spec.path("baseOffset").asLong(0))
                .putInt(spec.path("length").asInt(batch.capacity() - 12))
                .putInt(spec.path("leaderEpoch").asInt(-1))
                .put((byte) spec.path("magic").asInt(2))
                .putInt(0)
                .putShort(
                        (short) (codec(spec).type().id | spec.path("attributes").asInt()))
                .putInt(spec.path("lastOffsetDelta").asInt(n - 1))
                .putLong(time)
                .putLong(spec.path("maxTimestamp").asLong(time + maxTimeDelta))
                .putLong(spec.path("producer").asLong(-1))
                .putShort((short) spec.path("epoch").asInt(spec.has("producer") ? 0 : -1))
                .putInt(spec.path("sequence").asInt(spec.has("producer") ? 0 : -1))
                .putInt(spec.path("count").asInt(n))
                .put(body);
        CRC32C crc = new CRC32C();
        crc.update(batch.array(), ATTRIBUTES_AT, batch.capacity() - ATTRIBUTES_AT);
        return batch.putInt(CRC_AT, spec.path("crc").asInt((int) crc.getValue()))
                .array();
    }

    private static Compression codec(JsonNode spec) {
        return Compression.of(spec.path("codec").asText("none")).build();
    }

    private static ByteBuffer bytes(JsonNode text, String otherwise) {
        return text.isNull() ? null : ByteBuffer.wrap(text.asText(otherwise).getBytes(UTF_8));
    }

    /** The whole batches. Clients ignore a partial one at the end. */
    static ArrayNode describe(byte[] bytes, LongFunction<String> time) {
        ArrayNode batches = Script.JSON.createArrayNode();
        for (RecordBatch batch :
                MemoryRecords.readableRecords(ByteBuffer.wrap(bytes)).batches()) {
            batch.ensureValid();
            ObjectNode node = batches.addObject()
                    .put("offsets", batch.baseOffset() + ".." + batch.lastOffset())
                    .put("epoch", batch.partitionLeaderEpoch())
                    .put("codec", batch.compressionType().name)
                    .put("maxTime", batch.timestampType() + "/" + time.apply(batch.maxTimestamp()))
                    .put(
                            "producer",
                            (batch.isTransactional() ? "some" : batch.producerId()) + "/" + batch.producerEpoch() + "/"
                                    + batch.baseSequence());
            ArrayNode records = node.putArray("data");
            for (Record record : batch) {
                if (batch.isControlBatch()) {
                    // Without the header in which Tidemark has the transaction's number.
                    records.add(EndTransactionMarker.deserialize(record)
                            .controlType()
                            .name());
                    continue;
                }
                records.add(record.offset() + "/" + time.apply(record.timestamp()) + "/" + text(record.key()) + "/"
                        + text(record.value()) + Arrays.toString(record.headers()));
            }
        }
        return batches;
    }

    private static String text(ByteBuffer bytes) {
        return bytes == null ? null : Utils.utf8(bytes);
    }
}
