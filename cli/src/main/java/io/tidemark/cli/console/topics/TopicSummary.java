package io.tidemark.cli.console.topics;

import io.tidemark.cli.console.sample.Storage;
import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.support.Units;
import io.tidemark.cli.topic.PartitionState;
import io.tidemark.cli.topic.TopicDescribe;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state and the totals of one topic. Texts are made when a template asks, so a topic that is not on the page costs little.
 *
 * @param state of its worst partition
 */
record TopicSummary(Metadata.Topic topic, PartitionState state, Storage storage) {
    /** In a row of the list. */
    static final int MAX_SETTINGS = 2;

    /** The partitions that are in one state other than healthy. */
    record Condition(Status status, String share, String effect) {}

    static TopicSummary of(Metadata.Topic topic, Storage storage) {
        PartitionState worst = PartitionState.OK;
        for (Metadata.Partition partition : topic.partitions().values()) {
            PartitionState state = PartitionState.of(partition);
            worst = state.compareTo(worst) < 0 ? state : worst;
        }
        return new TopicSummary(topic, worst, storage);
    }

    String name() {
        return topic.name();
    }

    Link link() {
        return Section.topic(name());
    }

    boolean isInternal() {
        return TopicNames.isInternal(name());
    }

    /** Empty unless it is a mirror. */
    String mirrorLink() {
        return topic.mirrorLink();
    }

    Status status() {
        return States.status(state);
    }

    /** The worst first. */
    List<Condition> conditions() {
        Map<PartitionState, Integer> counts = new EnumMap<>(PartitionState.class);
        topic.partitions().values().forEach(partition -> counts.merge(PartitionState.of(partition), 1, Integer::sum));
        counts.remove(PartitionState.OK);
        return counts.entrySet().stream()
                .map(each -> new Condition(
                        States.status(each.getKey()),
                        Units.count(each.getValue()) + " of " + partitions(),
                        States.effect(each.getKey())))
                .toList();
    }

    /** How many partitions are in the topic's state; empty if it is healthy. */
    String share() {
        return conditions().stream().findFirst().map(Condition::share).orElse("");
    }

    String partitions() {
        return Units.count(topic.partitions().size());
    }

    int replicationFactor() {
        return TopicDescribe.replicationFactor(topic);
    }

    Optional<Storage.Totals> totals() {
        return storage.topic(name());
    }

    Optional<Storage.Rate> rate() {
        return totals().map(Storage.Totals::rate);
    }

    /** Only leaders are counted, so the sum is a lower bound while one is missing. */
    String size() {
        long reported = topic.partitions().keySet().stream()
                .filter(number ->
                        storage.leader(new TopicPartition(name(), number)).isPresent())
                .count();
        return totals().filter(totals -> reported > 0)
                .map(totals -> (reported < topic.partitions().size() ? "≥ " : "") + Units.bytes(totals.sizeBytes()))
                .orElse(Figures.UNKNOWN);
    }

    /** Empty unless the topic is tiered. Only leaders with an open tier know it. */
    String tieredSize() {
        if (!topic.isTiered()) {
            return "";
        }
        List<Long> reported = topic.partitions().keySet().stream()
                .flatMap(number -> storage.leader(new TopicPartition(name(), number)).stream())
                .flatMap(leader -> leader.replica().tieredBytes().stream())
                .toList();
        return reported.isEmpty()
                ? Figures.UNKNOWN
                : (reported.size() < topic.partitions().size() ? "≥ " : "")
                        + Units.bytes(
                                reported.stream().mapToLong(Long::longValue).sum());
    }

    String sizeWithReplicas() {
        return totals().map(totals -> Units.bytes(totals.allReplicasBytes())).orElse(Figures.UNKNOWN);
    }

    String bytesIn() {
        return rate().map(rate -> Figures.bytesPerSecond(rate.bytes())).orElse(Figures.UNKNOWN);
    }

    String recordsIn() {
        return rate().map(rate -> Figures.perSecond(rate.records())).orElse(Figures.UNKNOWN);
    }

    List<String> firstSettings() {
        return topic.configs().entrySet().stream()
                .limit(MAX_SETTINGS)
                .map(each -> each.getKey() + "=" + each.getValue())
                .toList();
    }

    /** How many {@link #firstSettings} leaves out; empty for none. */
    String moreSettings() {
        int more = topic.configs().size() - MAX_SETTINGS;
        return more > 0 ? Units.count(more) : "";
    }
}
