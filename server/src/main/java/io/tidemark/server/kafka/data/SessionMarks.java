package io.tidemark.server.kafka.data;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.FetchMessages.PartitionResult;
import io.tidemark.model.Isolation;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.FetchWatch;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.function.Function;
import java.util.function.IntConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the partitions of a session that a fetch reads. A partition is left out only if its last read found the consumer at its end,
 * and neither the request, the replica nor the ACLs have changed since. Used like its {@link ConsumerSession}.
 */
final class SessionMarks {
    private final FetchWatch<SessionPartition> watch;

    /** New, changed, failed or redirected. Those that the next fetch cannot watch stay here: they are read, but do not end a wait. */
    private Set<SessionPartition> unchecked = new LinkedHashSet<>();

    private Isolation isolation;
    private String rack = "";
    private boolean expectsProgress;

    SessionMarks(FetchWatch<SessionPartition> watch, Isolation isolation) {
        this.watch = watch;
        this.isolation = isolation;
    }

    void changed(SessionPartition partition) {
        unchecked.add(partition);
        expectsProgress = false;
    }

    void removed(SessionPartition partition) {
        unchecked.remove(partition);
        watch.unwatch(partition);
        expectsProgress = false;
    }

    /**
     * Whether the last response left the consumer behind the end of a partition, and its request has changed nothing. It may be one that
     * cannot pass the empty batches at the end of a log. Only a read can tell that those are not worth ending the wait for.
     */
    boolean isStuck() {
        return expectsProgress;
    }

    /**
     * Watches what is not watched yet, before a fetch waits.
     *
     * @param all are all marked if the session {@link #isStuck}, or the ACLs, the isolation level or the rack have changed
     * @param entries gives null for a partition whose topic is unknown
     */
    void prepare(
            Caller caller,
            Isolation newIsolation,
            String newRack,
            Collection<SessionPartition> all,
            Function<SessionPartition, ConsumerFetch.@Nullable Entry> entries) {
        boolean checksAll = watch.haveRightsChanged(caller)
                || newIsolation != isolation
                || !newRack.equals(rack)
                || expectsProgress;
        isolation = newIsolation;
        rack = newRack;
        expectsProgress = false;
        Set<SessionPartition> refused = new LinkedHashSet<>();
        for (SessionPartition partition : checksAll ? all : unchecked) {
            ConsumerFetch.Entry entry = entries.apply(partition);
            if (entry == null || !watch.watch(caller, partition, entry)) {
                watch.unwatch(partition);
                refused.add(partition);
            }
        }
        unchecked = refused;
    }

    void await(int minBytes, int maxWaitMs, IntConsumer done) {
        watch.await(isolation, minBytes, maxWaitMs, done);
    }

    /** The partitions to read now. Each must be passed to {@link #onResult}. */
    Collection<SessionPartition> take() {
        Set<SessionPartition> taken = new LinkedHashSet<>(unchecked);
        taken.addAll(watch.takeMarked());
        return taken;
    }

    void onResult(SessionPartition partition, PartitionResult result) {
        if (result.errorCode() != KafkaError.NONE || result.preferredReadReplica() >= 0) {
            unchecked.add(partition);
        } else if (result.divergingEpoch() != null || KafkaFetch.isThrottled(result)) {
            watch.mark(partition);
        } else if (partition.asked.fetchOffset()
                < (isolation == Isolation.READ_COMMITTED ? result.lastStableOffset() : result.highWatermark())) {
            watch.mark(partition);
            expectsProgress = true;
        }
    }

    void close() {
        watch.close();
    }
}
