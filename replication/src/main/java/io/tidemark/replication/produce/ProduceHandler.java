package io.tidemark.replication.produce;

import io.tidemark.core.config.LogConfig;
import io.tidemark.core.log.UnknownProducers;
import io.tidemark.core.purgatory.DelayedOperation;
import io.tidemark.core.purgatory.Purgatory;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.BatchValidation;
import io.tidemark.record.BatchValidator;
import io.tidemark.record.DecompressionWork;
import io.tidemark.record.ProducedLimits;
import io.tidemark.record.RecordBatch;
import io.tidemark.record.RecordErrorSearch;
import io.tidemark.replication.LocalReplicas;
import io.tidemark.replication.TopicIdCheck;
import io.tidemark.replication.internal.AppendQueue;
import io.tidemark.replication.internal.DiskIo;
import io.tidemark.replication.partition.LeaderAppend;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.replication.space.DiskLevels;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Appends producers' batches, and responds when their {@code acks} setting is met.
 *
 * <p>Thread-safe; never blocks: appends to a slow log directory are queued for its threads. An append is never undone, even if the caller goes away. After a storage failure on any
 * thread, nothing more is acknowledged.
 */
public final class ProduceHandler {
    private static final Cancellable NOTHING_WAITS = () -> {};

    private final LocalReplicas replicas;
    private final Function<TopicPartition, LogConfig> topics;
    private final Purgatory<TopicPartition, DelayedOperation> waiting;
    private final Clock clock;
    private final SafetyRules rules;
    private final DiskLevels disks;
    private final DiskIo io;
    private final RefusedBatches refusedBatches;

    /**
     * The provisional result of one part. It is final if {@code pending} is null or succeeds.
     *
     * @param toQueue set if the part is valid, but must be queued for this partition; the result is the one for a full queue
     */
    private record Written(
            Produce.Result result,
            DelayedProduce.@Nullable Wait pending,
            @Nullable Partition toQueue) {
        Written(Produce.Result result, DelayedProduce.@Nullable Wait pending) {
            this(result, pending, null);
        }
    }

    /**
     * A handler that always appends on the calling thread.
     *
     * @param topics the current settings of a partition's topic, which decide what it accepts
     * @param waiting where acks=all requests wait, by partition
     * @param clock its wall time validates timestamps and is the log append time
     * @param rules the safety rules in force
     * @param disks a leader whose directory is below its floor refuses with DISK_LOW; internal topics have a reserve
     */
    public ProduceHandler(
            LocalReplicas replicas,
            Function<TopicPartition, LogConfig> topics,
            Purgatory<TopicPartition, DelayedOperation> waiting,
            Clock clock,
            SafetyRules rules,
            DiskLevels disks) {
        this(replicas, topics, waiting, clock, rules, disks, DiskIo.withoutThreads(clock));
    }

    /** A handler that queues the appends to slow directories. */
    public ProduceHandler(
            LocalReplicas replicas,
            Function<TopicPartition, LogConfig> topics,
            Purgatory<TopicPartition, DelayedOperation> waiting,
            Clock clock,
            SafetyRules rules,
            DiskLevels disks,
            DiskIo io) {
        this.io = io;
        this.replicas = replicas;
        this.topics = topics;
        this.waiting = waiting;
        this.clock = clock;
        this.rules = rules;
        this.disks = disks;
        this.refusedBatches = new RefusedBatches(clock);
    }

    /**
     * Appends each part to its partition; the parts succeed and fail independently. If a partition is named twice, all
     * its parts are refused. The parts' buffers are not used after this returns.
     *
     * @param answer called exactly once, with one result for each part, in order, on any thread, with no lock held. For
     *     acks=all that is when every part is decided or the request times out; otherwise before this returns, unless a part is
     *     queued
     * @return cancels the wait, so that {@code answer} is not called. The records stay in the log. If a part is queued, it is a
     *     {@link io.tidemark.replication.internal.QueuedAppends}
     */
    public Cancellable produce(Produce.Request request, Consumer<List<Produce.Result>> answer) {
        List<RefusedBatches.@Nullable Batch> sent = RefusedBatches.Batch.allOf(request);
        List<Written> written = append(request);
        for (Written part : written) {
            if (part.toQueue != null) {
                return queue(request, sent, written, answer);
            }
        }
        // Record refusals now as well as with the response: the producer's next request may be appended while this one
        // waits.
        refusedBatches.onOutcomes(sent, i -> written.get(i).result.error());
        return respond(request, sent, written, answer);
    }

    private Cancellable respond(
            Produce.Request request,
            List<RefusedBatches.@Nullable Batch> sent,
            List<Written> written,
            Consumer<List<Produce.Result>> answer) {
        List<DelayedProduce.Wait> waits = new ArrayList<>(written.size());
        List<TopicPartition> keys = new ArrayList<>(written.size());
        for (Written part : written) {
            if (part.pending != null) {
                waits.add(part.pending);
                keys.add(part.result.partition());
            }
        }
        if (waits.isEmpty()) {
            answer.accept(results(written, List.of()));
            return NOTHING_WAITS;
        }
        Duration timeout = Duration.ofMillis(Math.max(0, request.timeoutMs()));
        DelayedProduce operation = new DelayedProduce(waits, timeout, outcomes -> {
            List<Produce.Result> results = results(written, outcomes);
            // A batch that is not committed may be truncated, and the log then forgets it.
            refusedBatches.onOutcomes(sent, i -> results.get(i).error());
            answer.accept(results);
        });
        waiting.checkAndMaybeWatch(operation, keys);
        return () -> waiting.cancel(operation);
    }

    private Cancellable queue(
            Produce.Request request,
            List<RefusedBatches.@Nullable Batch> sent,
            List<Written> written,
            Consumer<List<Produce.Result>> answer) {
        // Nothing that waits may refer to the request's buffers.
        Produce.Request header = new Produce.Request(
                request.acks(), request.timeoutMs(), List.of(), request.origin(), request.transaction());
        QueuedProduce queued = new QueuedProduce(() -> respond(header, sent, written, answer));
        for (int i = 0; i < written.size(); i++) {
            int index = i;
            // A refusal is recorded before the partition's next append runs.
            Consumer<Written> onResult = part -> {
                written.set(index, part);
                refusedBatches.onOutcome(sent.isEmpty() ? null : sent.get(index), part.result.error());
            };
            Written part = written.get(i);
            if (part.toQueue == null || !offer(part.toQueue, request.parts().get(i), header, queued, onResult)) {
                onResult.accept(part);
            }
        }
        queued.onDone();
        return queued;
    }

    private boolean offer(
            Partition partition,
            Produce.Part part,
            Produce.Request header,
            QueuedProduce queued,
            Consumer<Written> onResult) {
        AppendQueue queue = io.appendsTo(partition.log());
        int sizeBytes = part.batches().remaining();
        return queue.offer(
                part.partition(),
                sizeBytes,
                TopicNames.isInternal(part.partition().topic()),
                () -> {
                    Produce.Part copy = copyOf(part);
                    queued.onQueued(sizeBytes, queue.shouldDrain());
                    return turn -> {
                        try {
                            onResult.accept(writeQueued(partition, copy, header, turn));
                        } catch (RuntimeException e) {
                            // The failure of the task is reported, but the connection must not wait for ever.
                            onResult.accept(new Written(
                                    unacknowledged(copy.partition(), ErrorCode.REQUEST_TIMED_OUT, -1), null));
                            queued.onDone();
                            throw e;
                        }
                        queued.onDone();
                    };
                });
    }

    private Written writeQueued(Partition partition, Produce.Part part, Produce.Request header, AppendQueue.Turn turn) {
        return replicas.storageFailures().isTripped() ? storageFailed(part) : write(partition, part, header, turn);
    }

    /** The log refuses the batches of a read-only topic too, and only it knows whether one with a producer id is stored already. */
    private static boolean mayBeRetry(ByteBuffer batches) {
        return RecordBatch.headerAt(batches, batches.position()).hasProducerId();
    }

    private Written readOnly(Produce.Part part) {
        return refused(
                part,
                ErrorCode.POLICY_VIOLATION,
                "topic " + part.partition().topic() + " takes no writes: it has read.only=true");
    }

    private static Produce.Part copyOf(Produce.Part part) {
        ByteBuffer batches = ByteBuffer.allocate(part.batches().remaining())
                .put(part.batches().duplicate())
                .flip();
        return new Produce.Part(
                part.partition(),
                part.leaderEpoch(),
                batches,
                part.topicId(),
                part.transactionNumber(),
                part.lostMarkers(),
                part.neverWritten());
    }

    /** Records that a higher layer refused a part, so that no later batch of its producer overtakes it. */
    public void onRefused(Produce.Origin origin, Produce.Part part, ErrorCode error) {
        refusedBatches.onOutcome(RefusedBatches.Batch.of(origin, part), error);
    }

    private List<Written> append(Produce.Request request) {
        Set<TopicPartition> repeated = repeated(request.parts());
        List<Written> written = new ArrayList<>(request.parts().size());
        DecompressionWork work = new DecompressionWork();
        RecordErrorSearch search = new RecordErrorSearch();
        for (Produce.Part part : request.parts()) {
            if (replicas.storageFailures().isTripped()) {
                written.add(storageFailed(part));
            } else if (request.transaction() != null && request.acks() != Acks.ALL) {
                written.add(refused(part, ErrorCode.INVALID_REQUIRED_ACKS, "a transactional produce needs acks=all"));
            } else if (repeated.contains(part.partition())) {
                written.add(refused(part, ErrorCode.INVALID_REQUEST, "the request names the partition twice"));
            } else if (work.isAtLimit()) {
                written.add(refused(
                        part,
                        ErrorCode.THROTTLED,
                        "the request decompresses to more than " + DecompressionWork.MAX_BYTES
                                + " bytes; send this partition again"));
            } else {
                written.add(append(part, request, work, search));
            }
        }
        return written;
    }

    private static Set<TopicPartition> repeated(List<Produce.Part> parts) {
        if (parts.size() < 2) {
            return Collections.emptySet();
        }
        Set<TopicPartition> seen = new TreeSet<>();
        Set<TopicPartition> repeated = new TreeSet<>();
        for (Produce.Part part : parts) {
            if (!seen.add(part.partition())) {
                repeated.add(part.partition());
            }
        }
        return Collections.unmodifiableSet(repeated);
    }

    private Written append(
            Produce.Part part, Produce.Request request, DecompressionWork requestWork, RecordErrorSearch search) {
        Optional<Partition> found = replicas.partition(part.partition());
        if (found.isEmpty()) {
            return refused(part, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "this broker has no such partition");
        }
        if (TopicIdCheck.fails(part.topicId(), found.get())) {
            return refused(part, ErrorCode.INCONSISTENT_TOPIC_ID, TopicIdCheck.MISMATCH);
        }
        LogConfig topic = topics.apply(part.partition());
        if (leadsOnLowDisk(found.get())) {
            return refused(part, ErrorCode.DISK_LOW, "the leader's free disk space is below log.dir.min.free.bytes");
        }
        TimestampRule timestamps = new TimestampRule(topic.messages(), clock);
        // Counted per part, so that a part never gets a permanent error because of the parts before it.
        DecompressionWork work = new DecompressionWork();
        ProducedLimits limits = timestamps.limits(part.partition().topic(), keys(topic));
        if (request.transaction() != null) {
            limits = limits.transactional();
        }
        BatchValidation validation = request.origin() == Produce.Origin.KAFKA
                ? BatchValidator.validateAndRepair(part.batches(), limits, work)
                : BatchValidator.validateProduced(part.batches(), limits, work);
        requestWork.add(work);
        if (!validation.isValid()) {
            Written refused = refused(
                    part, validation.error(), "topic " + part.partition().topic() + ": " + validation.message());
            return request.origin() == Produce.Origin.KAFKA
                    ? new Written(
                            refused.result.with(search.find(validation.error(), part.batches(), limits, requestWork)),
                            null)
                    : refused;
        }
        if (topic.messages().readOnly() && !mayBeRetry(part.batches())) {
            return readOnly(part);
        }
        timestamps.stamp(part.batches());
        return write(found.get(), part, request, io.appendsTo(found.get().log()).inline());
    }

    private Written write(Partition partition, Produce.Part part, Produce.Request request, AppendQueue.Turn turn) {
        LeaderAppend outcome;
        try {
            outcome = turn.run(part.partition(), part.batches().remaining(), () -> appendTo(partition, part, request));
        } catch (KafkaStorageException e) {
            replicas.storageFailures().onStorageFailure(e);
            // The bytes may have reached the file, and recovery would keep them.
            return new Written(unacknowledged(part.partition(), ErrorCode.KAFKA_STORAGE_ERROR, -1), null);
        }
        if (outcome == null) {
            return notInline(partition, part);
        }
        if (outcome instanceof LeaderAppend.Appended appended) {
            return appended(partition, appended, request.acks());
        }
        return refused(part, (LeaderAppend.Refused) outcome);
    }

    /** A broker that has lost the leadership because of its disk must say so without waiting for that disk. */
    private Written notInline(Partition partition, Produce.Part part) {
        PartitionView view = partition.view();
        if (view.role() != PartitionView.Role.LEADER) {
            int leader = view.role() == PartitionView.Role.FOLLOWER ? view.leader() : -1;
            String message = "this broker does not lead " + part.partition();
            return refused(
                    part,
                    new LeaderAppend.Refused(ErrorCode.NOT_LEADER_OR_FOLLOWER, message, leader, view.leaderEpoch()));
        }
        Written full =
                refused(part, ErrorCode.THROTTLED, "too many appends wait for a slow disk (queued_append_bytes)");
        return new Written(full.result, null, partition);
    }

    private Written storageFailed(Produce.Part part) {
        return refused(part, ErrorCode.KAFKA_STORAGE_ERROR, "this broker's storage has failed");
    }

    private LeaderAppend appendTo(Partition partition, Produce.Part part, Produce.Request request) {
        RefusedBatches.Batch batch = RefusedBatches.Batch.of(request.origin(), part);
        if (batch == null || !refusedBatches.mayOvertake(batch, partition)) {
            return appendTo(partition, part, request, UnknownProducers.ANY_SEQUENCE);
        }
        // A log that knows the producer decides by itself.
        LeaderAppend outcome = appendTo(partition, part, request, UnknownProducers.FROM_SEQUENCE_ZERO);
        return outcome instanceof LeaderAppend.Refused refused && refused.error() == ErrorCode.UNKNOWN_PRODUCER_ID
                ? refusedBatches.delay(batch)
                : outcome;
    }

    /** @param unknown the rule for Kafka's producers */
    private static LeaderAppend appendTo(
            Partition partition, Produce.Part part, Produce.Request request, UnknownProducers unknown) {
        Produce.Transaction transaction = request.transaction();
        if (transaction != null) {
            return partition.appendTransactional(
                    part.batches(),
                    part.leaderEpoch(),
                    transaction.protocol(),
                    part.transactionNumber(),
                    part.lostMarkers(),
                    unknown);
        }
        UnknownProducers ofNative =
                part.neverWritten() ? UnknownProducers.FROM_SEQUENCE_ZERO : UnknownProducers.NEW_ONLY;
        return partition.appendAsLeader(
                part.batches(),
                part.leaderEpoch(),
                request.acks(),
                request.origin() == Produce.Origin.KAFKA ? unknown : ofNative);
    }

    /** Only a leader refuses for lack of space. A follower must name the leader instead, which may have room. */
    private boolean leadsOnLowDisk(Partition partition) {
        return !disks.takesWrites(
                        partition.log().logDirectory(), partition.partition().topic())
                && partition.view().role() == PartitionView.Role.LEADER;
    }

    /** A compacted topic accepts only records with keys. */
    private static ProducedLimits.Keys keys(LogConfig topic) {
        return topic.compaction().policy().compacts() ? ProducedLimits.Keys.REQUIRED : ProducedLimits.Keys.OPTIONAL;
    }

    private Written appended(Partition partition, LeaderAppend.Appended appended, Acks acks) {
        TopicPartition name = partition.partition();
        DelayedProduce.Wait wait = acks == Acks.ALL ? DelayedProduce.Wait.of(partition, appended, rules) : null;
        replicas.signals().appended(name);
        replicas.signals().advanced(name, appended.advance());
        Produce.Result result = new Produce.Result(
                name,
                ErrorCode.NONE,
                "",
                appended.firstOffset(),
                appended.logStartOffset(),
                -1,
                -1,
                true,
                appended.logAppendTimeMs());
        return new Written(result, wait);
    }

    private Written refused(Produce.Part part, ErrorCode error, String message) {
        return refused(part, new LeaderAppend.Refused(error, message, -1, -1));
    }

    /** The result of a part of which nothing was written. */
    private Written refused(Produce.Part part, LeaderAppend.Refused why) {
        Produce.Result result = new Produce.Result(
                part.partition(),
                why.error(),
                why.message(),
                noOffset(),
                -1,
                why.leader(),
                why.leaderEpoch(),
                false,
                -1);
        return new Written(result, null);
    }

    /** The results in the order of the request; {@code outcomes} belong to the parts that waited. */
    private List<Produce.Result> results(List<Written> written, List<ErrorCode> outcomes) {
        Iterator<ErrorCode> next = outcomes.iterator();
        List<Produce.Result> results = new ArrayList<>(written.size());
        for (Written part : written) {
            ErrorCode error = part.pending == null ? part.result.error() : next.next();
            if (error == ErrorCode.NONE && replicas.storageFailures().isTripped()) {
                error = ErrorCode.KAFKA_STORAGE_ERROR;
            }
            Produce.Result result = part.result;
            results.add(
                    error == result.error()
                            ? result
                            : unacknowledged(result.partition(), error, result.logStartOffset()));
        }
        return results;
    }

    /** The result of a part that failed although its records are, or may be, in the log. */
    private Produce.Result unacknowledged(TopicPartition name, ErrorCode error, long logStartOffset) {
        String message = switch (error) {
            case NOT_LEADER_OR_FOLLOWER -> "leadership was lost before the records were committed";
            case NOT_ENOUGH_REPLICAS_AFTER_APPEND -> "the ISR shrank below min.insync.replicas after the append";
            case REQUEST_TIMED_OUT -> "the records were not committed in time";
            default -> "this broker's storage has failed";
        };
        int leader = -1;
        int leaderEpoch = -1;
        Optional<Partition> partition = replicas.partition(name);
        if (error == ErrorCode.NOT_LEADER_OR_FOLLOWER && partition.isPresent()) {
            PartitionView known = partition.get().view();
            leader = known.leader();
            leaderEpoch = known.leaderEpoch();
        }
        return new Produce.Result(name, error, message, noOffset(), logStartOffset, leader, leaderEpoch, true, -1);
    }

    private long noOffset() {
        return rules.keeps(SafetyRule.NO_OFFSET_BESIDE_ERROR) ? -1 : 0;
    }
}
