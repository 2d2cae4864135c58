package io.tidemark.cli.console.records;

import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Response;
import io.tidemark.cli.records.ConsumeRun.Range;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.OffsetOutOfRangeException;
import io.tidemark.record.LogRecord;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The whole key or value of one record, which is read again for it. */
final class Download {
    private Download() {}

    /** @param request has {@code part}, and {@code id} if the topic must be the one with that id */
    static Response of(Request request, Query query, Source source) {
        String part = request.text("part");
        if (query.from() != Query.From.RECORD || !List.of("key", "value").contains(part)) {
            throw new CommandFailure(ExitCode.USAGE, "a download needs from=record, and part=key or part=value");
        }
        int partition = Objects.requireNonNull(query.partition());
        Plan plan = source.extent().plan(query);
        if (request.flag("id") && !request.text("id").equals(plan.topicId())) {
            throw Reading.recreated(query.topic());
        }
        AtomicReference<@Nullable ByteBuffer> content = new AtomicReference<>();
        Range range = plan.ranges().get(partition);
        if (range != null && !range.isEmpty()) {
            Predicate<ConsumerRecord> sink = polled -> {
                LogRecord record = polled.record();
                ByteBuffer bytes = part.equals("key") ? record.key() : record.value();
                content.set(bytes == null ? null : offHeap(bytes));
                return false;
            };
            read(source, plan.topicId(), partition, range, sink);
        }
        ByteBuffer found = content.get();
        long offset = query.start().offset();
        if (found == null) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "partition " + partition + " of " + query.topic() + " has no record with a " + part + " at offset "
                            + offset,
                    plan.notes().isEmpty()
                            ? "search again; compaction may have removed it"
                            : String.join(" ", plan.notes()));
        }
        return Response.download(query.topic() + "-" + partition + "-" + offset + "." + part, found);
    }

    private static void read(
            Source source, String topicId, int partition, Range range, Predicate<ConsumerRecord> sink) {
        try {
            source.read(topicId, List.of(new Source.Part(partition, range, sink)), () -> true);
        } catch (OffsetOutOfRangeException e) {
            throw new CommandFailure(ExitCode.FAILED, String.valueOf(e.getMessage()));
        }
    }

    private static ByteBuffer offHeap(ByteBuffer bytes) {
        try (Spool spool = new Spool(bytes.remaining())) {
            spool.write(bytes);
            return spool.content();
        } catch (IOException e) {
            throw Spool.failure(e);
        }
    }
}
