package io.tidemark.server.grpc.group;

import io.tidemark.groups.GroupError;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.api.mapping.LagMapper;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.server.lag.QueueProgress;
import io.tidemark.wire.v1.DeleteQueueProgressResponse;
import io.tidemark.wire.v1.FetchQueueProgressResponse;
import io.tidemark.wire.v1.GroupOffset;
import io.tidemark.wire.v1.SeekQueueRequest;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** The messages of GroupService that show and change a queue's progress. */
final class QueueAdminMapper {
    private QueueAdminMapper() {}

    /** @throws IllegalArgumentException if the request is malformed, or has the wrong id for a topic */
    static ShareRequest.Seek seek(long token, SeekQueueRequest request, Function<String, Optional<TopicId>> ids) {
        if (namesReplacedTopic(request, ids)) {
            throw new IllegalArgumentException("a topic has another id now: it was deleted and created again");
        }
        SortedMap<TopicPartition, Long> offsets = new TreeMap<>();
        for (GroupOffset each : request.getOffsetsList()) {
            if (each.getOffset() < 0) {
                throw new IllegalArgumentException("an offset must not be negative");
            }
            offsets.put(AdminMapper.fromWire(each.getPartition()), each.getOffset());
        }
        return new ShareRequest.Seek(token, request.getGroup(), offsets);
    }

    /** Offsets that were chosen for a deleted topic would skip records of its successor. */
    private static boolean namesReplacedTopic(SeekQueueRequest request, Function<String, Optional<TopicId>> ids) {
        return request.getOffsetsList().stream()
                .filter(each -> !each.getTopicId().isEmpty())
                .map(each -> Map.entry(each.getPartition().getTopic(), TopicId.parse(each.getTopicId())))
                .distinct()
                .anyMatch(sent -> ids.apply(sent.getKey())
                        .filter(id -> !id.equals(sent.getValue()))
                        .isPresent());
    }

    static FetchQueueProgressResponse progress(ShareResponse.States read, Function<String, Optional<TopicId>> ids) {
        FetchQueueProgressResponse.Builder wire = FetchQueueProgressResponse.newBuilder();
        for (QueueProgress each : QueueProgress.of(read.states(), ids)) {
            wire.addPartitionsBuilder()
                    .setPartition(AdminMapper.toWire(each.partition()))
                    .setTopicId(each.topicId().toString())
                    .setStartOffset(each.startOffset())
                    .setNextOffset(each.nextOffset())
                    .setCounts(LagMapper.toWire(each.totals()));
        }
        return wire.build();
    }

    /** @param results of one topic */
    static DeleteQueueProgressResponse deleted(ShareResponse.TopicResults results) {
        GroupError error = results.errors().values().iterator().next();
        String why = switch (error) {
            case NONE -> "";
            case TOPIC_AUTHORIZATION_FAILED -> "the ACLs do not allow READ on the topic";
            default -> "the queue's progress in the topic was not deleted";
        };
        return Responses.withError(DeleteQueueProgressResponse.getDefaultInstance(), ErrorCodes.ofGroup(error), why);
    }
}
