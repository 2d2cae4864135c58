package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** TxnOffsetCommit: stores a group's offsets as part of a transaction. */
public final class TxnOffsetCommitMessages {
    public static final Api<Request, Response> API =
            new Codec<>(28, "TxnOffsetCommit", 0, 6, 3, Request::read, Response::write);

    /** From this version on, topics have an id and an empty name (KIP-1319). */
    public static final int FIRST_VERSION_WITH_IDS = 6;

    private TxnOffsetCommitMessages() {}

    /** From version 5, the request also adds the group to the transaction (KIP-890). */
    public record Request(
            String transactionalId,
            String groupId,
            long producerId,
            int producerEpoch,
            int generationIdOrMemberEpoch,
            String memberId,
            @Nullable String groupInstanceId,
            List<OffsetCommitMessages.Topic> topics) {
        private static Request read(WireReader in) {
            return new Request(
                    in.string(),
                    in.string(),
                    in.int64(),
                    in.int16(),
                    in.since(3) ? in.int32() : -1,
                    in.since(3) ? in.string() : "",
                    in.since(3) ? in.nullableString() : null,
                    in.structs(Request::topic));
        }

        private static OffsetCommitMessages.Topic topic(WireReader in) {
            boolean byId = in.since(FIRST_VERSION_WITH_IDS);
            return new OffsetCommitMessages.Topic(
                    byId ? "" : in.string(), byId ? in.uuid() : Absent.TOPIC_ID, in.structs(Request::partition));
        }

        private static OffsetCommitMessages.Partition partition(WireReader in) {
            return new OffsetCommitMessages.Partition(
                    in.int32(), in.int64(), in.since(2) ? in.int32() : -1, in.nullableString());
        }
    }

    /** A result for each partition of the request. */
    public record Response(List<OffsetCommitMessages.TopicResult> topics) {
        private void write(WireWriter out) {
            out.throttleTime().structs(topics, (topic, fields) -> topic.write(fields, FIRST_VERSION_WITH_IDS));
        }
    }
}
