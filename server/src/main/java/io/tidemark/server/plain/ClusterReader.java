package io.tidemark.server.plain;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.consumer.ConsumerRecord;
import io.tidemark.client.consumer.LogTruncatedException;
import io.tidemark.client.consumer.OffsetOutOfRangeException;
import io.tidemark.client.consumer.RecordSlice;
import io.tidemark.client.consumer.RecordStream;
import io.tidemark.client.consumer.StartAt;
import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.net.ClientRuntime;
import io.tidemark.client.net.ClientTransport;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.RetryRules;
import io.tidemark.model.Endpoint;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.LogRecord;
import io.tidemark.runtime.EventLoop;
import io.tidemark.server.grpc.plain.GroupPort;
import io.tidemark.server.grpc.plain.Plain;
import io.tidemark.server.grpc.plain.QueuePort;
import io.tidemark.server.grpc.plain.SubscribePort;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads records by streams over one view of the cluster, which all readers share. Lives on its loop. */
final class ClusterReader implements SubscribePort, GroupPort, AutoCloseable {
    private static final Duration METADATA_MAX_AGE = Duration.ofSeconds(30);

    private final ClientRuntime runtime;
    private final ClientTransport transport;
    private @Nullable ClusterClient cluster;
    private @Nullable GroupCalls groupCalls;
    private boolean closed;

    ClusterReader(ClientRuntime runtime, ClientTransport transport) {
        this.runtime = runtime;
        this.transport = transport;
    }

    void bootstrap(Endpoint self) {
        runtime.loop().execute(() -> {
            if (!closed) {
                cluster = new ClusterClient(
                        new ClusterClient.Settings(List.of(self), METADATA_MAX_AGE, RetryRules.DEFAULT),
                        runtime,
                        transport);
                groupCalls = new GroupCalls(cluster);
            }
        });
    }

    @Override
    public EventLoop loop() {
        return runtime.loop();
    }

    @Override
    public Reading open(Plain.Selection selection, ToLongFunction<LogRecord> weigher, Listener listener) {
        ClusterClient view = cluster;
        if (view == null) {
            return new Refused(selection.topic(), listener);
        }
        return new Stream(selection, view, weigher, listener);
    }

    @Override
    public Optional<Joining> join(
            Plain.GroupSelection selection, ToLongFunction<LogRecord> weigher, Listener records, Events events) {
        if (cluster == null || groupCalls == null) {
            return Optional.empty();
        }
        ClusterMember member = new ClusterMember(selection, cluster, groupCalls, weigher, records, events);
        return Optional.of(new Joining(member, member));
    }

    Optional<QueuePort.Worker> work(QueuePort.Selection selection, QueuePort.Events events) {
        return cluster == null || groupCalls == null
                ? Optional.empty()
                : Optional.of(new ClusterWorker(selection, cluster, groupCalls, events));
    }

    private static RecordStream.Selection select(Plain.Selection selection) {
        SortedMap<Integer, StartAt> partitions = new TreeMap<>();
        selection.partitions().forEach((number, place) -> partitions.put(number, start(place)));
        return new RecordStream.Selection(
                selection.topic(),
                partitions,
                start(selection.otherwise()),
                selection.until() == Plain.Selection.Until.END
                        ? RecordStream.Selection.Until.END
                        : RecordStream.Selection.Until.CLOSED,
                selection.allPartitions() ? RecordStream.Selection.Scope.ALL : RecordStream.Selection.Scope.NAMED,
                selection.topicId());
    }

    static StartAt start(Plain.Place place) {
        if (place instanceof Plain.Place.Offset given) {
            return new StartAt.Offset(given.offset());
        }
        if (place instanceof Plain.Place.Timestamp time) {
            return new StartAt.Timestamp(time.timestampMs());
        }
        return place == Plain.Place.Edge.EARLIEST ? StartAt.Edge.EARLIEST : StartAt.Edge.LATEST;
    }

    /** Readers are closed by their callers, before. */
    @Override
    public void close() {
        runtime.loop().execute(() -> {
            closed = true;
            ClusterClient view = cluster;
            cluster = null;
            if (groupCalls != null) {
                groupCalls.close();
            }
            if (view != null) {
                view.close();
            }
        });
    }

    private static final class Stream implements Reading {
        private final RecordStream stream;

        Stream(Plain.Selection selection, ClusterClient view, ToLongFunction<LogRecord> weigher, Listener listener) {
            stream = new RecordStream(
                    select(selection),
                    selection.isolation(),
                    view,
                    weigher,
                    new Told(selection.topic(), topic -> topicId(), view, listener));
        }

        private String topicId() {
            return stream.topicId();
        }

        @Override
        public void start() {
            stream.start();
        }

        @Override
        public void demand(long bytes) {
            stream.demand(bytes);
        }

        @Override
        public long heldBytes() {
            return stream.heldBytes();
        }

        @Override
        public void close() {
            stream.close();
        }
    }

    /** A reading of a broker that does not listen yet, or not any more. */
    private record Refused(String topic, Listener listener) implements Reading {
        @Override
        public void start() {
            listener.onFailure(new Plain.Failure(
                    Plain.Failure.Kind.READ,
                    ErrorCode.BROKER_NOT_AVAILABLE,
                    ErrorCode.Outcome.FAILED_RETRY,
                    "the broker is starting or stopping",
                    Plain.About.topic(topic)));
        }

        @Override
        public void demand(long bytes) {}

        @Override
        public void close() {}
    }

    /**
     * Passes on what the stream says, in the port's words.
     *
     * @param topic that a failure without a partition is about; empty if there are several
     */
    record Told(String topic, UnaryOperator<String> topicId, ClusterClient cluster, Listener listener)
            implements RecordStream.Listener {
        @Override
        public void onRecords(RecordSlice slice) {
            listener.onRecords(toPlain(slice));
        }

        @Override
        public void onSkipped(RecordSlice slice) {
            listener.onSkipped(toPlain(slice));
        }

        private Plain.Slice toPlain(RecordSlice slice) {
            return new Plain.Slice(
                    slice.partition(),
                    slice.records().stream().map(ConsumerRecord::record).toList(),
                    slice.nextOffset(),
                    slice.highWatermark(),
                    topicId.apply(slice.partition().topic()));
        }

        @Override
        public void onTooHeavy(long weightBytes) {
            listener.onTooHeavy(weightBytes);
        }

        @Override
        public void onEnd() {
            listener.onEnd();
        }

        @Override
        public void onFailure(@Nullable TopicPartition partition, RuntimeException failure) {
            listener.onFailure(told(partition, failure));
        }

        private Plain.Failure told(@Nullable TopicPartition partition, RuntimeException failure) {
            String why = String.valueOf(failure.getMessage());
            Plain.About about = partition == null
                    ? Plain.About.topic(topic)
                    : Plain.About.partition(partition.topic(), partition.partition(), leader(partition));
            if (failure instanceof OffsetOutOfRangeException outside) {
                Plain.About range = new Plain.About(
                        about.topic(), about.partition(), about.leader(), outside.earliest(), outside.latest());
                return read(Plain.Failure.Kind.READ, ErrorCode.OFFSET_OUT_OF_RANGE, why, range);
            }
            if (failure instanceof LogTruncatedException cut) {
                Plain.About range = new Plain.About(
                        about.topic(), about.partition(), about.leader(), -1, cut.firstDivergingOffset());
                return read(Plain.Failure.Kind.READ_OF_LOST, ErrorCode.OFFSET_OUT_OF_RANGE, why, range);
            }
            ErrorCode error = failure instanceof TidemarkException known ? known.error() : ErrorCode.CORRUPT_MESSAGE;
            return read(Plain.Failure.Kind.READ, error, why, about);
        }

        private static Plain.Failure read(Plain.Failure.Kind kind, ErrorCode error, String why, Plain.About about) {
            return new Plain.Failure(kind, error, error.outcome(), why, about);
        }

        private int leader(TopicPartition partition) {
            Metadata.Partition known = cluster.metadata().partition(partition);
            return known == null ? -1 : known.leader();
        }
    }
}
