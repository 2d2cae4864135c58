package io.tidemark.cli.records;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Explanation;
import io.tidemark.cli.support.Progress;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.Consumer;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.RebalanceListener;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Clock;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One run of {@code consume --group}. An offset is committed only after the records before it have been flushed to the output, so a failure
 * repeats records and never skips one. One thread runs it; any may read its progress.
 */
final class GroupRun implements MemberRun, RebalanceListener {
    private static final Duration POLL = Duration.ofMillis(200);
    private static final Duration COMMIT_INTERVAL = Duration.ofSeconds(1);
    private static final Duration WAIT_CHECK_INTERVAL = Duration.ofSeconds(3);
    private static final Set<ErrorCode> FENCED =
            Set.of(ErrorCode.FENCED_MEMBER_EPOCH, ErrorCode.STALE_MEMBER_EPOCH, ErrorCode.UNKNOWN_MEMBER_ID);

    private final Consumer consumer;
    private final Clock clock;
    private final long limit;
    private final ConsumeRun.Printer printer;
    private final AtomicLong printed = new AtomicLong();

    /** The offset after the last flushed record of each assigned partition. */
    private final SortedMap<TopicPartition, Long> written = new TreeMap<>();

    private final SortedMap<TopicPartition, Long> uncommitted = new TreeMap<>();

    /** Null if the run has no end. */
    private final @Nullable Ends ends;

    private java.util.function.Consumer<String> warnings = text -> {};
    private String lastProblem = "";
    private long checkedNs;
    private boolean hasReportedWait;

    /**
     * @param left the end offsets that the group has yet to reach
     * @param currentTopicId asks the cluster, and fails the command if the topic is gone
     */
    record Ends(SortedMap<TopicPartition, Long> left, String topicId, Supplier<String> currentTopicId) {
        void requireTopic(String id) {
            if (!id.equals(topicId)) {
                throw new CommandFailure(
                        ExitCode.FAILED, "the topic was deleted and created again before the group reached its end");
            }
        }
    }

    /** @param limit stop after so many records; 0 for no limit */
    GroupRun(Consumer consumer, Clock clock, long limit, @Nullable Ends ends, ConsumeRun.Printer printer) {
        this.consumer = consumer;
        this.clock = clock;
        this.limit = limit;
        this.ends = ends;
        this.printer = printer;
    }

    @Override
    public Progress.Sample sample() {
        return limit > 0 ? Progress.Sample.of(printed.get(), limit) : Progress.Sample.open(printed.get());
    }

    /** Prints records until it is done or stopped, and commits them however it ends. */
    @Override
    public void run(OutputStream out, BooleanSupplier stopping, java.util.function.Consumer<String> warn)
            throws IOException {
        warnings = warn;
        long committedNs = clock.monotonicNs();
        checkedNs = committedNs;
        try {
            while (!stopping.getAsBoolean() && !isAtLimit() && !isAtEnd()) {
                print(consumer.poll(POLL), out);
                reportProblem();
                if (clock.monotonicNs() - committedNs >= COMMIT_INTERVAL.toNanos()) {
                    commitOrWarn();
                    committedNs = clock.monotonicNs();
                }
            }
        } finally {
            commitLast();
        }
    }

    @Override
    public void onAssigned(SortedSet<TopicPartition> partitions) {
        if (ends != null) {
            ends.requireTopic(consumer.topicId(partitions.first()));
        }
    }

    @Override
    public void onRevoked(SortedSet<TopicPartition> partitions) {
        commitOrWarn();
        onLost(partitions);
    }

    @Override
    public void onLost(SortedSet<TopicPartition> partitions) {
        written.keySet().removeAll(partitions);
        if (uncommitted.keySet().removeAll(partitions)) {
            warnings.accept("lost partitions before their last commit; some records will be delivered again");
        }
    }

    private void print(List<ConsumerRecord> records, OutputStream out) throws IOException {
        int count = 0;
        CommandFailure refusal = null;
        try {
            while (count < records.size() && !isAtLimit()) {
                if (printer.write(records.get(count), out)) {
                    printed.incrementAndGet();
                }
                count++;
            }
        } catch (CommandFailure e) {
            // The records before the refused one are still committed.
            refusal = e;
        }
        out.flush();
        advance(records.subList(count, records.size()));
        if (refusal != null) {
            throw refusal;
        }
    }

    /** Positions also cover compacted offsets, and a start at the end of the log, which the next owner would find later. */
    static SortedMap<TopicPartition, Long> nextOffsets(
            Set<TopicPartition> partitions, ToLongFunction<TopicPartition> position, List<ConsumerRecord> unwritten) {
        SortedMap<TopicPartition, Long> next = new TreeMap<>();
        partitions.forEach(partition -> next.put(partition, position.applyAsLong(partition)));
        unwritten.forEach(record -> next.merge(record.partition(), record.offset(), Math::min));
        return next;
    }

    /** All that was polled is flushed, except these records. */
    private void advance(List<ConsumerRecord> unwritten) {
        SortedMap<TopicPartition, Long> next = nextOffsets(consumer.assignment(), consumer::position, unwritten);
        next.forEach((partition, offset) -> {
            if (offset >= 0 && !offset.equals(written.put(partition, offset))) {
                uncommitted.put(partition, offset);
            }
        });
    }

    private boolean isAtLimit() {
        return limit > 0 && printed.get() >= limit;
    }

    /** Other members' partitions count when they are committed: until then they may still be assigned to this one. */
    private boolean isAtEnd() {
        if (ends == null) {
            return false;
        }
        SortedMap<TopicPartition, Long> left = ends.left();
        left.entrySet().removeIf(end -> written.getOrDefault(end.getKey(), -1L) >= end.getValue());
        if (Collections.disjoint(left.keySet(), written.keySet())) {
            SortedMap<TopicPartition, Long> committed = consumer.committed(left.keySet());
            left.entrySet().removeIf(end -> committed.getOrDefault(end.getKey(), -1L) >= end.getValue());
            if (!left.isEmpty() && clock.monotonicNs() - checkedNs >= WAIT_CHECK_INTERVAL.toNanos()) {
                checkWait(ends);
            }
        }
        return left.isEmpty();
    }

    /** The end of a deleted topic is never reached, nor that of a partition whose member does not commit. */
    private void checkWait(Ends awaited) {
        awaited.requireTopic(awaited.currentTopicId().get());
        checkedNs = clock.monotonicNs();
        if (!hasReportedWait) {
            hasReportedWait = true;
            warnings.accept("waiting for the group to commit the end of "
                    + awaited.left().size()
                    + " partition(s) that this member does not read; tidemark group lag shows them");
        }
    }

    private void reportProblem() {
        String problem = consumer.groupProblem();
        if (!problem.isEmpty() && lastProblem.isEmpty()) {
            warnings.accept("waiting for the group's coordinator: " + problem);
        }
        lastProblem = problem;
    }

    private void commit() {
        if (!uncommitted.isEmpty()) {
            consumer.commit(new TreeMap<>(uncommitted));
            uncommitted.clear();
        }
    }

    private void commitOrWarn() {
        try {
            commit();
        } catch (TidemarkException e) {
            if (!e.error().isRetriable() && !FENCED.contains(e.error())) {
                throw e;
            }
            warnings.accept("could not commit: " + e.getMessage());
        }
    }

    private void commitLast() {
        try {
            commit();
        } catch (TidemarkException e) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    "could not commit, so the last records may be delivered again: " + e.getMessage(),
                    Explanation.next(e.error()));
        } finally {
            uncommitted.clear();
        }
    }
}
