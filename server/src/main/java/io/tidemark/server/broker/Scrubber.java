package io.tidemark.server.broker;

import io.tidemark.core.log.LogScrubber;
import io.tidemark.core.metrics.ScrubMetrics;

/** Checks sealed segments in the background, and has corrupt replicas re-replicated. */
final class Scrubber {
    private final LogScrubber scrubber;

    Scrubber(BrokerContext context, Logs logs, Replicas replicas) {
        scrubber = new LogScrubber(
                logs.directories(),
                context.config().maintenance().scrubBytesPerSecond(),
                context.environment().loops().open("tidemark-scrubber"),
                new ScrubMetrics(context.environment().registry()),
                (partition, damage) -> {
                    context.observer().corruptionFound();
                    replicas.replication().replicas().onDamage(partition);
                });
        scrubber.start();
    }

    void close() {
        scrubber.close();
    }
}
