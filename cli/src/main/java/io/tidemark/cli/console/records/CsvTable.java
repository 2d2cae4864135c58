package io.tidemark.cli.console.records;

import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.records.RecordJson;
import io.tidemark.cli.serde.Decoded;
import io.tidemark.cli.serde.DecodedRecord;
import io.tidemark.cli.serde.Part;
import io.tidemark.cli.support.Output;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.record.LogRecord;
import io.tidemark.record.RecordBatchBuilder;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Records as CSV. The first columns hold the whole record, and the others repeat its fields one by one. Those are known only after the last
 * record, so the rows wait in a file. Not thread-safe.
 */
final class CsvTable {
    /** A map may have other keys in each record. */
    static final int MAX_FIELD_COLUMNS = 500;

    private static final int MAX_NAME_LENGTH = 500;
    private static final List<String> FIRST_COLUMNS = List.of(
            "topic", "partition", "offset", "time", "key", "keyFormat", "value", "valueFormat", "headers", "note");
    private static final int NOTE = FIRST_COLUMNS.indexOf("note");
    private static final Pattern PLAIN_NAME = Pattern.compile("[\\p{L}\\p{N}_-]+");

    /** Without it, Excel does not read UTF-8. */
    private static final String BYTE_ORDER_MARK = "\ufeff";

    /** The position of each column. */
    private final Map<String, Integer> columns = new LinkedHashMap<>();

    /** For each row its number of cells, its size and its bytes. */
    private final Spool rows;

    CsvTable(Spool rows) {
        this.rows = rows;
        FIRST_COLUMNS.forEach(name -> columns.put(name, columns.size()));
    }

    void add(DecodedRecord decoded) throws IOException {
        ConsumerRecord source = decoded.source();
        LogRecord record = source.record();
        List<String> cells = new ArrayList<>();
        cells.add(CsvCell.of(source.partition().topic()));
        cells.add(Integer.toString(source.partition().partition()));
        cells.add(Long.toString(record.offset()));
        boolean hasTime = record.timestampMs() != RecordBatchBuilder.NO_TIMESTAMP;
        cells.add(hasTime ? Instant.ofEpochMilli(record.timestampMs()).toString() : "");
        cells.addAll(contentAndFormat(record.key(), decoded.key()));
        cells.addAll(contentAndFormat(record.value(), decoded.value()));
        cells.add(CsvCell.of(RecordJson.headers(record.headers())));
        cells.add("");
        String note = Selector.reason(decoded);
        for (Part part : Part.values()) {
            String name = Output.word(part);
            if (decoded.json(part) instanceof JsonObject object && !addFields(name, object, cells)) {
                note += (note.isEmpty() ? "" : "; ") + "some fields are only in the column " + name;
            }
        }
        cells.set(NOTE, note.isEmpty() ? "" : CsvCell.of(note));
        byte[] row = utf8(String.join(",", cells));
        rows.write(ByteBuffer.allocate(2 * Integer.BYTES)
                .putInt(cells.size())
                .putInt(row.length)
                .flip());
        rows.write(row);
    }

    private static List<String> contentAndFormat(@Nullable ByteBuffer stored, Decoded decoded) {
        if (decoded instanceof Decoded.Value value) {
            return List.of(CsvCell.of(value.json()), CsvCell.of(value.format()));
        } else if (stored == null) {
            return List.of("", CsvCell.of("null"));
        }
        Optional<String> text = new Preview(stored, stored.remaining()).text();
        return List.of(
                CsvCell.of(text.orElseGet(() -> base64(stored))), CsvCell.of(text.isPresent() ? "text" : "base64"));
    }

    private static String base64(ByteBuffer bytes) {
        return StandardCharsets.US_ASCII
                .decode(Base64.getEncoder().encode(bytes.duplicate()))
                .toString();
    }

    /** Returns whether each field has a column. A name with other characters is quoted, so that a.b differs from b in a. */
    private boolean addFields(String path, JsonObject object, List<String> cells) {
        boolean isComplete = true;
        for (Map.Entry<String, JsonElement> field : object.entrySet()) {
            String own = field.getKey();
            String name =
                    path + "." + (PLAIN_NAME.matcher(own).matches() ? own : Output.Json.text(new JsonPrimitive(own)));
            isComplete &= name.length() <= MAX_NAME_LENGTH && addField(name, field.getValue(), cells);
        }
        return isComplete;
    }

    private boolean addField(String name, JsonElement value, List<String> cells) {
        if (value instanceof JsonObject nested && !nested.isEmpty()) {
            return addFields(name, nested, cells);
        }
        int column = columns.getOrDefault(name, columns.size());
        if (column == FIRST_COLUMNS.size() + MAX_FIELD_COLUMNS) {
            return false;
        }
        columns.put(name, column);
        while (cells.size() <= column) {
            cells.add("");
        }
        cells.set(column, CsvCell.of(value));
        return true;
    }

    void writeTo(Spool file) throws IOException {
        file.write(utf8(
                columns.keySet().stream().map(CsvCell::of).collect(Collectors.joining(",", BYTE_ORDER_MARK, "\r\n"))));
        ByteBuffer all = rows.content();
        while (all.hasRemaining()) {
            int cells = all.getInt();
            int sizeBytes = all.getInt();
            file.write(all.slice(all.position(), sizeBytes));
            file.write(utf8(",".repeat(columns.size() - cells) + "\r\n"));
            all.position(all.position() + sizeBytes);
        }
    }

    private static byte[] utf8(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }
}
