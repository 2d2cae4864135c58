package io.tidemark.mirror.cutover;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceFailures;
import io.tidemark.mirror.source.SourceMetadata;
import io.tidemark.mirror.source.SourceMetadata.Leader;
import io.tidemark.mirror.source.SourceMetadata.Topic;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;

/**
 * The newest metadata that any broker of a source has. One broker alone may be cut off from its cluster, and name itself as the leader
 * of a log that has grown elsewhere.
 */
final class MetadataSurvey {
    private final String clusterId;
    private final SortedSet<Integer> asked;
    private final SortedMap<String, Topic> topics = new TreeMap<>();
    private String doubt = "";

    private MetadataSurvey(SourceMetadata first) {
        this.clusterId = first.clusterId();
        this.asked = new TreeSet<>(first.brokers().keySet());
    }

    static CompletableFuture<MetadataSurvey> of(SourceCluster source, Collection<String> topics) {
        return source.metadata(List.of()).thenCompose(first -> {
            MetadataSurvey survey = new MetadataSurvey(first);
            return Futures.all(survey.asked.stream()
                            .map(id -> SourceFailures.recover(
                                    source.metadataAt(id, topics).thenApply(survey::add),
                                    failure -> survey.doubt("the source's broker " + id + " has not sent its metadata: "
                                            + failure.getMessage())))
                            .toList())
                    .thenApply(done -> {
                        if (!survey.doubt.isEmpty()) {
                            source.distrustMetadata();
                        }
                        return survey;
                    });
        });
    }

    String clusterId() {
        return clusterId;
    }

    SortedSet<Integer> brokers() {
        return asked;
    }

    /** Why there may be newer metadata; else empty. */
    String doubt() {
        return doubt;
    }

    SortedMap<String, Topic> topics() {
        return topics;
    }

    private MetadataSurvey add(SourceMetadata metadata) {
        metadata.topics().forEach((name, topic) -> topics.merge(name, topic, (one, other) -> newer(name, one, other)));
        return asked.containsAll(metadata.brokers().keySet())
                ? this
                : doubt("the source's brokers disagree on which of them are live");
    }

    private MetadataSurvey doubt(String why) {
        doubt = why;
        return this;
    }

    private Topic newer(String name, Topic one, Topic other) {
        if (one.error() != KafkaError.NONE || other.error() != KafkaError.NONE) {
            return one.error() == KafkaError.NONE ? one : other;
        }
        if (!one.id().equals(other.id())) {
            doubt = "the source's brokers disagree on the id of the topic " + name;
        }
        SortedMap<Integer, Leader> leaders = new TreeMap<>(one.partitions());
        other.partitions()
                .forEach((number, leader) ->
                        leaders.merge(number, leader, (known, next) -> next.epoch() > known.epoch() ? next : known));
        return new Topic(KafkaError.NONE, one.id(), one.isInternal(), leaders);
    }
}
