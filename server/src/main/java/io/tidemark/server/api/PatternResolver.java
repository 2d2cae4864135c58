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
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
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
    private final Runnable onRefusal;

    // Guarded by this.
    /** The least recently used comes first. */
    private final Map<Key, Job> cache = new LinkedHashMap<>(16, 0.75f, true);

    private final TurnQueue<Job> queue = new TurnQueue<>(MAX_QUEUED);
    private @Nullable SortedMap<TopicId, String> cachedTopics;
    private @Nullable AclPolicy cachedPolicy;
    private long cachedBytes;

    /** The pattern is {@link ResolvedPattern#NONE} if there is a failure. */
    record Outcome(ResolvedPattern pattern, @Nullable Failed failure) {}

    /** @param host empty unless the viewer's rights depend on it */
    private record Key(String viewer, String host, String regex) {}

    private record Job(Key key, Caller caller, Collection<String> topics, CompletableFuture<Outcome> result) {}

    /** @param onRefusal runs when a pattern finds the queue full */
    PatternResolver(Supplier<ClusterView> view, Executor worker, Scheduler scheduler, Runnable onRefusal) {
        this.view = view;
        this.worker = worker;
        this.scheduler = scheduler;
        this.onRefusal = onRefusal;
    }

    /**
     * Resolves the patterns of a group's members, each with the rights of its viewer. {@code callback} runs exactly once, within
     * {@link #MAX_WAIT}, and gets those that could be resolved.
     */
    void resolveAll(
            Caller caller, String group, List<ResolvedPattern> patterns, Consumer<List<ResolvedPattern>> callback) {
        List<CompletableFuture<Outcome>> outcomes = new ArrayList<>();
        for (ResolvedPattern pattern : patterns) {
            viewerOf(pattern, caller).ifPresent(viewer -> {
                CompletableFuture<Outcome> outcome = new CompletableFuture<>();
                outcomes.add(outcome);
                resolve(viewer, group, pattern.regex(), outcome::complete);
            });
        }
        var _ = CompletableFuture.allOf(outcomes.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> callback.accept(outcomes.stream()
                        .map(CompletableFuture::join)
                        .filter(outcome -> outcome.failure() == null)
                        .map(Outcome::pattern)
                        .toList()));
    }

    /**
     * A caller to which no ACLs apply has none to judge another principal by, and a pattern does not say at which host its viewer is. Where
     * either matters, that member's own heartbeat brings its topics.
     */
    private static Optional<Caller> viewerOf(ResolvedPattern pattern, Caller caller) {
        String viewer = Objects.requireNonNull(pattern.viewer());
        if (viewer.isEmpty()) {
            return Optional.of(Caller.ANONYMOUS);
        }
        AclPolicy policy = caller.policy();
        Principal principal = new Principal(viewer);
        return policy == null || policy.dependsOnHost(principal)
                ? Optional.empty()
                : Optional.of(Caller.of(principal, () -> Objects.requireNonNull(caller.policy()), why -> {}));
    }

    /** {@code callback} runs exactly once, within {@link #MAX_WAIT}. */
    void resolve(Caller caller, String group, String regex, Consumer<Outcome> callback) {
        List<Runnable> afterwards = new ArrayList<>(1);
        CompletableFuture<Outcome> shared = lookUp(caller, group, regex, afterwards);
        afterwards.forEach(Runnable::run);
        if (shared.isDone()) {
            callback.accept(shared.join());
            return;
        }
        CompletableFuture<Outcome> own = shared.copy();
        Cancellable timer = scheduler.schedule(MAX_WAIT, () -> own.complete(BUSY));
        var _ = own.thenAccept(outcome -> {
            timer.cancel();
            callback.accept(outcome);
        });
    }

    /** Adds to {@code afterwards} what must run outside the lock. */
    @SuppressWarnings("ReferenceEquality") // Both snapshots are replaced when they change; comparing them is a scan.
    private synchronized CompletableFuture<Outcome> lookUp(
            Caller caller, String group, String regex, List<Runnable> afterwards) {
        SortedMap<TopicId, String> topics = view.get().topicNames();
        AclPolicy policy = caller.isRestricted() ? caller.policy() : cachedPolicy;
        if (topics != cachedTopics || policy != cachedPolicy) {
            cache.clear();
            cachedTopics = topics;
            cachedPolicy = policy;
            cachedBytes = 0;
        }
        boolean dependsOnHost = caller.isRestricted() && policy != null && policy.dependsOnHost(caller.principal());
        Key key = new Key(viewer(caller), dependsOnHost ? caller.host() : "", regex);
        Job known = cache.get(key);
        if (known != null) {
            return known.result();
        }
        if (regex.length() > TopicPattern.MAX_LENGTH) {
            return CompletableFuture.completedFuture(match(caller, regex, List.of()));
        }
        Job job = new Job(key, caller, topics.values(), new CompletableFuture<>());
        cache.put(key, job);
        // Without ACLs all applications may have one principal, but not one group.
        Job dropped = queue.add(caller.isRestricted() ? key.viewer() : "/" + group, job)
                .orElse(null);
        if (dropped == null) {
            afterwards.add(() -> worker.execute(this::runNext));
        } else {
            cache.remove(dropped.key(), dropped);
            afterwards.add(onRefusal);
            afterwards.add(() -> dropped.result().complete(BUSY));
        }
        return job.result();
    }

    private void runNext() {
        Job job = next();
        job.result().complete(match(job.caller(), job.key().regex(), job.topics()));
        finished(job);
    }

    private synchronized Job next() {
        return queue.remove();
    }

    private synchronized void finished(Job job) {
        if (!job.equals(cache.get(job.key()))) {
            return;
        }
        cachedBytes += bytesOf(job);
        for (Iterator<Job> oldest = cache.values().iterator(); cachedBytes > MAX_CACHED_BYTES && oldest.hasNext(); ) {
            Job each = oldest.next();
            if (each.result().isDone()) {
                cachedBytes -= bytesOf(each);
                oldest.remove();
            }
        }
    }

    private static long bytesOf(Job done) {
        return 256
                + 2L * done.key().regex().length()
                + 40L * done.result().join().pattern().topics().size();
    }

    private static String viewer(Caller caller) {
        return caller.isRestricted() ? caller.principal().name() : "";
    }

    private static Outcome match(Caller caller, String regex, Collection<String> topics) {
        List<String> visible = topics.stream()
                .filter(topic -> !TopicNames.isInternal(topic) && caller.sees(topic))
                .toList();
        try {
            return new Outcome(new ResolvedPattern(regex, TopicPattern.select(regex, visible), viewer(caller)), null);
        } catch (IllegalArgumentException e) {
            return failed(GroupError.INVALID_REGULAR_EXPRESSION, String.valueOf(e.getMessage()));
        }
    }

    private static Outcome failed(GroupError error, String message) {
        return new Outcome(ResolvedPattern.NONE, new Failed(error, message));
    }
}
