package io.tidemark.sim;

import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.model.TopicPartition;
import java.util.OptionalLong;

/** Creates the topics of a run, which may make them tiered. */
public interface Topics {
    /** Lets time pass until the topic has a leader. */
    void create(TopicSpec spec);

    /** The highest log start offset that a manifest of the partition ever had; empty if it was not created with a tier. */
    default OptionalLong tierStart(TopicPartition partition) {
        return OptionalLong.empty();
    }

    /** Creates topics as they are specified. */
    static Topics untiered(SimCluster cluster) {
        return cluster::createTopic;
    }
}
