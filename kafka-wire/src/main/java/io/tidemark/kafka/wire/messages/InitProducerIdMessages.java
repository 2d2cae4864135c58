package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import org.jspecify.annotations.Nullable;

/** InitProducerId: gives a producer its id and epoch. */
public final class InitProducerIdMessages {
    public static final Api<Request, Response> API =
            new Codec<>(22, "InitProducerId", 0, 5, 2, Request::read, Response::write);

    private InitProducerIdMessages() {}

    /** The producer's present id and epoch are -1 if it has none. */
    public record Request(
            @Nullable String transactionalId, int transactionTimeoutMs, long producerId, int producerEpoch) {
        private static Request read(WireReader in) {
            return new Request(
                    in.nullableString(), in.int32(), in.since(3) ? in.int64() : -1, in.since(3) ? in.int16() : -1);
        }
    }

    /** The id and epoch to use. */
    public record Response(KafkaError errorCode, long producerId, int producerEpoch) {
        private void write(WireWriter out) {
            out.throttleTime().error(errorCode).int64(producerId).int16(producerEpoch);
        }
    }
}
