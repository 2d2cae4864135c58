package io.tidemark.client.net.internal;

import io.tidemark.client.net.AdminRequest;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.internal.QueueWire.Ack;
import io.tidemark.client.net.internal.QueueWire.Partition;
import io.tidemark.mapping.AdminMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.wire.v1.GroupAssignment;
import io.tidemark.wire.v1.GroupPartitions;
import io.tidemark.wire.v1.QueueAcknowledgement;
import io.tidemark.wire.v1.QueueHeartbeatRequest;
import io.tidemark.wire.v1.QueuePartitionResult;
import io.tidemark.wire.v1.QueueRequest;
import io.tidemark.wire.v1.QueueResponse;
import io.tidemark.wire.v1.QueueServiceGrpc;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** Builds the requests of QueueService, and reads their responses. */
public final class QueueWireMapper {
    private QueueWireMapper() {}

    public static AdminRequest<?, ?, QueueWire.Assignment> heartbeat(
            QueueWire.Member member, int epoch, String clientId, List<String> topics) {
        return new AdminRequest<>(
                QueueServiceGrpc.getQueueHeartbeatMethod(),
                QueueHeartbeatRequest.newBuilder()
                        .setGroup(member.queue())
                        .setMemberId(member.id())
                        .setMemberEpoch(epoch)
                        .setClientId(clientId)
                        .addAllTopics(topics)
                        .build(),
                response -> new QueueWire.Assignment(
                        response.getMemberEpoch(),
                        Duration.ofMillis(response.getHeartbeatIntervalMs()),
                        response.hasAssignment() ? partitions(response.getAssignment()) : null));
    }

    public static QueueRequest endWait(long correlation) {
        return QueueRequest.newBuilder()
                .setCorrelationId(correlation)
                .setEndWait(true)
                .build();
    }

    public static QueueRequest request(long correlation, QueueWire.Call call) {
        QueueRequest.Builder request =
                QueueRequest.newBuilder().setCorrelationId(correlation).setClose(call.closes());
        QueueWire.Member opener = call.opener();
        if (opener != null) {
            request.setGroup(opener.queue()).setMemberId(opener.id());
        }
        for (Ack ack : call.acks()) {
            QueueAcknowledgement.Builder wire = request.addAcknowledgementsBuilder()
                    .setTopicId(ack.partition().topicId())
                    .setPartition(ack.partition().number())
                    .setFirstOffset(ack.first())
                    .setLastOffset(ack.last())
                    .setType(QueueAcknowledgement.Type.valueOf(
                            "TYPE_" + ack.type().name()));
            if (ack.batchEpoch() >= 0) {
                wire.setBatchEpoch(ack.batchEpoch());
            }
            if (ack.delayMs() != QueueWire.QUEUE_DELAY) {
                wire.setDelayMs(ack.delayMs());
            }
        }
        QueueWire.Fetch fetch = call.fetch();
        if (fetch != null) {
            request.getFetchBuilder()
                    .setAdded(toWire(fetch.added()))
                    .setForgotten(toWire(fetch.forgotten()))
                    .setMaxRecords(fetch.maxRecords())
                    .setMaxBytes(fetch.maxBytes())
                    .setMaxWaitMs(fetch.maxWaitMs());
        }
        return request.build();
    }

    public static Reply<QueueWire.Result> reply(QueueResponse response) {
        ErrorCode error = AdminMapper.error(response.getErrorValue());
        return error != ErrorCode.NONE
                ? new Reply.Failure<>(error, response.getErrorMessage(), true)
                : Reply.of(new QueueWire.Result(
                        response.getLockMs(),
                        response.getThrottleMs(),
                        response.getResultsList().stream()
                                .map(QueueWireMapper::part)
                                .toList()));
    }

    private static QueueWire.Part part(QueuePartitionResult wire) {
        return new QueueWire.Part(
                new Partition(wire.getTopicId(), wire.getPartition()),
                AdminMapper.error(wire.getFetchErrorValue()),
                wire.getFetchErrorMessage(),
                AdminMapper.error(wire.getAcknowledgeErrorValue()),
                wire.getBatches().asReadOnlyByteBuffer(),
                wire.getAcquiredList().stream()
                        .map(each -> new QueueWire.Range(
                                each.getFirstOffset(), each.getLastOffset(), each.getDeliveryCount()))
                        .toList());
    }

    private static GroupAssignment toWire(List<Partition> partitions) {
        GroupAssignment.Builder wire = GroupAssignment.newBuilder();
        Map<String, GroupPartitions.Builder> topics = new TreeMap<>();
        for (Partition partition : partitions) {
            topics.computeIfAbsent(
                            partition.topicId(), id -> wire.addTopicsBuilder().setTopicId(id))
                    .addPartitions(partition.number());
        }
        return wire.build();
    }

    private static SortedSet<Partition> partitions(GroupAssignment wire) {
        SortedSet<Partition> partitions = new TreeSet<>();
        for (GroupPartitions topic : wire.getTopicsList()) {
            topic.getPartitionsList().forEach(number -> partitions.add(new Partition(topic.getTopicId(), number)));
        }
        return partitions;
    }
}
