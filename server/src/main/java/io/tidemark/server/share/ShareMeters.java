package io.tidemark.server.share;

import io.micrometer.core.instrument.Counter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareResponse;
import io.tidemark.groups.share.Acquired;
import io.tidemark.groups.share.SharePartition;
import io.tidemark.server.api.Limit;
import java.util.List;
import java.util.concurrent.atomic.LongAdder;

/** Sums up the share partitions of one broker, for its metrics and its limit of memory. Thread-safe. */
final class ShareMeters {
    private static final int PARTITION_BYTES = 4096;
    private static final int RUN_BYTES = 200;

    private final Limit stateBytes;
    private final LongAdder partitions = new LongAdder();
    private final LongAdder fetches = new LongAdder();
    private final Counter delivered;
    private final Counter redelivered;
    private final Counter expired;
    private final Counter removed;
    private final Counter claimed;
    private final Counter saved;
    private final Counter fenced;
    private final Counter failed;

    ShareMeters(MeterRegistry registry, Limit stateBytes) {
        this.stateBytes = stateBytes;
        Gauge.builder("tidemark.share.partitions", partitions::sum)
                .description("pairs of a queue and a partition that this broker serves")
                .register(registry);
        Gauge.builder("tidemark.share.fetches", fetches::sum)
                .description("fetches of queues that read, or wait for records")
                .register(registry);
        delivered = records(registry, "delivered");
        redelivered = records(registry, "redelivered");
        expired = records(registry, "expired");
        removed = records(registry, "removed");
        claimed = saves(registry, "claimed");
        saved = saves(registry, "saved");
        fenced = saves(registry, "fenced");
        failed = saves(registry, "failed");
    }

    private static Counter records(MeterRegistry registry, String event) {
        return Counter.builder("tidemark.share.records")
                .description("what happened to the records of queues")
                .tag("event", event)
                .register(registry);
    }

    private static Counter saves(MeterRegistry registry, String result) {
        return Counter.builder("tidemark.share.saves")
                .description("claims and saves that this broker sent to the coordinators of queues")
                .tag("result", result)
                .register(registry);
    }

    void onFetches(int change) {
        fetches.add(change);
    }

    void onDelivered(List<Acquired> ranges) {
        for (Acquired range : ranges) {
            (range.deliveries() > 1 ? redelivered : delivered).increment((double) (range.last() - range.first() + 1));
        }
    }

    void onResponse(Response response) {
        if (response instanceof ShareResponse.Saved) {
            saved.increment();
        } else if (response instanceof ShareResponse.Claimed) {
            claimed.increment();
        } else {
            (response instanceof ShareResponse.Fenced ? fenced : failed).increment();
        }
    }

    Account open() {
        partitions.increment();
        stateBytes.add(PARTITION_BYTES);
        return new Account();
    }

    /** What one share partition has added to the sums. Not thread-safe. */
    final class Account {
        private long runs;
        private long expiredSoFar;
        private long removedSoFar;

        void update(SharePartition.Counts counts) {
            if (counts.runs() != runs) {
                stateBytes.add((counts.runs() - runs) * RUN_BYTES);
                runs = counts.runs();
            }
            expired.increment((double) (counts.expired() - expiredSoFar));
            removed.increment((double) (counts.removed() - removedSoFar));
            expiredSoFar = counts.expired();
            removedSoFar = counts.removed();
        }

        void close() {
            partitions.decrement();
            stateBytes.add(-PARTITION_BYTES - runs * RUN_BYTES);
        }
    }
}
