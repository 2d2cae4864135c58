package io.tidemark.client.admin;

import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.group.GroupMapper;
import io.tidemark.client.net.AdminRequest;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.DeleteQueueProgressRequest;
import io.tidemark.wire.v1.DescribeLagRequest;
import io.tidemark.wire.v1.FetchQueueProgressRequest;
import io.tidemark.wire.v1.GroupServiceGrpc;
import io.tidemark.wire.v1.LagServiceGrpc;
import io.tidemark.wire.v1.SeekQueueRequest;
import java.util.List;
import java.util.SortedMap;

/** Builds the requests of {@link GroupAdmin} that only queues have, and reads their responses. */
final class QueueAdminMapper {
    private QueueAdminMapper() {}

    static AdminRequest<?, ?, List<QueueProgress>> progress(String group) {
        return new AdminRequest<>(
                GroupServiceGrpc.getFetchQueueProgressMethod(),
                FetchQueueProgressRequest.newBuilder().setGroup(group).build(),
                response -> response.getPartitionsList().stream()
                        .map(each -> new QueueProgress(
                                GroupMapper.fromWire(each.getPartition()),
                                each.getTopicId(),
                                each.getStartOffset(),
                                each.getNextOffset(),
                                counts(each.getCounts())))
                        .toList());
    }

    static AdminRequest<?, ?, List<QueueLag>> lag(String group) {
        return new AdminRequest<>(
                LagServiceGrpc.getDescribeLagMethod(),
                DescribeLagRequest.newBuilder().setGroup(group).build(),
                response -> response.getPartitionsList().stream()
                        .map(each -> new QueueLag(GroupAdminMapper.fromWire(each), counts(each.getQueue())))
                        .toList());
    }

    static AdminRequest<?, ?, SortedMap<TopicPartition, ErrorCode>> seek(
            String group, SortedMap<TopicPartition, CommittedOffset> offsets) {
        SeekQueueRequest.Builder request = SeekQueueRequest.newBuilder().setGroup(group);
        offsets.forEach((partition, offset) -> request.addOffsetsBuilder()
                .setPartition(GroupMapper.toWire(partition))
                .setTopicId(offset.topicId())
                .setOffset(offset.offset()));
        return new AdminRequest<>(
                GroupServiceGrpc.getSeekQueueMethod(),
                request.build(),
                response -> GroupMapper.results(response.getResultsList()));
    }

    static AdminRequest<?, ?, String> delete(String group, String topic) {
        return new AdminRequest<>(
                GroupServiceGrpc.getDeleteQueueProgressMethod(),
                DeleteQueueProgressRequest.newBuilder()
                        .setGroup(group)
                        .setTopic(topic)
                        .build(),
                response -> topic);
    }

    private static QueueCounts counts(io.tidemark.wire.v1.QueueCounts wire) {
        return new QueueCounts(wire.getHeld(), wire.getDelayed(), wire.getPendingDeadLetters(), wire.getGivenUp());
    }
}
