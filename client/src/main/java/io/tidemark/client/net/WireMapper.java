package io.tidemark.client.net;

import com.google.protobuf.UnsafeByteOperations;
import io.tidemark.mapping.CapacityMapper;
import io.tidemark.mapping.ListenersMapper;
import io.tidemark.mapping.Received;
import io.tidemark.model.Acks;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.StorageFormat;
import io.tidemark.wire.v1.BrokerNode;
import io.tidemark.wire.v1.FetchPartition;
import io.tidemark.wire.v1.FetchPartitionResult;
import io.tidemark.wire.v1.FetchRequest;
import io.tidemark.wire.v1.FetchResponse;
import io.tidemark.wire.v1.LeaderHint;
import io.tidemark.wire.v1.ListOffsetsPartition;
import io.tidemark.wire.v1.ListOffsetsRequest;
import io.tidemark.wire.v1.MetadataRequest;
import io.tidemark.wire.v1.MetadataResponse;
import io.tidemark.wire.v1.PartitionMetadata;
import io.tidemark.wire.v1.PartitionProduce;
import io.tidemark.wire.v1.PartitionProduceResult;
import io.tidemark.wire.v1.ProduceRequest;
import io.tidemark.wire.v1.TopicMetadata;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** Converts between the client's values and protobuf messages. */
final class WireMapper {
    private static final ErrorCode[] ERRORS = ErrorCode.values();
    private static final int NO_LEADER = -1;

    private WireMapper() {}

    static ErrorCode error(io.tidemark.wire.v1.ErrorCode code) {
        boolean known = code != io.tidemark.wire.v1.ErrorCode.UNRECOGNIZED && code.getNumber() < ERRORS.length;
        return known ? ERRORS[code.getNumber()] : ErrorCode.UNKNOWN_SERVER_ERROR;
    }

    static ProduceRequest produce(long correlation, Wire.ProduceCall call) {
        ProduceRequest.Builder request = ProduceRequest.newBuilder()
                .setCorrelationId(correlation)
                .setAcks(acks(call.acks()))
                .setTimeoutMs(call.timeoutMs())
                .setTransactionalId(call.transactionalId());
        for (Wire.ProducePart part : call.parts()) {
            request.addPartitions(PartitionProduce.newBuilder()
                    .setTopic(part.partition().topic())
                    .setTopicId(part.topicId())
                    .setPartition(part.partition().partition())
                    .setLeaderEpoch(part.leaderEpoch())
                    .setNeverWritten(part.neverWritten())
                    .setBatches(UnsafeByteOperations.unsafeWrap(part.batches())));
        }
        return request.build();
    }

    static Wire.ProduceResult produced(PartitionProduceResult result, int throttleMs) {
        LeaderHint leader = result.hasLeader() ? result.getLeader() : null;
        return new Wire.ProduceResult(
                new io.tidemark.model.TopicPartition(result.getTopic(), result.getPartition()),
                error(result.getError()),
                result.getErrorMessage(),
                result.getBaseOffset(),
                leaderId(leader),
                leaderEpoch(leader),
                throttleMs);
    }

    static FetchRequest fetch(long correlation, Wire.FetchCall call) {
        FetchRequest.Builder request = FetchRequest.newBuilder()
                .setCorrelationId(correlation)
                .setMaxWaitMs(call.maxWaitMs())
                .setMinBytes(call.minBytes())
                .setMaxBytes(call.maxBytes())
                .setRack(call.rack())
                .setIsolation(isolation(call.isolation()));
        for (Wire.FetchPart part : call.parts()) {
            request.addPartitions(FetchPartition.newBuilder()
                    .setTopic(part.partition().topic())
                    .setTopicId(part.topicId())
                    .setPartition(part.partition().partition())
                    .setCurrentLeaderEpoch(part.leaderEpoch())
                    .setFetchOffset(part.fetchOffset())
                    .setLastFetchedEpoch(part.lastFetchedEpoch())
                    .setMaxBytes(part.maxBytes())
                    .setNoRedirect(part.noRedirect()));
        }
        return request.build();
    }

    static List<Wire.FetchResult> fetched(Received<FetchResponse> response) {
        return IntStream.range(0, response.message().getResultsCount())
                .mapToObj(i -> fetched(
                        response.message().getResults(i),
                        response.batches(i),
                        response.message().getThrottleMs()))
                .toList();
    }

    /** The buffer stays writable, because the JDK copies a read-only heap buffer to compute its CRC. Records are read-only views. */
    private static Wire.FetchResult fetched(FetchPartitionResult result, ByteBuffer batches, int throttleMs) {
        LeaderHint leader = result.hasLeader() ? result.getLeader() : null;
        return new Wire.FetchResult(
                new io.tidemark.model.TopicPartition(result.getTopic(), result.getPartition()),
                error(result.getError()),
                result.getErrorMessage(),
                result.getHighWatermark(),
                result.getLogStartOffset(),
                batches,
                result.hasDiverging() ? result.getDiverging().getEndOffset() : null,
                leaderId(leader),
                leaderEpoch(leader),
                result.hasLastStableOffset() ? result.getLastStableOffset() : result.getHighWatermark(),
                result.hasPreferredReplica() ? result.getPreferredReplica() : -1,
                throttleMs);
    }

    static ListOffsetsRequest offsets(List<Wire.OffsetQuery> queries) {
        ListOffsetsRequest.Builder request = ListOffsetsRequest.newBuilder();
        queries.forEach(query -> request.addPartitions(offsets(query)).setIsolation(isolation(query.isolation())));
        return request.build();
    }

    static ListOffsetsPartition offsets(Wire.OffsetQuery query) {
        ListOffsetsPartition.Builder part = ListOffsetsPartition.newBuilder()
                .setTopic(query.partition().topic())
                .setTopicId(query.topicId())
                .setPartition(query.partition().partition())
                .setCurrentLeaderEpoch(query.leaderEpoch());
        return switch (query.position().kind()) {
            case EARLIEST ->
                part.setPosition(ListOffsetsPartition.Position.POSITION_EARLIEST)
                        .build();
            case LATEST ->
                part.setPosition(ListOffsetsPartition.Position.POSITION_LATEST).build();
            case TIME ->
                part.setPosition(ListOffsetsPartition.Position.POSITION_TIMESTAMP)
                        .setTimestampMs(query.position().timestampMs())
                        .build();
        };
    }

    static MetadataRequest metadata(Wire.MetadataCall call) {
        return MetadataRequest.newBuilder()
                .addAllTopics(call.topics())
                .setAllTopics(call.scope() == Wire.MetadataCall.Scope.ALL)
                .build();
    }

    static Metadata metadata(MetadataResponse response) {
        SortedMap<Integer, Metadata.Broker> brokers = new TreeMap<>();
        response.getBrokersList().forEach(node -> brokers.put(node.getId(), broker(node)));
        SortedMap<String, Metadata.Topic> topics = new TreeMap<>();
        response.getTopicsList().forEach(topic -> topics.put(topic.getName(), topic(topic)));
        return new Metadata(
                response.getClusterId(),
                response.getControllerId(),
                response.getControllerEpoch(),
                response.getAnsweredBy(),
                brokers,
                topics,
                StorageFormat.orFirst(response.getFormat()));
    }

    private static Metadata.Broker broker(BrokerNode node) {
        Endpoint http = node.hasHttp()
                ? new Endpoint(node.getHttp().getHost(), node.getHttp().getPort())
                : null;
        Endpoint client =
                new Endpoint(node.getClient().getHost(), node.getClient().getPort());
        return new Metadata.Broker(
                node.getId(),
                client,
                http,
                node.getRack(),
                node.getDrained(),
                CapacityMapper.fromWire(node.getCapacity()),
                ListenersMapper.all(node));
    }

    private static Metadata.Topic topic(TopicMetadata topic) {
        SortedMap<Integer, Metadata.Partition> partitions = new TreeMap<>();
        for (PartitionMetadata each : topic.getPartitionsList()) {
            partitions.put(
                    each.getPartition(),
                    new Metadata.Partition(
                            each.getPartition(),
                            each.getLeader(),
                            each.getLeaderEpoch(),
                            each.getPartitionEpoch(),
                            each.getReplicasList(),
                            each.getIsrList(),
                            each.getEligibleList(),
                            each.getMinIsr(),
                            each.getAddingList(),
                            each.getRemovingList()));
        }
        return new Metadata.Topic(
                topic.getName(),
                error(topic.getError()),
                topic.getTopicId(),
                new TreeMap<>(topic.getConfigsMap()),
                partitions,
                topic.getMirrorLink());
    }

    private static io.tidemark.wire.v1.Acks acks(Acks acks) {
        return switch (acks) {
            case NONE -> io.tidemark.wire.v1.Acks.ACKS_NONE;
            case LEADER -> io.tidemark.wire.v1.Acks.ACKS_LEADER;
            case ALL -> io.tidemark.wire.v1.Acks.ACKS_ALL;
        };
    }

    private static io.tidemark.wire.v1.Isolation isolation(Isolation isolation) {
        return isolation == Isolation.READ_COMMITTED
                ? io.tidemark.wire.v1.Isolation.ISOLATION_READ_COMMITTED
                : io.tidemark.wire.v1.Isolation.ISOLATION_UNSPECIFIED;
    }

    private static int leaderId(@Nullable LeaderHint hint) {
        return hint == null ? NO_LEADER : hint.getLeaderId();
    }

    private static int leaderEpoch(@Nullable LeaderHint hint) {
        return hint == null ? NO_LEADER : hint.getLeaderEpoch();
    }
}
