package io.tidemark.cli.records;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.serde.Decoded;
import io.tidemark.cli.serde.DecodedRecord;
import io.tidemark.cli.serde.Part;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Printable;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record as one line of JSON. Where a key or value is not UTF-8, its text has U+FFFD and {@code keyBase64} or {@code valueBase64} has
 * the bytes. Decoding adds {@code valueDecoded} and {@code valueFormat}, or {@code valueError}, and the same for the key. The keys are a contract.
 */
public final class RecordJson {
    static final String BASE64 = "Base64";
    static final String DECODED = "Decoded";
    static final String FORMAT = "Format";
    static final String ERROR = "Error";

    private RecordJson() {}

    public static void write(ConsumerRecord record, OutputStream out) throws IOException {
        write(DecodedRecord.raw(record), out);
    }

    public static void write(DecodedRecord record, OutputStream out) throws IOException {
        out.write((line(record) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** The same JSON, with escapes also for the control characters that JSON allows. */
    static void writeToTerminal(DecodedRecord record, OutputStream out) throws IOException {
        out.write((Printable.of(line(record)) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** Without the line feed. */
    public static String line(DecodedRecord decoded) {
        ConsumerRecord record = decoded.source();
        JsonObject json = new JsonObject();
        json.addProperty("topic", record.partition().topic());
        json.addProperty("partition", record.partition().partition());
        json.addProperty("offset", record.offset());
        json.addProperty("leaderEpoch", record.leaderEpoch());
        json.addProperty("timestampMs", record.record().timestampMs());
        LogRecord stored = record.record();
        addContent(json, stored.key(), stored.value(), stored.headers());
        for (Part part : Part.values()) {
            if (decoded.get(part) instanceof Decoded.Value value) {
                json.add(part.word() + DECODED, value.json());
                json.addProperty(part.word() + FORMAT, value.format());
            } else if (decoded.get(part) instanceof Decoded.Failed failed) {
                json.addProperty(part.word() + ERROR, failed.reason());
            }
        }
        return Output.Json.text(json);
    }

    static void addContent(
            JsonObject json, @Nullable ByteBuffer key, @Nullable ByteBuffer value, List<Header> headers) {
        add(json, "key", key);
        add(json, "value", value);
        json.add("headers", headers(headers));
    }

    /** In their order; names may come more than once. */
    public static JsonArray headers(List<Header> headers) {
        JsonArray all = new JsonArray();
        for (Header header : headers) {
            JsonObject json = new JsonObject();
            json.addProperty("key", header.key());
            add(json, "value", header.value());
            all.add(json);
        }
        return all;
    }

    private static void add(JsonObject json, String name, @Nullable ByteBuffer bytes) {
        json.addProperty(name, bytes == null ? null : Bytes.text(bytes));
        if (bytes != null && !Bytes.isUtf8(bytes)) {
            json.addProperty(name + BASE64, Base64.getEncoder().encodeToString(Bytes.copy(bytes)));
        }
    }
}
