package io.tidemark.server.share;

import io.tidemark.groups.share.ShareState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.List;

/** Copies the records that queues have given up to their dead-letter topics. Thread-safe, and never blocks. */
@FunctionalInterface
public interface DeadLetterPort {
    /** Copies until the source has no dead runs. Idempotent; never calls the source on the caller's thread. */
    void wake(Source source);

    /** A share partition during one claim. Compared by identity. */
    interface Source {
        String group();

        TopicPartition partition();

        TopicId topicId();

        /** The lowest dead runs, ascending; none once the share partition is dropped. */
        List<ShareState.Run> dead();

        /** The copies of the records from {@code first} to {@code last} inclusive are committed. */
        void copied(long first, long last);
    }
}
