package io.tidemark.model.mirror;

import io.tidemark.model.TopicPartition;
import java.util.Collections;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.UUID;

/**
 * Some topics of a source, by the newest metadata that one of its brokers has.
 *
 * @param doubt why newer metadata may exist; empty if every broker has responded
 */
public record SourceEnds(String clusterId, String doubt, SortedMap<String, Topic> topics) {
    /**
     * @param problem why nothing is known of it
     * @param id all zeros if the source has no topic ids
     * @param takeover present if it was asked for, and the topic was a mirror there
     */
    public record Topic(String problem, UUID id, Optional<Takeover> takeover, SortedMap<Integer, LogEnds> partitions) {
        public Topic {
            partitions = Collections.unmodifiableSortedMap(new TreeMap<>(partitions));
        }

        public static Topic unknown(String problem) {
            return new Topic(problem, new UUID(0, 0), Optional.empty(), new TreeMap<>());
        }

        /** Whether it is another topic than the one that had this id. A source without topic ids cannot tell. */
        public boolean replaces(UUID formerId) {
            UUID none = new UUID(0, 0);
            return !id.equals(none) && !formerId.equals(none) && !id.equals(formerId);
        }
    }

    /**
     * A topic of a Tidemark cluster that was promoted or failed over.
     *
     * @param formerTopicId of the topic that it copied until then
     */
    public record Takeover(int firstOwnEpoch, UUID formerTopicId) {}

    public SourceEnds {
        topics = Collections.unmodifiableSortedMap(new TreeMap<>(topics));
    }

    public Topic topic(String name) {
        return topics.getOrDefault(name, Topic.unknown("the source has not described the topic"));
    }

    public LogEnds partition(TopicPartition partition) {
        Topic topic = topic(partition.topic());
        return topic.partitions()
                .getOrDefault(
                        partition.partition(),
                        LogEnds.unknown(
                                topic.problem().isEmpty() ? "the source has no such partition" : topic.problem()));
    }
}
