package io.tidemark.cli.console.moves;

import io.tidemark.cli.support.CommandFailure;
import io.tidemark.runtime.Clock;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes plans in the background, and keeps the last few with their files. Thread-safe. */
final class Plans {
    static final int MAX_KEPT = 10;

    /** Each holds the layout of the whole cluster while it is made. */
    static final int MAX_AT_ONCE = 2;

    private static final Logger LOG = LoggerFactory.getLogger(Plans.class);

    private final PlanDirectory directory;
    private final BiFunction<PlanForm, Path, Outcome> planning;
    private final Executor threads;
    private final Clock clock;
    private final Semaphore turns = new Semaphore(MAX_AT_ONCE);
    private final AtomicLong lastId = new AtomicLong();
    private final ConcurrentSkipListMap<Long, Entry> entries = new ConcurrentSkipListMap<>();

    /** One request for a plan. No id is used twice, so a change that was offered for a dropped plan cannot apply another. */
    record Entry(long id, PlanForm form, long atMs, CompletableFuture<Outcome> result) {
        Outcome outcome() {
            return result.getNow(new Outcome.Pending());
        }
    }

    /** @param planning writes the plan to the file; it may block, and fail by throwing */
    Plans(PlanDirectory directory, BiFunction<PlanForm, Path, Outcome> planning, Executor threads, Clock clock) {
        this.directory = directory;
        this.planning = planning;
        this.threads = threads;
        this.clock = clock;
    }

    Entry start(PlanForm form) {
        long id = lastId.incrementAndGet();
        Entry entry = new Entry(id, form, clock.wallMs(), make(id, form));
        entries.put(id, entry);
        Map<Long, Entry> old = entries.headMap(id - MAX_KEPT, true);
        for (Entry dropped : old.values()) {
            entries.remove(dropped.id);
            // One that is still being made has yet to write its file.
            CompletableFuture<?> _ = dropped.result.thenRun(() -> directory.delete(dropped.id));
        }
        return entry;
    }

    Optional<Entry> find(long id) {
        return Optional.ofNullable(entries.get(id));
    }

    /** The newest first. */
    List<Entry> all() {
        return List.copyOf(entries.descendingMap().values());
    }

    private CompletableFuture<Outcome> make(long id, PlanForm form) {
        if (!turns.tryAcquire()) {
            return CompletableFuture.completedFuture(new Outcome.Failed(
                    List.of(MAX_AT_ONCE + " other plans are being made", "next: try again when one is ready")));
        }
        return CompletableFuture.supplyAsync(() -> planning.apply(form, directory.place(id)), threads)
                .whenComplete((outcome, failure) -> turns.release())
                .exceptionally(Plans::failed);
    }

    private static Outcome failed(Throwable wrapped) {
        Throwable cause = wrapped.getCause() == null ? wrapped : wrapped.getCause();
        if (cause instanceof CommandFailure failure) {
            String message = String.valueOf(failure.getMessage());
            return new Outcome.Failed(
                    failure.next().isEmpty() ? List.of(message) : List.of(message, "next: " + failure.next()));
        }
        LOG.error("cannot make a plan", cause);
        return new Outcome.Failed(List.of("the console has failed: " + cause));
    }
}
