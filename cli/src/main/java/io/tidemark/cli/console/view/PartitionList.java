package io.tidemark.cli.console.view;

import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.support.Units;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Partitions by topic, short enough for a table's cell. For the template {@code partition-list}.
 *
 * @param more how many it leaves out; empty for none
 */
public record PartitionList(List<Topic> topics, String more) {
    static final int MAX_SHOWN = 24;

    /** A topic and the numbers of its partitions. */
    public record Topic(String name, Link link, String numbers) {}

    public static PartitionList of(SortedSet<TopicPartition> partitions) {
        List<Topic> topics = partitions.stream()
                .limit(MAX_SHOWN)
                .collect(Collectors.groupingBy(
                        TopicPartition::topic,
                        TreeMap::new,
                        Collectors.mapping(each -> Integer.toString(each.partition()), Collectors.joining(", "))))
                .entrySet()
                .stream()
                .map(topic -> new Topic(topic.getKey(), Section.topic(topic.getKey()), topic.getValue()))
                .toList();
        return new PartitionList(
                topics, partitions.size() > MAX_SHOWN ? Units.count(partitions.size() - MAX_SHOWN) : "");
    }
}
