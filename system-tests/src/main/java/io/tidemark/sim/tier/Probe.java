package io.tidemark.sim.tier;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.deletion.DeleteRecords;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.ReaderKind;
import io.tidemark.replication.internal.tier.TierTerm;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.replication.partition.Partition;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.FetchApi;
import io.tidemark.server.api.OffsetQuery;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimNetwork;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.LogContents;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A client that sends single requests as Kafka's clients do. It looks up leaders in the simulated cluster. A callback gets null for no response. */
final class Probe {
    static final Duration BACKOFF = Duration.ofMillis(30);
    private static final Duration TIMEOUT = Duration.ofMillis(700);
    private static final int MAX_WAIT_MS = 150;

    private final SimCluster cluster;
    private final ProcessThreads threads;

    /**
     * @param rack in which a follower may serve it; empty for none
     */
    record Fetch(TopicPartition partition, long offset, int maxBytes, Isolation isolation, String rack) {}

    /**
     * A response, and the replica's offsets when it was given.
     *
     * @param end of what the isolation level allows; -1 without a replica
     * @param generation of the replica's tier; 0 without one
     */
    record Fetched(
            ErrorCode error,
            List<BatchMark> batches,
            List<AbortedTxn> aborted,
            long localStart,
            long end,
            int generation) {
        long nextOffset() {
            return batches.getLast().lastOffset() + 1;
        }
    }

    Probe(SimCluster cluster, int id) {
        this.cluster = cluster;
        this.threads = new ProcessThreads(cluster.world(), id, "client/" + id);
    }

    SeededRandomness random() {
        return threads.randomness();
    }

    /** Any broker while there is no leader. */
    SimHost leader(TopicPartition partition) {
        return cluster.machine(cluster.leader(partition).orElseGet(() -> random().pick(cluster.brokerIds())));
    }

    void fetch(SimHost host, Fetch fetch, Consumer<@Nullable Fetched> callback) {
        this.<Fetched>call(
                MessageKind.KAFKA_FETCH,
                host,
                reply -> {
                    FetchApi api = host.running().api().fetch();
                    ConsumerFetch.Entry entry = new ConsumerFetch.Entry(
                                    fetch.partition, -1, fetch.offset, -1, fetch.maxBytes)
                            .inRack(fetch.rack, false);
                    ConsumerFetch.Request request = new ConsumerFetch.Request(
                            MAX_WAIT_MS,
                            1,
                            fetch.maxBytes,
                            List.of(entry),
                            ReaderKind.KAFKA,
                            api.lease(),
                            fetch.isolation);
                    var _ = api.fetch(
                            Caller.ANONYMOUS, request, results -> reply.accept(copy(host, fetch, results.getFirst())));
                },
                callback);
    }

    private Fetched copy(SimHost host, Fetch fetch, ConsumerFetch.Result result) {
        Optional<Partition> replica = cluster.partitionOf(host.id(), fetch.partition);
        return new Fetched(
                result.error(),
                LogContents.marks(result.batches()),
                result.aborted(),
                replica.map(each -> each.log().startOffset()).orElse(0L),
                replica.map(each -> each.view().endOffset(fetch.isolation)).orElse(-1L),
                replica.flatMap(each -> each.tier().term())
                        .map(TierTerm::generation)
                        .orElse(0));
    }

    void lookUp(OffsetQuery query, Consumer<OffsetLookup.@Nullable Found> callback) {
        SimHost host = leader(query.partition());
        this.<OffsetLookup>call(
                MessageKind.LIST_OFFSETS,
                host,
                reply -> host.running()
                        .api()
                        .offsets()
                        .list(Caller.ANONYMOUS, List.of(query), () -> true, found -> reply.accept(found.getFirst())),
                lookup -> callback.accept(lookup instanceof OffsetLookup.Found found ? found : null));
    }

    static OffsetQuery earliest(TopicPartition partition) {
        return new OffsetQuery(partition, null, -1, OffsetQuery.Position.EARLIEST, 0);
    }

    void trim(SimHost host, TopicPartition partition, long offset, Consumer<DeleteRecords.@Nullable Result> callback) {
        DeleteRecords.Request request = new DeleteRecords.Request(partition, offset, (int) TIMEOUT.toMillis() / 2);
        this.<DeleteRecords.Result>call(
                MessageKind.ADMIN,
                host,
                reply -> {
                    var _ = host.running().replication().deletions().delete(request, reply);
                },
                callback);
    }

    private <T> void call(
            MessageKind kind, SimHost host, Consumer<Consumer<@Nullable T>> serve, Consumer<@Nullable T> callback) {
        cluster.network()
                .<T>call(
                        new SimNetwork.Route(kind, threads, host, TIMEOUT),
                        reply -> {
                            if (host.running().servesClients()) {
                                serve.accept(host.afterChecks(reply));
                            } else {
                                reply.accept(null);
                            }
                        },
                        callback);
    }

    void after(Duration delay, Runnable task) {
        var _ = threads.schedule(delay, task);
    }

    void die() {
        threads.die();
        cluster.network().processEnded(threads);
    }
}
