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
 * Reads partitions of one topic without blocking, and pushes committed records to a listener on demand. Follows leader
 * changes, checks CRCs, and fails if records that it has read are truncated (I14).
 *
 * <p><b>Demand.</b> {@link #demand} allows one delivery of at most that many bytes, as measured by the {@code weigher}.
 * The delivery uses up the demand. A larger record is reported to {@link Listener#onTooHeavy}, and waits for a demand
 * that is large enough.
 *
 * <p><b>Memory.</b> The stream fetches only while there is demand and its buffer is empty. Fetching just the partitions
 * without buffered records could make the leader wait for their data, which would delay the busy partitions. Buffered
 * and in-flight data together never exceed the last demand, or one batch per queried leader if that is more, since a
 * leader returns at least one whole batch.
 *
 * <p>If the topic is deleted, the stream fails with a {@link TopicDeletedException}, even if it is re-created. An
 * unbounded stream of all partitions notices added partitions within a few seconds, and reads them from their start.
 *
 * <p>Confined to the cluster's loop: every method must be called there. The listener runs there too, and may call the
 * stream. Several streams may share a cluster. At most one of {@code onEnd} and {@code onFailure} is called, once.
 * After that, or after {@link #close}, the listener is not called again.
 */
public final class RecordStream extends DemandStream {
    private static final Duration RANGE_PATIENCE = Duration.ofSeconds(2);

    private final Selection selection;

    private Cancellable refreshes = () -> {};
    private String topicId = "";
    private long foundNs;
    /** The topic's partition count as last handled; 0 before the start. */
    private int partitionCount;

    /** The number of pending offset look-ups; initially 1, for the topic's look-up. */
    private long unanswered = 1;

    /** Which partitions to read, and where to start and end. */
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
            /** At the end offsets as of the start of the stream. */
            END
        }

        /** Which partitions are read. */
        public enum Scope {
            NAMED,
            ALL
        }

        /**
         * @param partitions the start of each named partition; empty means all partitions, whatever the scope
         * @param otherwise the start of the other partitions that exist when the stream starts
         * @param topicId the id of the topic that the offsets belong to; empty for the current topic of that name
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

    /** Receives a stream's records and events. */
    public interface Listener {
        /** Delivers records within the demand, which is then used up. */
        void onRecords(RecordSlice slice);

        /** Reports skipped offsets: transaction markers, and aborted or compacted records. The demand remains. */
        default void onSkipped(RecordSlice slice) {}

        /** Reports that the next record is larger than the demand. The demand remains. */
        void onTooHeavy(long weightBytes);

        /** All partitions were read to their ends. */
        void onEnd();

        /**
         * The stream has failed with a {@link TidemarkException} ({@link OffsetOutOfRangeException} among them), a
         * {@link LogTruncatedException}, or an {@link InvalidBatchException}.
         *
         * @param partition the partition that failed, or null if the failure concerns the topic
         */
        void onFailure(@Nullable TopicPartition partition, RuntimeException failure);
    }

    /** With READ_UNCOMMITTED. */
    public RecordStream(
            Selection selection, ClusterClient cluster, ToLongFunction<LogRecord> weigher, Listener listener) {
        this(selection, Isolation.READ_UNCOMMITTED, cluster, weigher, listener);
    }

    /** @param weigher how many bytes of the demand a record uses */
    public RecordStream(
            Selection selection,
            Isolation isolation,
            ClusterClient cluster,
            ToLongFunction<LogRecord> weigher,
            Listener listener) {
        super(cluster, weigher, listener, ConsumerConfig.OnOutOfRange.FAIL, isolation);
        this.selection = selection;
    }

    /** Looks up the topic and the start offsets. Must be called once. */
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

    /** Stops reading, and cancels the requests in flight. Idempotent. */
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
        cluster.trackUntilMissing(topic);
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

    /** Looks up the end before the start, so that a start at LATEST is never below the end. */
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
            find(partition, start, offset -> seek(partition, start, offset));
        }
    }

    private void readUntil(TopicPartition partition, StartAt start, long end) {
        find(partition, start, offset -> {
            seek(partition, start, offset);
            buffer.endAt(partition, end);
        });
    }

    private void seek(TopicPartition partition, StartAt start, long offset) {
        buffer.seek(partition, offset, topicId);
        if (start == StartAt.Edge.EARLIEST) {
            buffer.followLogStart(partition);
        }
    }

    /**
     * Checks an offset against the high watermark: with READ_COMMITTED the stream ends at the last stable offset, but
     * later offsets are valid.
     */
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
            fetcher.pumpSoon();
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

    /** Fails a start offset beyond the end. Such a partition is never fetched, so no broker would report the error. */
    private void failBeyond(TopicPartition partition, long offset, long end) {
        fetcher.close();
        offsets.find(partition, topicId, LogPosition.EARLIEST, RANGE_PATIENCE, reply -> {
            Long earliest = reply.orNull();
            fail(partition, new OffsetOutOfRangeException(partition, offset, earliest == null ? -1 : earliest, end));
        });
    }
}
