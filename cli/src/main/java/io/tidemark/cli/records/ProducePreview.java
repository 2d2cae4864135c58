package io.tidemark.cli.records;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.Output;
import io.tidemark.client.producer.ProducerRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** What {@code produce --dry-run} shows: how many records it would send, and the first of them. */
final class ProducePreview {
    private static final int SHOWN_RECORDS = 10;
    private static final int SHOWN_HEADERS = 20;
    private static final int SHOWN_CHARS = 200;

    /** More than the shown characters can take in UTF-8. */
    private static final int START_BYTES = 4 * SHOWN_CHARS;

    private final TargetTopic topic;
    private final List<PartEncoder> encoders;
    private final List<ProducerRecord> first = new ArrayList<>();
    private final List<String> details = new ArrayList<>();
    private long records;
    private long tombstones;

    ProducePreview(TargetTopic topic, List<PartEncoder> encoders) {
        this.topic = topic;
        this.encoders = encoders;
    }

    void add(ProducerRecord record) {
        records++;
        tombstones += record.value() == null ? 1 : 0;
        if (records > SHOWN_RECORDS) {
            return;
        }
        Integer partition = topic.partitionOf(record);
        first.add(record);
        details.add("record " + records + ", to " + (partition == null ? "any partition" : "partition " + partition));
        details.add("  key: " + shown(record.key()));
        details.add("  value: " + shown(record.value()));
        record.headers().stream()
                .limit(SHOWN_HEADERS)
                .forEach(header -> details.add("  header " + cut(header.key()) + ": " + shown(header.value())));
        if (record.headers().size() > SHOWN_HEADERS) {
            details.add("  and " + (record.headers().size() - SHOWN_HEADERS) + " more headers");
        }
    }

    void report(Output out) {
        JsonObject json = new JsonObject();
        json.addProperty("dryRun", true);
        json.addProperty("records", records);
        json.addProperty("tombstones", tombstones);
        List<String> lines = new ArrayList<>();
        lines.add("would send " + records + (records == 1 ? " record to " : " records to ") + topic.name()
                + (tombstones == 0 ? "" : ", " + tombstones + " with a null value (tombstone)"));
        for (PartEncoder each : encoders) {
            json.addProperty(each.part().word() + RecordJson.FORMAT, each.format());
            if (each.encodes()) {
                lines.add(each.part().word() + "s: " + each.format());
            }
        }
        if (out.isForPrograms()) {
            json.add("first", firstAsJson());
        }
        lines.addAll(details);
        if (records > SHOWN_RECORDS) {
            lines.add("and " + (records - SHOWN_RECORDS) + " more");
        }
        out.lines(json, topic.name(), lines);
    }

    /** With whole keys and values, which take several times their size. */
    private JsonArray firstAsJson() {
        JsonArray all = new JsonArray();
        for (ProducerRecord record : first) {
            JsonObject json = new JsonObject();
            json.addProperty("partition", topic.partitionOf(record));
            json.addProperty("timestampMs", record.timestampMs());
            RecordJson.addContent(json, record.key(), record.value(), record.headers());
            all.add(json);
        }
        return all;
    }

    private static String shown(@Nullable ByteBuffer bytes) {
        if (bytes == null) {
            return "null";
        }
        ByteBuffer start = bytes.slice(bytes.position(), Math.min(bytes.remaining(), START_BYTES));
        String text = cut(Bytes.text(start));
        boolean isText =
                Bytes.isUtf8(bytes) && text.chars().allMatch(c -> c >= ' ' || c == '\n' || c == '\r' || c == '\t');
        String hex = HexFormat.of().formatHex(Bytes.copy(start));
        return bytes.remaining()
                + (bytes.remaining() == 1 ? " byte, " : " bytes, ")
                + (isText ? "text " + text : "hex " + cut(hex));
    }

    private static String cut(String text) {
        return text.length() <= SHOWN_CHARS ? text : text.substring(0, SHOWN_CHARS) + "...";
    }
}
