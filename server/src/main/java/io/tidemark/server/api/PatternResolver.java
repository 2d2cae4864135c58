package io.tidemark.server.api;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupRecord.ResolvedPattern;
import io.tidemark.groups.Response.Failed;
import io.tidemark.model.AclPolicy;
import io.tidemark.model.Principal;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicNames;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.metadata.ClusterView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Resolves subscription patterns on a worker, over the topics that the caller may describe. A result is cached until a topic is created or
 * deleted or the ACLs change, so a steady heartbeat costs one lookup. Thread-safe.
 */
final class PatternResolver {
    static final int MAX_QUEUED = 256;
    /** An expensive pattern must not delay the heartbeats of other members for long. */
    static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private static final long MAX_CACHED_BYTES = 16 << 20;
    private static final Outcome BUSY =
            failed(GroupError.COORDINATOR_LOAD_IN_PROGRESS, "the coordinator has not yet resolved the pattern; retry");

    private final Supplier<ClusterView> view;
    private final Executor worker;
    private final Scheduler scheduler;

    // Guarded by this.
    private final Map<Key, CompletableFuture<Outcome>> cache = new HashMap<>();
    private @Nullable SortedMap<TopicId, String> cachedTopics;
    private @Nullable AclPolicy cachedPolicy;
    private long cachedBytes;
    private int queued;

    /** The pattern is {@link ResolvedPattern#NONE} if there is a failure. */
    record Outcome(ResolvedPattern pattern, @Nullable Failed failure) {}

    /** Callers without a principal see all topics. */
    private record Key(@Nullable Principal principal, String regex) {}

    PatternResolver(Supplier<ClusterView> view, Executor worker, Scheduler scheduler) {
        this.view = view;
        this.worker = worker;
        this.scheduler = scheduler;
    }

    /** {@code callback} runs exactly once, within {@link #MAX_WAIT}. */
    void resolve(Caller caller, String regex, Consumer<Outcome> callback) {
        List<Runnable> work = new ArrayList<>(1);
        CompletableFuture<Outcome> shared = lookUp(caller, regex, work);
        work.forEach(worker::execute);
        if (shared.isDone()) {
            callback.accept(shared.join());
            return;
        }
        CompletableFuture<Outcome> own = shared.copy();
        Cancellable timer = scheduler.schedule(MAX_WAIT, () -> own.complete(BUSY));
        var unused = own.thenAccept(outcome -> {
            timer.cancel();
            callback.accept(outcome);
        });
    }

    /** Adds to {@code work} what must run outside the lock. */
    @SuppressWarnings("ReferenceEquality") // Both snapshots are replaced when they change; comparing them is a scan.
    private synchronized CompletableFuture<Outcome> lookUp(Caller caller, String regex, List<Runnable> work) {
        SortedMap<TopicId, String> topics = view.get().topicNames();
        AclPolicy policy = caller.isRestricted() ? caller.policy() : cachedPolicy;
        if (topics != cachedTopics || policy != cachedPolicy || cachedBytes > MAX_CACHED_BYTES) {
            cache.clear();
            cachedTopics = topics;
            cachedPolicy = policy;
            cachedBytes = 0;
        }
        Key key = new Key(caller.isRestricted() ? caller.principal() : null, regex);
        CompletableFuture<Outcome> known = cache.get(key);
        if (known != null) {
            return known;
        }
        if (regex.length() > TopicPattern.MAX_LENGTH) {
            return CompletableFuture.completedFuture(match(caller, regex, List.of()));
        }
        if (queued >= MAX_QUEUED) {
            return CompletableFuture.completedFuture(BUSY);
        }
        queued++;
        CompletableFuture<Outcome> result = new CompletableFuture<>();
        cache.put(key, result);
        work.add(() -> {
            Outcome outcome = match(caller, regex, topics.values());
            finished(
                    256 + 2L * regex.length() + 40L * outcome.pattern().topics().size());
            result.complete(outcome);
        });
        return result;
    }

    private synchronized void finished(long bytes) {
        queued--;
        cachedBytes += bytes;
    }

    private static Outcome match(Caller caller, String regex, Collection<String> topics) {
        List<String> visible = topics.stream()
                .filter(topic -> !TopicNames.isInternal(topic) && caller.sees(topic))
                .toList();
        try {
            return new Outcome(new ResolvedPattern(regex, TopicPattern.select(regex, visible)), null);
        } catch (IllegalArgumentException e) {
            return failed(GroupError.INVALID_REGULAR_EXPRESSION, String.valueOf(e.getMessage()));
        } catch (StackOverflowError e) {
            // RE2/J compiles and matches recursively.
            return failed(GroupError.INVALID_REGULAR_EXPRESSION, "the pattern is nested too deeply");
        }
    }

    private static Outcome failed(GroupError error, String message) {
        return new Outcome(ResolvedPattern.NONE, new Failed(error, message));
    }
}
