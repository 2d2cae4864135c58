package io.tidemark.server.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages.ApiVersion;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages.Request;
import io.tidemark.kafka.wire.messages.ApiVersionsMessages.Response;
import io.tidemark.server.api.Caller;
import io.tidemark.server.kafka.common.RecordingExchange;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class BrokerIdentityTest {
    @ParameterizedTest
    @CsvSource({
        ", -1, NONE",
        "ours, 0, NONE",
        "ours, 2, REBOOTSTRAP_REQUIRED",
        "theirs, 0, REBOOTSTRAP_REQUIRED",
        "'', 0, REBOOTSTRAP_REQUIRED",
        "ours, -1, INVALID_REQUEST",
        ", 0, INVALID_REQUEST"
    })
    void shouldListVersionsUnlessTheClientMeantAnotherBroker(String clusterId, int nodeId, KafkaError expected) {
        Response versions = Response.of(KafkaError.NONE, List.of(ApiVersion.of(ApiVersionsMessages.API)));
        RecordingExchange<Response> exchange = new RecordingExchange<>(5, Caller.ANONYMOUS);

        new BrokerIdentity("ours", 0).respond(new Request("test", "1", clusterId, nodeId), exchange, versions);

        assertThat(exchange.response())
                .isEqualTo(expected == KafkaError.NONE ? versions : Response.of(expected, List.of()));
        assertThat(exchange.warnings).hasSize(expected == KafkaError.NONE ? 0 : 1);
    }
}
