package io.tidemark.server.api;

import io.tidemark.model.Isolation;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.OffsetLookup;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Where partitions reach a time, as this broker knows. Thread-safe; never blocks the caller. */
@FunctionalInterface
public interface TimeOffsetsPort {
    /**
     * A question for the first committed record at or after a time.
     *
     * @param clientLeaderEpoch that the client knows, or -1
     * @param topicId null to go by name alone
     */
    record Question(
            TopicPartition partition,
            long timestampMs,
            int clientLeaderEpoch,
            @Nullable TopicId topicId,
            Isolation isolation) {
        /** In place of a time: asks for the record with the largest timestamp. */
        public static final long LARGEST = -1;
    }

    /**
     * @param questions at least one
     * @param isWanted whether the asker still waits; thread-safe
     * @param answer given one lookup for each question, in order, exactly once, on any thread; all THROTTLED, at once, when
     *     too many searches are under way. Not called after a stop
     */
    void search(List<Question> questions, BooleanSupplier isWanted, Consumer<List<OffsetLookup>> answer);
}
