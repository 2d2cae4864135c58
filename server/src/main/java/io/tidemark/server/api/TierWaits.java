package io.tidemark.server.api;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Repeats the lookups that wait for a partition's tier. Between two attempts a request holds no thread and no place among the {@link
 * TimeSearches}, and the repetitions have places of their own, so a store that hangs keeps no other search waiting. Thread-safe.
 *
 * <p>A search is repeated until its time is up. The start of the log is awaited only briefly, for the clients that do not ask twice
 * (librdkafka's queries of watermarks), and once in a leader epoch: a Kafka connection's fetches wait behind the request.
 */
public final class TierWaits implements OffsetsApi.Waits {
    /** Requests that wait; further ones get the result of their first attempt. */
    public static final int MAX_REQUESTS = 1_024;

    /** For a new leader to open its tier. */
    static final Duration OPENING = Duration.ofSeconds(4);

    private static final long MIN_PAUSE_NS = Duration.ofMillis(5).toNanos();
    private static final long MAX_PAUSE_NS = Duration.ofMillis(250).toNanos();
    private static final int MAX_OVERDUE = 10_000;

    private final Predicate<TopicPartition> isTiered;
    private final OffsetLookups repetitions;
    private final Clock clock;
    private final Scheduler scheduler;
    private final AtomicInteger requests = new AtomicInteger();

    /** The leader epoch in which a partition's opening was awaited in vain. Guarded by itself. */
    private final Map<TopicPartition, Integer> overdue = new LinkedHashMap<>();

    /** @param times not the one that makes the first attempts */
    public TierWaits(
            Predicate<TopicPartition> isTiered,
            OffsetsPort ends,
            TimeOffsetsPort times,
            Clock clock,
            Scheduler scheduler) {
        this.isTiered = isTiered;
        this.repetitions = new OffsetLookups(ends, times);
        this.clock = clock;
        this.scheduler = scheduler;
    }

    @Override
    public void complete(
            List<OffsetQuery> queries,
            List<OffsetLookup> first,
            Duration timeout,
            BooleanSupplier isWanted,
            Consumer<List<OffsetLookup>> answer) {
        if (IntStream.range(0, queries.size()).noneMatch(i -> waits(queries.get(i), first.get(i)))) {
            answer.accept(first);
        } else if (requests.incrementAndGet() > MAX_REQUESTS) {
            requests.decrementAndGet();
            answer.accept(first);
        } else {
            new Request(queries, first, timeout, isWanted, answer).pauseOrEnd();
        }
    }

    private boolean waits(OffsetQuery query, OffsetLookup lookup) {
        return lookup instanceof OffsetLookup.Refused refused
                && refused.error() == ErrorCode.OFFSET_NOT_AVAILABLE
                && query.position() != OffsetQuery.Position.LATEST
                && isTiered.test(query.partition())
                && (query.position().isSearch() || !isOverdue(query.partition(), refused.leaderEpoch()));
    }

    private boolean isOverdue(TopicPartition partition, int leaderEpoch) {
        synchronized (overdue) {
            return Integer.valueOf(leaderEpoch).equals(overdue.get(partition));
        }
    }

    private void markOverdue(TopicPartition partition, int leaderEpoch) {
        synchronized (overdue) {
            overdue.put(partition, leaderEpoch);
            if (overdue.size() > MAX_OVERDUE) {
                overdue.remove(overdue.keySet().iterator().next());
            }
        }
    }

    /** Its steps follow each other. */
    private final class Request {
        private final List<OffsetQuery> queries;
        private final List<OffsetLookup> found;
        private final long timeoutNs;
        private final BooleanSupplier isWanted;
        private final Consumer<List<OffsetLookup>> answer;
        private final long startNs = clock.monotonicNs();

        Request(
                List<OffsetQuery> queries,
                List<OffsetLookup> first,
                Duration timeout,
                BooleanSupplier isWanted,
                Consumer<List<OffsetLookup>> answer) {
            this.queries = queries;
            this.found = new ArrayList<>(first);
            this.timeoutNs = Math.min(timeout.toNanos(), TimeSearches.LONGEST.toNanos());
            this.isWanted = isWanted;
            this.answer = answer;
        }

        void pauseOrEnd() {
            long elapsedNs = clock.monotonicNs() - startNs;
            List<Integer> open = new ArrayList<>();
            for (int i = 0; i < queries.size(); i++) {
                if (waits(queries.get(i), found.get(i)) && !expire(i, elapsedNs)) {
                    open.add(i);
                }
            }
            if (open.isEmpty() || !isWanted.getAsBoolean()) {
                requests.decrementAndGet();
                answer.accept(found);
                return;
            }
            long pauseNs = Math.min(MAX_PAUSE_NS, Math.max(MIN_PAUSE_NS, elapsedNs / 4));
            scheduler.schedule(Duration.ofNanos(Math.min(pauseNs, timeoutNs - elapsedNs)), () -> repeat(open));
        }

        /** Returns whether the time of a query that waits is up. */
        private boolean expire(int index, long elapsedNs) {
            OffsetQuery query = queries.get(index);
            OffsetLookup.Refused last = (OffsetLookup.Refused) found.get(index);
            if (!query.position().isSearch() && elapsedNs >= OPENING.toNanos()) {
                markOverdue(query.partition(), last.leaderEpoch());
                return true;
            }
            if (query.position().isSearch() && elapsedNs >= timeoutNs) {
                found.set(
                        index,
                        new OffsetLookup.Refused(ErrorCode.REQUEST_TIMED_OUT, last.leader(), last.leaderEpoch()));
            }
            return elapsedNs >= timeoutNs;
        }

        private void repeat(List<Integer> open) {
            repetitions.run(open.stream().map(queries::get).toList(), isWanted, results -> {
                for (int i = 0; i < open.size(); i++) {
                    if (!(results.get(i) instanceof OffsetLookup.Refused refused
                            && refused.error() == ErrorCode.THROTTLED)) {
                        found.set(open.get(i), results.get(i));
                    }
                }
                pauseOrEnd();
            });
        }
    }
}
