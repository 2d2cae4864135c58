package io.tidemark.server.kafka.data;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.OffsetForLeaderEpochMessages;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.OffsetQuery;
import io.tidemark.server.api.OffsetQuery.Position;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.server.kafka.common.TransientErrors;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Serves ListOffsets and OffsetForLeaderEpoch. As in {@link KafkaFetch}, replica ids make no difference. */
final class KafkaOffsets {
    /** What the timestamps -1, -2 and so on stand for. */
    private static final List<Special> SPECIALS = List.of(
            new Special(Position.LATEST, 1),
            new Special(Position.EARLIEST, 1),
            new Special(Position.MAX_TIMESTAMP, 7),
            new Special(Position.LOCAL_START, 8),
            new Special(Position.LAST_TIERED, 9),
            new Special(Position.TIER_END, 11));

    private final BrokerApi api;

    private record Special(Position position, int firstVersion) {}

    KafkaOffsets(BrokerApi api) {
        this.api = api;
    }

    void list(ListOffsetsMessages.Request request, Exchange<ListOffsetsMessages.Response> exchange) {
        int version = exchange.version();
        Leaders leaders = new Leaders(api.metadata(), exchange.caller());
        Set<TopicPartition> repeated = repeated(request);
        Parts<OffsetLookup, PartitionResult> parts = new Parts<>();
        List<OffsetQuery> queries = new ArrayList<>();
        for (ListOffsetsMessages.Topic topic : request.topics()) {
            parts.startTopic(topic.name(), Absent.TOPIC_ID);
            for (ListOffsetsMessages.Partition asked : topic.partitions()) {
                int index = asked.partitionIndex();
                TopicPartition partition = Parts.partition(topic.name(), index);
                Position position = position(asked.timestamp(), version);
                if (partition == null) {
                    parts.refuse(
                            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                            noOffset(index, KafkaError.UNKNOWN_TOPIC_OR_PARTITION));
                } else if (repeated.contains(partition)) {
                    parts.refuse(ErrorCode.INVALID_REQUEST, noOffset(index, KafkaError.INVALID_REQUEST));
                } else if (position == null) {
                    parts.refuse(ErrorCode.INVALID_REQUEST, noOffset(index, KafkaError.UNSUPPORTED_VERSION));
                } else {
                    OffsetQuery query = new OffsetQuery(
                            partition,
                            null,
                            asked.currentLeaderEpoch(),
                            position,
                            asked.timestamp(),
                            KafkaFetch.isolation(request.isolationLevel()));
                    queries.add(query);
                    parts.accept(lookup -> convert(query, lookup, leaders, version));
                }
            }
        }
        api.offsets()
                .listWithin(
                        exchange.caller(),
                        queries,
                        Duration.ofMillis(request.timeoutMs()),
                        exchange::isWanted,
                        lookups -> exchange.respond(
                                new ListOffsetsMessages.Response(parts.merge(
                                        lookups,
                                        (name, id, partitions) ->
                                                new ListOffsetsMessages.TopicResult(name, partitions))),
                                parts.outcome(lookups, KafkaOffsets::error)));
    }

    void endsOfEpochs(
            OffsetForLeaderEpochMessages.Request request, Exchange<OffsetForLeaderEpochMessages.Response> exchange) {
        Leaders leaders = new Leaders(api.metadata(), exchange.caller());
        List<OffsetForLeaderEpochMessages.TopicResult> topics = new ArrayList<>();
        ErrorCode outcome = ErrorCode.NONE;
        for (OffsetForLeaderEpochMessages.Topic topic : request.topics()) {
            List<OffsetForLeaderEpochMessages.PartitionResult> results = new ArrayList<>();
            for (OffsetForLeaderEpochMessages.Partition asked : topic.partitions()) {
                TopicPartition partition = Parts.partition(topic.topic(), asked.partition());
                OffsetLookup end = partition == null
                        ? new OffsetLookup.Refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1, -1)
                        : api.offsets()
                                .endOfEpoch(
                                        exchange.caller(), partition, asked.leaderEpoch(), asked.currentLeaderEpoch());
                ErrorCode error = partition == null ? error(end) : leaders.refine(partition, error(end));
                outcome = outcome == ErrorCode.NONE ? error : outcome;
                results.add(
                        end instanceof OffsetLookup.Found found
                                ? new OffsetForLeaderEpochMessages.PartitionResult(
                                        KafkaError.NONE, asked.partition(), found.offsetEpoch(), found.offset())
                                : new OffsetForLeaderEpochMessages.PartitionResult(
                                        DataErrors.ofOffsets(error), asked.partition(), -1, -1));
            }
            topics.add(new OffsetForLeaderEpochMessages.TopicResult(topic.topic(), results));
        }
        exchange.respond(new OffsetForLeaderEpochMessages.Response(topics), outcome);
    }

    /** Null for a negative timestamp that has no meaning in this version. */
    private static @Nullable Position position(long timestamp, int version) {
        if (timestamp >= 0) {
            return Position.TIMESTAMP;
        }
        Special special = timestamp < -SPECIALS.size() ? null : SPECIALS.get((int) (-timestamp - 1));
        return special != null && version >= special.firstVersion() ? special.position() : null;
    }

    private static Set<TopicPartition> repeated(ListOffsetsMessages.Request request) {
        Set<TopicPartition> seen = new TreeSet<>();
        Set<TopicPartition> repeated = new TreeSet<>();
        for (ListOffsetsMessages.Topic topic : request.topics()) {
            for (ListOffsetsMessages.Partition asked : topic.partitions()) {
                TopicPartition partition = Parts.partition(topic.name(), asked.partitionIndex());
                if (partition != null && !seen.add(partition)) {
                    repeated.add(partition);
                }
            }
        }
        return repeated;
    }

    private static PartitionResult convert(OffsetQuery query, OffsetLookup lookup, Leaders leaders, int version) {
        int index = query.partition().partition();
        if (!(lookup instanceof OffsetLookup.Found found)) {
            KafkaError error = DataErrors.ofOffsets(leaders.refine(query.partition(), error(lookup)));
            return noOffset(index, TransientErrors.toSend(ListOffsetsMessages.API, version, error));
        }
        return query.position().isSearch() && !found.hasRecord()
                ? noOffset(index, KafkaError.NONE)
                : new PartitionResult(index, KafkaError.NONE, found.timestampMs(), found.offset(), found.offsetEpoch());
    }

    private static PartitionResult noOffset(int index, KafkaError error) {
        return new PartitionResult(index, error, -1, -1, -1);
    }

    private static ErrorCode error(OffsetLookup lookup) {
        return lookup instanceof OffsetLookup.Refused refused ? refused.error() : ErrorCode.NONE;
    }
}
