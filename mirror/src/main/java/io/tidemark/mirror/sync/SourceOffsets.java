package io.tidemark.mirror.sync;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.mirror.source.OffsetQueries;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceFailures;
import io.tidemark.mirror.source.SourceMetadata;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import java.util.Collection;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/** Asks all leaders of a source for offsets, with one request each. */
public final class SourceOffsets {
    private SourceOffsets() {}

    /** The partitions that have a leader, with its epoch, by its id. */
    public static SortedMap<Integer, SortedMap<TopicPartition, Integer>> byLeader(
            SourceMetadata metadata, Collection<TopicPartition> partitions) {
        SortedMap<Integer, SortedMap<TopicPartition, Integer>> grouped = new TreeMap<>();
        partitions.forEach(name -> metadata.leader(name)
                .ifPresent(leader -> grouped.computeIfAbsent(leader.brokerId(), first -> new TreeMap<>())
                        .put(name, leader.epoch())));
        return grouped;
    }

    /**
     * The result lacks the partitions whose leader gave no offset.
     *
     * @param time as of {@link OffsetQueries#offsets}
     */
    public static CompletableFuture<SortedMap<TopicPartition, OffsetQueries.Found>> read(
            SourceCluster source, SourceMetadata metadata, Collection<TopicPartition> partitions, long time) {
        SortedMap<TopicPartition, OffsetQueries.Found> found = new TreeMap<>();
        return InTurn.each(
                        byLeader(metadata, partitions).entrySet(),
                        InTurn.BROKERS,
                        led -> SourceFailures.tolerate(
                                source.shared(led.getKey())
                                        .thenCompose(connection -> new OffsetQueries(source, connection)
                                                .offsets(led.getValue(), time, Isolation.READ_UNCOMMITTED))
                                        .thenAccept(more -> found.putAll(more)),
                                failure -> {}))
                .thenApply(done -> {
                    found.values().removeIf(each -> each.error() != KafkaError.NONE || each.offset() < 0);
                    return found;
                });
    }
}
