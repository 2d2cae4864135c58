package io.tidemark.groups.shell;

import io.tidemark.core.runtime.TaskFailureHandler;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupSettings;
import io.tidemark.groups.Now;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.Topics;
import io.tidemark.model.SafetyRules;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.EventLoops;
import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** What the shards of a broker share. The mutable fields are confined to the loop; the rest is thread-safe. */
final class ShellContext {
    static final int MAX_OPEN_REQUESTS = 50_000;

    final EventLoops.Loop loop;
    final EventLoops.Loop loaderLoop;
    final Clock clock;
    final TaskFailureHandler failures;
    final SafetyRules rules;
    final GroupMetrics metrics;
    final GroupSettings settings;
    final Duration commitTimeout;

    Topics topics = new Topics(Collections.emptySortedMap());
    /** The {@link Footprint} of all shards, loaded or loading. */
    long heapBytes;
    /** Of the uncommitted writes and the held responses of all shards. */
    long backlogBytes;

    private final Supplier<String> memberIds;
    /** Whoever removes a callback runs it, so it runs exactly once. */
    private final Map<Long, Consumer<Response>> open = new ConcurrentHashMap<>();

    private volatile boolean isClosed;

    ShellContext(ShardLoop.Host host, GroupSettings settings, Duration commitTimeout) {
        this.loop = host.loops().open("tidemark-groups");
        this.loaderLoop = host.loops().open("tidemark-group-loader");
        this.clock = host.clock();
        this.failures = host.failures();
        this.rules = host.rules();
        this.metrics = new GroupMetrics(host.registry(), settings.maxHeapBytes());
        this.settings = settings;
        this.commitTimeout = commitTimeout;
        this.memberIds =
                () -> new UUID(host.randomness().nextLong(), host.randomness().nextLong()).toString();
    }

    Now now() {
        return new Now(Math.floorDiv(clock.monotonicNs(), 1_000_000), clock.wallMs(), memberIds);
    }

    long maxBacklogBytes() {
        return settings.maxHeapBytes() / 4;
    }

    /** Registers a request. Returns false if it was refused, in which case its callback has run. */
    boolean admit(long token, Consumer<Response> callback) {
        open.put(token, callback);
        if (isClosed) {
            respond(token, ShardTerm.NOT_COORDINATOR);
        } else if (open.size() > MAX_OPEN_REQUESTS) {
            respond(
                    token,
                    new Failed(
                            GroupError.COORDINATOR_NOT_AVAILABLE,
                            "the coordinator has reached the limit of " + MAX_OPEN_REQUESTS + " open requests"));
        } else {
            return true;
        }
        return false;
    }

    boolean isOpen(long token) {
        return open.containsKey(token);
    }

    /** Does nothing if the request has had its response. */
    void respond(long token, Response response) {
        Consumer<Response> callback = open.remove(token);
        try {
            if (callback != null) {
                callback.accept(response);
            }
        } catch (RuntimeException e) {
            failures.onTaskFailure("a group request's callback", e);
        }
    }

    void close() {
        isClosed = true;
        loop.close();
        loaderLoop.close();
        new TreeSet<>(open.keySet()).forEach(token -> respond(token, ShardTerm.NOT_COORDINATOR));
    }
}
