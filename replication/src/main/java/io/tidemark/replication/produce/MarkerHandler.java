package io.tidemark.replication.produce;

import io.tidemark.core.log.LogClosedException;
import io.tidemark.core.purgatory.DelayedOperation;
import io.tidemark.core.purgatory.Purgatory;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.ActiveProducer;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.replication.LocalReplicas;
import io.tidemark.replication.internal.AppendQueue;
import io.tidemark.replication.internal.DiskIo;
import io.tidemark.replication.partition.LeaderAppend;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.runtime.Clock;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Ends transactions in the partitions that this broker leads. A marker is appended and awaited like a produce with acks=all, but also below
 * the disk floor: an open transaction blocks readers and compaction. Thread-safe; never blocks.
 */
public final class MarkerHandler {
    /** About the size of a marker's batch. */
    private static final int MARKER_BYTES = 100;

    private final LocalReplicas replicas;
    private final Purgatory<TopicPartition, DelayedOperation> waiting;
    private final Clock clock;
    private final SafetyRules rules;
    private final DiskIo io;

    /** @param producers empty on an error */
    public record Producers(ErrorCode error, List<ActiveProducer> producers) {}

    /**
     * A handler that always appends on the calling thread.
     *
     * @param waiting where produces with acks=all wait
     */
    public MarkerHandler(
            LocalReplicas replicas,
            Purgatory<TopicPartition, DelayedOperation> waiting,
            Clock clock,
            SafetyRules rules) {
        this(replicas, waiting, clock, rules, DiskIo.withoutThreads(clock));
    }

    /** A handler that queues the appends to slow directories. */
    public MarkerHandler(
            LocalReplicas replicas,
            Purgatory<TopicPartition, DelayedOperation> waiting,
            Clock clock,
            SafetyRules rules,
            DiskIo io) {
        this.io = io;
        this.replicas = replicas;
        this.waiting = waiting;
        this.clock = clock;
        this.rules = rules;
    }

    /**
     * Appends the marker unless it is a duplicate. A duplicate waits too, because its original may not be committed yet.
     *
     * @param callback called once, on any thread: NONE when the marker is committed, else an error of a produce with acks=all
     */
    public void write(TopicPartition name, TxnMarker marker, int timeoutMs, Consumer<ErrorCode> callback) {
        append(name, partition -> partition.appendMarker(marker, clock.wallMs()), timeoutMs, callback);
    }

    /** As {@link #write}, for an operator's abort of the open transaction that begins at the offset; INVALID_TXN_STATE if none does. */
    public void abortOpenAt(TopicPartition name, long firstOffset, int timeoutMs, Consumer<ErrorCode> callback) {
        append(name, partition -> partition.abortOpenAt(firstOffset, clock.wallMs()), timeoutMs, callback);
    }

    /** The producers of a partition that this broker leads. */
    public Producers producers(TopicPartition name) {
        return producers(name, false);
    }

    /** @param orFollower whether a follower responds too, with what it has replicated */
    public Producers producers(TopicPartition name, boolean orFollower) {
        Optional<Partition> partition = replicas.partition(name);
        if (partition.isEmpty()) {
            return new Producers(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, List.of());
        }
        try {
            PartitionView.Role role = partition.get().view().role();
            return role == PartitionView.Role.LEADER || (orFollower && role == PartitionView.Role.FOLLOWER)
                    ? new Producers(
                            ErrorCode.NONE, partition.get().log().transactions().producers())
                    : new Producers(ErrorCode.NOT_LEADER_OR_FOLLOWER, List.of());
        } catch (LogClosedException e) {
            return new Producers(ErrorCode.NOT_LEADER_OR_FOLLOWER, List.of());
        } catch (KafkaStorageException e) {
            replicas.storageFailures().onStorageFailure(e);
            return new Producers(ErrorCode.KAFKA_STORAGE_ERROR, List.of());
        }
    }

    private void append(
            TopicPartition name, Function<Partition, LeaderAppend> write, int timeoutMs, Consumer<ErrorCode> callback) {
        Optional<Partition> partition = replicas.partition(name);
        if (partition.isEmpty() || replicas.storageFailures().isTripped()) {
            callback.accept(unlessStorageFailed(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION));
            return;
        }
        Partition replica = partition.get();
        AppendQueue queue = io.appendsTo(replica.log());
        if (tryAppend(replica, queue.inline(), write, timeoutMs, callback)) {
            return;
        }
        if (replica.view().role() != PartitionView.Role.LEADER) {
            callback.accept(ErrorCode.NOT_LEADER_OR_FOLLOWER);
        } else if (!queue.offer(
                name, MARKER_BYTES, true, () -> turn -> tryAppend(replica, turn, write, timeoutMs, callback))) {
            callback.accept(ErrorCode.THROTTLED);
        }
    }

    /** Returns false, without calling back, if the append must be queued. */
    private boolean tryAppend(
            Partition partition,
            AppendQueue.Turn turn,
            Function<Partition, LeaderAppend> write,
            int timeoutMs,
            Consumer<ErrorCode> callback) {
        LeaderAppend outcome;
        try {
            outcome = turn.run(partition.partition(), MARKER_BYTES, () -> write.apply(partition));
        } catch (KafkaStorageException e) {
            replicas.storageFailures().onStorageFailure(e);
            callback.accept(ErrorCode.KAFKA_STORAGE_ERROR);
            return true;
        }
        if (outcome instanceof LeaderAppend.Appended appended) {
            awaitCommit(partition, appended, timeoutMs, callback);
        } else if (outcome instanceof LeaderAppend.Refused refused) {
            callback.accept(refused.error());
        }
        return outcome != null;
    }

    private void awaitCommit(
            Partition partition, LeaderAppend.Appended appended, int timeoutMs, Consumer<ErrorCode> callback) {
        TopicPartition name = partition.partition();
        DelayedProduce operation = new DelayedProduce(
                List.of(DelayedProduce.Wait.of(partition, appended, rules)),
                Duration.ofMillis(Math.max(0, timeoutMs)),
                errors -> callback.accept(unlessStorageFailed(errors.getFirst())));
        replicas.signals().appended(name);
        replicas.signals().advanced(name, appended.advance());
        waiting.checkAndMaybeWatch(operation, List.of(name));
    }

    private ErrorCode unlessStorageFailed(ErrorCode error) {
        return replicas.storageFailures().isTripped() ? ErrorCode.KAFKA_STORAGE_ERROR : error;
    }
}
