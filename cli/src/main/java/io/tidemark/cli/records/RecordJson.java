package io.tidemark.cli.records;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Printable;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.record.Header;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A record as one line of JSON. Where a key or value is not UTF-8, its text has U+FFFD and {@code keyBase64} or {@code valueBase64} has
 * the bytes. The keys are a contract.
 */
public final class RecordJson {
    static final String BASE64 = "Base64";

    private RecordJson() {}

    public static void write(ConsumerRecord record, OutputStream out) throws IOException {
        out.write((line(record) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    /** The same JSON, with escapes also for the control characters that JSON allows. */
    static void writeToTerminal(ConsumerRecord record, OutputStream out) throws IOException {
        out.write((Printable.of(line(record)) + "\n").getBytes(StandardCharsets.UTF_8));
    }

    private static String line(ConsumerRecord record) {
        JsonObject json = new JsonObject();
        json.addProperty("topic", record.partition().topic());
        json.addProperty("partition", record.partition().partition());
        json.addProperty("offset", record.offset());
        json.addProperty("leaderEpoch", record.leaderEpoch());
        json.addProperty("timestampMs", record.record().timestampMs());
        add(json, "key", record.record().key());
        add(json, "value", record.record().value());
        json.add("headers", headers(record.record().headers()));
        return Output.Json.text(json);
    }

    /** In their order; names may come more than once. */
    private static JsonArray headers(List<Header> headers) {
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
