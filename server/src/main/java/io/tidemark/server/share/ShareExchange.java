package io.tidemark.server.share;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.share.SharePartition;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.PartError;
import io.tidemark.server.api.ShareApi;
import io.tidemark.server.api.SharePort;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One request, from its acknowledgements through its fetch to the saves that its response waits for. Guarded by the queue's lock. */
final class ShareExchange implements QueueLock.Settling {
    /** How long a response waits for claims, reads and saves, after the wait for records. Below the request timeouts of clients. */
    static final int PATIENCE_MS = 20_000;

    private final LedQueue queue;
    private final ShareSession session;
    private final Caller caller;
    private final SharePort.Member member;
    private final Consumer<SharePort.Result> callback;
    private final QueueLock.Alarm alarm;
    private final SortedMap<PartitionId, ExchangePart> parts = new TreeMap<>();
    private final Map<String, Optional<PartError>> refusals = new HashMap<>();

    private @Nullable ShareFetching fetch;
    private long waitEndMs;
    private long deadlineMs = QueueLock.NEVER;
    private boolean hasResponded;

    ShareExchange(
            LedQueue queue,
            ShareSession session,
            Caller caller,
            SharePort.Member member,
            Consumer<SharePort.Result> callback) {
        this.queue = queue;
        this.session = session;
        this.caller = caller;
        this.member = member;
        this.callback = callback;
        this.alarm = queue.lock().alarmFor(this);
    }

    Caller caller() {
        return caller;
    }

    ShareSession session() {
        return session;
    }

    SharePartition.Holder holder() {
        return new SharePartition.Holder(member.id(), member.isNative());
    }

    ExchangePart part(PartitionId id) {
        return parts.computeIfAbsent(id, same -> new ExchangePart(queue, member, id));
    }

    /** @param added the partitions that the share session did not have before */
    void start(SharePort.Request request, List<PartitionId> added) {
        SharePort.Fetch asked = request.epoch() == SharePort.CLOSE ? null : request.fetch();
        Map<PartitionId, Optional<LedPartition>> used = new HashMap<>();
        if (asked != null && asked.maxRecords() > 0) {
            ShareFetching started = new ShareFetching(queue, this, asked);
            fetch = started;
            waitEndMs = queue.nowMs() + asked.maxWaitMs();
            // It settles before the partitions do, so the room that its acknowledgements make is its own (KAFKA-19227).
            queue.lock().touch(started);
            session.partitionsInTurn().forEach(id -> useForFetch(id, used).ifPresent(started::add));
        }
        // A seek needs an empty queue, so the first member after it comes this way.
        added.forEach(id -> useForFetch(id, used).ifPresent(queue::verify));
        request.acknowledgements().forEach((id, acknowledgements) -> {
            ExchangePart part = part(id);
            // The claim that the fetch has, even if it has just ended: versions compare only within one.
            used.getOrDefault(id, Optional.empty())
                    .or(() -> use(id, part::failAcknowledgement))
                    .ifPresent(partition -> part.acknowledge(partition, acknowledgements));
        });
        if (request.epoch() == SharePort.CLOSE) {
            queue.partitions().forEach(partition -> part(partition.id()).releaseRest(partition));
        }
        parts.values().forEach(part -> part.apply(this));
        queue.lock().touch(this);
    }

    /** A partition for which there is no memory yet just has no records. */
    private Optional<LedPartition> useForFetch(PartitionId id, Map<PartitionId, Optional<LedPartition>> used) {
        return used.computeIfAbsent(
                id,
                same -> use(id, error -> {
                    if (error.error() != ErrorCode.REQUEST_TIMED_OUT) {
                        part(id).failFetch(error);
                    }
                }));
    }

    private Optional<LedPartition> use(PartitionId id, Consumer<PartError> onError) {
        if (caller.isRestricted()) {
            Optional<TopicPartition> name = queue.host().logs().nameOf(id);
            Optional<PartError> refusal = name.isEmpty()
                    ? Optional.of(LedQueue.UNKNOWN)
                    : refusals.computeIfAbsent(
                            name.get().topic(), topic -> Optional.ofNullable(ShareApi.refusal(caller, topic)));
            if (refusal.isPresent()) {
                onError.accept(refusal.get());
                return Optional.empty();
            }
        }
        return queue.use(id, onError);
    }

    /** Responds with the records that it has. */
    void endFetch() {
        if (fetch != null) {
            fetch.end();
        }
    }

    /** Responds without records, since its share session has ended. */
    void abandon() {
        endFetch();
        parts.values().forEach(ExchangePart::withdraw);
        queue.lock().touch(this);
    }

    @Override
    public void settle() {
        if (hasResponded) {
            return;
        }
        parts.values().forEach(part -> part.apply(this));
        if (fetch != null && fetch.mayWait()) {
            if (queue.nowMs() < waitEndMs && parts.values().stream().noneMatch(ExchangePart::hasError)) {
                alarm.noLaterThan(waitEndMs);
                return;
            }
            fetch.stopWaiting();
        }
        deadlineMs = Math.min(deadlineMs, queue.nowMs() + PATIENCE_MS);
        // No save is hurried before the fetch is done, so that acknowledgements and deliveries share one.
        if (queue.nowMs() < deadlineMs && ((fetch != null && !fetch.isDone()) || awaitSaves())) {
            alarm.noLaterThan(deadlineMs);
        } else {
            respond();
        }
    }

    private boolean awaitSaves() {
        boolean waits = false;
        for (ExchangePart part : parts.values()) {
            waits |= part.awaitSave(this);
        }
        return waits;
    }

    private void respond() {
        hasResponded = true;
        endFetch();
        alarm.cancel();
        session.onResponded(this, queue.nowMs());
        List<ExchangePart> reported = new ArrayList<>();
        for (ExchangePart part : parts.values()) {
            if (part.conclude()) {
                reported.add(part);
            }
        }
        int lockMs = queue.settings().lockMs();
        queue.lock().afterwards(() -> callback.accept(result(reported, lockMs)));
    }

    private static SharePort.Result result(List<ExchangePart> parts, int lockMs) {
        List<ReadBatches> reads = parts.stream().flatMap(ExchangePart::reads).toList();
        ReadLease lease = ReadLease.NONE;
        for (ReadBatches read : reads) {
            if (lease.equals(ReadLease.NONE)) {
                lease = read.lease();
            } else {
                lease.takeFrom(read.lease());
            }
        }
        return new SharePort.Result(
                ErrorCode.NONE,
                "",
                lockMs,
                parts.stream().map(ExchangePart::result).toList(),
                lease,
                () -> reads.forEach(read -> read.release().run()));
    }
}
