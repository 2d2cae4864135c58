package io.tidemark.server.kafka.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.broker.ProducerIds;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.InitProducerIdMessages;
import io.tidemark.kafka.wire.messages.InitProducerIdMessages.Request;
import io.tidemark.kafka.wire.messages.InitProducerIdMessages.Response;
import io.tidemark.model.ErrorCode;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class KafkaProducerIdsTest {
    private final DataRig rig = new DataRig(false);

    @ParameterizedTest
    @CsvSource({
        "NONE, NONE, 77, 0",
        "NOT_CONTROLLER, COORDINATOR_LOAD_IN_PROGRESS, -1, -1",
        "THROTTLED, COORDINATOR_LOAD_IN_PROGRESS, -1, -1"
    })
    void shouldGiveANewProducerIdOnceThereIsOne(ErrorCode error, KafkaError expected, long id, int epoch) {
        rig.producerIds = done -> done.accept(new ProducerIds.Allocated(error, 77));
        assertThat(init(new Request(null, 0, 5, 3))).isEqualTo(new Response(expected, id, epoch));
    }

    @ParameterizedTest
    @CsvSource({
        "txn, -1, TRANSACTIONAL_ID_AUTHORIZATION_FAILED",
        "'', -1, INVALID_REQUEST",
        ", 5, INVALID_REQUEST",
        ", -1, CLUSTER_AUTHORIZATION_FAILED"
    })
    void shouldRefuseAProducerId(String transactionalId, long producerId, KafkaError expected) {
        rig.restrictTo();
        assertThat(init(new Request(transactionalId, 0, producerId, -1))).isEqualTo(new Response(expected, -1, -1));
    }

    private Response init(Request request) {
        return rig.send(InitProducerIdMessages.API, 5, request).response();
    }
}
