package io.tidemark.replication.fetch;

import io.tidemark.replication.LocalReplicas;
import io.tidemark.replication.internal.DiskIo;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Randomness;
import java.util.List;
import java.util.function.Consumer;

/**
 * Answers fetches, now or when there is enough. Thread-safe; never blocks: what may
 * have to wait for a disk is handed to a directory's threads, and refused with THROTTLED if there is no room. Answers are given exactly
 * once, with no lock held, on the calling thread, that of whoever ended the wait, or one of those.
 */
public final class FetchHandler {
    private final ConsumerFetches consumers;
    private final ReplicaFetches followers;

    public FetchHandler(
            LocalReplicas replicas,
            FetchWaits waits,
            Clock clock,
            Randomness randomness,
            ColdReads coldReads,
            FetchSettings settings) {
        this(replicas, waits, clock, randomness, coldReads.io(clock), settings);
    }

    /** With threads for each log directory. */
    public FetchHandler(
            LocalReplicas replicas,
            FetchWaits waits,
            Clock clock,
            Randomness randomness,
            DiskIo io,
            FetchSettings settings) {
        this.consumers = new ConsumerFetches(replicas, waits, randomness, io, settings.responseMaxBytes());
        this.followers = new ReplicaFetches(replicas, waits, clock, io, settings);
    }

    /**
     * A consumer's fetch: whole batches below the high watermark. Waits until the sum over all entries of high watermark
     * position - fetch position reaches {@code minBytes}, at most {@code maxWaitMs}; an error, a
     * divergence or a preferred replica is answered at once. An offset between a new leader's high watermark and its log end waits like one at
     * the end (I16). A position that the leader would reject waits until it has confirmed that it leads (F2).
     *
     * <p>The first entry with data, counted from a random one, gives at least one whole batch; the others keep to the
     * limits (KAFKA-2063).
     *
     * @param answer given one result for each entry, in order
     * @return for a caller that is no longer interested: {@code answer} is then not called, and nothing waits for it
     */
    public Cancellable fetch(ConsumerFetch.Request request, Consumer<List<ConsumerFetch.Result>> answer) {
        return consumers.fetch(request, answer);
    }

    /**
     * A follower's fetch, within its session ({@link FetchSessions}). First everything that it proves is counted and
     * what that moved is signalled, then the session's marked partitions are read. The answer names only partitions
     * with something to say: data, a high watermark or log start that was not told yet, a divergence, an error.
     *
     * <p>Waits, in its session alone, until the sum over the partitions of log end position - fetch position reaches {@code
     * minBytes}, at most {@code maxWaitMs}. A high watermark that moves ends the wait only for an entry that has readers.
     *
     * @param answer given the answer; FETCH_SESSION_ID_NOT_FOUND also when the session ends while this waits
     * @return for a connection that is gone: ends the session if the fetch waits; {@code answer} is then not called
     */
    public Cancellable fetchAsReplica(ReplicaFetch.Request request, Consumer<ReplicaFetch.Answer> answer) {
        return followers.fetch(request, answer);
    }
}
