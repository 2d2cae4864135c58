package io.tidemark.sim.txn;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent.Commit;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.Response;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnProtocol;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.replication.produce.Produce;
import io.tidemark.server.broker.BrokerAssembly;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.plan.TxnClientPlan;
import io.tidemark.sim.txn.TxnClient.Call;
import io.tidemark.sim.txn.TxnClient.Result;
import io.tidemark.sim.txn.TxnClient.Server;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.TxnResponse;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A model of Kafka's transactional producer, in either version of KIP-890. After a request that has not succeeded before the end
 * of its transaction was requested, it gets a new epoch before the next transaction (KIP-360).
 *
 * <p>In version 1 a broker cannot tell an end or an offset commit from one of the next transaction in the same epoch (KAFKA-17754). Such a
 * request is withheld if it arrives then. No other request is, and none in version 2.
 */
final class KafkaProducer implements TxnProducer {
    private static final int BATCH_BYTES = 1_024;
    private static final int PRODUCE_TIMEOUT_MS = 600;

    private final TxnClient client;
    private final Session session;
    private final TxnProtocol protocol;
    private Epoch epoch = new Epoch(new ProducerIdAndEpoch(-1, (short) -1));
    private @Nullable Transaction current;
    private @Nullable Call<TxnResponse> lastEnd;

    private static final class Epoch {
        private final ProducerIdAndEpoch producer;
        private final SortedMap<TxnTopic, Integer> sequences = new TreeMap<>();
        private @Nullable Transaction latest;

        /** Requests that have not succeeded in time, and copies of offset commits that a broker is still verifying. */
        private int unfinished;

        Epoch(ProducerIdAndEpoch producer) {
            this.producer = producer;
        }
    }

    KafkaProducer(TxnClient client, Session session) {
        this.client = client;
        this.session = session;
        this.protocol = session.plan.protocol() == TxnClientPlan.Protocol.V1 ? TxnProtocol.V1 : TxnProtocol.V2;
    }

    @Override
    public void init(Consumer<Outcome> callback) {
        init(null, callback);
    }

    private void init(@Nullable ProducerIdAndEpoch known, Consumer<Outcome> callback) {
        client.retry(
                atCoordinator(new TxnRequest.Init(session.id(), session.plan.timeoutMs(), known)),
                null,
                () -> true,
                result -> {
                    if (result.value() instanceof TxnResponse.Granted granted) {
                        epoch = new Epoch(granted.producer());
                    }
                    callback.accept(Outcome.of(result.error()));
                });
    }

    @Override
    public void begin(Transaction transaction, Consumer<Outcome> callback) {
        current = transaction;
        Consumer<Outcome> begun = outcome -> {
            epoch.latest = transaction;
            callback.accept(outcome);
        };
        if (epoch.unfinished > 0) {
            init(epoch.producer, begun);
        } else {
            begun.accept(Outcome.DONE);
        }
    }

    @Override
    public void send(Transaction transaction, List<Transaction.Write> writes, Consumer<Outcome> callback) {
        SortedMap<TxnTopic, List<Transaction.Write>> batches = writes.stream()
                .collect(Collectors.groupingBy(Transaction.Write::topic, TreeMap::new, Collectors.toList()));
        Consumer<Outcome> each = Outcome.ofAll(batches.size(), callback);
        add(
                transaction,
                batches.keySet().stream().map(TxnTopic::partition).toList(),
                callback,
                () -> batches.forEach((topic, batch) ->
                        run(transaction, produce(topic, batch), result -> each.accept(Outcome.of(result.error())))));
    }

    private void add(
            Transaction transaction, List<TopicPartition> partitions, Consumer<Outcome> onFailure, Runnable then) {
        if (protocol == TxnProtocol.V2) {
            then.run();
            return;
        }
        run(
                transaction,
                atCoordinator(new TxnRequest.Add(session.id(), epoch.producer, new TreeSet<>(partitions), protocol)),
                result -> {
                    if (result.error() == ErrorCode.NONE && !transaction.isEndRequested) {
                        then.run();
                    } else {
                        onFailure.accept(Outcome.FAILED);
                    }
                });
    }

    private Call<Long> produce(TxnTopic topic, List<Transaction.Write> writes) {
        int sequence = epoch.sequences.merge(topic, writes.size(), Integer::sum) - writes.size();
        ProducerStamp stamp = new ProducerStamp(epoch.producer.id(), epoch.producer.epoch(), sequence);
        long nowMs = client.life.threads().clock().wallMs();
        return new Call<>(MessageKind.KAFKA_PRODUCE, topic.partition(), (host, reply) -> {
            RecordBatchBuilder batch = new RecordBatchBuilder(Codec.NONE, BATCH_BYTES, BATCH_BYTES);
            writes.forEach(write -> batch.tryAppend(nowMs, write.keyBytes(), write.valueBytes(), List.of()));
            List<Produce.Part> parts =
                    List.of(new Produce.Part(topic.partition(), -1, batch.buildTransactional(stamp)));
            Produce.Request request = new Produce.Request(
                    Acks.ALL,
                    PRODUCE_TIMEOUT_MS,
                    parts,
                    Produce.Origin.KAFKA,
                    new Produce.Transaction(session.id(), protocol));
            Consumer<Produce.Result> onError = host.afterChecks(result -> reply.accept(checkError(host.id(), result)));
            client.connectionTo(host).produce(request, (results, throttleMs) -> {
                Produce.Result result = results.getFirst();
                if (result.error() != ErrorCode.NONE) {
                    onError.accept(result);
                    return;
                }
                for (int i = 0; i < writes.size(); i++) {
                    client.site
                            .answers()
                            .acknowledging(
                                    host.id(),
                                    result.partition(),
                                    result.baseOffset() + i,
                                    writes.get(i).value(),
                                    null);
                }
                reply.accept(Result.of(result.baseOffset()));
            });
        });
    }

    private static Result<Long> checkError(int brokerId, Produce.Result result) {
        if (result.baseOffset() != -1) {
            throw TxnRule.T3.violation("broker " + brokerId + " responds with " + result.error() + " and the offset "
                    + result.baseOffset());
        }
        return Result.failed(result.error());
    }

    @Override
    public void sendOffset(Transaction transaction, Consumer<Outcome> callback) {
        Epoch sent = epoch;
        TopicPartition partition = SimCluster.offsetsOf(session.id());
        SortedMap<TopicPartition, Commit> offsets = new TreeMap<>();
        offsets.put(TxnClient.INPUT, new Commit(transaction.inputTo, -1, transaction.name, null));
        Server<Response> server = (host, reply) -> {
            BrokerAssembly broker = host.running().broker();
            sent.unfinished++;
            Consumer<Result<Response>> finish = result -> {
                sent.unfinished--;
                reply.accept(result);
            };
            broker.transactions()
                    .commitOffsets(
                            new Produce.Transaction(session.id(), protocol),
                            sent.producer,
                            new CommitOffsets(broker.groups().newToken(), session.id(), Identity.NONE, -1, offsets),
                            refusal -> finish.accept(Result.failed(refusal.error())),
                            response -> finish.accept(
                                    isStored(response)
                                            ? Result.of(response)
                                            : Result.failed(ErrorCode.COORDINATOR_NOT_AVAILABLE)));
        };
        add(
                transaction,
                List.of(partition),
                callback,
                () -> run(
                        transaction,
                        withholding(transaction, new Call<>(MessageKind.TXN, partition, server)),
                        result -> callback.accept(Outcome.of(result.error()))));
    }

    private static boolean isStored(Response response) {
        return response instanceof Response.PartitionResults results
                && results.errors().get(TxnClient.INPUT) == GroupError.NONE;
    }

    @Override
    public void end(Transaction transaction, boolean commit, Consumer<Outcome> callback) {
        Epoch ended = epoch;
        Call<TxnResponse> call = atCoordinator(new TxnRequest.End(session.id(), ended.producer, commit, protocol));
        lastEnd = call;
        ended.unfinished++;
        client.retry(counting(transaction, withholding(transaction, call)), transaction, () -> true, result -> {
            if (result.value() instanceof TxnResponse.Granted granted) {
                ended.unfinished--;
                epoch = granted.producer().equals(ended.producer) ? ended : new Epoch(granted.producer());
            }
            callback.accept(Outcome.of(result.error()));
        });
    }

    /** A copy of its last end arrives now, and is not withheld. */
    void repeatEnd() {
        client.once(Objects.requireNonNull(lastEnd, "no transaction has ended"), null, result -> {});
    }

    private <T> void run(Transaction transaction, Call<T> call, Consumer<Result<T>> callback) {
        Epoch sent = epoch;
        sent.unfinished++;
        client.retry(counting(transaction, call), null, () -> !transaction.isEndRequested, result -> {
            // Kafka's Java producer aborts only after each batch has returned or expired, so a later success counts as
            // an expiry.
            sent.unfinished -= result.error() == ErrorCode.NONE && !transaction.isEndRequested ? 1 : 0;
            callback.accept(result);
        });
    }

    private <T> Call<T> counting(Transaction transaction, Call<T> call) {
        return new Call<>(call.kind(), call.partition(), (host, reply) -> {
            client.ledger.count(TxnCoverage.LATE_REQUESTS, transaction.equals(current) ? 0 : 1);
            call.server().serve(host, reply);
        });
    }

    private <T> Call<T> withholding(Transaction transaction, Call<T> call) {
        Epoch sent = epoch;
        return new Call<>(call.kind(), call.partition(), (host, reply) -> {
            if (protocol == TxnProtocol.V1 && !transaction.equals(sent.latest)) {
                client.ledger.count(TxnCoverage.WITHHELD_REQUESTS, 1);
            } else {
                call.server().serve(host, reply);
            }
        });
    }

    private Call<TxnResponse> atCoordinator(TxnRequest request) {
        return new Call<>(
                MessageKind.TXN,
                client.cluster.transactionsOf(request.transactionalId()),
                (host, reply) -> host.running()
                        .broker()
                        .transactions()
                        .coordinator()
                        .submit(
                                request,
                                response -> reply.accept(
                                        response instanceof TxnResponse.Failed failed
                                                ? Result.failed(failed.error())
                                                : Result.of(response))));
    }
}
