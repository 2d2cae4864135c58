package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;

/** EndTxn: commits or aborts a transaction. */
public final class EndTxnMessages {
    public static final Api<Request, Response> API = new Codec<>(26, "EndTxn", 0, 5, 3, Request::read, Response::write);

    private EndTxnMessages() {}

    /** From version 5, the end also raises the producer's epoch (KIP-890). */
    public record Request(String transactionalId, long producerId, int producerEpoch, boolean committed) {
        private static Request read(WireReader in) {
            return new Request(in.string(), in.int64(), in.int16(), in.bool());
        }
    }

    /** The id and epoch for the next transaction. */
    public record Response(KafkaError errorCode, long producerId, int producerEpoch) {
        private void write(WireWriter out) {
            out.throttleTime().error(errorCode);
            if (out.since(5)) {
                out.int64(producerId).int16(producerEpoch);
            }
        }
    }
}
