package io.tidemark.server.kafka.txn;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;

import io.tidemark.core.runtime.internal.Gather;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DescribeTransactionsMessages;
import io.tidemark.kafka.wire.messages.DescribeTransactionsMessages.Transaction;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages.Coordinator;
import io.tidemark.kafka.wire.messages.ListTransactionsMessages;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnDescription;
import io.tidemark.model.TxnState;
import io.tidemark.runtime.Clock;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.data.Leaders;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.TxnResponse;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Serves FindCoordinator for transactional ids, DescribeTransactions and ListTransactions. */
public final class TxnCatalog {
    /** The last two are Kafka's alone: a filter may name them, and matches nothing. */
    private static final List<String> STATES = Stream.concat(
                    Stream.of(TxnState.values()).map(TxnCatalog::name), Stream.of("PrepareEpochFence", "Dead"))
            .toList();

    private final BrokerApi api;
    private final Clock clock;

    public TxnCatalog(BrokerApi api, Clock clock) {
        this.api = api;
        this.clock = clock;
    }

    /** The request's keys must be transactional ids. */
    public void find(FindCoordinatorMessages.Request request, Exchange<FindCoordinatorMessages.Response> exchange) {
        each(
                exchange,
                request.coordinatorKeys(),
                (id, done) -> api.transactions().find(exchange.caller(), id, done),
                (id, response) -> coordinator(exchange, id, response),
                FindCoordinatorMessages.Response::new);
    }

    private Coordinator coordinator(Exchange<?> exchange, String id, TxnResponse response) {
        return response instanceof TxnResponse.Failed failed
                ? Coordinator.none(id, TxnErrors.ofFind(failed.error(), exchange.version()), failed.message())
                : Leaders.coordinator(
                        api.metadata(), exchange.caller(), id, ((TxnResponse.Located) response).brokerId());
    }

    /** Each id once, or a small request could ask for a response of any size. */
    void describe(
            DescribeTransactionsMessages.Request request, Exchange<DescribeTransactionsMessages.Response> exchange) {
        each(
                exchange,
                request.transactionalIds().stream().distinct().toList(),
                (id, done) -> api.transactions().call(exchange.caller(), new TxnRequest.Describe(id), done),
                (id, response) -> described(id, response, exchange.version()),
                DescribeTransactionsMessages.Response::new);
    }

    private static Transaction described(String id, TxnResponse response, int version) {
        if (!(response instanceof TxnResponse.Described described)) {
            KafkaError error = TxnErrors.ofQuery(DescribeTransactionsMessages.API, version, TxnResults.error(response));
            return new Transaction(error, id, "", 0, 0, 0, 0, List.of());
        }
        TxnDescription found = described.transaction();
        List<DescribeTransactionsMessages.Topic> topics = new ArrayList<>();
        found.partitions().stream()
                .collect(groupingBy(TopicPartition::topic, TreeMap::new, mapping(TopicPartition::partition, toList())))
                .forEach((topic, indexes) -> topics.add(new DescribeTransactionsMessages.Topic(topic, indexes)));
        return new Transaction(
                KafkaError.NONE,
                id,
                name(found.state()),
                found.timeoutMs(),
                found.startTimeMs(),
                found.producer().id(),
                found.producer().epoch(),
                topics);
    }

    void list(ListTransactionsMessages.Request request, Exchange<ListTransactionsMessages.Response> exchange) {
        Set<String> states = new HashSet<>(request.stateFilters());
        Set<Long> producers = new HashSet<>(request.producerIdFilters());
        List<String> unknown = request.stateFilters().stream()
                .filter(name -> !STATES.contains(name))
                .toList();
        String regex = Objects.requireNonNullElse(request.transactionalIdPattern(), "");
        api.transactions().list(exchange.caller(), regex, response -> {
            List<TxnDescription> all =
                    response instanceof TxnResponse.Listed listed ? listed.transactions() : List.of();
            var matching = all.stream()
                    .filter(each -> states.isEmpty() || states.contains(name(each.state())))
                    .filter(each -> producers.isEmpty()
                            || producers.contains(each.producer().id()))
                    .filter(each -> request.durationFilter() < 0 || isOpenFor(each, request.durationFilter()))
                    .map(each -> new ListTransactionsMessages.Transaction(
                            each.transactionalId(), each.producer().id(), name(each.state())))
                    .toList();
            ErrorCode cause = TxnResults.error(response);
            KafkaError error = cause == ErrorCode.INVALID_REQUEST && !regex.isEmpty()
                    ? KafkaError.INVALID_REGULAR_EXPRESSION
                    : TxnErrors.ofQuery(ListTransactionsMessages.API, exchange.version(), cause);
            TxnResults.respond(exchange, response, new ListTransactionsMessages.Response(error, unknown, matching));
        });
    }

    private boolean isOpenFor(TxnDescription transaction, long durationMs) {
        return transaction.state().isOpen() && clock.wallMs() - transaction.startTimeMs() > durationMs;
    }

    private static String name(TxnState state) {
        return switch (state) {
            case EMPTY -> "Empty";
            case ONGOING -> "Ongoing";
            case PREPARE_COMMIT -> "PrepareCommit";
            case PREPARE_ABORT -> "PrepareAbort";
            case COMPLETE_COMMIT -> "CompleteCommit";
            case COMPLETE_ABORT -> "CompleteAbort";
        };
    }

    private static <P, R> void each(
            Exchange<R> exchange,
            List<String> ids,
            BiConsumer<String, Consumer<TxnResponse>> call,
            BiFunction<String, TxnResponse, P> convert,
            Function<List<P>, R> join) {
        Gather.all(ids, call, responses -> {
            List<P> parts = IntStream.range(0, ids.size())
                    .mapToObj(i -> convert.apply(ids.get(i), responses.get(i)))
                    .toList();
            TxnResults.respond(exchange, responses, join.apply(parts));
        });
    }
}
