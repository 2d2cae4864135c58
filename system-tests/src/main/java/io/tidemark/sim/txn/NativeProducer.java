package io.tidemark.sim.txn;

import com.google.protobuf.Message;
import io.tidemark.client.TidemarkException;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.group.GroupMembership;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.producer.Producer;
import io.tidemark.client.producer.ProducerConfig;
import io.tidemark.client.producer.ProducerRecord;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.record.Codec;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.Caller;
import io.tidemark.server.grpc.UnaryService;
import io.tidemark.server.grpc.group.GroupMethods;
import io.tidemark.server.grpc.txn.TransactionMethods;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.client.GroupListener;
import io.tidemark.sim.client.SimClientTransport;
import io.tidemark.wire.v1.EndTransactionRequest;
import io.tidemark.wire.v1.FindCoordinatorRequest;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The producer that ships, with its calls that never block, against the broker's side of the gRPC services. */
final class NativeProducer implements TxnProducer, GroupListener {
    private static final int LARGE_BATCH_BYTES = 1_024;

    /** Each record in a batch of its own, so that several are in flight. */
    private static final int SMALL_BATCH_BYTES = 64;

    private static final Duration PATIENCE = TxnClient.TIMEOUT.multipliedBy(2);

    private final TxnClient client;
    private final Session session;
    private final Producer producer;
    private @Nullable Transaction current;

    NativeProducer(TxnClient client, Session session) {
        this.client = client;
        this.session = session;
        ProducerConfig config = new ProducerConfig(
                        client.site.bootstrap(),
                        Acks.ALL,
                        ProducerConfig.Idempotence.ON,
                        Codec.NONE,
                        new ProducerConfig.Limits(
                                client.random.oneIn(2) ? SMALL_BATCH_BYTES : LARGE_BATCH_BYTES,
                                LARGE_BATCH_BYTES,
                                1 << 20,
                                5),
                        new ProducerConfig.Times(
                                Duration.ofMillis(1),
                                TxnClient.TIMEOUT,
                                PATIENCE,
                                client.random.oneIn(2) ? TxnClient.TIMEOUT : PATIENCE))
                .withTransactions(session.id(), Duration.ofMillis(session.plan.timeoutMs()));
        producer = new Producer(
                config,
                client.life.runtime(),
                new SimClientTransport(client.site, client.life.threads(), this),
                () -> {});
    }

    @Override
    public <Q, A extends Message> void call(
            SimHost host, AdminRequest<Q, A, ?> request, Consumer<@Nullable A> response) {
        Transaction ended = request.message() instanceof EndTransactionRequest ? current : null;
        client.<A>send(
                MessageKind.TXN,
                host,
                ended,
                reply -> {
                    BrokerApi api = host.running().api();
                    UnaryService.Methods methods = request.message() instanceof FindCoordinatorRequest
                            ? new GroupMethods(api.groups(), api.metadata())
                            : new TransactionMethods(api.transactions(), api.groups(), api.metadata());
                    var _ = methods.call(Caller.ANONYMOUS, "", request.method(), request.message(), reply);
                },
                response);
    }

    @Override
    public void init(Consumer<Outcome> callback) {
        report(producer.transactions().init(), callback);
    }

    @Override
    public void begin(Transaction transaction, Consumer<Outcome> callback) {
        current = transaction;
        try {
            producer.transactions().begin();
        } catch (TidemarkException e) {
            report(e, callback);
            return;
        }
        callback.accept(Outcome.DONE);
    }

    @Override
    public void send(Transaction transaction, List<Transaction.Write> writes, Consumer<Outcome> callback) {
        Consumer<Outcome> each = Outcome.ofAll(writes.size(), callback);
        for (Transaction.Write write : writes) {
            try {
                var _ = producer.trySend(
                        new ProducerRecord(
                                write.topic().text(), 0, null, write.keyBytes(), write.valueBytes(), List.of()),
                        (partition, offset, failure) -> report(failure, each));
            } catch (TidemarkException e) {
                report(e, each);
            }
        }
    }

    @Override
    public void sendOffset(Transaction transaction, Consumer<Outcome> callback) {
        CommittedOffset offset = new CommittedOffset("", transaction.inputTo, -1, transaction.name, 0);
        report(
                producer.transactions()
                        .sendOffsets(
                                Collections.singletonMap(TxnClient.INPUT, offset),
                                GroupMembership.withoutMember(session.id())),
                callback);
    }

    /** An application repeats a commit of unknown outcome. */
    @Override
    public void end(Transaction transaction, boolean commit, Consumer<Outcome> callback) {
        if (!commit) {
            report(producer.transactions().abort(), callback);
            return;
        }
        report(producer.transactions().commit(), outcome -> {
            if (outcome == Outcome.UNKNOWN && client.random.oneIn(2)) {
                report(producer.transactions().commit(), callback);
            } else {
                callback.accept(outcome);
            }
        });
    }

    private void report(CompletableFuture<Void> result, Consumer<Outcome> callback) {
        var _ = result.whenComplete((none, failure) -> report(failure, callback));
    }

    /** In a task of its own, because the producer and its futures swallow what a callback throws. */
    private void report(@Nullable Throwable failure, Consumer<Outcome> callback) {
        client.life.soon(() -> {
            if (failure == null) {
                callback.accept(Outcome.DONE);
            } else {
                client.note(failure::toString);
                callback.accept(
                        ((TidemarkException) failure).outcome() == ErrorCode.Outcome.UNKNOWN
                                ? Outcome.UNKNOWN
                                : Outcome.FAILED);
            }
        });
    }
}
