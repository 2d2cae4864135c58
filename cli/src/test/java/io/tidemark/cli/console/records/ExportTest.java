package io.tidemark.cli.console.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.NamedCsvRecord;
import io.tidemark.cli.console.web.Response;
import io.tidemark.cli.serde.Decoded;
import io.tidemark.cli.serde.Decoder;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.record.Header;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ExportTest {
    private final MemoryTopic topic = new MemoryTopic();
    private final ManualClock clock = new ManualClock();
    private Decoder decoder = Decoder.NONE;
    private long maxBytes = Export.MAX_BYTES;

    private Response export(String parameters, String type) {
        Query query = MemoryTopic.query(parameters, decoder);
        return new Export(query, topic.open(query), clock, maxBytes).ofAll(type);
    }

    private static String text(Response file) {
        return StandardCharsets.UTF_8.decode(file.body().duplicate()).toString();
    }

    static List<Long> offsets(Response file) {
        return text(file)
                .lines()
                .map(line -> JsonParser.parseString(line)
                        .getAsJsonObject()
                        .get("offset")
                        .getAsLong())
                .toList();
    }

    /** The reader refuses rows of different lengths. */
    private List<NamedCsvRecord> csv() {
        String text = text(export("", Export.CSV));
        assertThat(text).startsWith("\ufeff");
        return CsvReader.builder().ofNamedCsvRecord(text.substring(1)).stream().toList();
    }

    @Test
    void shouldWriteWholeValues() {
        String value = "ä,\"\r\n".repeat(50_000);
        topic.partition(0).add(0, "\0\1", value, new Header("trace", null)).add(1, "", null);

        List<NamedCsvRecord> rows = csv();

        assertThat(rows.get(0).getFields().subList(3, 9))
                .containsExactly(
                        "1970-01-01T00:00:00Z",
                        "AAE=",
                        "base64",
                        value,
                        "text",
                        "[{\"key\":\"trace\",\"value\":null}]");
        assertThat(rows.get(1).getFields().subList(4, 8)).containsExactly("", "text", "", "null");
        assertThat(text(export("", Export.JSON_LINES))).contains(new JsonPrimitive(value).toString());
    }

    @Test
    void shouldKeepTextAsTextAndNumbersAsNumbers() {
        for (String text : List.of(
                "=1+1", "+1", "-1", "@A1", "\tx", "\r=1", " \u00a0=1", "\uff1d1", "'x", "007", "1e5", "1".repeat(16))) {
            assertThat(CsvCell.of(text)).isEqualTo("\"'" + text + "\"");
        }
        for (String text : List.of("", "a=1", "0", "42", "007 Bond")) {
            assertThat(CsvCell.of(text)).isEqualTo("\"" + text + "\"");
        }
        assertThat(CsvCell.of(new JsonPrimitive(-1))).isEqualTo("-1");
    }

    @Test
    void shouldGiveEachFieldAColumnWhoseNameIsNoFormula() {
        topic.partition(0)
                .add(0, "=key", "{\"=1+1\":\"=2+2\",\"a\":{\"b\":-1.50}}")
                .add(1, null, "{\"a.b\":[2]}");

        List<NamedCsvRecord> rows = csv();

        assertThat(rows.get(0).getHeader()).endsWith("note", "value.\"=1+1\"", "value.a.b", "value.\"a.b\"");
        assertThat(rows.get(0).getFields()).contains("'=key").endsWith("'=2+2", "-1.50", "");
        assertThat(rows.get(1).getFields()).endsWith("", "", "[2]");
    }

    @Test
    void shouldSayWhichRowsHaveFieldsWithoutAColumn() {
        for (int i = 0; i <= CsvTable.MAX_FIELD_COLUMNS; i++) {
            topic.partition(0).add(0, null, "{\"f" + i + "\":1}");
        }

        assertThat(csv())
                .filteredOn(row -> row.getField("note").equals("some fields are only in the column value"))
                .extracting(row -> row.getField("value"))
                .containsExactly("{\"f500\":1}");
    }

    @Test
    void shouldWaitForSchemasBetweenTurnsAndRefuseDuringAnOutage() {
        SlowDecoder slow = new SlowDecoder(topic);
        decoder = slow;
        topic.partition(0).add(9).gap(2).add(1);

        assertThat(offsets(export("field=id>6", Export.JSON_LINES))).containsExactly(7L, 8L, 11L);
        slow.isDown = true;
        assertThatThrownBy(() -> export("field=id>6", Export.CSV)).hasMessageContaining("registry does not respond");
    }

    @Test
    void shouldNameTheFileAfterTheRecordsThatTheFilterCouldNotRead() {
        decoder = record -> new Decoded.Failed("damaged", false);
        topic.partition(0).add(3);

        assertThat(export("field=id=1", Export.CSV).headers().toString()).contains("orders-without-3-undecoded.csv");
        assertThat(csv()).hasSize(3).allMatch(row -> row.getField("note").equals("value: damaged"));
    }

    @Test
    void shouldRefuseRatherThanCutOff() {
        topic.partition(0).add(100);
        maxBytes = 1_000;
        assertRefused("it has more than 1.0 kB");
        maxBytes = Export.MAX_BYTES;
        topic.partition(0).add(0, "k", "x".repeat(Export.MAX_RECORD_BYTES));
        assertRefused("the record at offset 100 of partition 0 has more than 8.0 MB");
        topic.beforeEachCall = () -> clock.advance(Export.MAX_TIME.dividedBy(3));
        assertRefused("it takes more than 3 minutes");
        topic.beforeEachCall = () -> topic.partition(0).start++;
        assertRefused("old records were deleted");
        topic.partition(1).isOffline = true;
        assertRefused("partition 1 has no leader");
    }

    private void assertRefused(String cause) {
        for (String type : List.of(Export.CSV, Export.JSON_LINES)) {
            assertThatThrownBy(() -> export("", type)).hasMessageStartingWith("nothing was exported: " + cause);
        }
    }
}
