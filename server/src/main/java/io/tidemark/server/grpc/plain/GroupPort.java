package io.tidemark.server.grpc.plain;

import io.tidemark.model.TopicPartition;
import io.tidemark.record.LogRecord;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;

/** Makes this broker a member of a group, for one caller. Lives on the loop of the {@link SubscribePort}, and never blocks. */
public interface GroupPort {
    /**
     * Nothing happens until the reading is started. Failures of the member go to {@code records} too.
     *
     * @return empty while the broker is starting or stopping
     */
    Optional<Joining> join(
            Plain.GroupSelection selection,
            ToLongFunction<LogRecord> weigher,
            SubscribePort.Listener records,
            Events events);

    /** The member outlives its reading, to commit and leave. */
    record Joining(SubscribePort.Reading reading, Member member) {}

    /** One member of a group. */
    interface Member {
        String id();

        /** Finds where to begin in a partition for which the group has no offset. */
        void locate(TopicPartition partition, LongConsumer offset);

        void read(SortedMap<TopicPartition, Long> starts);

        void stopReading(SortedSet<TopicPartition> partitions);

        /** Calls {@code done} once, within a bounded time, with the failure if there is one. */
        void commit(SortedMap<TopicPartition, Long> offsets, Consumer<Optional<Plain.Failure>> done);

        /** Calls {@code done} once, within a bounded time. */
        void leave(Runnable done);
    }

    /** What the group decides. Nothing is reported once the reading is closed. */
    interface Events {
        /**
         * Called first without partitions, when the member begins to join.
         *
         * @param committed of those partitions that have an offset
         */
        void onAssigned(SortedSet<TopicPartition> partitions, SortedMap<TopicPartition, Long> committed);

        /** One at a time. The member keeps the partitions until {@code done} is run, or they are lost. */
        void onRevoke(SortedSet<TopicPartition> partitions, Runnable done);

        /** All partitions of the member; its open commits have failed before. It joins again by itself. */
        void onLost(SortedSet<TopicPartition> partitions);
    }
}
