package io.tidemark.cli.records;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Progress;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.admin.QueueProgress;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.queue.QueueConsumer;
import io.tidemark.client.queue.QueueRecord;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code consume --queue}. A record is accepted only after it has been flushed to the output, so a failure repeats records and
 * never skips one. One thread runs it; any may read its progress.
 */
final class QueueRun implements MemberRun {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration WAIT_CHECK_INTERVAL = Duration.ofSeconds(3);

    /** A tenth of a partition's default limit of unfinished records, so that other members get theirs. */
    private static final int MAX_POLL_RECORDS = 200;

    private final QueueConsumer<byte[], byte[]> consumer;
    private final Clock clock;
    private final long limit;
    private final GroupRun.@Nullable Ends ends;
    private final Supplier<List<QueueProgress>> progress;
    private final ConsumeRun.Printer printer;
    private final AtomicLong printed = new AtomicLong();

    private Consumer<String> warnings = text -> {};
    private boolean isConfirmed = true;
    private long activeNs;
    private long checkedNs;
    private boolean hasReportedWait;

    /**
     * @param limit stop after so many records; 0 for no limit
     * @param ends null if the run has no end
     * @param progress asks the queue's coordinator
     */
    QueueRun(
            QueueConsumer<byte[], byte[]> consumer,
            Clock clock,
            long limit,
            GroupRun.@Nullable Ends ends,
            Supplier<List<QueueProgress>> progress,
            ConsumeRun.Printer printer) {
        this.consumer = consumer;
        this.clock = clock;
        this.limit = limit;
        this.ends = ends;
        this.progress = progress;
        this.printer = printer;
    }

    @Override
    public Progress.Sample sample() {
        return limit > 0 ? Progress.Sample.of(printed.get(), limit) : Progress.Sample.open(printed.get());
    }

    @Override
    public void run(OutputStream out, BooleanSupplier stopping, Consumer<String> warn) throws IOException {
        warnings = warn;
        activeNs = clock.monotonicNs();
        checkedNs = activeNs;
        String lastProblem = "";
        while (!stopping.getAsBoolean() && wanted() > 0 && !isAtEnd()) {
            List<QueueRecord<byte[], byte[]>> records = consumer.poll(POLL, wanted());
            if (!records.isEmpty()) {
                print(records, out);
                accept(records);
                activeNs = clock.monotonicNs();
            }
            String problem = consumer.groupProblem();
            if (!problem.isEmpty() && lastProblem.isEmpty()) {
                warn.accept("waiting for the queue's coordinator: " + problem);
            }
            lastProblem = problem;
        }
        if (!isConfirmed) {
            throw new CommandFailure(
                    ExitCode.FAILED, "could not accept the last records, so they may be delivered again");
        }
    }

    /** A record that is polled and not printed would lose one of its attempts. */
    private int wanted() {
        return limit == 0 ? MAX_POLL_RECORDS : (int) Math.min(MAX_POLL_RECORDS, limit - printed.get());
    }

    private void print(List<QueueRecord<byte[], byte[]>> records, OutputStream out) throws IOException {
        for (QueueRecord<byte[], byte[]> record : records) {
            printer.write(new ConsumerRecord(record.partition(), record.raw(), -1), out);
            printed.incrementAndGet();
        }
        out.flush();
    }

    private void accept(List<QueueRecord<byte[], byte[]>> records) {
        records.forEach(consumer::accept);
        try {
            consumer.commit();
            isConfirmed = true;
        } catch (TidemarkException e) {
            if (!e.error().isRetriable() && e.error() != ErrorCode.INVALID_RECORD_STATE) {
                throw e;
            }
            isConfirmed = false;
            warnings.accept(String.valueOf(e.getMessage()));
        }
    }

    /** An empty poll proves nothing: a delayed record, or one that another member holds, may still come to this one. */
    private boolean isAtEnd() {
        if (ends == null || clock.monotonicNs() - checkedNs < POLL.toNanos()) {
            return false;
        }
        checkedNs = clock.monotonicNs();
        for (QueueProgress each : progress.get()) {
            Long end = ends.left().get(each.partition());
            if (end != null && each.startOffset() >= end) {
                ends.requireTopic(each.topicId());
                ends.left().remove(each.partition());
            }
        }
        if (!ends.left().isEmpty() && checkedNs - activeNs >= WAIT_CHECK_INTERVAL.toNanos()) {
            checkWait(ends);
        }
        return ends.left().isEmpty();
    }

    /** The end of a deleted topic is never reached. */
    private void checkWait(GroupRun.Ends awaited) {
        awaited.requireTopic(awaited.currentTopicId().get());
        activeNs = clock.monotonicNs();
        if (!hasReportedWait) {
            hasReportedWait = true;
            warnings.accept("waiting for the queue to finish the records of "
                    + awaited.left().size() + " partition(s); tidemark group describe shows them");
        }
    }
}
