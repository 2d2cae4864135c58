package io.tidemark.replication.fetch;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.log.LeaderEpochs.EpochEnd;
import io.tidemark.core.log.Log;
import io.tidemark.core.log.ReadRequest.Minimum;
import io.tidemark.core.log.internal.RestartPoint;
import io.tidemark.core.purgatory.Completion;
import io.tidemark.core.purgatory.Completion.Ending;
import io.tidemark.core.purgatory.DelayedOperation;
import io.tidemark.core.purgatory.Purgatory;
import io.tidemark.core.runtime.KafkaStorageException;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.LocalReplicas;
import io.tidemark.replication.fetch.FetchSession.Tracked;
import io.tidemark.replication.fetch.FetchSessions.Admission;
import io.tidemark.replication.internal.CompactionNews;
import io.tidemark.replication.internal.DiskIo;
import io.tidemark.replication.internal.ReadPath;
import io.tidemark.replication.partition.Advance;
import io.tidemark.replication.partition.FollowerCount;
import io.tidemark.replication.partition.FollowerRead;
import io.tidemark.replication.partition.Partition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Followers' fetches. See {@link FetchHandler#fetchAsReplica}. */
final class ReplicaFetches {
    private static final Cancellable NOTHING_WAITS = () -> {};

    /** A response takes no further restart point once it has so many bytes of them. */
    private static final int RESTART_POINT_BYTES = 1 << 20;

    private final LocalReplicas replicas;
    private final FetchSessions sessions;
    private final Purgatory<Long, DelayedOperation> waiting;
    private final SourceThrottle throttle;
    private final Clock clock;
    private final DiskIo io;
    private final FetchSettings settings;

    ReplicaFetches(LocalReplicas replicas, FetchWaits waits, Clock clock, DiskIo io, FetchSettings settings) {
        this.replicas = replicas;
        this.sessions = waits.sessions();
        this.waiting = waits.followers();
        this.throttle = waits.throttle();
        this.clock = clock;
        this.io = io;
        this.settings = settings;
    }

    /**
     * One request on its way to its answer.
     *
     * @param refused was found while counting and is told in any case
     * @param uncounted entries whose count may have to read a slow disk; the first pass counts them
     */
    private record Exchange(
            FetchSession session,
            ReplicaFetch.Request request,
            List<ReplicaFetch.Result> refused,
            List<Uncounted> uncounted,
            Consumer<ReplicaFetch.Answer> answer) {}

    private record Uncounted(Tracked at, ReadPath path) {}

    /** One pass over a session's marked partitions. */
    private static final class Pass {
        private final ReadScope reach;
        private final ReadLease lease;
        private final List<ReplicaFetch.Result> results;
        private final List<Tracked> told;
        private final List<Tracked> untold = new ArrayList<>();
        private final ReadTime time = new ReadTime();
        private final int minBytes;
        private long leftBytes;
        private long availableBytes;
        private long throttledBytes;
        private boolean held;
        private boolean foundData;
        private boolean mustTell;

        private Pass(ReadScope reach, ReplicaFetch.Request request, long limitBytes, int partitions) {
            this.results = new ArrayList<>(partitions);
            this.told = new ArrayList<>(partitions);
            this.lease = request.lease();
            this.minBytes = request.minBytes();
            this.reach = reach;
            this.leftBytes = limitBytes;
        }

        /**
         * Whether to leave a read to the next response. A follower has one request outstanding, so while this one waits for a disk, the
         * partitions of the other directories are not replicated.
         */
        private boolean postpones(ReadPath path) {
            if (!foundData || availableBytes < minBytes) {
                return false;
            }
            boolean isSpent = time.spentBy() != null;
            if (reach != ReadScope.ALL) {
                return isSpent || path.mayWait();
            }
            // Cold reads get more time: a follower that catches up would spend it on round trips.
            return path.isCold() ? isSpent : time.hasWaited() && path.mayWait();
        }
    }

    Cancellable fetch(ReplicaFetch.Request request, Consumer<ReplicaFetch.Answer> answer) {
        Admission admission = sessions.admit(request);
        admission.ended().forEach(ended -> waiting.signal(ended.id()));
        FetchSession session = admission.session();
        if (session == null) {
            answer.accept(ReplicaFetch.Answer.failed(admission.error()));
            return NOTHING_WAITS;
        }
        List<ReplicaFetch.Result> refused = new ArrayList<>();
        List<Uncounted> uncounted = new ArrayList<>();
        Exchange exchange = new Exchange(session, request, refused, uncounted, answer);
        count(exchange);
        boolean mayWait = refused.isEmpty() && request.minBytes() > 0 && request.maxWaitMs() > 0;
        if (mayWait && uncounted.isEmpty() && session.isCaughtUp()) {
            return park(exchange);
        }
        ReadPath path = uncounted.isEmpty() ? session.route(new ReadRoute(io)).path() : uncounted.getFirst().path;
        if (path == null) {
            return firstPass(exchange, ReadScope.INLINE);
        }
        OffloadedFetch offloaded = new OffloadedFetch(() -> sessions.end(session));
        Exchange wanted = new Exchange(session, request, refused, uncounted, offloaded.unlessCancelled(answer));
        boolean taken = path.followers().tryRun(() -> offloaded.run(() -> firstPass(wanted, ReadScope.ALL)));
        return taken ? offloaded : firstPass(exchange, ReadScope.HOT_ONLY);
    }

    private Cancellable firstPass(Exchange exchange, ReadScope reach) {
        ReplicaFetch.Request request = exchange.request;
        for (Uncounted each : exchange.uncounted) {
            // A later session may have counted a higher offset.
            if (!exchange.session.isClosed()) {
                count(exchange, each.at, clock.monotonicNs());
            }
        }
        if (exchange.session.isClosed()) {
            exchange.answer.accept(ReplicaFetch.Answer.failed(ErrorCode.FETCH_SESSION_ID_NOT_FOUND));
            return NOTHING_WAITS;
        }
        Pass pass;
        try {
            pass = read(exchange, reach);
            boolean enough = pass.mustTell || pass.availableBytes >= request.minBytes();
            if (enough || !exchange.refused.isEmpty() || request.maxWaitMs() <= 0) {
                deliver(exchange, pass);
                return NOTHING_WAITS;
            }
        } finally {
            // Before the wait begins: the last pass may run on another thread.
            request.lease().release();
        }
        exchange.session.restoreMarks(pass.untold);
        exchange.session.restoreMarks(pass.told);
        return park(exchange);
    }

    private Cancellable park(Exchange exchange) {
        FetchSession session = exchange.session;
        DelayedReplicaFetch operation = new DelayedReplicaFetch(
                session,
                exchange.request.minBytes(),
                Duration.ofMillis(exchange.request.maxWaitMs()),
                completion -> onWaitEnded(exchange, completion));
        waiting.checkAndMaybeWatch(operation, List.of(session.id()));
        return () -> waiting.cancel(operation);
    }

    private void onWaitEnded(Exchange exchange, Completion completion) {
        if (completion.ending() == Ending.CANCELLED) {
            sessions.end(exchange.session);
            return;
        }
        ReadPath path = exchange.session.route(new ReadRoute(io)).path();
        if (path == null) {
            lastPass(exchange, ReadScope.INLINE);
        } else if (!path.followers().tryRun(() -> lastPass(exchange, ReadScope.ALL))) {
            lastPass(exchange, ReadScope.HOT_ONLY);
        }
    }

    private void lastPass(Exchange exchange, ReadScope reach) {
        if (exchange.session.isClosed()) {
            exchange.answer.accept(ReplicaFetch.Answer.failed(ErrorCode.FETCH_SESSION_ID_NOT_FOUND));
        } else {
            try {
                deliver(exchange, read(exchange, reach));
            } finally {
                exchange.request.lease().release();
            }
        }
    }

    /** All that the follower has proved counts before anything is read for it. */
    private void count(Exchange exchange) {
        FetchSession session = exchange.session;
        ReplicaFetch.Request request = exchange.request;
        long nowNs = clock.monotonicNs();
        for (FetchEntry entry : request.changed()) {
            Tracked at = session.tracked(entry.partition());
            // An entry that a later one of the same request replaced counts for nothing.
            if (at != null && at.entry().equals(entry)) {
                ReadPath slow = slowPathOfCount(entry);
                if (slow == null) {
                    count(exchange, at, nowNs);
                } else {
                    exchange.uncounted.add(new Uncounted(at, slow));
                }
            }
        }
        long intervalNs = settings.roundInterval().toNanos();
        for (Partition partition : session.dueRound(request.changed(), nowNs, intervalNs)) {
            signal(partition.partition(), partition.onSessionRound(session.follower(), nowNs));
        }
    }

    /** Counting an offset above the high watermark looks up its position, which takes a read unless the batch is among the last. */
    private @Nullable ReadPath slowPathOfCount(FetchEntry entry) {
        Partition partition = replicas.partition(entry.partition()).orElse(null);
        if (partition == null || entry.fetchOffset() <= partition.view().highWatermark()) {
            return null;
        }
        ReadPath path = io.readAt(partition.log(), entry.fetchOffset());
        return path != null && path.timer().isSlow() ? path : null;
    }

    private void count(Exchange exchange, Tracked at, long nowNs) {
        ReplicaFetch.Result refusal = countOrRefuse(exchange, at, nowNs);
        if (refusal != null) {
            exchange.refused.add(refusal);
        }
    }

    private ReplicaFetch.@Nullable Result countOrRefuse(Exchange exchange, Tracked at, long nowNs) {
        FetchSession session = exchange.session;
        FetchEntry entry = at.entry();
        Optional<Partition> found = replicas.partition(entry.partition());
        if (found.isEmpty()) {
            return refused(entry, ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, -1);
        }
        Partition partition = found.get();
        FollowerCount outcome;
        try {
            outcome = partition.countFollowerFetch(entry, session.follower(), session.id(), nowNs);
        } catch (KafkaStorageException e) {
            replicas.storageFailures().onStorageFailure(e);
            return refused(entry, ErrorCode.KAFKA_STORAGE_ERROR, -1);
        }
        if (outcome instanceof FollowerCount.Counted counted) {
            session.counted(at, partition);
            signal(entry.partition(), counted.advance());
            replicas.signals().followersMoved(entry.partition());
            return null;
        }
        if (outcome instanceof FollowerCount.Diverging diverging) {
            return diverging(entry, partition, diverging.end());
        }
        FollowerCount.Refused refused = (FollowerCount.Refused) outcome;
        session.refused(at);
        Optional<RestartPoint> point = refused.tierEndOffset() > 0 && hasRoomForPoint(exchange.refused)
                ? partition.tier().restartPointFor(entry, refused.tierEndOffset())
                : Optional.empty();
        return new ReplicaFetch.Result(
                entry.partition(),
                refused.error(),
                -1,
                refused.logStartOffset(),
                ByteBuffer.allocate(0),
                null,
                0,
                refused.tierEndOffset(),
                CompactionNews.NONE,
                point.orElse(null));
    }

    /** A follower that gets none asks again, when those before it have restarted. */
    private static boolean hasRoomForPoint(List<ReplicaFetch.Result> refusals) {
        long bytes = 0;
        for (ReplicaFetch.Result refusal : refusals) {
            RestartPoint point = refusal.restartPoint();
            bytes += point == null ? 0 : point.producers().remaining();
        }
        return bytes < RESTART_POINT_BYTES;
    }

    private void signal(TopicPartition partition, Advance advance) {
        if (advance.moved()) {
            replicas.signals().advanced(partition, advance);
        }
    }

    private Pass read(Exchange exchange, ReadScope reach) {
        List<Tracked> marked = exchange.session.takeMarked();
        long limitBytes = Math.min(exchange.request.maxBytes(), settings.responseMaxBytes());
        Pass pass = new Pass(reach, exchange.request, limitBytes, marked.size());
        for (Tracked at : marked) {
            Partition partition = exchange.session.source(at);
            if (partition != null) {
                readOrSkip(exchange.session, pass, at, partition);
            }
        }
        if (pass.held) {
            throttle.await(exchange.session);
        }
        return pass;
    }

    private void readOrSkip(FetchSession session, Pass pass, Tracked at, Partition partition) {
        ReadPath path = io.readAt(partition.log(), at.entry().fetchOffset());
        if (path != null && pass.reach == ReadScope.HOT_ONLY && path.mayWait()) {
            pass.mustTell = true;
            session.refused(at);
            pass.results.add(refused(at.entry(), ErrorCode.THROTTLED, -1));
        } else if (path != null && pass.postpones(path)) {
            pass.untold.add(at);
        } else {
            read(session, pass, at, partition, path);
        }
    }

    private void read(FetchSession session, Pass pass, Tracked at, Partition partition, @Nullable ReadPath path) {
        FetchEntry entry = at.entry();
        ThrottleAllowance allowance = entry.wantsRecords()
                ? throttle.allowance(partition, session.follower().brokerId(), pass.throttledBytes)
                : ThrottleAllowance.HELD;
        // Before the read: what is appended after it calls for another one, not for an empty answer.
        long endPosition = partition.log().end().position();
        long forgottenBelow = partition.log().deletions().forgottenBelow();
        FollowerRead outcome = null;
        pass.time.start(path);
        try {
            outcome = partition.readForFollower(
                    entry, limitBytes(pass, entry, allowance), minimum(pass, allowance), pass.lease);
        } catch (KafkaStorageException e) {
            replicas.storageFailures().onStorageFailure(e);
            outcome = new FollowerRead.Refused(ErrorCode.KAFKA_STORAGE_ERROR, -1);
        } finally {
            pass.time.stop(outcome instanceof FollowerRead.Data read ? read.batches() : null);
        }
        if (outcome instanceof FollowerRead.Data data) {
            if (allowance == ThrottleAllowance.HELD) {
                pass.held |= entry.wantsRecords();
            } else {
                pass.throttledBytes +=
                        allowance == ThrottleAllowance.COUNTED ? data.batches().remaining() : 0;
                pass.availableBytes += Math.max(data.batches().remaining(), endPosition - data.fetchPosition());
            }
            session.readAt(at, data.fetchPosition(), allowance);
            found(session, pass, at, data, partition, forgottenBelow);
            return;
        }
        pass.mustTell = true;
        session.refused(at);
        if (outcome instanceof FollowerRead.Diverging diverging) {
            pass.results.add(diverging(entry, partition, diverging.end()));
        } else {
            FollowerRead.Refused refused = (FollowerRead.Refused) outcome;
            pass.results.add(refused(entry, refused.error(), refused.logStartOffset()));
        }
    }

    private int limitBytes(Pass pass, FetchEntry entry, ThrottleAllowance allowance) {
        int allowedBytes = switch (allowance) {
            case FREE -> entry.maxBytes();
            case COUNTED -> Math.min(entry.maxBytes(), throttle.chunkBytes());
            case HELD -> 0;
        };
        return (int) Math.max(0, Math.min(allowedBytes, pass.leftBytes));
    }

    private static Minimum minimum(Pass pass, ThrottleAllowance allowance) {
        return pass.foundData || allowance == ThrottleAllowance.HELD ? Minimum.NONE : Minimum.ONE_BATCH;
    }

    /** @param forgottenBelow of the log, before the read */
    private void found(
            FetchSession session,
            Pass pass,
            Tracked at,
            FollowerRead.Data data,
            Partition partition,
            long forgottenBelow) {
        long offset = at.entry().fetchOffset();
        CompactionNews news =
                partition.compaction().newsFor(session.follower().brokerId(), offset, clock.monotonicNs());
        if (news.forgottenBelow() != forgottenBelow && offset < news.forgottenBelow()) {
            // The batches may be from before or after that compaction, so neither bound describes them.
            pass.untold.add(at);
            return;
        }
        Log log = partition.log();
        long tierEnd = partition.tier().endOffset();
        int sizeBytes = data.batches().remaining();
        pass.leftBytes -= sizeBytes;
        pass.foundData |= sizeBytes > 0;
        if (sizeBytes == 0 && session.availableBytes(at) > 0) {
            // No room was left for it, or it came meanwhile: first in the next answer.
            pass.untold.add(at);
        } else if (sizeBytes > 0 || session.isNews(at, data.highWatermark(), data.logStartOffset(), tierEnd, news)) {
            pass.told.add(at);
            // The log's own bound covers the followers only, and the leader can lose an unflushed tail too.
            long replicatedBound = Math.min(
                    log.transactions().replicatedBound(), log.forcedEnd().offset());
            pass.results.add(new ReplicaFetch.Result(
                    at.entry().partition(),
                    ErrorCode.NONE,
                    data.highWatermark(),
                    data.logStartOffset(),
                    data.batches(),
                    null,
                    replicatedBound,
                    tierEnd,
                    news));
        }
    }

    private void deliver(Exchange exchange, Pass pass) {
        FetchSession session = exchange.session;
        List<ReplicaFetch.Result> results = pass.results;
        results.forEach(session::told);
        results.addAll(0, exchange.refused);
        if (pass.throttledBytes > 0) {
            throttle.passed(pass.throttledBytes);
        }
        session.restoreMarks(pass.untold);
        session.finish();
        exchange.answer.accept(new ReplicaFetch.Answer(ErrorCode.NONE, session.id(), results));
    }

    private static ReplicaFetch.Result diverging(FetchEntry entry, Partition partition, EpochEnd end) {
        return new ReplicaFetch.Result(
                entry.partition(),
                ErrorCode.NONE,
                partition.view().highWatermark(),
                partition.log().startOffset(),
                ByteBuffer.allocate(0),
                end);
    }

    private static ReplicaFetch.Result refused(FetchEntry entry, ErrorCode error, long logStartOffset) {
        return new ReplicaFetch.Result(entry.partition(), error, -1, logStartOffset, ByteBuffer.allocate(0), null);
    }
}
