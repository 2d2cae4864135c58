package io.tidemark.server.lag;

import io.tidemark.groups.ShareTotals;
import io.tidemark.groups.share.ShareState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

/** A queue's saved state in one partition, as operators see it. Pure. */
public record QueueProgress(TopicPartition partition, TopicId topicId, ShareTotals totals) {
    /** In the order of the partitions. A topic without an id is left out. */
    public static List<QueueProgress> of(
            SortedMap<TopicPartition, ShareState> states, Function<String, Optional<TopicId>> topicIds) {
        SortedMap<TopicPartition, ShareTotals> totals = new TreeMap<>();
        states.forEach((partition, state) -> totals.put(partition, ShareTotals.of(state)));
        return ofTotals(totals, topicIds);
    }

    static List<QueueProgress> ofTotals(
            SortedMap<TopicPartition, ShareTotals> totals, Function<String, Optional<TopicId>> topicIds) {
        Map<String, Optional<TopicId>> ids = new HashMap<>();
        List<QueueProgress> all = new ArrayList<>();
        totals.forEach((partition, each) -> ids.computeIfAbsent(partition.topic(), topicIds)
                .ifPresent(id -> all.add(new QueueProgress(partition, id, each))));
        return all;
    }

    /** False until the partition's leader has chosen where the queue starts. */
    public boolean hasStarted() {
        return totals.next() != ShareState.UNSET;
    }

    /** The first offset that was never delivered; -1 unless it {@link #hasStarted}. */
    public long nextOffset() {
        return totals.next() == ShareState.LOG_START ? 0 : totals.next();
    }

    /** All below it is finished; -1 unless it {@link #hasStarted}. A seek backwards can leave dead runs above the next offset. */
    public long startOffset() {
        return Math.min(nextOffset(), Math.max(0, totals.start()));
    }

    /** What the leader measures, so that the age is that of the oldest unfinished record. */
    public Position position() {
        return new Position(partition, topicId, startOffset());
    }
}
