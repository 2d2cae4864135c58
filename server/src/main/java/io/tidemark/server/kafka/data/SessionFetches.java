package io.tidemark.server.kafka.data;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.FetchMessages.Request;
import io.tidemark.kafka.wire.messages.FetchMessages.Response;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.kafka.ConnectionState;
import io.tidemark.server.kafka.Exchange;
import java.util.List;
import java.util.function.UnaryOperator;

/** The protocol of fetch sessions (KIP-227): opens and closes them, and turns an incremental request into one that {@link KafkaFetch} reads. */
final class SessionFetches {
    private static final int NO_SESSION = 0;
    private static final int OPENING_EPOCH = 0;
    private static final int CLOSING_EPOCH = -1;

    private final KafkaFetch reads;
    private final ConsumerSessions sessions;

    SessionFetches(KafkaFetch reads, ConsumerSessions sessions) {
        this.reads = reads;
        this.sessions = sessions;
    }

    void fetch(Request request, Exchange<Response> exchange) {
        ConnectionState state = exchange.connectionState();
        ConsumerSession session =
                state.get() instanceof ConsumerSession kept && kept.id() == request.sessionId() ? kept : null;
        if (request.sessionEpoch() == OPENING_EPOCH) {
            open(request, exchange);
        } else if (request.sessionEpoch() == CLOSING_EPOCH) {
            if (session != null) {
                state.replace(null);
            }
            readWithoutSession(request, exchange);
        } else if (session == null) {
            refuse(KafkaError.FETCH_SESSION_ID_NOT_FOUND, exchange);
        } else {
            proceed(session, request, exchange);
        }
    }

    /** Without room the response has no session and no error: after an error franz-go would never ask for one again. */
    private void open(Request request, Exchange<Response> exchange) {
        exchange.connectionState().replace(null);
        ConsumerSession session = ConsumerSession.open(sessions, request, KafkaFetch.usesTopicIds(exchange));
        if (session == null) {
            readWithoutSession(request, exchange);
            return;
        }
        exchange.connectionState().replace(session);
        reads.fetch(request, exchange, session.id(), results -> {
            session.news(results);
            return results;
        });
    }

    private void proceed(ConsumerSession session, Request request, Exchange<Response> exchange) {
        KafkaError error = session.check(request.sessionEpoch(), KafkaFetch.usesTopicIds(exchange));
        if (error != KafkaError.NONE) {
            refuse(error, exchange);
        } else if (!session.update(request)) {
            exchange.connectionState().replace(null);
            refuse(KafkaError.FETCH_SESSION_ID_NOT_FOUND, exchange);
        } else if (session.isEmpty()) {
            exchange.connectionState().replace(null);
            readWithoutSession(with(request, 0, 0, List.of()), exchange);
        } else {
            read(session, request, exchange);
        }
    }

    private void read(ConsumerSession session, Request request, Exchange<Response> exchange) {
        session.await(
                request,
                exchange.caller(),
                reads.entries(request, exchange),
                (maxWaitMs, minBytes, topics) ->
                        reads.fetch(with(request, maxWaitMs, minBytes, topics), exchange, session.id(), session::news));
    }

    private void readWithoutSession(Request request, Exchange<Response> exchange) {
        reads.fetch(request, exchange, NO_SESSION, UnaryOperator.identity());
    }

    private static Request with(Request request, int maxWaitMs, int minBytes, List<FetchMessages.Topic> topics) {
        return new Request(
                request.replicaId(),
                maxWaitMs,
                minBytes,
                request.maxBytes(),
                request.isolationLevel(),
                request.sessionId(),
                request.sessionEpoch(),
                topics,
                List.of(),
                request.rackId());
    }

    private static void refuse(KafkaError error, Exchange<Response> exchange) {
        ErrorCode outcome = switch (error) {
            case INVALID_FETCH_SESSION_EPOCH -> ErrorCode.INVALID_FETCH_SESSION_EPOCH;
            case FETCH_SESSION_TOPIC_ID_ERROR -> ErrorCode.INCONSISTENT_TOPIC_ID;
            default -> ErrorCode.FETCH_SESSION_ID_NOT_FOUND;
        };
        exchange.respond(new Response(error, NO_SESSION, List.of(), List.of()), outcome);
    }
}
