package io.tidemark.server.kafka;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages.Request;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages.Response;
import io.tidemark.model.ErrorCode;
import java.util.List;

/** Who this broker is. A client that meant to reach another one is sent back to its bootstrap servers (KIP-1242). */
public record BrokerIdentity(String clusterId, int brokerId) {
    private static final int NO_NODE = -1;

    /** Sends {@code versions}, unless the request names another broker, or only one of the two ids. */
    void respond(Request request, Exchange<Response> exchange, Response versions) {
        String wanted = request.clusterId();
        if ((wanted == null) != (request.nodeId() == NO_NODE)) {
            refuse(exchange, KafkaError.INVALID_REQUEST, "it must have both a cluster id and a node id, or neither");
        } else if (wanted != null && (!wanted.equals(clusterId) || request.nodeId() != brokerId)) {
            refuse(
                    exchange,
                    KafkaError.REBOOTSTRAP_REQUIRED,
                    "it meant to reach broker " + request.nodeId()
                            + (wanted.equals(clusterId) ? "" : " of another cluster") + ", but this is broker "
                            + brokerId + "; if that lasts, check the advertised addresses");
        } else {
            exchange.respond(versions, ErrorCode.NONE);
        }
    }

    private static void refuse(Exchange<Response> exchange, KafkaError error, String problem) {
        exchange.warn(problem);
        exchange.respond(Response.of(error, List.of()), ErrorCode.INVALID_REQUEST);
    }
}
