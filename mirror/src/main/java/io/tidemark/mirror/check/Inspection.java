package io.tidemark.mirror.check;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.mirror.LinkScope;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceFailures;
import io.tidemark.mirror.source.SourceMetadata;
import io.tidemark.mirror.sync.InTurn;
import io.tidemark.mirror.sync.TopicSurvey;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.mirror.MirrorCheck.Verdict;
import io.tidemark.model.mirror.MirrorLink;
import io.tidemark.runtime.Clock;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntFunction;

/**
 * What the parts of one check share. Confined to the source's loop.
 *
 * @param link as it is, or would be
 * @param isOver whether the check's time is, so that no further request is worth sending
 */
record Inspection(
        SourceCluster source,
        SourceMetadata metadata,
        MirrorLink link,
        LinkScope scope,
        TopicSurvey survey,
        Target target,
        Findings findings,
        Clock clock,
        BooleanSupplier isOver) {
    /** The topics that would be copied. */
    Set<String> topics() {
        return survey.followed().keySet();
    }

    /** Those of them that are no mirrors yet. */
    List<String> newTopics() {
        return topics().stream()
                .filter(name -> !target.topics().containsKey(name))
                .toList();
    }

    List<TopicPartition> partitions(Collection<String> topics) {
        return topics.stream()
                .flatMap(name -> Objects.requireNonNull(survey.followed().get(name)).partitions().keySet().stream()
                        .map(number -> new TopicPartition(name, number)))
                .toList();
    }

    int replicationFactor() {
        int own = link.scope().replicationFactor();
        return own > 0 ? own : target.room().replicationFactor();
    }

    /** Turns a failure of the source into the finding that {@code what} is not known. */
    CompletableFuture<Void> orUnknown(Area area, String what, CompletableFuture<Void> part) {
        return SourceFailures.tolerate(
                part, failure -> findings.add(Verdict.UNKNOWN, area, what + ": " + failure.getMessage()));
    }

    /** Asks each broker of the source; one that fails does not keep the others from it. */
    CompletableFuture<Void> atEachBroker(Area area, String what, IntFunction<CompletableFuture<Void>> part) {
        return InTurn.each(metadata.brokers().keySet(), InTurn.BROKERS, id -> orUnknown(area, what, part.apply(id)));
    }

    /**
     * @param right on the cluster, that the call needs
     * @throws SourceException unless the error is NONE
     */
    static void require(KafkaError error, String right) {
        if (error == KafkaError.CLUSTER_AUTHORIZATION_FAILED) {
            throw new SourceException(
                    SourceException.Kind.DENIED, "the link's user lacks " + right + " on the cluster");
        }
        if (error != KafkaError.NONE) {
            throw new SourceException(SourceException.Kind.REFUSED, "the source responds with " + error);
        }
    }
}
