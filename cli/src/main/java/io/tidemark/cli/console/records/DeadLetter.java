package io.tidemark.cli.console.records;

import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.support.Output;
import io.tidemark.record.LogRecord;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Where a dead letter comes from, by its headers. Any producer can write those, so they only make suggestions. Pure.
 *
 * @param original the page of the record that was given up; null if the headers do not say where that is
 * @param isEmpty whether it has neither a key nor a value, as when its queue copies no records
 */
record DeadLetter(String source, @Nullable Link original, boolean isEmpty) {
    /** Of queues, and of Kafka Connect. */
    private static final List<String> PREFIXES = List.of("__dlq.errors.", "__connect.errors.");

    private static final int MAX_HEADER_BYTES = 249;
    private static final Pattern TOPIC = Pattern.compile("[\\w.-]+");
    private static final Pattern NUMBER = Pattern.compile("\\d{1,19}");

    /** Null for another record. One that was sent back to its source keeps the headers, but is no dead letter there. */
    static @Nullable DeadLetter of(String topic, LogRecord record) {
        for (String prefix : PREFIXES) {
            String source = header(record, prefix + "topic", TOPIC);
            if (source.isEmpty() || source.equals(topic)) {
                continue;
            }
            String partition = header(record, prefix + "partition", NUMBER);
            String offset = header(record, prefix + "offset", NUMBER);
            Link original = Section.records(source)
                    .with("partition", partition)
                    .with("from", Output.word(Query.From.RECORD))
                    .with("offset", offset);
            return new DeadLetter(
                    source,
                    partition.isEmpty() || offset.isEmpty() ? null : original,
                    record.key() == null && record.value() == null);
        }
        return null;
    }

    /** The last one with this name; empty if there is none, or it has another form. */
    private static String header(LogRecord record, String name, Pattern form) {
        return record.headers().stream()
                .filter(header -> header.key().equals(name))
                .reduce((earlier, later) -> later)
                .map(header -> Preview.of(header.value(), MAX_HEADER_BYTES))
                .filter(preview -> !preview.isCut())
                .flatMap(Preview::text)
                .filter(form.asMatchPredicate())
                .orElse("");
    }
}
