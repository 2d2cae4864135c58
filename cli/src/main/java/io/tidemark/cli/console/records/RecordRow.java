package io.tidemark.cli.console.records;

import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.Units;
import io.tidemark.model.Isolation;
import io.tidemark.record.RecordBatchBuilder;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * A match as a page shows it. Pure.
 *
 * @param moreHeaders how many are left out; empty if none is
 * @param page of this record alone, with longer previews; null on that page
 */
record RecordRow(
        int partition,
        long offset,
        String time,
        String size,
        Part key,
        Part value,
        List<HeaderRow> headers,
        String moreHeaders,
        @Nullable Link page) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

    /** The key or the value. */
    record Part(String title, Content content, Link download) {}

    record HeaderRow(String name, Content content) {}

    static RecordRow of(Query query, String topicId, Match match) {
        Link page = Section.records(query.topic())
                .with("partition", match.partition())
                .with("from", Output.word(Query.From.RECORD))
                .with("offset", match.offset())
                .with("uncommitted", query.isolation() == Isolation.READ_COMMITTED ? "" : "on");
        Link download = new Link(RecordPages.DOWNLOAD, page.parameters()).with("id", topicId);
        int moreHeaders = match.headerCount() - match.headers().size();
        return new RecordRow(
                match.partition(),
                match.offset(),
                time(match.timestampMs()),
                Units.bytes(match.sizeBytes()),
                new Part("Key", Content.of(match.key()).abridged(), download.with("part", "key")),
                new Part("Value", Content.of(match.value()).abridged(), download.with("part", "value")),
                match.headers().stream()
                        .map(header -> new HeaderRow(header.name(), Content.of(header.value())))
                        .toList(),
                moreHeaders == 0 ? "" : Units.count(moreHeaders),
                query.from() == Query.From.RECORD ? null : page);
    }

    /** In UTC. */
    static String time(long timestampMs) {
        return timestampMs == RecordBatchBuilder.NO_TIMESTAMP
                ? "no timestamp"
                : TIME.format(Instant.ofEpochMilli(timestampMs));
    }
}
