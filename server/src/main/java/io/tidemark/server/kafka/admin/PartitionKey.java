package io.tidemark.server.kafka.admin;

import io.tidemark.wire.v1.TopicPartition;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import java.util.stream.Stream;

/** A partition as a request names it: the topic may be empty and the index negative. Comparable, so hash collisions stay cheap. */
record PartitionKey(String topic, int index) implements Comparable<PartitionKey> {
    static PartitionKey of(TopicPartition partition) {
        return new PartitionKey(partition.getTopic(), partition.getPartition());
    }

    static Stream<PartitionKey> of(String topic, Collection<Integer> indexes) {
        return indexes.stream().map(index -> new PartitionKey(topic, index));
    }

    /** Groups the results of partitions into the topics of a response, in the order of first appearance. */
    static <P, T> List<T> byTopic(List<Map.Entry<PartitionKey, P>> results, BiFunction<String, List<P>, T> topic) {
        Map<String, List<P>> groups = new LinkedHashMap<>();
        results.forEach(result -> groups.computeIfAbsent(result.getKey().topic(), name -> new ArrayList<>())
                .add(result.getValue()));
        return groups.entrySet().stream()
                .map(group -> topic.apply(group.getKey(), group.getValue()))
                .toList();
    }

    TopicPartition toWire() {
        return TopicPartition.newBuilder().setTopic(topic).setPartition(index).build();
    }

    @Override
    public int compareTo(PartitionKey other) {
        return topic.equals(other.topic) ? Integer.compare(index, other.index) : topic.compareTo(other.topic);
    }

    @Override
    public String toString() {
        return topic + "-" + index;
    }
}
