package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.ShareRecords.Progress;
import io.tidemark.groups.share.ShareState;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** The part of {@link CopiedOffsets} that differs for a queue, whose own progress is states and never offsets. */
record QueueCopies(StoredGroup queue, ShardContext shard) {
    /** A state that still waits for its start is no progress, so a copy may replace it. */
    boolean hasStarted(PartitionId partition) {
        Progress state = states().get(partition);
        return state != null && state.next() >= 0;
    }

    /**
     * Writes changed offsets. One that has lost its tag becomes a state, in one batch with its deletion.
     *
     * @param offsets ascending, so that {@link ShareStates#starts} takes no partition of a topic that is half done for new
     * @return false if the batch filled up first
     */
    boolean write(SortedMap<TopicPartition, Offset> offsets) {
        for (Map.Entry<TopicPartition, Offset> each : offsets.entrySet()) {
            Offset offset = each.getValue();
            boolean isWritten = offset.isCopied()
                    ? writeAll(List.of(new GroupRecord(RecordKey.offset(queue.id, each.getKey()), offset)))
                    : adopt(each.getKey(), offset);
            if (!isWritten) {
                return false;
            }
        }
        return true;
    }

    private boolean adopt(TopicPartition name, Offset offset) {
        ShareStates states = new ShareStates(queue, shard);
        PartitionId partition = new PartitionId(offset.topicId(), name.partition());
        SortedMap<PartitionId, Progress> below =
                queue.shares().states(offset.topicId()).headMap(partition);
        // The start policy could skip the backlog of a partition whose offset was never copied.
        for (int hole = below.isEmpty() ? 0 : below.lastKey().partition() + 1; hole < name.partition(); hole++) {
            if (!writeAll(
                    states.startingAt(name.topic(), new PartitionId(offset.topicId(), hole), ShareState.LOG_START))) {
                return false;
            }
        }
        List<GroupRecord> records = new ArrayList<>(states.startingAt(name.topic(), partition, offset.offset()));
        records.add(new GroupRecord(RecordKey.offset(queue.id, name), null));
        return writeAll(records);
    }

    /** The partitions in which the queue has read records that a reset of their mirror removes. */
    List<PartitionId> beyondResets() {
        return states().entrySet().stream()
                .filter(each -> each.getValue().next()
                        > shard.topics.resetOf(each.getValue().topic(), each.getKey()))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns false if the batch filled up first. */
    boolean followResets() {
        ShareStates states = new ShareStates(queue, shard);
        for (PartitionId partition : beyondResets()) {
            if (!writeAll(states.withinReset(partition))) {
                return false;
            }
        }
        return true;
    }

    private boolean writeAll(List<GroupRecord> records) {
        return shard.fits(records) && shard.writeWhatFits(queue, records);
    }

    private SortedMap<PartitionId, Progress> states() {
        return queue.shares().states();
    }
}
