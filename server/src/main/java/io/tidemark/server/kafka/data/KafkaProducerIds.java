package io.tidemark.server.kafka.data;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.InitProducerIdMessages;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.api.ProduceApi;
import io.tidemark.server.kafka.Exchange;

/** Serves InitProducerId. There is no transaction coordinator; any broker allocates producer ids. */
public final class KafkaProducerIds {
    public static final String NO_TRANSACTIONS = "Tidemark does not support transactions; remove transactional.id";

    private final ProduceApi produce;

    KafkaProducerIds(ProduceApi produce) {
        this.produce = produce;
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

    private static InitProducerIdMessages.Response noId(KafkaError error) {
        return new InitProducerIdMessages.Response(error, -1, -1);
    }
}
