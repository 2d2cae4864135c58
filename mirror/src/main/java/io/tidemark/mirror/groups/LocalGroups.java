package io.tidemark.mirror.groups;

import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.model.internal.GroupCopy;
import io.tidemark.model.mirror.MirrorLink;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Consumer;

/** This cluster, and this broker's group coordinator. Thread-safe, and never blocks. Each callback runs once, on any thread. */
public interface LocalGroups {
    SortedMap<String, MirrorLink> links();

    SortedMap<String, TopicState> topics();

    /** Has the offsets topic created if there is none. */
    boolean coordinates(String group);

    /**
     * Asks the leaders where the committed copies end: at the high watermark, or in a switched topic where its own records begin. A partition
     * whose leader does not say is left out.
     */
    void copiedEnds(SortedMap<TopicPartition, TopicId> partitions, Consumer<SortedMap<TopicPartition, Long>> callback);

    /** The result comes once what it reports is committed. */
    void store(GroupCopy copy, Consumer<GroupCopy.Result> callback);

    /** The partitions of which the link has copied offsets, for one group or for all that have some. */
    void copied(String link, Optional<String> only, Consumer<SortedMap<String, SortedSet<TopicPartition>>> callback);

    void waiting(Consumer<List<GroupCopy.Waiting>> callback);
}
