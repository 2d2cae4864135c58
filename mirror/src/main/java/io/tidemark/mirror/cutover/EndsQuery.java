package io.tidemark.mirror.cutover;

import io.tidemark.core.config.MirrorKeys;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.mirror.source.OffsetQueries;
import io.tidemark.mirror.source.OffsetQueries.EpochQuery;
import io.tidemark.mirror.source.OffsetQueries.Found;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceFailures;
import io.tidemark.mirror.source.SourceMetadata;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.LogEnds;
import io.tidemark.model.mirror.SourceEnds;
import io.tidemark.model.mirror.SourceEnds.Takeover;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.ToIntFunction;

/**
 * Asks the leaders of a source where their logs end. It runs on the source's loop. A future fails only if no broker can be asked; what
 * concerns one topic or partition is in the result.
 */
public final class EndsQuery {

    private final SourceCluster source;
    private final MetadataSurvey survey;
    private final ToIntFunction<TopicPartition> epochs;
    private final SortedMap<TopicPartition, LogEnds> found = new TreeMap<>();

    private EndsQuery(SourceCluster source, MetadataSurvey survey, ToIntFunction<TopicPartition> epochs) {
        this.source = source;
        this.survey = survey;
        this.epochs = epochs;
    }

    /**
     * Finds the ends of all partitions that the source has of these partitions' topics.
     *
     * @param epochs whose ends are wanted too; -1 for none
     */
    public static CompletableFuture<SourceEnds> ends(SourceCluster source, SortedMap<TopicPartition, Integer> epochs) {
        SortedSet<String> topics = new TreeSet<>();
        epochs.keySet().forEach(partition -> topics.add(partition.topic()));
        return MetadataSurvey.of(source, topics)
                .thenCompose(survey -> new EndsQuery(source, survey, partition -> epochs.getOrDefault(partition, -1))
                        .run(topics, new TreeMap<>(), new TreeMap<>()));
    }

    /** The same with each topic's {@link Takeover}, if it has one. Its {@link LogEnds#epochEnd} is where the first own epoch begins. */
    public static CompletableFuture<SourceEnds> takeovers(SourceCluster source, Collection<String> topics) {
        return source.any()
                .thenCompose(broker -> TopicSettings.of(
                        source, broker, topics, List.of(MirrorKeys.FIRST_OWN_EPOCH, MirrorKeys.SOURCE_TOPIC_ID)))
                .thenCompose(settings -> {
                    SortedMap<String, Takeover> takeovers = new TreeMap<>();
                    SortedMap<String, KafkaError> errors = new TreeMap<>();
                    settings.forEach((topic, each) -> {
                        errors.put(topic, each.error());
                        takeover(each.values()).ifPresent(takeover -> takeovers.put(topic, takeover));
                    });
                    ToIntFunction<TopicPartition> lastCopied =
                            partition -> Optional.ofNullable(takeovers.get(partition.topic()))
                                    .map(takeover -> takeover.firstOwnEpoch() - 1)
                                    .orElse(-1);
                    return MetadataSurvey.of(source, topics)
                            .thenCompose(
                                    survey -> new EndsQuery(source, survey, lastCopied).run(topics, takeovers, errors));
                });
    }

    private static Optional<Takeover> takeover(SortedMap<String, String> values) {
        String epoch = values.get(MirrorKeys.FIRST_OWN_EPOCH);
        String id = values.get(MirrorKeys.SOURCE_TOPIC_ID);
        try {
            return epoch == null || id == null
                    ? Optional.empty()
                    : Optional.of(new Takeover(Integer.parseInt(epoch), UUID.fromString(id)))
                            .filter(takeover -> takeover.firstOwnEpoch() > 0);
        } catch (IllegalArgumentException e) {
            throw new SourceException(
                    SourceException.Kind.MALFORMED,
                    "the source has sent an invalid " + MirrorKeys.FIRST_OWN_EPOCH + " or "
                            + MirrorKeys.SOURCE_TOPIC_ID);
        }
    }

    private CompletableFuture<SourceEnds> run(
            Collection<String> topics, Map<String, Takeover> takeovers, Map<String, KafkaError> settingsErrors) {
        SortedMap<Integer, SortedMap<TopicPartition, Integer>> byLeader = new TreeMap<>();
        for (String topic : topics) {
            leaders(topic).forEach((number, leader) -> {
                if (leader.exists()) {
                    byLeader.computeIfAbsent(leader.brokerId(), id -> new TreeMap<>())
                            .put(new TopicPartition(topic, number), leader.epoch());
                }
            });
        }
        return Futures.all(byLeader.entrySet().stream()
                        .map(each -> askLeader(each.getKey(), each.getValue()))
                        .toList())
                .thenApply(results -> {
                    results.forEach(each -> found.putAll(each));
                    SortedMap<String, SourceEnds.Topic> all = new TreeMap<>();
                    for (String topic : topics) {
                        KafkaError error = settingsErrors.getOrDefault(topic, KafkaError.NONE);
                        all.put(topic, topic(topic, Optional.ofNullable(takeovers.get(topic)), error));
                    }
                    return new SourceEnds(survey.clusterId(), survey.doubt(), all);
                });
    }

    private SortedMap<Integer, SourceMetadata.Leader> leaders(String topic) {
        SourceMetadata.Topic known = survey.topics().get(topic);
        return known == null ? new TreeMap<>() : known.partitions();
    }

    private SourceEnds.Topic topic(String name, Optional<Takeover> takeover, KafkaError settingsError) {
        SourceMetadata.Topic known = survey.topics().get(name);
        if (known == null) {
            return SourceEnds.Topic.unknown("the source has not described the topic");
        }
        if (known.error() != KafkaError.NONE || settingsError != KafkaError.NONE) {
            return SourceEnds.Topic.unknown(words(known.error() == KafkaError.NONE ? settingsError : known.error()));
        }
        SortedMap<Integer, LogEnds> partitions = new TreeMap<>();
        LogEnds offline = LogEnds.unknown("the partition has no leader at the source");
        known.partitions()
                .keySet()
                .forEach(number ->
                        partitions.put(number, found.getOrDefault(new TopicPartition(name, number), offline)));
        return new SourceEnds.Topic("", known.id(), takeover, partitions);
    }

    private CompletableFuture<SortedMap<TopicPartition, LogEnds>> askLeader(
            int brokerId, SortedMap<TopicPartition, Integer> current) {
        return SourceFailures.recover(
                source.shared(brokerId).thenCompose(connection -> ask(new OffsetQueries(source, connection), current)),
                failure -> {
                    SortedMap<TopicPartition, LogEnds> none = new TreeMap<>();
                    current.keySet().forEach(partition -> none.put(partition, LogEnds.unknown(failure.getMessage())));
                    return none;
                });
    }

    /** The lowest offset is asked for first, so that a log that grows meanwhile shows as unequal ends. */
    private CompletableFuture<SortedMap<TopicPartition, LogEnds>> ask(
            OffsetQueries leader, SortedMap<TopicPartition, Integer> current) {
        SortedMap<TopicPartition, EpochQuery> logEnds = new TreeMap<>();
        SortedMap<TopicPartition, EpochQuery> wanted = new TreeMap<>();
        current.forEach((partition, epoch) -> {
            logEnds.put(partition, new EpochQuery(epoch, epoch));
            if (epochs.applyAsInt(partition) >= 0) {
                wanted.put(partition, new EpochQuery(epoch, epochs.applyAsInt(partition)));
            }
        });
        // The start comes after the epoch's end, which it may have moved.
        return Futures.all(List.of(
                        wanted.isEmpty()
                                ? CompletableFuture.<SortedMap<TopicPartition, Found>>completedFuture(new TreeMap<>())
                                : leader.epochEnds(wanted),
                        leader.offsets(current, OffsetQueries.EARLIEST, Isolation.READ_UNCOMMITTED),
                        leader.offsets(current, OffsetQueries.LATEST, Isolation.READ_COMMITTED),
                        leader.offsets(current, OffsetQueries.LATEST, Isolation.READ_UNCOMMITTED),
                        leader.epochEnds(logEnds)))
                .thenApply(responses -> {
                    SortedMap<TopicPartition, LogEnds> ends = new TreeMap<>();
                    current.forEach((partition, epoch) -> ends.put(
                            partition,
                            ends(
                                    epoch,
                                    responses.getFirst().getOrDefault(partition, new Found(KafkaError.NONE, -1, -1)),
                                    responses.stream()
                                            .skip(1)
                                            .map(each -> Objects.requireNonNull(each.get(partition)))
                                            .toList())));
                    return ends;
                });
    }

    /** @param offsets log start, last stable offset, high watermark and log end */
    private static LogEnds ends(int leaderEpoch, Found epochEnd, List<Found> offsets) {
        for (Found each : offsets) {
            if (each.error() != KafkaError.NONE || each.offset() < 0) {
                return LogEnds.unknown(
                        words(each.error() == KafkaError.NONE ? KafkaError.OFFSET_NOT_AVAILABLE : each.error()));
            }
        }
        return epochEnd.error() != KafkaError.NONE
                ? LogEnds.unknown(words(epochEnd.error()))
                : new LogEnds(
                        "",
                        leaderEpoch,
                        offsets.get(0).offset(),
                        offsets.get(1).offset(),
                        offsets.get(2).offset(),
                        offsets.get(3).offset(),
                        new LogEnds.EpochEnd(epochEnd.epoch(), epochEnd.offset()));
    }

    private static String words(KafkaError error) {
        return switch (error) {
            case UNKNOWN_TOPIC_OR_PARTITION -> "the source has no such topic or partition";
            case TOPIC_AUTHORIZATION_FAILED -> "the link's user lacks a right to the topic at the source";
            default -> "the source responds with " + error;
        };
    }
}
