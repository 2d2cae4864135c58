package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;

/** AddOffsetsToTxn: adds a group's offsets to a transaction. */
public final class AddOffsetsToTxnMessages {
    public static final Api<Request, Response> API =
            new Codec<>(25, "AddOffsetsToTxn", 0, 4, 3, Request::read, Response::write);

    private AddOffsetsToTxnMessages() {}

    /** The group whose offsets the producer is about to commit. */
    public record Request(String transactionalId, long producerId, int producerEpoch, String groupId) {
        private static Request read(WireReader in) {
            return new Request(in.string(), in.int64(), in.int16(), in.string());
        }
    }

    /** Whether the group was added. */
    public record Response(KafkaError errorCode) {
        private void write(WireWriter out) {
            out.throttleTime().error(errorCode);
        }
    }
}
