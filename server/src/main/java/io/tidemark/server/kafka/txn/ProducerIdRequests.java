package io.tidemark.server.kafka.txn;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.InitProducerIdMessages.Request;
import io.tidemark.kafka.wire.messages.InitProducerIdMessages.Response;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.NotAuthorizedException;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.txn.TxnRequest;

/** Serves InitProducerId. */
final class ProducerIdRequests {
    private final BrokerApi api;

    ProducerIdRequests(BrokerApi api) {
        this.api = api;
    }

    void init(Request request, Exchange<Response> exchange) {
        String id = request.transactionalId();
        if ("".equals(id) || (request.producerId() == -1) != (request.producerEpoch() == -1)) {
            exchange.respond(noId(KafkaError.INVALID_REQUEST), ErrorCode.INVALID_REQUEST);
        } else if (id == null) {
            allocate(exchange);
        } else {
            ProducerIdAndEpoch current = request.producerId() == -1
                    ? null
                    : new ProducerIdAndEpoch(request.producerId(), (short) request.producerEpoch());
            var init = new TxnRequest.Init(id, request.transactionTimeoutMs(), current);
            api.transactions().call(exchange.caller(), init, response -> {
                ProducerIdAndEpoch granted = TxnResults.granted(response);
                KafkaError error = TxnErrors.ofInit(TxnResults.error(response), exchange.version());
                TxnResults.respond(exchange, response, new Response(error, granted.id(), granted.epoch()));
            });
        }
    }

    /** Without a transactional id, any broker gives a new id with epoch 0, as in Kafka. */
    private void allocate(Exchange<Response> exchange) {
        try {
            // Every failure to get a block of ids from the controller is temporary.
            api.produce()
                    .initProducerId(
                            exchange.caller(),
                            allocated -> exchange.respond(
                                    allocated.error() == ErrorCode.NONE
                                            ? new Response(KafkaError.NONE, allocated.producerId(), 0)
                                            : noId(KafkaError.COORDINATOR_LOAD_IN_PROGRESS),
                                    allocated.error()));
        } catch (NotAuthorizedException e) {
            exchange.respond(noId(KafkaError.CLUSTER_AUTHORIZATION_FAILED), ErrorCode.AUTHORIZATION_FAILED);
        }
    }

    private static Response noId(KafkaError error) {
        return new Response(error, -1, -1);
    }
}
