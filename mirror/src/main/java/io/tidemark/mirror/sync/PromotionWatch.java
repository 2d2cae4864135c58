package io.tidemark.mirror.sync;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.mirror.LinkProblems;
import io.tidemark.mirror.source.OffsetQueries;
import io.tidemark.mirror.source.SourceMetadata;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Finds promoted topics that still change at the source, whose fence does not hold for super users. Each broker watches the partitions that
 * it leads, since only their logs say where the copy ended. Confined to the loop.
 */
final class PromotionWatch {
    /** A finding stays while the source does not say otherwise. */
    private final SortedMap<TopicPartition, String> findings = new TreeMap<>();

    /** @param partitions of the topic, that were promoted */
    private record Promoted(MirrorState state, long endOffset, long partitions) {}

    /** Fails with a {@link SourceException} if the source has no metadata. */
    CompletableFuture<Void> run(Round round) {
        SortedMap<TopicPartition, Promoted> led = led(round);
        findings.keySet().retainAll(led.keySet());
        report(round);
        if (led.isEmpty()) {
            return CompletableFuture.allOf();
        }
        List<String> topics =
                led.keySet().stream().map(TopicPartition::topic).distinct().toList();
        return round.source()
                .metadata(topics)
                .thenCompose(metadata -> SourceOffsets.read(
                                round.source(), metadata, led.keySet(), OffsetQueries.LATEST)
                        .thenAccept(ends -> {
                            led.forEach((name, promoted) -> judge(name, promoted, metadata, ends.get(name)));
                            report(round);
                        }));
    }

    private static SortedMap<TopicPartition, Promoted> led(Round round) {
        LocalCluster cluster = round.environment().cluster();
        SortedMap<TopicPartition, Promoted> led = new TreeMap<>();
        for (TopicState topic : cluster.topics().values()) {
            List<PartitionState> promoted = topic.partitions().values().stream()
                    .filter(each -> each.mirror().mode() == MirrorState.Mode.PROMOTED
                            && each.mirror().link().equals(round.link().name()))
                    .toList();
            promoted.forEach(each -> cluster.firstOwnOffset(each)
                    .ifPresent(end -> led.put(each.partition(), new Promoted(each.mirror(), end, promoted.size()))));
        }
        return led;
    }

    private void judge(
            TopicPartition name, Promoted promoted, SourceMetadata metadata, OffsetQueries.@Nullable Found end) {
        SourceMetadata.Topic topic = metadata.topics().get(name.topic());
        if (topic != null && topic.error() == KafkaError.UNKNOWN_TOPIC_OR_PARTITION) {
            findings.remove(name);
        } else if (topic != null && end != null) {
            int leaderEpoch = metadata.leader(name).orElseThrow().epoch();
            // Only a mirror ends in an earlier epoch than its leader's: the source now copies this cluster.
            boolean isReversed = end.epoch() >= promoted.state().firstOwnEpoch() && end.epoch() < leaderEpoch;
            change(name, promoted, topic, end.offset())
                    .filter(text -> !isReversed)
                    .ifPresentOrElse(text -> findings.put(name, text), () -> findings.remove(name));
        }
    }

    private static Optional<String> change(
            TopicPartition name, Promoted promoted, SourceMetadata.Topic topic, long end) {
        if (TopicSurvey.isAnother(topic, promoted.state())) {
            return Optional.of("the source has created the topic again, so a client may still write there");
        }
        if (end > promoted.endOffset()) {
            return Optional.of("partition " + name.partition() + " of the source has records from offset "
                    + promoted.endOffset() + " on, which were written after the promotion and are not here");
        }
        return topic.partitions().size() > promoted.partitions()
                ? Optional.of("the source has " + topic.partitions().size() + " partitions, and only "
                        + promoted.partitions() + " were copied")
                : Optional.empty();
    }

    private void report(Round round) {
        SortedMap<String, String> byTopic = new TreeMap<>();
        findings.forEach((name, text) -> byTopic.putIfAbsent(name.topic(), text));
        round.report(LinkProblems.Kind.PROMOTED_TOPIC, byTopic);
    }
}
