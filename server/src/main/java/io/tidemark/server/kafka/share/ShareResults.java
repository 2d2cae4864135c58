package io.tidemark.server.kafka.share;

import io.tidemark.groups.PartitionId;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.LeaderIdAndEpoch;
import io.tidemark.kafka.wire.messages.ShareAcknowledgeMessages;
import io.tidemark.kafka.wire.messages.ShareFetchMessages;
import io.tidemark.kafka.wire.messages.ShareFetchMessages.PartitionResult;
import io.tidemark.model.ErrorCode;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.MetadataApi;
import io.tidemark.server.api.PartError;
import io.tidemark.server.api.SharePort;
import io.tidemark.server.api.SharePort.Part;
import io.tidemark.server.kafka.common.RequestedTopics;
import io.tidemark.server.kafka.data.Leaders;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Turns the result of one request into Kafka's response, with an entry for each partition that the request names. Not thread-safe. */
final class ShareResults {
    private static final LeaderIdAndEpoch UNKNOWN_LEADER = new LeaderIdAndEpoch(-1, -1);

    /** What Kafka sends where the leader has not changed. */
    private static final LeaderIdAndEpoch UNUSED_LEADER = new LeaderIdAndEpoch(0, 0);

    private final MetadataApi metadata;
    private final Caller caller;
    private final Leaders leaders;
    private final SharePort.Result result;
    private final Map<UUID, List<PartitionResult>> topics = new LinkedHashMap<>();
    private ErrorCode outcome;

    ShareResults(MetadataApi metadata, Caller caller, Acknowledgements sent, SharePort.Result result) {
        this.metadata = metadata;
        this.caller = caller;
        this.leaders = new Leaders(metadata, caller);
        this.result = result;
        this.outcome = result.error();
        if (outcome == ErrorCode.NONE) {
            SortedMap<PartitionId, Part> parts = new TreeMap<>();
            sent.named.forEach(id -> parts.put(id, new Part(id, null, null, ByteBuffer.allocate(0), List.of())));
            result.partitions().forEach(part -> parts.put(part.partition(), part));
            parts.forEach((id, part) -> add(part, sent.invalid.get(id)));
        }
    }

    /** The first error, for the request metrics. */
    ErrorCode outcome() {
        return outcome;
    }

    /** Whether a client would fetch again at once, and get the same error. */
    boolean wouldRecur() {
        return outcome != ErrorCode.NONE
                && outcome != ErrorCode.FETCH_SESSION_ID_NOT_FOUND
                && outcome != ErrorCode.INVALID_FETCH_SESSION_EPOCH
                && leaders.endpoints().isEmpty()
                && result.partitions().stream().noneMatch(part -> part.batches().hasRemaining());
    }

    ShareFetchMessages.Response ofFetch() {
        List<ShareFetchMessages.TopicResult> results = new ArrayList<>();
        topics.forEach((id, partitions) -> results.add(new ShareFetchMessages.TopicResult(id, partitions)));
        return new ShareFetchMessages.Response(
                ShareErrors.ofRequest(result.error()), message(), result.lockMs(), results, leaders.endpoints());
    }

    ShareAcknowledgeMessages.Response ofAcknowledge() {
        List<ShareAcknowledgeMessages.TopicResult> results = new ArrayList<>();
        topics.forEach((id, partitions) -> results.add(new ShareAcknowledgeMessages.TopicResult(
                id, partitions.stream().map(ShareResults::acknowledged).toList())));
        return new ShareAcknowledgeMessages.Response(
                ShareErrors.ofRequest(result.error()), message(), result.lockMs(), results, leaders.endpoints());
    }

    private static ShareAcknowledgeMessages.PartitionResult acknowledged(PartitionResult each) {
        return new ShareAcknowledgeMessages.PartitionResult(
                each.partitionIndex(),
                each.acknowledgeErrorCode(),
                each.acknowledgeErrorMessage(),
                each.currentLeader());
    }

    private @Nullable String message() {
        return result.error() == ErrorCode.NONE ? null : result.message();
    }

    private void add(Part part, @Nullable PartError malformed) {
        PartitionId id = part.partition();
        PartError fetch = part.fetchError();
        PartError acknowledge = malformed == null ? part.acknowledgeError() : malformed;
        KafkaError fetchCode = code(id, fetch, ShareErrors::ofFetch);
        KafkaError acknowledgeCode = code(id, acknowledge, ShareErrors::ofAcknowledgement);
        topics.computeIfAbsent(id.topic().toUuid(), first -> new ArrayList<>())
                .add(new PartitionResult(
                        id.partition(),
                        fetchCode,
                        fetch == null || fetchCode == KafkaError.NONE ? null : fetch.message(),
                        acknowledgeCode,
                        acknowledge == null ? null : acknowledge.message(),
                        fetchCode == KafkaError.NOT_LEADER_OR_FOLLOWER
                                        || acknowledgeCode == KafkaError.NOT_LEADER_OR_FOLLOWER
                                ? leader(id)
                                : UNUSED_LEADER,
                        part.batches(),
                        part.acquired().stream()
                                .map(each -> new ShareFetchMessages.AcquiredRecords(
                                        each.first(), each.last(), Math.min(Short.MAX_VALUE, each.deliveries())))
                                .toList()));
    }

    private KafkaError code(PartitionId id, @Nullable PartError error, Function<ErrorCode, KafkaError> mapping) {
        if (error == null) {
            return KafkaError.NONE;
        }
        outcome = outcome == ErrorCode.NONE ? error.error() : outcome;
        return error.error() == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION
                        && topic(id).error() == KafkaError.UNKNOWN_TOPIC_ID
                ? KafkaError.UNKNOWN_TOPIC_ID
                : mapping.apply(error.error());
    }

    private LeaderIdAndEpoch leader(PartitionId id) {
        return topic(id)
                .partition(id.partition())
                .map(partition -> leaders.hint(partition, KafkaError.NOT_LEADER_OR_FOLLOWER))
                .orElse(UNKNOWN_LEADER);
    }

    private RequestedTopics.Topic topic(PartitionId partition) {
        UUID id = partition.topic().toUuid();
        return RequestedTopics.byId(metadata, caller, Stream.of(id)).get("", id);
    }
}
