package io.tidemark.client.consumer;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.TopicLookup;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.record.LogRecord;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.LongConsumer;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Reads partitions of one topic without blocking anybody: committed records are pushed to a listener, as far as it asks for
 * them. Follows leaders through failovers, checks CRCs, and tells a truncation of what it has read as an error (I14).
 *
 * <p><b>Demand.</b> {@link #demand} allows one delivery of at most so many bytes, as the {@code weigher} counts them; the
 * delivery uses it up. A record that is heavier is not delivered but told by {@link Listener#onTooHeavy}, and waits for a
 * demand that it fits.
 *
 * <p><b>Memory.</b> Without a demand nothing is fetched, nor while something is left of what was fetched: that is delivered
 * first, and a leader that is asked for the other partitions alone might wait for their data, and with it this one. What is
 * fetched and not delivered, or may still be answered, is never more than the last demand, or one batch of each leader that
 * is asked where that is larger: a leader gives a whole batch at least.
 *
 * <p>A topic that is deleted ends the stream with a {@link TopicDeletedException}, also when another one of the same name is
 * there. A stream of all partitions without an end reads added partitions from their beginning, within a few seconds.
 *
 * <p>Lives on the cluster's loop: every method is called there, and so is the listener, which may call back into the stream.
 * Several streams may share a cluster. After {@code onEnd} or {@code onFailure}, one of which comes at most once, and after
 * {@link #close}, nothing is called any more.
 */
public final class RecordStream extends DemandStream {
    private static final Duration RANGE_PATIENCE = Duration.ofSeconds(2);

    private final Selection selection;

    private Cancellable refreshes = () -> {};
    private String topicId = "";
    private long foundNs;
    /** Partitions of the topic that are accounted for; 0 before the beginning. */
    private int partitionCount;

    /** Places that are not found yet; the topic itself at first. */
    private long unanswered = 1;

    /** What is read, and where it begins. */
    public record Selection(
            String topic,
            SortedMap<Integer, StartAt> partitions,
            StartAt otherwise,
            Until until,
            Scope scope,
            String topicId) {
        /** When the reading ends. */
        public enum Until {
            CLOSED,
            /** At what was committed at the beginning. */
            END
        }

        /** Which partitions are read. */
        public enum Scope {
            NAMED,
            ALL
        }

        /**
         * @param partitions and where to begin in each; none means all, whatever the scope
         * @param otherwise where to begin in the partitions that are not named and exist at the beginning
         * @param topicId that the offsets belong to; empty for the topic that has the name now
         */
        public Selection {
            scope = partitions.isEmpty() ? Scope.ALL : scope;
        }

        /** The named partitions, or all if none is named, of the topic that has the name now. */
        public Selection(String topic, SortedMap<Integer, StartAt> partitions, StartAt otherwise, Until until) {
            this(topic, partitions, otherwise, until, Scope.NAMED, "");
        }

        private boolean takesAddedPartitions() {
            return scope == Scope.ALL && until == Until.CLOSED;
        }
    }

    /** Takes what is read. */
    public interface Listener {
        /** Records within the demand, which is used up with them. */
        void onRecords(RecordSlice slice);

        /** Only offsets without records were passed: markers, aborted or compacted records. The demand stands. */
        default void onSkipped(RecordSlice slice) {}

        /** The next record weighs more than the demand; the demand stands. */
        void onTooHeavy(long weightBytes);

        /** All partitions were read to their ends. */
        void onEnd();

        /**
         * The stream cannot go on: a {@link TidemarkException} ({@link OffsetOutOfRangeException} among them), a {@link
         * LogTruncatedException}, or an {@link InvalidBatchException}.
         *
         * @param partition that it is about, or null for the topic
         */
        void onFailure(@Nullable TopicPartition partition, RuntimeException failure);
    }

    /** With READ_UNCOMMITTED. */
    public RecordStream(
            Selection selection, ClusterClient cluster, ToLongFunction<LogRecord> weigher, Listener listener) {
        this(selection, Isolation.READ_UNCOMMITTED, cluster, weigher, listener);
    }

    /** @param weigher what a record counts */
    public RecordStream(
            Selection selection,
            Isolation isolation,
            ClusterClient cluster,
            ToLongFunction<LogRecord> weigher,
            Listener listener) {
        super(cluster, weigher, listener, ConsumerConfig.OnOutOfRange.FAIL, isolation);
        this.selection = selection;
    }

    /** Finds the topic and the places to begin; to be called once. */
    public void start() {
        fetcher.start();
        topics.findCurrent(selection.topic(), found -> {
            if (closed) {
                return;
            }
            topics.close();
            if (found instanceof TopicLookup.Found.Known) {
                followTopic();
            } else if (found instanceof TopicLookup.Found.Missing missing) {
                fail(null, new TidemarkException(missing.error(), missing.message()));
            }
        });
    }

    /** The id of the topic that is read; known before the first delivery. */
    public String topicId() {
        return topicId;
    }

    /** Reads no more, and calls off what is under way. Idempotent. */
    @Override
    public void close() {
        super.close();
        refreshes.cancel();
        cluster.forgetUnlessKnown(selection.topic());
    }

    private void followTopic() {
        topicId = selection.topicId().isEmpty() ? cluster.metadata().topicId(selection.topic()) : selection.topicId();
        foundNs = cluster.clock().monotonicNs();
        refreshes = selection.takesAddedPartitions()
                ? cluster.watch(this::onMetadata)
                : cluster.onRefresh(this::onMetadata);
        onMetadata();
    }

    private void onMetadata() {
        if (closed) {
            return;
        }
        String topic = selection.topic();
        // Another stream over the same cluster may have dropped the name while it was missing.
        cluster.track(topic);
        Metadata.Topic known = cluster.metadata().topics().get(topic);
        if (cluster.isDeleted(topic, topicId, foundNs)) {
            fail(
                    null,
                    new TopicDeletedException(topic, topicId, cluster.metadata().topicId(topic)));
        } else if (cluster.isDisputed(topic, topicId)) {
            cluster.refresh();
        } else if (known != null && known.topicId().equals(topicId)) {
            onPartitions(known.partitions().size());
        }
    }

    private void onPartitions(int partitions) {
        if (partitionCount == 0) {
            partitionCount = partitions;
            begin(partitions);
        } else if (partitions > partitionCount && selection.takesAddedPartitions()) {
            while (partitionCount < partitions) {
                buffer.addFromStart(new TopicPartition(selection.topic(), partitionCount++), topicId);
            }
            fetcher.pump();
        }
    }

    private void begin(int partitions) {
        SortedMap<Integer, StartAt> chosen = new TreeMap<>(selection.partitions());
        if (selection.scope() == Selection.Scope.ALL) {
            for (int partition = 0; partition < partitions; partition++) {
                chosen.putIfAbsent(partition, selection.otherwise());
            }
        }
        int last = chosen.lastKey();
        if (last >= partitions) {
            fail(
                    new TopicPartition(selection.topic(), last),
                    new TidemarkException(
                            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                            "topic " + selection.topic() + " has partitions 0 to " + (partitions - 1) + ", not "
                                    + last));
            return;
        }
        unanswered = selection.until() == Selection.Until.END ? 2L * chosen.size() : chosen.size();
        chosen.forEach((number, start) -> locate(new TopicPartition(selection.topic(), number), start));
    }

    /** An end is asked for first, so that the beginning is not behind it when both are the same. */
    private void locate(TopicPartition partition, StartAt start) {
        if (selection.until() == Selection.Until.END) {
            find(partition, StartAt.Edge.LATEST, end -> {
                if (start instanceof StartAt.Offset given && given.offset() > end) {
                    checkInLog(partition, given.offset(), () -> readUntil(partition, start, end));
                } else {
                    readUntil(partition, start, end);
                }
            });
        } else {
            find(partition, start, offset -> buffer.seek(partition, offset, topicId));
        }
    }

    private void readUntil(TopicPartition partition, StartAt start, long end) {
        find(partition, start, offset -> {
            buffer.seek(partition, offset, topicId);
            buffer.endAt(partition, end);
        });
    }

    /** The end of a committed read is the last stable offset, and the log goes on beyond it. */
    private void checkInLog(TopicPartition partition, long offset, Runnable ifValid) {
        offsets.findHighWatermark(partition, topicId, WITHOUT_LEADER, reply -> {
            if (reply instanceof Reply.Failure<Long> failure) {
                fail(partition, failure.exception());
            } else if (reply instanceof Reply.Value<Long> end && offset > end.value()) {
                failBeyond(partition, offset, end.value());
            } else {
                ifValid.run();
            }
        });
    }

    private void find(TopicPartition partition, StartAt start, LongConsumer found) {
        findOffset(partition, topicId, start, offset -> {
            unanswered--;
            found.accept(offset);
            deliver();
            fetcher.pump();
        });
    }

    @Override
    boolean isAtEnd() {
        return unanswered == 0 && selection.until() == Selection.Until.END && buffer.isAtEnd();
    }

    @Override
    void readFailed(TopicPartition partition, RuntimeException failure) {
        if (failure instanceof OffsetOutOfRangeException outside) {
            failWithRange(outside);
        } else {
            fail(partition, failure);
        }
    }

    /** Asks for the end of the log first, so that the caller learns the whole valid range. */
    private void failWithRange(OffsetOutOfRangeException outside) {
        fetcher.close();
        offsets.findHighWatermark(outside.partition(), topicId, RANGE_PATIENCE, reply -> {
            Long latest = reply.orNull();
            fail(
                    outside.partition(),
                    new OffsetOutOfRangeException(
                            outside.partition(), outside.offset(), outside.earliest(), latest == null ? -1 : latest));
        });
    }

    /** Nothing is fetched of a partition whose end is before its beginning: nobody else says that the place is wrong. */
    private void failBeyond(TopicPartition partition, long offset, long end) {
        fetcher.close();
        offsets.find(partition, topicId, LogPosition.EARLIEST, RANGE_PATIENCE, reply -> {
            Long earliest = reply.orNull();
            fail(partition, new OffsetOutOfRangeException(partition, offset, earliest == null ? -1 : earliest, end));
        });
    }
}
