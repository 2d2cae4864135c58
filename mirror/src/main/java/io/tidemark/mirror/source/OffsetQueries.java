package io.tidemark.mirror.source;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages;
import io.tidemark.kafka.wire.messages.OffsetForLeaderEpochMessages;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** Asks one broker of a source for offsets of the partitions that it leads. A result has every partition that was asked for. */
public record OffsetQueries(SourceCluster source, SourceConnection connection) {
    /** ListOffsets' time for the log start. */
    public static final long EARLIEST = -2;

    /** ListOffsets' time for the high watermark, or with READ_COMMITTED the last stable offset. */
    public static final long LATEST = -1;

    private static final int CONSUMER = -1;

    /** @param currentEpoch the leader must be in this one */
    public record EpochQuery(int currentEpoch, int epoch) {}

    /** Both numbers are -1 with an error, and may be so without one. */
    public record Found(KafkaError error, long offset, int epoch) {
        static final Found MISSING = new Found(KafkaError.UNKNOWN_SERVER_ERROR, -1, -1);
    }

    /** For each partition, the largest epoch up to the one asked for, and its end. The end of the current one is the log end. */
    public CompletableFuture<SortedMap<TopicPartition, Found>> epochEnds(
            SortedMap<TopicPartition, EpochQuery> queries) {
        List<OffsetForLeaderEpochMessages.Topic> topics = byTopic(
                queries,
                (number, query) ->
                        new OffsetForLeaderEpochMessages.Partition(number, query.currentEpoch(), query.epoch()),
                OffsetForLeaderEpochMessages.Topic::new);
        return source.call(
                        connection,
                        OffsetForLeaderEpochMessages.API,
                        new OffsetForLeaderEpochMessages.Request(CONSUMER, topics))
                .thenApply(response -> {
                    SortedMap<TopicPartition, Found> found = missing(queries.keySet());
                    response.topics()
                            .forEach(topic -> topic.partitions()
                                    .forEach(each -> put(
                                            found,
                                            topic.topic(),
                                            each.partition(),
                                            new Found(each.errorCode(), each.endOffset(), each.leaderEpoch()))));
                    return found;
                });
    }

    /** @param currentEpochs in which the leader must be */
    public CompletableFuture<SortedMap<TopicPartition, Found>> offsets(
            SortedMap<TopicPartition, Integer> currentEpochs, long time, Isolation isolation) {
        List<ListOffsetsMessages.Topic> topics = byTopic(
                currentEpochs,
                (number, epoch) -> new ListOffsetsMessages.Partition(number, epoch, time),
                ListOffsetsMessages.Topic::new);
        int level = isolation == Isolation.READ_COMMITTED ? 1 : 0;
        return source.call(
                        connection,
                        ListOffsetsMessages.API,
                        new ListOffsetsMessages.Request(CONSUMER, level, topics, 0))
                .thenApply(response -> {
                    SortedMap<TopicPartition, Found> found = missing(currentEpochs.keySet());
                    response.topics()
                            .forEach(topic -> topic.partitions()
                                    .forEach(each -> put(
                                            found,
                                            topic.name(),
                                            each.partitionIndex(),
                                            new Found(each.errorCode(), each.offset(), each.leaderEpoch()))));
                    return found;
                });
    }

    /** Groups a request's partitions by topic, in the order of the map. */
    public static <V, P, T> List<T> byTopic(
            Map<TopicPartition, V> values, BiFunction<Integer, V, P> partition, BiFunction<String, List<P>, T> topic) {
        Map<String, List<P>> grouped = new LinkedHashMap<>();
        values.forEach((name, value) -> grouped.computeIfAbsent(name.topic(), first -> new ArrayList<>())
                .add(partition.apply(name.partition(), value)));
        return grouped.entrySet().stream()
                .map(each -> topic.apply(each.getKey(), each.getValue()))
                .toList();
    }

    private static SortedMap<TopicPartition, Found> missing(Set<TopicPartition> asked) {
        SortedMap<TopicPartition, Found> found = new TreeMap<>();
        asked.forEach(partition -> found.put(partition, Found.MISSING));
        return found;
    }

    @SuppressWarnings("ReferenceEquality") // Only the constant stands for a partition without a result.
    private static void put(SortedMap<TopicPartition, Found> found, String topic, int number, Found result) {
        if (topic.isEmpty()
                || number < 0
                || found.replace(new TopicPartition(topic, number), result) != Found.MISSING) {
            throw new SourceException(
                    SourceException.Kind.MALFORMED, "the source has sent an offset that was not asked for");
        }
    }
}
