package io.tidemark.server.grpc.queue;

import com.google.protobuf.ByteString;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.share.Acknowledgement;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicId;
import io.tidemark.server.api.PartError;
import io.tidemark.server.api.SharePort;
import io.tidemark.server.api.mapping.ErrorCodes;
import io.tidemark.server.api.mapping.Responses;
import io.tidemark.wire.v1.GroupAssignment;
import io.tidemark.wire.v1.GroupPartitions;
import io.tidemark.wire.v1.QueueAcknowledgement;
import io.tidemark.wire.v1.QueueHeartbeatRequest;
import io.tidemark.wire.v1.QueueHeartbeatResponse;
import io.tidemark.wire.v1.QueuePartitionResult;
import io.tidemark.wire.v1.QueueRequest;
import io.tidemark.wire.v1.QueueResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The messages of QueueService. A malformed request is an {@link IllegalArgumentException}. */
final class QueueServiceMapper {
    /** A packed list counts as one entry in the listener's limit, so its length is bounded here. */
    static final int MAX_PARTITIONS = 100_000;

    private QueueServiceMapper() {}

    static SharePort.Request request(SharePort.Member member, int epoch, QueueRequest wire) {
        SortedMap<PartitionId, List<Acknowledgement>> acknowledgements = new TreeMap<>();
        for (QueueAcknowledgement each : wire.getAcknowledgementsList()) {
            require(each.getDelayMs() >= 0, "delay_ms must not be negative");
            int delayMs = each.hasDelayMs() ? each.getDelayMs() : Acknowledgement.QUEUE_DELAY;
            int batchEpoch = each.hasBatchEpoch() ? each.getBatchEpoch() : Acknowledgement.ANY_EPOCH;
            acknowledgements
                    .computeIfAbsent(
                            partition(TopicId.parse(each.getTopicId()), each.getPartition()), id -> new ArrayList<>())
                    .add(new Acknowledgement(
                            each.getFirstOffset(), each.getLastOffset(), type(each.getType()), delayMs, batchEpoch));
        }
        require(
                epoch != SharePort.OPEN || (wire.hasFetch() && !wire.getClose()),
                "the first request must fetch, and not close");
        return new SharePort.Request(
                member,
                wire.getClose() ? SharePort.CLOSE : epoch,
                acknowledgements,
                wire.hasFetch() ? fetch(wire.getFetch()) : null);
    }

    private static Acknowledgement.Type type(QueueAcknowledgement.Type wire) {
        return switch (wire) {
            case TYPE_ACCEPT -> Acknowledgement.Type.ACCEPT;
            case TYPE_RELEASE -> Acknowledgement.Type.RELEASE;
            case TYPE_REJECT -> Acknowledgement.Type.REJECT;
            case TYPE_RENEW -> Acknowledgement.Type.RENEW;
            case TYPE_RETURN -> Acknowledgement.Type.RETURN;
            case TYPE_GAP -> Acknowledgement.Type.GAP;
            case TYPE_UNSPECIFIED, UNRECOGNIZED ->
                throw new IllegalArgumentException("an acknowledgement needs a known type");
        };
    }

    private static SharePort.Fetch fetch(QueueRequest.Fetch wire) {
        require(
                wire.getMaxWaitMs() >= 0 && wire.getMaxBytes() >= 0 && wire.getMaxRecords() >= 0,
                "the limits of a fetch must not be negative");
        return new SharePort.Fetch(
                partitions(wire.getAdded()),
                partitions(wire.getForgotten()),
                wire.getMaxWaitMs(),
                wire.getMaxBytes(),
                wire.getMaxRecords(),
                true);
    }

    private static SortedSet<PartitionId> partitions(GroupAssignment wire) {
        SortedSet<PartitionId> partitions = new TreeSet<>();
        for (GroupPartitions topic : wire.getTopicsList()) {
            require(
                    partitions.size() + topic.getPartitionsCount() <= MAX_PARTITIONS,
                    "a fetch may add or forget at most " + MAX_PARTITIONS + " partitions");
            TopicId id = TopicId.parse(topic.getTopicId());
            topic.getPartitionsList().forEach(number -> partitions.add(partition(id, number)));
        }
        return partitions;
    }

    private static PartitionId partition(TopicId topic, int number) {
        require(number >= 0, "a partition must not be negative");
        return new PartitionId(topic, number);
    }

    static QueueResponse.Builder response(long correlationId, ErrorCode error, String message) {
        return QueueResponse.newBuilder()
                .setCorrelationId(correlationId)
                .setError(ErrorCodes.toWire(error))
                .setErrorMessage(Responses.brief(message));
    }

    /** Copies the batches. */
    static QueueResponse response(long correlationId, SharePort.Result result, int throttleMs) {
        QueueResponse.Builder wire = response(correlationId, result.error(), result.message())
                .setLockMs(result.lockMs())
                .setThrottleMs(throttleMs);
        result.partitions().forEach(part -> wire.addResults(toWire(part)));
        return wire.build();
    }

    private static QueuePartitionResult toWire(SharePort.Part part) {
        QueuePartitionResult.Builder wire = QueuePartitionResult.newBuilder()
                .setTopicId(part.partition().topic().toString())
                .setPartition(part.partition().partition())
                .setBatches(ByteString.copyFrom(part.batches().duplicate()));
        PartError fetch = part.fetchError();
        if (fetch != null) {
            wire.setFetchError(ErrorCodes.toWire(fetch.error())).setFetchErrorMessage(fetch.message());
        }
        PartError ack = part.acknowledgeError();
        if (ack != null) {
            wire.setAcknowledgeError(ErrorCodes.toWire(ack.error())).setAcknowledgeErrorMessage(ack.message());
        }
        part.acquired()
                .forEach(each -> wire.addAcquiredBuilder()
                        .setFirstOffset(each.first())
                        .setLastOffset(each.last())
                        .setDeliveryCount(each.deliveries()));
        return wire.build();
    }

    /** The first error of the response or its partitions, or NONE. */
    static ErrorCode firstError(QueueResponse response) {
        return Stream.concat(
                        Stream.of(response.getError()),
                        response.getResultsList().stream()
                                .flatMap(each -> Stream.of(each.getAcknowledgeError(), each.getFetchError())))
                .map(ErrorCodes::fromWire)
                .filter(error -> error != ErrorCode.NONE)
                .findFirst()
                .orElse(ErrorCode.NONE);
    }

    static ShareRequest.ShareHeartbeat heartbeat(long token, QueueHeartbeatRequest wire, String host) {
        return new ShareRequest.ShareHeartbeat(
                token,
                wire.getGroup(),
                wire.getMemberId(),
                wire.getMemberEpoch(),
                new Client(wire.getClientId(), host),
                null,
                wire.getTopicsCount() == 0 ? null : new TreeSet<>(wire.getTopicsList()),
                true);
    }

    static QueueHeartbeatResponse assigned(Response response) {
        QueueHeartbeatResponse.Builder wire = QueueHeartbeatResponse.newBuilder();
        if (response instanceof Response.Failed failed) {
            // Kafka's code for a group of another type would mislead.
            ErrorCode error = failed.error() == GroupError.GROUP_ID_NOT_FOUND
                    ? ErrorCode.INCONSISTENT_GROUP_PROTOCOL
                    : ErrorCodes.ofGroup(failed.error());
            return Responses.withError(wire.build(), error, failed.message());
        }
        Response.Assigned assigned = (Response.Assigned) response;
        if (assigned.assignment() != null) {
            GroupAssignment.Builder topics = wire.getAssignmentBuilder();
            PartitionId.byTopic(assigned.assignment())
                    .forEach((id, numbers) ->
                            topics.addTopicsBuilder().setTopicId(id.toString()).addAllPartitions(numbers));
        }
        return wire.setMemberEpoch(assigned.epoch())
                .setHeartbeatIntervalMs(assigned.heartbeatIntervalMs())
                .build();
    }

    private static void require(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
