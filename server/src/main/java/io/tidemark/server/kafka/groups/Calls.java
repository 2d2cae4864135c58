package io.tidemark.server.kafka.groups;

import io.tidemark.core.runtime.internal.Gather;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.Response;
import io.tidemark.server.api.GroupApi;
import io.tidemark.server.kafka.Exchange;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;

/** Ends an exchange with what the coordinator responds. */
final class Calls {
    /** Most responses have no field for a message, and these codes alone do not name the setting or limit. */
    private static final Set<GroupError> LOGGED = EnumSet.of(
            GroupError.UNKNOWN_SERVER_ERROR,
            GroupError.INVALID_REQUEST,
            GroupError.UNSUPPORTED_VERSION,
            GroupError.INVALID_GROUP_ID,
            GroupError.INVALID_SESSION_TIMEOUT,
            GroupError.INVALID_COMMIT_OFFSET_SIZE,
            GroupError.INCONSISTENT_GROUP_PROTOCOL,
            GroupError.GROUP_MAX_SIZE_REACHED,
            GroupError.POLICY_VIOLATION);

    private Calls() {}

    static Client client(Exchange<?> exchange) {
        return new Client(exchange.clientId(), exchange.clientHost());
    }

    /** Runs a request about one group, and cancels it if the connection closes first. */
    static <R> void one(GroupApi groups, Exchange<R> exchange, GroupRequest request, Function<Response, R> convert) {
        exchange.cancelOnClose(groups.call(
                exchange.caller(), request, response -> respond(exchange, response, convert.apply(response))));
    }

    /** Makes a call for each key, and responds with their converted results in the same order. The calls must not wait for members. */
    static <K, P, R> void each(
            Exchange<R> exchange,
            List<K> keys,
            BiConsumer<K, Consumer<Response>> call,
            BiFunction<K, Response, P> convert,
            Function<List<P>, R> join) {
        Gather.all(keys, call, responses -> {
            List<P> parts = new ArrayList<>();
            Response firstFailure = new Response.Done();
            for (int i = 0; i < responses.size(); i++) {
                parts.add(convert.apply(keys.get(i), responses.get(i)));
                firstFailure = firstFailure instanceof Response.Failed ? firstFailure : responses.get(i);
            }
            respond(exchange, firstFailure, join.apply(parts));
        });
    }

    /** Each id once, or a small request could ask for a response of any size. */
    static List<String> distinct(List<String> groupIds) {
        return groupIds.stream().distinct().toList();
    }

    /** @param source what {@code converted} was made from */
    static <R> void respond(Exchange<R> exchange, Response source, R converted) {
        if (source instanceof Response.Failed failed && LOGGED.contains(failed.error())) {
            exchange.warn(failed.message());
        }
        exchange.respond(converted, Codes.outcome(firstError(source)));
    }

    private static GroupError firstError(Response response) {
        if (response instanceof Response.PartitionResults results) {
            return results.errors().values().stream()
                    .filter(error -> error != GroupError.NONE)
                    .findFirst()
                    .orElse(GroupError.NONE);
        }
        return response instanceof Response.Failed failed ? failed.error() : GroupError.NONE;
    }
}
