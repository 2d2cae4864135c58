package io.tidemark.chaos.workload;

import io.tidemark.chaos.model.GroupEvent;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;

/** What a group's member needs of a client library's consumer. Used by one thread. */
interface MemberClient extends AutoCloseable {
    /** Called inside {@link #poll} and {@link #close}, with ASSIGNED, REVOKED or LOST. */
    interface Listener {
        void changed(GroupEvent.EventType type, Collection<TopicPartition> partitions);
    }

    /** @param type COMMIT_OK, COMMIT_FAILED or COMMIT_UNKNOWN */
    record Outcome(GroupEvent.EventType type, String detail) {
        static final Outcome OK = new Outcome(GroupEvent.EventType.COMMIT_OK, "");
    }

    List<ConsumerClient.Fetched> poll(Duration timeout);

    Outcome commit(SortedMap<TopicPartition, Long> offsets);

    @Override
    void close();
}
