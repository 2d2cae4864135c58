package io.tidemark.bench.queues;

import java.time.Duration;
import java.util.List;

/** A member of a queue, with either client. For one thread. */
interface Worker extends Scope.Resource {
    Duration POLL = Duration.ofMillis(100);

    /** The values of the next records, which it holds until the next call of either method. */
    List<byte[]> poll();

    /** Acknowledges the last poll, and returns whether the cluster has confirmed that. */
    boolean commit();
}
