package io.tidemark.cli.console.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.serde.Decoded;
import io.tidemark.record.Header;
import io.tidemark.record.LogRecord;
import java.util.List;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class FilterTest {
    private static final LogRecord RECORD = new LogRecord(
            0,
            0,
            MemoryTopic.bytes("user-17"),
            MemoryTopic.bytes("Grüße aus Köln"),
            List.of(
                    new Header("trace", MemoryTopic.bytes("a=b")),
                    new Header("none", null),
                    new Header("blank", MemoryTopic.bytes(""))));

    private static Predicate<LogRecord> filter(String key, String header, String text) {
        Filter filter = Filter.of(key, header, text, "");
        return record -> filter.matchesHeaders(record)
                && filter.matchesKey(record, new Decoded.Raw())
                && filter.matchesContent(MemoryTopic.undecoded(record));
    }

    private static List<String> matching(Function<String, Predicate<LogRecord>> filter, String... texts) {
        return Stream.of(texts).filter(text -> filter.apply(text).test(RECORD)).toList();
    }

    @Test
    void shouldMatchTheWholeKeyAsTextOrBytes() {
        assertThat(matching(key -> filter(key, "", ""), "user-17", "user-1", "USER-17", "0x757365722d3137", "0x7"))
                .containsExactly("user-17", "0x757365722d3137");
    }

    @Test
    void shouldMatchAHeaderByNameOrByNameAndValue() {
        assertThat(matching(
                        header -> filter("", header, ""),
                        "trace",
                        "trac",
                        "trace=a=b",
                        "trace=a",
                        "none",
                        "none=",
                        "blank="))
                .containsExactly("trace", "trace=a=b", "none", "blank=");
    }

    @Test
    void shouldFindTextInKeyValueAndHeaderValues() {
        assertThat(matching(text -> filter("", "", text), "ER-1", "grüße", "Köln", "a=b", "trace", "Kölner", ".*"))
                .containsExactly("ER-1", "grüße", "Köln", "a=b");
    }

    @Test
    void shouldMatchAKeyAsThePageShowsIt() {
        for (String key : List.of("{\"id\":1,\"name\":\"a b\"}", "\0\0\0*")) {
            String shown = Content.of(Preview.of(MemoryTopic.bytes(key), 128)).summary();

            assertThat(shown).isNotEqualTo(key);
            assertThat(filter(shown, "", "").test(record(key, null))).as(shown).isTrue();
            assertThat(filter(shown, "", "").test(record("{\"id\":1,\"name\":\"ab\"}", null)))
                    .isFalse();
            assertThat(filter(shown, "", "").test(record(null, null))).isFalse();
        }
    }

    @Test
    void shouldFindTextHoweverItIsEscapedIndentedOrCapitalised() {
        LogRecord record = record(
                null,
                "{\"cn\":\"\\u6211\\u7231\",\"e\":\"\\uD83D\\uDE00\",\"url\":\"http:\\/\\/x\\u003fa\",\"ru\": \"МИР 🌍\"}\\u00");
        Predicate<String> isFound = text -> filter("", "", text).test(record);

        assertThat(List.of("我爱", "😀", "http://x?a", "мир 🌍", "\"cn\": \"我", "\"ru\":\"м", "\\u6211", "\\u62"))
                .allMatch(isFound);
        assertThat(List.of("爱我", "😁", "http://y", "мир🌍", "\"cn\": \"爱")).noneMatch(isFound);
    }

    private static LogRecord record(String key, String value) {
        return new LogRecord(0, 0, MemoryTopic.bytes(key), MemoryTopic.bytes(value), List.of());
    }

    @Test
    void shouldRequireAllConditions() {
        assertThat(filter("user-17", "trace", "aus").test(RECORD)).isTrue();
        assertThat(filter("user-17", "trace", "nach").test(RECORD)).isFalse();
        assertThat(filter("null", "", "").test(new LogRecord(0, 0, null, null, List.of())))
                .isFalse();
    }
}
