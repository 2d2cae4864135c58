package io.tidemark.cli.serde;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.gson.JsonElement;
import io.tidemark.cli.schema.Limits;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.LogRecord;
import java.nio.ByteBuffer;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class FieldFilterTest {
    private static final String VALUE = """
            {"id":9007199254740993,"big":"10","zip":"007","none":null,"a.b":true,"key":1,"day":"2026-03-01",
             "at":"2026-03-01T10:00:00.250Z","clock":"10:00:00.500","took":"10s","rule":"a or b=1",
             "amount":{"long":1},"lines":[{"sku":"a b","price":2.50},{"sku":"c","price":10}]}""";
    private static final DecodedRecord RECORD = DecodedRecord.raw(new ConsumerRecord(
            new TopicPartition("t", 0), new LogRecord(0, 0, UTF_8.encode("k1"), UTF_8.encode(VALUE), List.of()), 0));

    @Test
    void shouldNotParseAValueAboveTheLimit() {
        LogRecord large = new LogRecord(0, 0, null, ByteBuffer.allocate(Limits.MAX_VALUE_BYTES + 1), List.of());
        DecodedRecord record = DecodedRecord.raw(new ConsumerRecord(new TopicPartition("t", 0), large, 0));

        assertThat(FieldFilter.parse("value!=1").matches(record)).isFalse();
        assertThat(FieldFilter.parse("value!=1").cannotRead(record)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id=9007199254740993",
                "big>9",
                "at>2026-03-01T10:00:00Z",
                "at>\"2026-03-01T10:00:00Z\"",
                "at=2026-03-01T11:00:00.25+01:00",
                "at<2026-03-01 10:01",
                "at>2026-03-01",
                "at~2026-03-01",
                "clock=10:00:00.5",
                "took>9.5s",
                "$.zip='007'",
                "rule='a or b=1'",
                "rule~a or b",
                "zip=007",
                "none=null",
                "\"a.b\"=true",
                "key=k1",
                "value.key == 1",
                "\"key\"=1",
                "day>=2026-02",
                "lines.price=2.5",
                "lines[1].sku=c",
                "lines.sku~ b",
                "lines.sku!=c",
                "amount=1",
                "amount.long=1"
            })
    void shouldMatch(String filter) {
        assertThat(FieldFilter.parse(filter).matches(RECORD)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "id=9007199254740992",
                "zip=7",
                "at<=2026-03-01T10:00:00Z",
                "at>2026-03-01T09:00-02:00",
                "id>2026-03-01",
                "big<2026-03-01",
                "big=\"10.0\"",
                "none=\"null\"",
                "none>a",
                "missing!=1",
                "key=1",
                "day>1",
                "lines[0].sku=c",
                "lines[2].sku=c"
            })
    void shouldNotMatch(String filter) {
        assertThat(FieldFilter.parse(filter).matches(RECORD)).isFalse();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "id", "=1", "a..b=1", "a[x]=1", "a<>1", "a=>1", "a=~b", "a=1 AND b>2", "a='x' || b='y'"})
    void shouldRefuse(String filter) {
        assertThatThrownBy(() -> FieldFilter.parse(filter)).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void shouldParseARecordOnceForAllConditions() {
        JsonElement first = RECORD.json(Part.VALUE);

        assertThat(RECORD.json(Part.KEY)).isNull();
        assertThat(RECORD.json(Part.VALUE)).isNotNull().isSameAs(first);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "at>2026-02-30",
                "at=2026-13-01",
                "at!=2026-03-01T25:00",
                "at<='2026-02-29T10:00:00Z'",
                "at>=2026-03-01T10:00+19:00",
                "clock<10:61"
            })
    void shouldRefuseAnImpossibleTime(String filter) {
        assertThatThrownBy(() -> FieldFilter.parse(filter))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("not a valid date or time");
    }

    @ParameterizedTest
    @ValueSource(strings = {"day='0000-00-00'", "day~2026-02-30", "clock=00:11:22:33:44:55", "clock>'45:10'"})
    void shouldCompareAnImpossibleTimeThatIsMeantAsText(String filter) {
        assertThat(FieldFilter.parse(filter).matches(RECORD)).isFalse();
    }
}
