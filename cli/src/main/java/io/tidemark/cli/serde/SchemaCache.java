package io.tidemark.cli.serde;

import io.tidemark.cli.schema.Limits;
import io.tidemark.cli.schema.SchemaException;
import io.tidemark.runtime.Clock;
import io.tidemark.text.internal.Escapes;
import java.io.IOException;
import java.time.Duration;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The registry's schemas by id. Lookups run on other threads, one for each id however many records ask. A record waits only for an id's
 * first lookup, and only while the registry does well; a failure is remembered, and retried in the background. Thread-safe.
 */
final class SchemaCache {
    static final Duration MAX_WAIT = Duration.ofSeconds(5);
    static final Duration RETRY_UNAVAILABLE = Duration.ofSeconds(5);
    static final Duration RETRY_MISSING = Duration.ofMinutes(1);
    static final int MAX_ENTRIES = 1_000;

    private static final int MAX_TOTAL_LENGTH = 2 * Limits.MAX_SCHEMA_BYTES;
    private static final int MAX_PENDING = 32;
    private static final int MAX_REASON_LENGTH = 500;
    private static final int THREADS = 4;

    /** Registries count from 1 or from 100,001, while random bytes nearly always give a larger number. */
    private static final int MAX_LIKELY_ID = 1 << 20;

    private static final Absent NOT_YET = new Absent(new Decoded.Failed("the registry has not responded yet", true));

    private final Source source;
    private final Executor executor;
    private final Clock clock;
    private final Map<SchemaId, SchemaSource> schemas = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<SchemaId, Failure> failures = new LinkedHashMap<>(16, 0.75f, true);
    private final Map<SchemaId, Pending> pending = new LinkedHashMap<>();

    /** Apart, so that binary data does not use up the lookups of real ids. */
    private final LookupBudget likelyIds;

    private final LookupBudget unlikelyIds;
    private long totalLength;
    private Absent skipped = NOT_YET;

    /** Blocks, and fails as {@link RegistryClient} does. */
    interface Source {
        SchemaSource fetch(SchemaId id) throws IOException, SchemaException;
    }

    /** What is known of an id. */
    sealed interface Lookup {}

    record Found(SchemaSource schema) implements Lookup {}

    record Absent(Decoded.Failed why) implements Lookup {}

    private record Pending(long startNs, CompletableFuture<Lookup> result) implements Lookup {}

    private record Failure(Absent absent, long retryAtNs) {}

    SchemaCache(Source source, Executor executor, Clock clock) {
        this.source = source;
        this.executor = executor;
        this.clock = clock;
        this.likelyIds = new LookupBudget(clock.monotonicNs());
        this.unlikelyIds = new LookupBudget(clock.monotonicNs());
    }

    /** Needs no closing: its threads end when they are idle. */
    static Executor threads() {
        ThreadPoolExecutor pool =
                new ThreadPoolExecutor(THREADS, THREADS, 1, TimeUnit.SECONDS, new LinkedBlockingQueue<>(), work -> {
                    Thread thread = new Thread(work, "tidemark-registry");
                    thread.setDaemon(true);
                    return thread;
                });
        pool.allowCoreThreadTimeOut(true);
        return pool;
    }

    /** False if {@link #get} would wait; the lookup has then started. */
    boolean isReady(SchemaId id) {
        return !(lookUp(id) instanceof Pending);
    }

    /** Returns {@link Found} or {@link Absent}, within {@link #MAX_WAIT}. */
    Lookup get(SchemaId id) {
        Lookup known = lookUp(id);
        if (!(known instanceof Pending awaited)) {
            return known;
        }
        try {
            return awaited.result().get(leftNs(awaited), TimeUnit.NANOSECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return NOT_YET;
        } catch (TimeoutException | ExecutionException e) {
            return NOT_YET;
        }
    }

    private synchronized Lookup lookUp(SchemaId id) {
        SchemaSource schema = schemas.get(id);
        if (schema != null) {
            return new Found(schema);
        }
        long nowNs = clock.monotonicNs();
        Failure failure = failures.get(id);
        Pending running = pending.get(id);
        boolean isDue = failure == null || nowNs - failure.retryAtNs() >= 0;
        if (running == null && isDue && hasRoomFor(id) && budget(id).mayStart(nowNs)) {
            running = start(id, nowNs);
        }
        if (failure != null) {
            return failure.absent();
        } else if (running == null) {
            return skipped;
        }
        boolean isSlow = pending.values().stream().anyMatch(each -> leftNs(each) <= 0);
        return !isSlow && budget(id).mayWait(nowNs) ? running : NOT_YET;
    }

    private boolean hasRoomFor(SchemaId id) {
        return pending.size() < (id.number() <= MAX_LIKELY_ID ? MAX_PENDING : MAX_PENDING / 2);
    }

    private LookupBudget budget(SchemaId id) {
        return id.number() <= MAX_LIKELY_ID ? likelyIds : unlikelyIds;
    }

    private long leftNs(Pending lookup) {
        return lookup.startNs() + MAX_WAIT.toNanos() - clock.monotonicNs();
    }

    private Pending start(SchemaId id, long nowNs) {
        Pending started = new Pending(nowNs, new CompletableFuture<>());
        pending.put(id, started);
        executor.execute(() -> {
            Lookup result = NOT_YET;
            try {
                result = new Found(source.fetch(id));
            } catch (IOException | SchemaException e) {
                String reason = Escapes.masked(String.valueOf(e.getMessage()), MAX_REASON_LENGTH);
                result = new Absent(new Decoded.Failed(reason, e instanceof IOException));
            } finally {
                finish(id, started, result);
            }
        });
        return started;
    }

    private synchronized void finish(SchemaId id, Pending lookup, Lookup result) {
        long nowNs = clock.monotonicNs();
        pending.remove(id);
        if (result instanceof Found found) {
            budget(id).succeeded(nowNs);
            failures.remove(id);
            schemas.put(id, found.schema());
            totalLength += found.schema().length();
            skipped = NOT_YET;
        } else if (result instanceof Absent absent) {
            budget(id).failed(lookup.startNs(), nowNs);
            Duration pause = absent.why().isTransient() ? RETRY_UNAVAILABLE : RETRY_MISSING;
            failures.put(id, new Failure(absent, nowNs + pause.toNanos()));
            skipped = new Absent(new Decoded.Failed(
                    "not looked up, because other lookups have just failed ("
                            + absent.why().reason() + ")",
                    true));
        }
        while (schemas.size() > MAX_ENTRIES || totalLength > MAX_TOTAL_LENGTH) {
            totalLength -= removeEldest(schemas).length();
        }
        if (failures.size() > MAX_ENTRIES) {
            removeEldest(failures);
        }
        lookup.result().complete(result);
    }

    private static <V> V removeEldest(Map<SchemaId, V> entries) {
        Iterator<V> values = entries.values().iterator();
        V eldest = values.next();
        values.remove();
        return eldest;
    }
}
