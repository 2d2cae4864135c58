package io.tidemark.server.share;

import io.tidemark.groups.QueueSettings;
import io.tidemark.groups.ShareResponse;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Finding;
import io.tidemark.model.StorageFormat;
import io.tidemark.model.TopicNames;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.SharePort;
import java.util.List;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Finds or creates the queue of each request. A broker without queues has no state and no timer here. Thread-safe. */
final class ShareLeader implements SharePort {
    /** A failover of the coordinator is shorter. */
    static final int REPORTED_OUTAGE_MS = 10_000;

    private final ShareHost host;
    private final IntSupplier format;
    private final BooleanSupplier isStopping;
    private final SessionConnections connections = new SessionConnections();
    private final ConcurrentMap<String, LedQueue> queues = new ConcurrentSkipListMap<>();

    /** @param format the cluster's storage format */
    ShareLeader(ShareHost host, IntSupplier format, BooleanSupplier isStopping) {
        this.host = host;
        this.format = format;
        this.isStopping = isStopping;
    }

    @Override
    public Cancellable exchange(Caller caller, Request request, Consumer<Result> callback) {
        if (format.getAsInt() < StorageFormat.QUEUES) {
            callback.accept(Result.failed(ErrorCode.FORMAT_TOO_OLD, QueueSettings.NEEDS_FORMAT));
            return () -> {};
        }
        AtomicReference<@Nullable ShareExchange> started = new AtomicReference<>();
        LedQueue queue = inQueue(
                request.member().group(), found -> started.set(found.sessions().start(caller, request, callback)));
        ShareExchange exchange = started.get();
        return exchange == null ? () -> {} : () -> queue.lock().run(exchange::endFetch);
    }

    @Override
    public void onClosed(Object connection) {
        for (Member member : connections.on(connection)) {
            // A release counts as a failed delivery, and a broker's stop is not the record's fault (W4).
            boolean releases = !isStopping.getAsBoolean();
            inQueue(member.group(), queue -> {
                if (queue.sessions().onClosed(member) && releases) {
                    queue.releaseAll(member.id());
                }
            });
        }
    }

    /** Claims the partition if this broker leads it, so that its delays run and its dead letters are copied without any member. */
    void attend(ShareResponse.Unattended stored) {
        inQueue(
                stored.group(),
                queue -> queue.use(stored.partition(), error -> {})
                        .filter(partition -> stored.leaderEpoch() < 0)
                        .ifPresent(queue::verify));
    }

    void onMetadata() {
        queues.forEach((group, queue) -> {
            int coordinator = host.coordinators().brokerOf(group);
            queue.tryRun(same -> same.onMetadata(coordinator));
        });
    }

    /** It names no queue, since the reader may lack the right to describe it. */
    List<Finding> findings() {
        List<String> reasons = queues.values().stream()
                .flatMap(queue -> Stream.ofNullable(queue.calls().outage()))
                .filter(outage -> host.nowMs() - outage.sinceMs() >= REPORTED_OUTAGE_MS)
                .map(QueueCalls.Outage::reason)
                .toList();
        return reasons.isEmpty()
                ? List.of()
                : List.of(new Finding(
                        Finding.Kind.COORDINATOR_UNAVAILABLE,
                        TopicNames.OFFSETS,
                        "this broker delivers nothing for " + reasons.size()
                                + " of its queues, because it cannot save their progress: " + reasons.getFirst()));
    }

    List<Finding> partitionsAtLimit() {
        return queues.values().stream()
                .flatMap(queue -> queue.findings().stream())
                .toList();
    }

    /** After the listeners have closed. */
    void close() {
        queues.values().forEach(queue -> queue.tryRun(LedQueue::close));
    }

    private LedQueue inQueue(String group, Consumer<LedQueue> step) {
        LedQueue queue;
        do {
            queue = queues.computeIfAbsent(
                    group, name -> new LedQueue(host, name, connections, retired -> queues.remove(name, retired)));
        } while (!queue.tryRun(step));
        return queue;
    }
}
