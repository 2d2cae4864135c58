package io.tidemark.server.kafka.groups;

import io.tidemark.groups.Response;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.DeleteGroupsMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages.Coordinator;
import io.tidemark.kafka.wire.messages.ListGroupsMessages;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.data.Leaders;
import io.tidemark.server.kafka.txn.TxnCatalog;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Predicate;

/** Serves FindCoordinator, ListGroups and DeleteGroups, which are the same for both group protocols. */
final class GroupCatalog {
    private static final int GROUP = 0;
    private static final int TRANSACTION = 1;

    private final GroupApi groups;
    private final MetadataApi metadata;
    private final TxnCatalog transactions;

    GroupCatalog(GroupApi groups, MetadataApi metadata, TxnCatalog transactions) {
        this.groups = groups;
        this.metadata = metadata;
        this.transactions = transactions;
    }

    void find(FindCoordinatorMessages.Request request, Exchange<FindCoordinatorMessages.Response> exchange) {
        switch (request.keyType()) {
            case GROUP ->
                Calls.each(
                        exchange,
                        request.coordinatorKeys(),
                        (group, done) -> groups.find(exchange.caller(), group, done),
                        (group, response) -> response instanceof Response.Located located
                                ? Leaders.coordinator(metadata, exchange.caller(), group, located.brokerId())
                                : Coordinator.none(
                                        group,
                                        Codes.error(FindCoordinatorMessages.API, exchange, response),
                                        Codes.message(response)),
                        FindCoordinatorMessages.Response::new);
            case TRANSACTION -> transactions.find(request, exchange);
            default ->
                exchange.respond(
                        new FindCoordinatorMessages.Response(request.coordinatorKeys().stream()
                                .map(key -> Coordinator.none(key, KafkaError.INVALID_REQUEST, "unknown key type"))
                                .toList()),
                        ErrorCode.INVALID_REQUEST);
        }
    }

    void list(ListGroupsMessages.Request request, Exchange<ListGroupsMessages.Response> exchange) {
        Predicate<String> states = filter(request.statesFilter());
        Predicate<String> types = filter(request.typesFilter());
        groups.list(exchange.caller(), response -> {
            List<Response.Listing> all = response instanceof Response.Listed listed ? listed.groups() : List.of();
            List<ListGroupsMessages.Group> matching = all.stream()
                    .map(each -> new ListGroupsMessages.Group(
                            each.group(),
                            each.protocolType(),
                            Codes.state(each.state()),
                            each.type().name().toLowerCase(Locale.ROOT)))
                    .filter(each -> states.test(each.groupState()) && types.test(each.groupType()))
                    .toList();
            KafkaError error = Codes.error(ListGroupsMessages.API, exchange, response);
            Calls.respond(exchange, response, new ListGroupsMessages.Response(error, matching));
        });
    }

    private static Predicate<String> filter(List<String> names) {
        Set<String> wanted = new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
        names.forEach(name -> wanted.add(name.trim()));
        return name -> wanted.isEmpty() || wanted.contains(name);
    }

    void delete(DeleteGroupsMessages.Request request, Exchange<DeleteGroupsMessages.Response> exchange) {
        Calls.each(
                exchange,
                Calls.distinct(request.groupsNames()),
                (group, done) -> groups.delete(exchange.caller(), group, done),
                (group, response) -> new DeleteGroupsMessages.Result(
                        group, Codes.error(DeleteGroupsMessages.API, exchange, response)),
                DeleteGroupsMessages.Response::new);
    }
}
