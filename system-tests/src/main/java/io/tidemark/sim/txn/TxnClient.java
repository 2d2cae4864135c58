package io.tidemark.sim.txn;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.Response;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimNetwork;
import io.tidemark.sim.client.ClientLife;
import io.tidemark.sim.client.ClientSite;
import io.tidemark.sim.quota.ClientConnection;
import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** A client process and its calls. It looks up a leader in the simulated cluster instead of in metadata, and keeps it until a call fails. */
final class TxnClient {
    /** The partition whose offsets transactions commit. */
    static final TopicPartition INPUT = SimCluster.PARTITION;

    /** Longer than a coordinator waits for a write. */
    static final Duration TIMEOUT = Duration.ofMillis(700);

    private static final Duration BACKOFF = Duration.ofMillis(40);
    private static final int MAX_ATTEMPTS = 6;

    final SimCluster cluster;
    final ClientSite site;
    final Ledger ledger;
    final ClientLife life;
    final SeededRandomness random;
    private final SortedMap<TopicPartition, Integer> leaders = new TreeMap<>();
    private final SortedMap<Integer, ClientConnection> connections = new TreeMap<>();

    /** A response: an error, or a value. */
    record Result<T>(ErrorCode error, @Nullable T value) {
        static <T> Result<T> of(T value) {
            return new Result<>(ErrorCode.NONE, value);
        }

        static <T> Result<T> failed(ErrorCode error) {
            return new Result<>(error, null);
        }
    }

    /** The broker's side of a call. It runs once for each copy that arrives. */
    interface Server<T> {
        void serve(SimHost host, Consumer<Result<T>> reply);
    }

    /** A request to the leader of a partition. */
    record Call<T>(MessageKind kind, TopicPartition partition, Server<T> server) {}

    TxnClient(SimCluster cluster, ClientSite site, Ledger ledger, int id, int start) {
        this.cluster = cluster;
        this.site = site;
        this.ledger = ledger;
        this.life = new ClientLife(site, id, start);
        this.random = life.threads().randomness().fork("application");
    }

    /**
     * Makes a few attempts, while they are wanted.
     *
     * @param transaction that is marked if the network repeats an attempt
     * @param callback gets the last result; REQUEST_TIMED_OUT in place of a failure if an earlier attempt may have taken effect
     */
    <T> void retry(
            Call<T> call, @Nullable Transaction transaction, BooleanSupplier isWanted, Consumer<Result<T>> callback) {
        attempt(call, transaction, isWanted, MAX_ATTEMPTS, callback);
    }

    private <T> void attempt(
            Call<T> call,
            @Nullable Transaction transaction,
            BooleanSupplier isWanted,
            int left,
            Consumer<Result<T>> callback) {
        once(call, transaction, result -> {
            if (result.error() == ErrorCode.NONE || !result.error().isRetriable() || left == 1) {
                callback.accept(result);
                return;
            }
            boolean isUnknown = result.error().outcome() == ErrorCode.Outcome.UNKNOWN;
            after(BACKOFF, () -> {
                if (isWanted.getAsBoolean()) {
                    attempt(
                            call,
                            transaction,
                            isWanted,
                            left - 1,
                            next -> callback.accept(
                                    isUnknown && next.error() != ErrorCode.NONE
                                            ? Result.failed(ErrorCode.REQUEST_TIMED_OUT)
                                            : next));
                } else {
                    callback.accept(result);
                }
            });
        });
    }

    <T> void once(Call<T> call, @Nullable Transaction transaction, Consumer<Result<T>> callback) {
        SimHost host = cluster.machine(leaders.computeIfAbsent(
                call.partition(),
                partition -> cluster.leader(partition).orElseGet(() -> random.pick(cluster.brokerIds()))));
        this.<Result<T>>send(
                call.kind(), host, transaction, reply -> call.server().serve(host, reply), received -> {
                    Result<T> result = received == null ? Result.failed(ErrorCode.REQUEST_TIMED_OUT) : received;
                    if (result.error() != ErrorCode.NONE) {
                        leaders.remove(call.partition());
                        note(() -> call.kind().text() + " at broker " + host.id() + ": " + result.error());
                    }
                    callback.accept(result);
                });
    }

    /** For the produces or fetches of a model of Kafka's client, which closes it when a request times out. */
    ClientConnection connectionTo(SimHost host) {
        return connections.computeIfAbsent(host.id(), id -> new ClientConnection(site.quotas(), life.threads(), host));
    }

    /** The response is null if none arrives. */
    <A> void send(
            MessageKind kind,
            SimHost host,
            @Nullable Transaction transaction,
            Consumer<Consumer<@Nullable A>> serve,
            Consumer<@Nullable A> response) {
        AtomicInteger arrivals = new AtomicInteger();
        site.network()
                .<A>call(
                        new SimNetwork.Route(kind, life.threads(), host, TIMEOUT),
                        reply -> {
                            if (arrivals.incrementAndGet() > 1 && transaction != null) {
                                transaction.isRepeated = true;
                            }
                            if (host.running().servesClients()) {
                                serve.accept(reply);
                            } else {
                                reply.accept(null);
                            }
                        },
                        received -> {
                            if (received == null) {
                                connectionTo(host).reset();
                            }
                            response.accept(received);
                        });
    }

    /** Fetches and checks the group's offset of the input, which is 0 if it has none. */
    void fetchOffset(String group, boolean requireStable, Consumer<Result<Long>> callback) {
        Transaction earlier = requireStable ? ledger.lastProcessed(group) : null;
        Server<Response.Fetched> server = (host, reply) -> {
            GroupCoordinator groups = host.running().broker().groups();
            var _ = groups.submit(
                    new FetchOffsets(
                            groups.newToken(), group, Identity.NONE, -1, new TreeSet<>(List.of(INPUT)), requireStable),
                    response -> reply.accept(
                            response instanceof Response.Fetched fetched
                                    ? Result.of(fetched)
                                    : Result.failed(ErrorCode.COORDINATOR_NOT_AVAILABLE)));
        };
        once(new Call<>(MessageKind.GROUP, SimCluster.offsetsOf(group), server), null, result -> {
            Response.Fetched fetched = result.value();
            if (fetched == null) {
                callback.accept(Result.failed(result.error()));
            } else if (fetched.unstable().contains(INPUT)) {
                ledger.count(TxnCoverage.UNSTABLE_OFFSETS, 1);
                callback.accept(Result.failed(ErrorCode.UNSTABLE_OFFSET_COMMIT));
            } else {
                GroupRecord.Offset offset = fetched.offsets().get(INPUT);
                ledger.fetched(group, offset, earlier);
                callback.accept(Result.of(offset == null ? 0 : offset.offset()));
            }
        });
    }

    void after(Duration delay, Runnable task) {
        var _ = life.after(delay, task);
    }

    void afterAtMost(int longestMs, Runnable task) {
        after(Duration.ofMillis(random.nextInt(longestMs)), task);
    }

    void note(Supplier<String> what) {
        site.world().note(() -> "client " + life.threads().id() + ": " + what.get());
    }
}
