package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.QueueEvent.Job;
import io.tidemark.chaos.model.QueueEvent.QueueEventType;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.function.Function;

/** What a member of the queue needs of a client library. Used by one thread. */
interface QueueClient extends AutoCloseable {
    int RECORDS_PER_POLL = 200;

    List<Job> poll(Duration timeout);

    /** Acknowledges all records of the last poll, and commits. Returns the keys of the partitions for which that was confirmed. */
    Set<Integer> acknowledge(Function<Job, QueueEventType> how);

    @Override
    void close();
}
