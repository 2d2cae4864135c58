package io.tidemark.server.kafka.data;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages.Coordinator;
import io.tidemark.kafka.wire.messages.InitProducerIdMessages;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.ProduceApi;
import io.tidemark.server.kafka.Exchange;
import java.util.List;

/** Serves FindCoordinator and InitProducerId. There are no coordinators of groups or transactions; any broker allocates producer ids. */
final class Coordinators {
    static final String NO_TRANSACTIONS = "Tidemark does not support transactions; remove transactional.id";

    private static final String NO_GROUPS = "Tidemark does not support consumer groups; assign partitions instead";
    private static final int GROUP = 0;
    private static final int TRANSACTION = 1;

    private final ProduceApi produce;

    Coordinators(ProduceApi produce) {
        this.produce = produce;
    }

    /** Needs no right: the response is the same for every caller and key. */
    static void find(FindCoordinatorMessages.Request request, Exchange<FindCoordinatorMessages.Response> exchange) {
        List<Coordinator> coordinators = request.coordinatorKeys().stream()
                .map(key -> switch (request.keyType()) {
                    case GROUP -> none(key, KafkaError.COORDINATOR_NOT_AVAILABLE, NO_GROUPS);
                    // The only code on which both Java's client and librdkafka fail at once and show the message.
                    case TRANSACTION -> none(key, KafkaError.CLUSTER_AUTHORIZATION_FAILED, NO_TRANSACTIONS);
                    default -> none(key, KafkaError.INVALID_REQUEST, "unknown key type");
                })
                .toList();
        if (request.keyType() == GROUP) {
            // Clients retry this error without end, and most do not show its message.
            exchange.warn(NO_GROUPS);
        }
        exchange.respond(new FindCoordinatorMessages.Response(coordinators), ErrorCode.INVALID_REQUEST);
    }

    /** Always gives a new id with epoch 0, as Kafka does without a transactional id. */
    void initProducerId(InitProducerIdMessages.Request request, Exchange<InitProducerIdMessages.Response> exchange) {
        if ("".equals(request.transactionalId()) || (request.producerId() == -1) != (request.producerEpoch() == -1)) {
            exchange.respond(noId(KafkaError.INVALID_REQUEST), ErrorCode.INVALID_REQUEST);
            return;
        }
        if (request.transactionalId() != null) {
            exchange.respond(noId(KafkaError.TRANSACTIONAL_ID_AUTHORIZATION_FAILED), ErrorCode.INVALID_REQUEST);
            return;
        }
        try {
            // Every failure to get a block of ids from the controller is temporary.
            produce.initProducerId(
                    exchange.caller(),
                    allocated -> exchange.respond(
                            allocated.error() == ErrorCode.NONE
                                    ? new InitProducerIdMessages.Response(KafkaError.NONE, allocated.producerId(), 0)
                                    : noId(KafkaError.COORDINATOR_LOAD_IN_PROGRESS),
                            allocated.error()));
        } catch (NotAuthorizedException e) {
            exchange.respond(noId(KafkaError.CLUSTER_AUTHORIZATION_FAILED), ErrorCode.AUTHORIZATION_FAILED);
        }
    }

    private static Coordinator none(String key, KafkaError error, String message) {
        return new Coordinator(key, -1, "", -1, error, message);
    }

    private static InitProducerIdMessages.Response noId(KafkaError error) {
        return new InitProducerIdMessages.Response(error, -1, -1);
    }
}
