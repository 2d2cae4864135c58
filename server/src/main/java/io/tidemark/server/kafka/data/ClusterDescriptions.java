package io.tidemark.server.kafka.data;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.DescribeClusterMessages.Broker;
import io.tidemark.kafka.wire.messages.DescribeClusterMessages.Request;
import io.tidemark.kafka.wire.messages.DescribeClusterMessages.Response;
import io.tidemark.kafka.wire.messages.NodeEndpoint;
import io.tidemark.mapping.BrokersMapper;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Clock;
import io.tidemark.server.api.AdminRequest;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.ClusterMetadata;
import io.tidemark.server.api.TopicSelection;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.common.AdminCalls;
import io.tidemark.server.kafka.common.AdminErrors;
import io.tidemark.wire.v1.DescribeBrokersRequest;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** Serves DescribeCluster. A broker is fenced if it has not been removed, but the client cannot reach it. */
final class ClusterDescriptions {
    private static final int BROKER_ENDPOINTS = 1;
    private static final int CONTROLLER_ENDPOINTS = 2;

    /** The request has none, and Java's client gives it up after 30 s. */
    private static final int TIMEOUT_MS = 20_000;

    private final BrokerApi api;
    private final Clock clock;

    ClusterDescriptions(BrokerApi api, Clock clock) {
        this.api = api;
        this.clock = clock;
    }

    void describe(Request request, Exchange<Response> exchange) {
        if (request.endpointType() != BROKER_ENDPOINTS) {
            KafkaError error = request.endpointType() == CONTROLLER_ENDPOINTS
                    ? KafkaError.MISMATCHED_ENDPOINT_TYPE
                    : KafkaError.UNSUPPORTED_ENDPOINT_TYPE;
            exchange.respond(
                    failed(error, "Tidemark has only broker endpoints; use bootstrap.servers"),
                    ErrorCode.INVALID_REQUEST);
        } else if (request.includeFencedBrokers()) {
            // Only the controller knows the brokers that are down.
            new AdminCalls(api.admin()::call, clock, exchange, TIMEOUT_MS)
                    .one(
                            AdminRequest.DESCRIBE_BROKERS,
                            DescribeBrokersRequest.getDefaultInstance(),
                            result -> exchange.respond(
                                    result.error() == ErrorCode.NONE
                                            ? described(request, exchange, BrokersMapper.brokers(result.response()))
                                            : failed(AdminErrors.ofCluster(result.error()), result.message()),
                                    result.error()));
        } else {
            exchange.respond(described(request, exchange, List.of()), ErrorCode.NONE);
        }
    }

    private Response described(Request request, Exchange<?> exchange, List<BrokerStatus> known) {
        ClusterMetadata cluster = api.metadata().lookUp(exchange.caller(), new TopicSelection.ByName(List.of()));
        SortedMap<Integer, NodeEndpoint> online = KafkaMetadata.brokers(cluster);
        SortedMap<Integer, Broker> brokers = new TreeMap<>();
        known.stream()
                .filter(each -> each.state() != BrokerStatus.State.REMOVED)
                .forEach(each -> brokers.put(each.id(), fenced(each)));
        online.forEach((id, node) -> brokers.put(id, new Broker(id, node.host(), node.port(), node.rack(), false)));
        return new Response(
                KafkaError.NONE,
                null,
                BROKER_ENDPOINTS,
                cluster.clusterId(),
                KafkaMetadata.controller(cluster, online),
                List.copyOf(brokers.values()),
                KafkaMetadata.clusterOperations(request.includeClusterAuthorizedOperations(), exchange.caller()));
    }

    /** With the address that Java's client gives an offline replica. */
    private static Broker fenced(BrokerStatus broker) {
        return new Broker(broker.id(), "", -1, broker.rack().isEmpty() ? null : broker.rack(), true);
    }

    private static Response failed(KafkaError error, String message) {
        return new Response(error, message, BROKER_ENDPOINTS, "", -1, List.of(), Absent.AUTHORIZED_OPERATIONS);
    }
}
