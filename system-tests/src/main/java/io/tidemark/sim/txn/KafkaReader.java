package io.tidemark.sim.txn;

import io.tidemark.model.AbortedTxn;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.ReaderKind;
import io.tidemark.server.api.FetchApi;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.check.AbortedList;
import io.tidemark.sim.check.BatchMark;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.plan.TxnClientPlan;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * A model of Kafka's consumer: it gets batches as they are stored, and drops markers and the transactions of the aborted list itself.
 * With a rack it reads at the preferred replica until that fails or its lease ends.
 */
final class KafkaReader extends TxnReader {
    private static final List<TxnTopic> TOPICS = List.of(TxnTopic.values());

    private static final int LEASE_ENDS_ONE_IN = 8;
    private static final int DETOUR_ONE_IN = 4;

    private final SortedMap<TxnTopic, Integer> preferred = new TreeMap<>();

    /** The leader serves the next fetch of these, as the Kafka listener does for a client that comes back. */
    private final Set<TxnTopic> failedAtFollower = new HashSet<>();

    private int fetches;

    private record Fetched(List<BatchMark> batches, List<AbortedTxn> aborted, int preferredReplica) {}

    KafkaReader(TxnClient client, TxnClientPlan.Reader plan, SortedMap<TxnTopic, TxnLog> logs) {
        super(client, plan, logs);
    }

    @Override
    void poll() {
        TxnTopic topic = TOPICS.get(fetches++ % TOPICS.size());
        long from = position(topic);
        // As kafkajs does while its metadata has the follower as offline: it keeps the preference, and the leader
        // serves it.
        boolean isDetour = preferred.containsKey(topic) && client.random.oneIn(DETOUR_ONE_IN);
        List<ConsumerFetch.Entry> entries =
                List.of(new ConsumerFetch.Entry(topic.partition(), -1, from, -1, plan.maxBytes())
                        .inRack(client.site.racks().of(plan.id()), !failedAtFollower.remove(topic) && !isDetour));
        int maxWaitMs = client.random.oneIn(4) && mayWaitAt(topic) ? MAX_WAIT_MS : 0;
        TxnClient.Server<Fetched> server = (host, reply) -> {
            FetchApi api = host.running().api().fetch();
            ConsumerFetch.Request request = new ConsumerFetch.Request(
                    maxWaitMs, 1, plan.maxBytes(), entries, ReaderKind.KAFKA, api.lease(), Isolation.READ_COMMITTED);
            Consumer<TxnClient.Result<Fetched>> later = host.afterChecks(reply);
            client.connectionTo(host).fetch(request, (results, throttleMs) -> {
                client.site.racks().observer().giving(host, entries.getFirst(), results.getFirst());
                later.accept(copy(results.getFirst()));
            });
        };
        send(topic, isDetour, server, result -> {
            Fetched fetched = result.value();
            if (result.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
                seek(topic, log(topic).startOffset());
            } else if (fetched != null && fetched.preferredReplica >= 0) {
                preferred.put(topic, fetched.preferredReplica);
            } else if (fetched != null && !fetched.batches.isEmpty()) {
                advance(
                        topic,
                        AbortedList.visible(fetched.batches, fetched.aborted, from),
                        fetched.batches.getLast().lastOffset() + 1);
            }
            next();
        });
    }

    private void send(
            TxnTopic topic,
            boolean isDetour,
            TxnClient.Server<Fetched> server,
            Consumer<TxnClient.Result<Fetched>> callback) {
        if (preferred.containsKey(topic) && client.random.oneIn(LEASE_ENDS_ONE_IN)) {
            preferred.remove(topic);
        }
        Integer follower = preferred.get(topic);
        if (follower == null || isDetour) {
            client.once(new TxnClient.Call<>(MessageKind.KAFKA_FETCH, topic.partition(), server), null, callback);
            return;
        }
        SimHost host = client.cluster.machine(follower);
        client.<TxnClient.Result<Fetched>>send(
                MessageKind.KAFKA_FETCH, host, null, reply -> server.serve(host, reply), received -> {
                    TxnClient.Result<Fetched> result =
                            received == null ? TxnClient.Result.failed(ErrorCode.REQUEST_TIMED_OUT) : received;
                    if (result.error() != ErrorCode.NONE) {
                        preferred.remove(topic);
                        failedAtFollower.add(topic);
                    }
                    callback.accept(result);
                });
    }

    private static TxnClient.Result<Fetched> copy(ConsumerFetch.Result result) {
        if (result.error() != ErrorCode.NONE) {
            return TxnClient.Result.failed(result.error());
        }
        return TxnClient.Result.of(
                new Fetched(LogContents.marks(result.batches()), result.aborted(), result.preferredReplica()));
    }
}
