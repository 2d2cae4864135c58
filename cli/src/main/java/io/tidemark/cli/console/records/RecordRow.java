package io.tidemark.cli.console.records;

import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.serde.Serdes;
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
        @Nullable DeadLetter deadLetter,
        Link sendAgain,
        @Nullable Link page) {
    private static final DateTimeFormatter TIME =
            DateTimeFormatter.ofPattern("uuuu-MM-dd HH:mm:ss.SSS", Locale.ROOT).withZone(ZoneOffset.UTC);

    /**
     * The key or the value.
     *
     * @param storedSize empty if it has no bytes
     * @param raw the page that shows it without decoding
     */
    record Part(
            String title, Content content, String storedSize, String format, String failure, Link raw, Link download) {
        static Part of(String title, Shown shown, Link raw, Link download) {
            return new Part(
                    title,
                    Content.of(shown.preview()).abridged(),
                    shown.storedBytes() == 0 ? "" : Units.bytes(shown.storedBytes()),
                    shown.format(),
                    shown.problem(),
                    raw,
                    download);
        }
    }

    record HeaderRow(String name, Content content) {}

    static RecordRow of(Query query, String topicId, Match match) {
        Link page = Section.records(query.topic())
                .with("partition", match.partition())
                .with("from", Output.word(Query.From.RECORD))
                .with("offset", match.offset())
                .with(Decoders.KEYS, query.decoders().keyFormat())
                .with(Decoders.VALUES, query.decoders().valueFormat())
                .with("uncommitted", query.isolation() == Isolation.READ_COMMITTED ? "" : "on");
        Link download = new Link(RecordPages.DOWNLOAD, page.parameters()).with("id", topicId);
        int moreHeaders = match.headerCount() - match.headers().size();
        return new RecordRow(
                match.partition(),
                match.offset(),
                time(match.timestampMs()),
                Units.bytes(match.sizeBytes()),
                Part.of("Key", match.key(), page.with(Decoders.KEYS, Serdes.RAW), download.with("part", "key")),
                Part.of("Value", match.value(), page.with(Decoders.VALUES, Serdes.RAW), download.with("part", "value")),
                match.headers().stream()
                        .map(header -> new HeaderRow(header.name(), Content.of(header.value())))
                        .toList(),
                moreHeaders == 0 ? "" : Units.count(moreHeaders),
                match.deadLetter(),
                ResendForm.link(page, topicId, match),
                query.from() == Query.From.RECORD ? null : page);
    }

    /** In UTC. */
    static String time(long timestampMs) {
        return timestampMs == RecordBatchBuilder.NO_TIMESTAMP
                ? "no timestamp"
                : TIME.format(Instant.ofEpochMilli(timestampMs));
    }
}
