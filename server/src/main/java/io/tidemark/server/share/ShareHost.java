package io.tidemark.server.share;

import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.share.ShareSettings;
import io.tidemark.model.SafetyRules;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * What the leader's side of queues needs of its broker. All of it is thread-safe.
 *
 * @param passes runs a task at the end of the calling network loop's pass
 * @param settings of a queue, by its name
 */
record ShareHost(
        Clock clock,
        Scheduler scheduler,
        Executor passes,
        SafetyRules rules,
        LedLogs logs,
        Coordinators coordinators,
        Function<String, ShareSettings> settings,
        DeadLetterPort deadLetters,
        ShareLimits limits,
        ShareMeters meters) {
    /** The way to the coordinators. */
    interface Coordinators {
        /** The broker that coordinates the queue, or -1. */
        int brokerOf(String group);

        /** One attempt at claims and saves of one queue. The callback gets a response for each; once, on any thread, within a bounded time. */
        void send(int brokerId, List<ShareRequest> requests, Consumer<List<Response>> callback);
    }

    /** Monotonic. */
    long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(clock.monotonicNs());
    }
}
