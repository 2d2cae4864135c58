package io.tidemark.chaos.check;

import io.tidemark.chaos.model.Recording;
import io.tidemark.history.Action.Transfer;
import io.tidemark.history.HistoryEvent;
import io.tidemark.history.Operation;
import io.tidemark.history.SendMode;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.TreeMap;

/** The records that every group must be delivered. Pure. */
final class GroupLogs {
    private GroupLogs() {}

    /**
     * By key: what was acknowledged with acks=all and cannot be compacted, and all that the final read returned. That read
     * follows the groups' end, so compaction had not removed its records while they ran.
     */
    static List<GroupCheck.Log> of(TimedHistory timed, List<TopicPartition> partitions) {
        List<GroupCheck.Log> logs = partitions.stream()
                .map(partition -> new GroupCheck.Log(partition, new TreeMap<>()))
                .toList();
        long closedAt = timed.notes(Recording.GROUPS_CLOSED)
                .mapToLong(HistoryEvent::index)
                .min()
                .orElse(Long.MAX_VALUE);
        for (Operation operation : timed.history().operations()) {
            if (operation.action() instanceof Transfer transfer
                    && transfer.mode().acks() == SendMode.Acks.ALL) {
                TimedHistory.sends(operation)
                        .filter(send -> send.hasOffset() && !send.hasRecordKey())
                        .forEach(send -> logs.get(send.key()).records().put(send.offset(), send.value()));
            }
            if (operation.invokedAt() > closedAt) {
                TimedHistory.reads(operation).forEach(read -> {
                    for (int i = 0; i < read.size(); i++) {
                        logs.get(read.key()).records().put(read.offset(i), read.value(i));
                    }
                });
            }
        }
        return logs;
    }
}
