package io.tidemark.server.metrics;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.server.api.FetchPort;

/** Counts the bytes that consumers get, by the replica's role and the consumer's rack. Thread-safe. */
public final class RackMeters {
    private final String rack;
    private final Counter asFollower;
    private final Counter toSameRack;
    private final Counter toOtherRack;
    private final Counter toUnknownRack;
    private final Counter redirects;

    /** @param rack this broker's, or empty */
    public RackMeters(MeterRegistry registry, String rack) {
        this.rack = rack;
        asFollower = bytes(registry, "follower", "same");
        toSameRack = bytes(registry, "leader", "same");
        toOtherRack = bytes(registry, "leader", "other");
        toUnknownRack = bytes(registry, "leader", "unknown");
        redirects = Counter.builder("tidemark.rack.redirects")
                .description("partitions of fetches for which this leader named a follower")
                .register(registry);
    }

    private static Counter bytes(MeterRegistry registry, String role, String consumerRack) {
        return Counter.builder("tidemark.rack.bytes.out")
                .description("bytes of batches sent to consumers, by the replica's role and the consumer's rack")
                .tag("role", role)
                .tag("consumer_rack", consumerRack)
                .register(registry);
    }

    public FetchPort fetches(FetchPort port) {
        return (request, answer) -> port.fetch(request, results -> {
            for (ConsumerFetch.Result result : results) {
                if (result.sizeBytes() > 0) {
                    // The entries of a request have one rack.
                    counter(result, request.entries().getFirst().rack()).increment(result.sizeBytes());
                } else if (result.preferredReplica() >= 0) {
                    redirects.increment();
                }
            }
            answer.accept(results);
        });
    }

    private Counter counter(ConsumerFetch.Result result, String consumerRack) {
        if (result.leader() >= 0) {
            return asFollower;
        }
        if (consumerRack.isEmpty()) {
            return toUnknownRack;
        }
        return consumerRack.equals(rack) ? toSameRack : toOtherRack;
    }
}
