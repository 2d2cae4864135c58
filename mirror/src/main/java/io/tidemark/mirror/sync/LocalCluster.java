package io.tidemark.mirror.sync;

import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicState;
import io.tidemark.model.mirror.MirrorChange;
import io.tidemark.model.mirror.MirrorLink;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.concurrent.CompletableFuture;

/** This cluster, as its links see it. Thread-safe. A change completes on any thread, with the reason if it was refused. */
public interface LocalCluster {
    /** By name, as the controller last pushed them. */
    SortedMap<String, MirrorLink> links();

    /** By name, as the controller last pushed them. */
    SortedMap<String, TopicState> topics();

    /** The value of each key for a topic that does not override it. */
    SortedMap<String, String> topicDefaults();

    /** Whether this broker is the controller, and the links and topics are of its term. */
    boolean isController();

    /** Where the first own epoch of a switched partition begins, or a later log start; empty unless this broker leads it. */
    OptionalLong firstOwnOffset(PartitionState partition);

    CompletableFuture<Optional<String>> add(MirrorChange.AddTopic topic);

    CompletableFuture<Optional<String>> configure(
            String link, String topic, SortedMap<String, String> set, SortedSet<String> unset);
}
