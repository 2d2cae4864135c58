package io.tidemark.client.producer;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.RetryRules;
import io.tidemark.client.net.Wire;
import io.tidemark.client.net.Wire.ProducerIdentity;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Sends batches to leaders and handles the responses, on the client's loop. A request holds at most one batch per
 * partition. One pass sends requests to each leader until no partition has a batch that may be sent.
 */
final class Sender {
    private static final Duration CHECK_PERIOD = Duration.ofMillis(100);
    private static final long SLOW_ANSWER_NS = Duration.ofMillis(500).toNanos();
    private static final long MAX_REQUEST_BYTES = 32 << 20;
    private static final String GIVEN_UP =
            "an earlier batch of the partition failed, or the topic was deleted and created again";
    private static final String SEQUENCE_LOST = "the leader has forgotten this producer, " + GIVEN_UP;

    private final ProducerConfig config;
    private final ClusterClient cluster;
    private final Buffer buffer;
    private final PartitionWriter.Policy policy;
    /** Empty without transactions. With them the identity comes from {@link #beginEpoch} alone. */
    private final String transactionalId;

    private final long startedNs;
    private final RetryWarnings warnings;
    private final SortedMap<TopicPartition, PartitionWriter> writers = new TreeMap<>();
    private final Map<PendingBatch, Attempt> attempts = new LinkedHashMap<>();

    private final SendWindows windows = new SendWindows();

    private final AtomicBoolean passQueued = new AtomicBoolean();
    private @Nullable ProducerIdentity identity;
    /** The identity at the time when a writer was last dropped. */
    private @Nullable ProducerIdentity retired;

    private boolean askingIdentity;
    private int identityFailures;
    private boolean metadataWanted;
    private Cancellable lingerTimer = () -> {};
    private Cancellable checkTimer = () -> {};
    private boolean closed;
    private long requestMaxBytes = MAX_REQUEST_BYTES;

    /** The accumulator as the sender sees it: shared with the application's threads. */
    interface Buffer {
        List<TopicPartition> partitions();

        @Nullable
        PendingBatch takeReady(TopicPartition partition, long nowNs);

        List<PendingBatch> takeExpired(long createdBeforeNs);

        List<PendingBatch> takeAll();

        long nextReadyInNs(long nowNs);

        /** Releases the memory of a completed batch. */
        void release(PendingBatch batch);
    }

    /** One attempt to send a batch. A response to an earlier attempt is ignored. */
    private record Attempt(int number, int leader, String topicId, int leaderEpoch, long sentNs) {}

    Sender(ProducerConfig config, ClusterClient cluster, Buffer buffer) {
        this.config = config;
        this.cluster = cluster;
        this.buffer = buffer;
        this.transactionalId =
                config.transactional().map(ProducerConfig.Transactional::id).orElse("");
        this.startedNs = cluster.clock().monotonicNs();
        this.warnings = new RetryWarnings(startedNs);
        this.policy = config.idempotence() == ProducerConfig.Idempotence.ON
                ? PartitionWriter.Policy.IDEMPOTENT
                : PartitionWriter.Policy.PLAIN;
    }

    void start() {
        cluster.onRefresh(this::onRefresh);
        checkTimer = cluster.loop().scheduleEvery(CHECK_PERIOD, this::check);
    }

    /**
     * Schedules a pass; callable from any thread. Calls before the pass starts share it: a pass visits every partition,
     * so one per batch would take quadratic time.
     */
    void wake() {
        if (passQueued.compareAndSet(false, true)) {
            cluster.loop().execute(() -> {
                passQueued.set(false);
                pump();
            });
        }
    }

    /** Sends all batches that may be sent now. */
    void pump() {
        if (closed || !haveIdentity()) {
            return;
        }
        long nowNs = nowNs();
        SortedSet<TopicPartition> candidates = new TreeSet<>(buffer.partitions());
        writers.forEach((partition, writer) -> {
            if (!writer.isIdle()) {
                candidates.add(partition);
            }
        });
        boolean more = true;
        while (more) {
            more = sendRound(candidates, nowNs);
        }
        if (metadataWanted) {
            metadataWanted = false;
            cluster.refresh();
        }
        armLinger(nowNs);
    }

    /** Fails all remaining batches, and stops sending. */
    void close(String why) {
        closed = true;
        lingerTimer.cancel();
        checkTimer.cancel();
        takeAll().forEach(batch -> fail(batch, unresolved(batch, why)));
        attempts.clear();
    }

    /** Fails all batches, because their transaction will not commit. */
    void discard(String why) {
        for (PendingBatch batch : takeAll()) {
            fail(
                    batch,
                    new TidemarkException(
                            ErrorCode.INVALID_TXN_STATE, unresolved(batch, why).outcome(), why));
        }
    }

    private List<PendingBatch> takeAll() {
        List<PendingBatch> all = new ArrayList<>();
        writers.values().forEach(writer -> all.addAll(writer.takeAll()));
        all.addAll(buffer.takeAll());
        return all;
    }

    /** Restarts all sequences at 0. Called between transactions, when there are no batches. */
    void beginEpoch(ProducerIdentity next) {
        identity = next;
        writers.clear();
    }

    private long nowNs() {
        return cluster.clock().monotonicNs();
    }

    private boolean sendRound(SortedSet<TopicPartition> candidates, long nowNs) {
        SortedMap<Integer, List<PendingBatch>> byLeader = new TreeMap<>();
        SortedMap<Integer, Long> bytes = new TreeMap<>();
        Map<Integer, Long> inFlight = windows.isEmpty() ? Map.of() : inFlightBytes();
        for (TopicPartition partition : windows.inTurn(candidates)) {
            Metadata.Partition target = cluster.metadata().partition(partition);
            if (target == null || cluster.broker(target.leader()) == null) {
                // Track the topic again: a look-up that found it missing has dropped it, and it may be re-created.
                cluster.trackUntilMissing(partition.topic());
                metadataWanted = true;
                continue;
            }
            long requestBytes = bytes.getOrDefault(target.leader(), 0L);
            if (requestBytes >= requestMaxBytes
                    || !windows.hasRoom(target.leader(), inFlight.getOrDefault(target.leader(), 0L) + requestBytes)) {
                continue;
            }
            PendingBatch batch = next(partition, nowNs);
            if (batch != null) {
                byLeader.computeIfAbsent(target.leader(), id -> new ArrayList<>())
                        .add(batch);
                bytes.merge(target.leader(), batch.reservedBytes(), Long::sum);
            }
        }
        byLeader.forEach((leader, batches) -> send(leader, batches, nowNs));
        return !byLeader.isEmpty();
    }

    private Map<Integer, Long> inFlightBytes() {
        Map<Integer, Long> byLeader = new TreeMap<>();
        attempts.forEach((batch, attempt) -> byLeader.merge(attempt.leader(), batch.reservedBytes(), Long::sum));
        return byLeader;
    }

    private @Nullable PendingBatch next(TopicPartition partition, long nowNs) {
        PartitionWriter writer = writer(partition);
        if (writer.writeTo(cluster.metadata().topicId(partition.topic()))) {
            settle(writer);
        }
        if (!writer.maySend(nowNs)) {
            return null;
        }
        if (policy == PartitionWriter.Policy.PLAIN) {
            return nextOf(writer, partition, nowNs);
        }
        ProducerIdentity current = identity;
        if (current == null) {
            return null;
        }
        if (writer.needsOtherThan(current) && transactionalId.isEmpty()) {
            identity = null;
            askIdentity();
            return null;
        }
        PendingBatch batch = nextOf(writer, partition, nowNs);
        if (batch == null) {
            return null;
        }
        if (writer.needsOtherThan(current)) {
            // Only the end of a transaction gives a new epoch.
            fail(batch, new TidemarkException(ErrorCode.UNKNOWN_PRODUCER_ID, ErrorCode.Outcome.FAILED, SEQUENCE_LOST));
            return null;
        }
        if (!transactionalId.isEmpty()) {
            batch.markTransactional();
        }
        writer.assign(batch, current);
        return batch;
    }

    private @Nullable PendingBatch nextOf(PartitionWriter writer, TopicPartition partition, long nowNs) {
        PendingBatch again = writer.takeAgain();
        return again == null ? buffer.takeReady(partition, nowNs) : again;
    }

    private void send(int leader, List<PendingBatch> batches, long nowNs) {
        List<Wire.ProducePart> parts = new ArrayList<>(batches.size());
        Map<TopicPartition, PendingBatch> byPartition = new LinkedHashMap<>();
        SortedMap<TopicPartition, Integer> numbers = new TreeMap<>();
        for (PendingBatch batch : batches) {
            TopicPartition partition = batch.partition();
            Metadata.Partition target = cluster.metadata().partition(partition);
            int epoch = target == null ? -1 : target.leaderEpoch();
            ByteBuffer bytes = batch.attempt();
            String topicId = writer(partition).topicId();
            parts.add(new Wire.ProducePart(partition, epoch, bytes, topicId, batch.claimsNeverWritten()));
            byPartition.put(partition, batch);
            numbers.put(partition, batch.attempts());
            attempts.put(batch, new Attempt(batch.attempts(), leader, topicId, epoch, nowNs));
            writer(partition).sent(batch);
            windows.sent(partition);
        }
        BrokerConnection connection = cluster.broker(leader);
        int timeoutMs =
                (int) Math.min(Integer.MAX_VALUE, config.times().request().toMillis());
        Wire.ProduceCall call = new Wire.ProduceCall(config.acks(), timeoutMs, parts, transactionalId);
        if (connection == null) {
            onReply(
                    byPartition,
                    numbers,
                    Reply.failed(ErrorCode.BROKER_NOT_AVAILABLE, "broker " + leader + " is no longer live"));
            return;
        }
        long sizeBytes = sizeOf(batches);
        connection.produce(
                call,
                reply -> cluster.loop().execute(() -> {
                    List<Wire.ProduceResult> results = reply.orNull();
                    if (results != null && !results.isEmpty()) {
                        windows.responded(leader, sizeBytes, results.getFirst().throttleMs(), nowNs());
                    }
                    onReply(byPartition, numbers, reply);
                }));
    }

    private static long sizeOf(Collection<PendingBatch> batches) {
        return batches.stream().mapToLong(PendingBatch::reservedBytes).sum();
    }

    private void onReply(
            Map<TopicPartition, PendingBatch> batches,
            SortedMap<TopicPartition, Integer> numbers,
            Reply<List<Wire.ProduceResult>> reply) {
        Map<TopicPartition, PendingBatch> unanswered = new LinkedHashMap<>(batches);
        if (reply instanceof Reply.Value<List<Wire.ProduceResult>> answered) {
            for (Wire.ProduceResult result : answered.value()) {
                PendingBatch batch = unanswered.remove(result.partition());
                if (batch != null) {
                    onResult(batch, numbers.getOrDefault(result.partition(), 0), result);
                }
            }
        }
        String why = reply instanceof Reply.Failure<List<Wire.ProduceResult>> failure
                ? failure.error() + ": " + failure.message()
                : "the broker's response omits the partition";
        ErrorCode error = reply instanceof Reply.Failure<List<Wire.ProduceResult>> failure
                ? wholeRequest(failure.error(), batches.values())
                : ErrorCode.REQUEST_TIMED_OUT;
        unanswered.forEach((partition, batch) -> onResult(
                batch, numbers.getOrDefault(partition, 0), new Wire.ProduceResult(partition, error, why, -1, -1, -1)));
        // Responses that have arrived together share a pass, so the batches that they make room for share requests.
        wake();
    }

    /**
     * Handles MESSAGE_TOO_LARGE for a request of several batches, of which nothing was written. The cause may be the
     * total or one batch, so the request size is halved for good and the batches are retried. A batch fails only if it
     * is rejected alone.
     */
    private ErrorCode wholeRequest(ErrorCode error, Collection<PendingBatch> batches) {
        if (error != ErrorCode.MESSAGE_TOO_LARGE || batches.size() == 1) {
            return error;
        }
        requestMaxBytes = Math.min(requestMaxBytes, sizeOf(batches)) / 2;
        return ErrorCode.THROTTLED;
    }

    private void onResult(PendingBatch batch, int number, Wire.ProduceResult result) {
        Attempt current = attempts.get(batch);
        if (current == null || current.number() != number) {
            return;
        }
        attempts.remove(batch);
        PartitionWriter writer = writer(batch.partition());
        PartitionWriter.Verdict verdict = writer.answered(batch, result.error(), policy);
        switch (verdict) {
            case DONE -> {
                buffer.release(batch);
                batch.succeed(result.baseOffset());
            }
            case FAILED -> fail(batch, refused(batch, result));
            case AGAIN -> {
                warnings.onRetry(batch, result, nowNs());
                pauseBefore(batch, writer, current.leaderEpoch(), result.error());
            }
            case BEHIND, SPLIT -> {
                // The next pass resends it, without a backoff.
            }
        }
        metadataWanted |=
                RetryRules.wantsMetadata(result.error()) || result.error().isDenial();
        settle(writer);
    }

    private void pauseBefore(PendingBatch batch, PartitionWriter writer, int leaderEpoch, ErrorCode error) {
        if (error.outcome() == ErrorCode.Outcome.FAILED_RETRY) {
            batch.refused(error);
        }
        Duration pause = cluster.retries().pause(writer.failures(), cluster.randomness());
        writer.backOffUntil(nowNs() + pause.toNanos(), leaderEpoch);
        cluster.loop().schedule(pause, this::wake);
    }

    private void settle(PartitionWriter writer) {
        writer.settle().forEach(batch -> fail(batch, unresolved(batch, GIVEN_UP)));
    }

    /** Fails the batches of a partition that a re-created topic no longer has, without waiting for their timeout. */
    private void failIfRemoved(TopicPartition partition, PartitionWriter writer) {
        String topic = partition.topic();
        if (cluster.metadata().topicId(topic).isEmpty() || !cluster.isDeleted(topic, writer.topicId(), startedNs)) {
            return;
        }
        List<PendingBatch> left = new ArrayList<>(writer.takeExpired(nowNs() + 1));
        PendingBatch unsent;
        while ((unsent = buffer.takeReady(partition, nowNs())) != null) {
            left.add(unsent);
        }
        for (PendingBatch batch : left) {
            batch.refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION);
            fail(
                    batch,
                    unresolved(
                            batch, "topic " + topic + " was created again without partition " + partition.partition()));
        }
    }

    /** Fails the batches that cannot be sent because access is denied, without waiting for their timeout. */
    private void failDenied() {
        for (TopicPartition partition : buffer.partitions()) {
            Reply.Failure<?> denial = cluster.denial(partition.topic());
            if (denial != null) {
                PendingBatch batch;
                while ((batch = buffer.takeReady(partition, nowNs())) != null) {
                    fail(batch, denial.exception());
                }
            }
        }
    }

    /**
     * Applies new metadata. With idempotence, batches in flight to a replaced leader are retried, since it will not
     * acknowledge them.
     */
    private void onRefresh() {
        failDenied();
        if (policy == PartitionWriter.Policy.IDEMPOTENT) {
            List<PendingBatch> moved = new ArrayList<>();
            attempts.forEach((batch, attempt) -> {
                Metadata.Partition now = cluster.metadata().partition(batch.partition());
                boolean sameTopic = attempt.topicId()
                        .equals(cluster.metadata().topicId(batch.partition().topic()));
                if (sameTopic && now != null && now.leader() >= 0 && now.leaderEpoch() > attempt.leaderEpoch()) {
                    moved.add(batch);
                }
            });
            moved.forEach(batch -> onResult(
                    batch,
                    batch.attempts(),
                    new Wire.ProduceResult(
                            batch.partition(),
                            ErrorCode.NOT_LEADER_OR_FOLLOWER,
                            "the partition's leader has changed",
                            -1,
                            -1,
                            -1)));
        }
        // After the retries, so that it ends their backoff too.
        writers.forEach((partition, writer) -> {
            Metadata.Partition now = cluster.metadata().partition(partition);
            if (now == null) {
                failIfRemoved(partition, writer);
            } else if (now.leader() >= 0) {
                writer.ledIn(now.leaderEpoch());
            }
        });
        dropForgottenTopics();
        pump();
    }

    /**
     * Drops the idle writers of topics that the metadata has forgotten. Such a topic may return with its log, as after a
     * restore, and its leader would take sequence 0 for a duplicate. So later writers need a new identity.
     */
    private void dropForgottenTopics() {
        Set<String> topics = cluster.metadata().topics().keySet();
        windows.retainTopics(topics);
        if (!transactionalId.isEmpty()) {
            // A transaction cannot change its identity, and the next epoch drops all writers.
            return;
        }
        Set<TopicPartition> buffered = new TreeSet<>(buffer.partitions());
        Predicate<TopicPartition> isGone = each -> !topics.contains(each.topic()) && !buffered.contains(each);
        if (writers.entrySet().removeIf(each -> each.getValue().isIdle() && isGone.test(each.getKey()))) {
            retired = identity;
        }
    }

    /**
     * Periodically expires batches past their delivery timeout, and requests that got no response. Also refreshes
     * metadata while a response is overdue or a partition backs off, so that a growing backoff does not delay finding a
     * new leader.
     */
    private void check() {
        if (closed) {
            return;
        }
        long nowNs = nowNs();
        long bornBeforeNs = nowNs - config.times().delivery().toNanos();
        String late = "not delivered within " + config.times().delivery().toMillis() + " ms"
                + (cluster.lastProblem().isEmpty() ? "" : "; last problem: " + cluster.lastProblem());
        buffer.takeExpired(bornBeforeNs).forEach(batch -> fail(batch, unresolved(batch, late)));
        for (PartitionWriter writer : writers.values()) {
            writer.takeExpired(bornBeforeNs).forEach(batch -> fail(batch, unresolved(batch, late)));
            settle(writer);
        }
        long requestNs = config.times().request().toNanos();
        boolean isHeldBack = writers.values().stream().anyMatch(writer -> writer.isHeldBack(nowNs));
        SortedSet<Integer> overdue = new TreeSet<>();
        for (Map.Entry<PendingBatch, Attempt> entry : List.copyOf(attempts.entrySet())) {
            long sinceNs =
                    windows.waitedNs(entry.getValue().leader(), entry.getValue().sentNs(), nowNs);
            if (sinceNs > SLOW_ANSWER_NS && idleNs(entry.getValue()) > SLOW_ANSWER_NS) {
                overdue.add(entry.getValue().leader());
            }
            if (sinceNs > requestNs + SLOW_ANSWER_NS && idleNs(entry.getValue()) > requestNs + SLOW_ANSWER_NS) {
                PendingBatch batch = entry.getKey();
                onResult(
                        batch,
                        batch.attempts(),
                        new Wire.ProduceResult(
                                batch.partition(), ErrorCode.REQUEST_TIMED_OUT, "no response", -1, -1, -1));
            }
        }
        overdue.forEach(this::lookForSuccessor);
        if (isHeldBack) {
            cluster.refresh();
        }
        pump();
    }

    private void lookForSuccessor(int leader) {
        BrokerConnection connection = cluster.broker(leader);
        if (connection == null) {
            metadataWanted = true;
        } else {
            cluster.refreshWithout(connection);
        }
    }

    /** Sending a request again while its first copy still moves would only make the queue longer. */
    private long idleNs(Attempt attempt) {
        BrokerConnection connection = cluster.broker(attempt.leader());
        return connection == null ? Long.MAX_VALUE : connection.producesIdleNs();
    }

    private boolean haveIdentity() {
        if (policy == PartitionWriter.Policy.PLAIN || identity != null) {
            return true;
        }
        askIdentity();
        return false;
    }

    private void askIdentity() {
        if (askingIdentity || closed || !transactionalId.isEmpty()) {
            return;
        }
        askingIdentity = true;
        cluster.askAny(
                cluster.inTurn(), (broker, callback) -> cluster.at(broker).initProducerId(callback), this::onIdentity);
    }

    private void onIdentity(Reply<ProducerIdentity> reply) {
        ProducerIdentity given = reply.orNull();
        if (given != null) {
            askingIdentity = false;
            identityFailures = 0;
            identity = given;
            pump();
            return;
        }
        identityFailures++;
        if (reply instanceof Reply.Failure<ProducerIdentity> failure
                && failure.error().isDenial()) {
            cluster.refresh();
        }
        cluster.loop().schedule(cluster.retries().pause(identityFailures, cluster.randomness()), () -> {
            askingIdentity = false;
            pump();
        });
    }

    private void armLinger(long nowNs) {
        lingerTimer.cancel();
        long inNs = buffer.nextReadyInNs(nowNs);
        if (inNs > 0 && inNs != Long.MAX_VALUE) {
            lingerTimer = cluster.loop().schedule(Duration.ofNanos(inNs), this::pump);
        }
    }

    private PartitionWriter writer(TopicPartition partition) {
        return writers.computeIfAbsent(partition, key -> {
            PartitionWriter writer = new PartitionWriter(config.limits().inFlight());
            writer.avoid(retired);
            return writer;
        });
    }

    private void fail(PendingBatch batch, TidemarkException failure) {
        attempts.remove(batch);
        buffer.release(batch);
        batch.fail(failure);
    }

    private static TidemarkException refused(PendingBatch batch, Wire.ProduceResult result) {
        ErrorCode.Outcome outcome =
                batch.isDoubtful() ? ErrorCode.Outcome.UNKNOWN : result.error().outcome();
        return new TidemarkException(result.error(), outcome, result.message());
    }

    /**
     * The exception for a batch without a result. One that was never sent, or rejected on every attempt, is certainly
     * not written.
     */
    private TidemarkException unresolved(PendingBatch batch, String why) {
        boolean unknown = batch.wasSent() && (batch.isDoubtful() || attempts.containsKey(batch));
        return unknown
                ? new TidemarkException(ErrorCode.REQUEST_TIMED_OUT, ErrorCode.Outcome.UNKNOWN, why)
                : new TidemarkException(batch.lastRefusal(), ErrorCode.Outcome.FAILED, why);
    }
}
