package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;

/** WriteTxnMarkers: ends transactions in single partitions. Admin clients send it to abort one. */
public final class WriteTxnMarkersMessages {
    public static final Api<Request, Response> API =
            new Codec<>(27, "WriteTxnMarkers", 1, 1, 1, Request::read, Response::write);

    private static final int NO_VERSION_WITH_IDS = Integer.MAX_VALUE;

    private WriteTxnMarkersMessages() {}

    /** The markers to write. */
    public record Request(List<Marker> markers) {
        private static Request read(WireReader in) {
            return new Request(in.structs(Marker::read));
        }
    }

    /** The result is true for a commit. */
    public record Marker(
            long producerId, int producerEpoch, boolean transactionResult, List<Topic> topics, int coordinatorEpoch) {
        private static Marker read(WireReader in) {
            return new Marker(in.int64(), in.int16(), in.bool(), in.structs(Topic::read), in.int32());
        }
    }

    /** The partitions of one topic. */
    public record Topic(String name, List<Integer> partitionIndexes) {
        private static Topic read(WireReader in) {
            return new Topic(in.string(), in.array(WireReader::int32));
        }
    }

    /** A result for each marker of the request. */
    public record Response(List<MarkerResult> markers) {
        private void write(WireWriter out) {
            out.structs(markers, MarkerResult::write);
        }
    }

    /** A result for each partition of the marker. */
    public record MarkerResult(long producerId, List<OffsetCommitMessages.TopicResult> topics) {
        private void write(WireWriter out) {
            out.int64(producerId).structs(topics, (topic, fields) -> topic.write(fields, NO_VERSION_WITH_IDS));
        }
    }
}
