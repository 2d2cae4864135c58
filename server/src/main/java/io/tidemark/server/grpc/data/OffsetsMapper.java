package io.tidemark.server.grpc.data;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.TopicIdCheck;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.server.api.OffsetQuery;
import io.tidemark.server.api.PartError;
import io.tidemark.server.api.PartOrder;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.api.mapping.TopicIdField;
import io.tidemark.wire.v1.Isolation;
import io.tidemark.wire.v1.ListOffsetsPartition;
import io.tidemark.wire.v1.ListOffsetsRequest;
import io.tidemark.wire.v1.ListOffsetsResponse;
import io.tidemark.wire.v1.ListOffsetsResult;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One request for offsets between values and messages. A malformed part gets its own error and harms no other. */
final class OffsetsMapper {
    private final PartOrder<ListOffsetsResult> order = new PartOrder<>();
    private final List<OffsetQuery> queries = new ArrayList<>();

    OffsetsMapper(ListOffsetsRequest request) {
        request.getPartitionsList().forEach(part -> read(part, request.getIsolation()));
    }

    /** The parts that are well-formed. */
    List<OffsetQuery> queries() {
        return queries;
    }

    /** @param lookups one for each query, in their order */
    ListOffsetsResponse toWire(List<OffsetLookup> lookups) {
        List<ListOffsetsResult> results = new ArrayList<>(lookups.size());
        for (int i = 0; i < lookups.size(); i++) {
            results.add(toWire(queries.get(i), lookups.get(i)));
        }
        return ListOffsetsResponse.newBuilder()
                .addAllResults(order.merge(results))
                .build();
    }

    /** The first error in a response, or NONE. */
    static ErrorCode firstError(ListOffsetsResponse response) {
        return response.getResultsList().stream()
                .map(result -> ErrorCodes.fromWire(result.getError()))
                .filter(error -> error != ErrorCode.NONE)
                .findFirst()
                .orElse(ErrorCode.NONE);
    }

    private void read(ListOffsetsPartition part, Isolation isolation) {
        PartError malformed =
                PartitionFields.malformed(part.getTopic(), part.getPartition(), part.getTopicId(), isolation);
        OffsetQuery.Position position = position(part);
        if (malformed != null || position == null) {
            order.completed(result(part.getTopic(), part.getPartition())
                    .setError(ErrorCodes.toWire(ErrorCode.INVALID_REQUEST))
                    .setErrorMessage(
                            malformed == null ? "position must be EARLIEST, LATEST or TIMESTAMP" : malformed.message())
                    .build());
            return;
        }
        order.accepted();
        queries.add(new OffsetQuery(
                new TopicPartition(part.getTopic(), part.getPartition()),
                TopicIdField.parse(part.getTopicId()),
                part.getCurrentLeaderEpoch(),
                position,
                part.getTimestampMs(),
                PartitionFields.isolation(isolation)));
    }

    private static OffsetQuery.@Nullable Position position(ListOffsetsPartition part) {
        return switch (part.getPosition()) {
            case POSITION_EARLIEST -> OffsetQuery.Position.EARLIEST;
            case POSITION_LATEST -> OffsetQuery.Position.LATEST;
            case POSITION_TIMESTAMP -> OffsetQuery.Position.TIMESTAMP;
            case POSITION_UNSPECIFIED, UNRECOGNIZED -> null;
        };
    }

    private static ListOffsetsResult.Builder result(String topic, int partition) {
        return ListOffsetsResult.newBuilder()
                .setTopic(topic)
                .setPartition(partition)
                .setOffset(-1)
                .setLeaderEpoch(-1);
    }

    private static ListOffsetsResult toWire(OffsetQuery query, OffsetLookup lookup) {
        ListOffsetsResult.Builder result =
                result(query.partition().topic(), query.partition().partition());
        if (lookup instanceof OffsetLookup.Found found) {
            return result.setOffset(found.offset())
                    .setLeaderEpoch(found.leaderEpoch())
                    .build();
        }
        OffsetLookup.Refused refused = (OffsetLookup.Refused) lookup;
        result.setError(ErrorCodes.toWire(refused.error())).setErrorMessage(message(query, refused.error()));
        if (refused.leader() >= 0) {
            result.setLeader(Responses.leaderHint(refused.leader(), refused.leaderEpoch()));
        }
        return result.build();
    }

    private static String message(OffsetQuery query, ErrorCode error) {
        return switch (error) {
            case INVALID_REQUEST -> query.problem().orElse("");
            case THROTTLED -> "too many searches by time are in progress; retry";
            case REQUEST_TIMED_OUT -> "the search by time took too long";
            case CORRUPT_MESSAGE -> "the search by time found a corrupt batch";
            case INCONSISTENT_TOPIC_ID -> TopicIdCheck.MISMATCH;
            default -> "";
        };
    }
}
