package io.tidemark.cli.console.records;

import io.tidemark.cli.console.web.Response;
import io.tidemark.cli.records.ConsumeRun.Range;
import io.tidemark.cli.records.RecordJson;
import io.tidemark.cli.serde.DecodedRecord;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Units;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.OffsetOutOfRangeException;
import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * The matches of a search as a file. They are read again, since a search keeps only their starts. The file is finished before the response
 * begins, so a browser gets all of it or an error. For one use, by one thread.
 */
final class Export {
    static final String JSON_LINES = "jsonl";
    static final String CSV = "csv";
    static final long MAX_BYTES = 250_000_000;

    /** A row is built in the heap, where escapes and copies make it many times the size of its record. */
    static final int MAX_RECORD_BYTES = 8_000_000;

    /** Leaves time for the transfer: the listener ends a response after five minutes. */
    static final Duration MAX_TIME = Duration.ofMinutes(3);

    private static final String NARROW = "narrow the search, or use tidemark consume, which has no limit";

    private final Query query;
    private final Source source;
    private final Clock clock;
    private final long maxBytes;
    private final long startNs;
    private final Selector selector;
    private long written;

    /** Of a record that the present read has offered, and that must be read again; -1 if there is none. */
    private long declinedOffset;

    private record Stretch(int partition, Range range) {}

    private interface Rows {
        void add(DecodedRecord record) throws IOException;
    }

    Export(Query query, Source source, Clock clock, long maxBytes) {
        this.query = query;
        this.source = source;
        this.clock = clock;
        this.maxBytes = maxBytes;
        this.startNs = clock.monotonicNs();
        this.selector = new Selector(query);
    }

    /** In the order of the page. */
    Response ofPage(Findings page, String type) {
        if (!source.extent().topicId().equals(page.topicId())) {
            throw Reading.recreated(query.topic());
        }
        List<Stretch> stretches = page.matches().stream()
                .map(match -> new Stretch(match.partition(), new Range(match.offset(), match.offset() + 1)))
                .toList();
        ByteBuffer content = write(page.topicId(), stretches, type);
        if (written < stretches.size()) {
            throw refusal("records of the page have been removed since the search", "search again");
        }
        return download("-page", page.undecoded(), type, content);
    }

    /** Partition by partition, up to the ends that they have now. */
    Response ofAll(String type) {
        if (query.from() == Query.From.TAIL) {
            throw new CommandFailure(ExitCode.USAGE, "a live tail has no end", "export its page");
        }
        Extent extent = source.extent();
        if (!extent.offline().isEmpty()) {
            throw refusal(
                    "partition " + extent.offline().first() + " has no leader",
                    "wait for one, or export another partition");
        }
        List<Stretch> stretches = new ArrayList<>();
        extent.plan(query).ranges().forEach((partition, range) -> stretches.add(new Stretch(partition, range)));
        ByteBuffer content = write(extent.topicId(), stretches, type);
        return download("", selector.undecoded(), type, content);
    }

    /** Neither format has a place for a warning, so the file's name has it. */
    private Response download(String scope, Undecoded undecoded, String type, ByteBuffer content) {
        String warning = undecoded.leftOut() == 0 ? "" : "-without-" + undecoded.leftOut() + "-undecoded";
        return Response.download(query.topic() + scope + warning + "." + type, content);
    }

    private ByteBuffer write(String topicId, List<Stretch> stretches, String type) {
        try (Spool file = new Spool(maxBytes)) {
            switch (type) {
                case JSON_LINES ->
                    stretches.forEach(each -> read(topicId, each, match -> RecordJson.write(match, file)));
                case CSV -> {
                    try (Spool rows = new Spool(maxBytes)) {
                        CsvTable table = new CsvTable(rows);
                        stretches.forEach(each -> read(topicId, each, table::add));
                        table.writeTo(file);
                    }
                }
                default -> throw new CommandFailure(ExitCode.USAGE, "an export needs as=jsonl or as=csv");
            }
            return file.content();
        } catch (OffsetOutOfRangeException e) {
            throw refusal("old records were deleted before the export reached them", "search again, from a later time");
        } catch (IOException e) {
            throw explain(e);
        }
    }

    private void read(String topicId, Stretch stretch, Rows rows) {
        Range unread = stretch.range();
        while (!unread.isEmpty()) {
            if (!hasTime()) {
                throw refusal("it takes more than " + MAX_TIME.toMinutes() + " minutes", NARROW);
            }
            selector.awaitRegistry();
            declinedOffset = -1;
            Source.Part part = new Source.Part(stretch.partition(), unread, record -> take(record, rows));
            long next = source.read(topicId, List.of(part), this::hasTime)
                    .getOrDefault(stretch.partition(), unread.first());
            unread = new Range(declinedOffset < 0 ? Math.min(next, unread.end()) : declinedOffset, unread.end());
        }
    }

    private boolean take(ConsumerRecord record, Rows rows) {
        if (!selector.isReadyFor(record.record())) {
            declinedOffset = record.offset();
            return false;
        }
        DecodedRecord match = selector.select(record);
        Selector.Outage outage = selector.outage();
        if (outage != null) {
            throw refusal(outage.reason(), "repeat it when the registry is back, or choose raw bytes as the format");
        }
        if (match != null) {
            requireRoomFor(record);
            try {
                rows.add(match);
            } catch (IOException e) {
                throw explain(e);
            }
            written++;
        }
        return true;
    }

    private static void requireRoomFor(ConsumerRecord record) {
        if (Match.sizeOf(record.record()) > MAX_RECORD_BYTES) {
            throw refusal(
                    "the record at offset " + record.offset() + " of partition "
                            + record.partition().partition() + " has more than " + Units.bytes(MAX_RECORD_BYTES),
                    "download its value from its page, or use tidemark consume");
        }
    }

    private boolean hasTime() {
        return clock.monotonicNs() - startNs < MAX_TIME.toNanos();
    }

    private CommandFailure explain(IOException cause) {
        return cause instanceof Spool.FullException
                ? refusal("it has more than " + Units.bytes(maxBytes), NARROW)
                : Spool.failure(cause);
    }

    private static CommandFailure refusal(String cause, String next) {
        return new CommandFailure(ExitCode.FAILED, "nothing was exported: " + cause, next);
    }
}
