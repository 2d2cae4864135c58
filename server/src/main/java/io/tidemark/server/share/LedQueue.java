package io.tidemark.server.share;

import io.tidemark.groups.PartitionId;
import io.tidemark.groups.share.SharePartition;
import io.tidemark.groups.share.ShareSettings;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Finding;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.PartError;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** One queue on this broker: its share sessions, and its share partitions among those that the broker leads. Guarded by its lock. */
final class LedQueue implements QueueLock.Settling {
    /** How often claims are verified, and what is unused is dropped. */
    static final int TICK_MS = 10_000;

    static final PartError UNKNOWN =
            new PartError(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "this broker knows no such partition");

    private static final PartError NOT_LEADER = new PartError(
            ErrorCode.NOT_LEADER_OR_FOLLOWER, "this broker does not lead the partition, or has lost its claim of it");

    /** The end of a read may start the next on the same thread. After so many the scheduler goes on, which bounds the stack. */
    private static final int MAX_NESTED_READS = 16;

    private final ShareHost host;
    private final String group;
    private final Consumer<LedQueue> onRetired;
    private final QueueLock lock;
    private final QueueLock.Alarm alarm;
    private final QueueCalls calls;
    private final ShareSessions sessions;
    private final Map<PartitionId, LedPartition> partitions = new LinkedHashMap<>();
    private ShareSettings settings;
    private long tickMs;
    private boolean isRetired;
    private volatile List<Finding> findings = List.of();

    /** @param onRetired runs under the lock when nothing of the queue is left; the next request makes a new one */
    LedQueue(ShareHost host, String group, SessionConnections connections, Consumer<LedQueue> onRetired) {
        this.host = host;
        this.group = group;
        this.onRetired = onRetired;
        this.lock = new QueueLock(host);
        this.alarm = lock.alarmFor(this);
        this.calls = new QueueCalls(this);
        this.sessions = new ShareSessions(this, connections);
        this.settings = host.settings().apply(group);
        this.tickMs = host.nowMs() + TICK_MS;
    }

    ShareHost host() {
        return host;
    }

    String group() {
        return group;
    }

    QueueLock lock() {
        return lock;
    }

    long nowMs() {
        return lock.nowMs();
    }

    ShareSettings settings() {
        return settings;
    }

    QueueCalls calls() {
        return calls;
    }

    ShareSessions sessions() {
        return sessions;
    }

    /** As of the last tick. Needs no lock. */
    List<Finding> findings() {
        return findings;
    }

    List<LedPartition> partitions() {
        return List.copyOf(partitions.values());
    }

    /** Takes the lock, and runs the step with the current settings. False if the queue has retired. */
    boolean tryRun(Consumer<LedQueue> step) {
        AtomicBoolean hasRun = new AtomicBoolean();
        lock.run(() -> {
            if (!isRetired) {
                hasRun.set(true);
                refreshSettings();
                step.accept(this);
                lock.touch(this);
            }
        });
        return hasRun.get();
    }

    private void refreshSettings() {
        ShareSettings current = host.settings().apply(group);
        if (!current.equals(settings)) {
            settings = current;
            for (LedPartition partition : partitions.values()) {
                partition.progress().configure();
                lock.touch(partition);
            }
        }
    }

    /** The share partition, whose claim begins if it is new. The error is REQUEST_TIMED_OUT if there is no memory for it. */
    Optional<LedPartition> use(PartitionId id, Consumer<PartError> onError) {
        LedPartition partition = partitions.get(id);
        if (partition == null || !partition.verifyLive()) {
            Optional<LedLogs.Leadership> log = host.logs().open(id);
            PartError error = log.isEmpty() ? absence(id) : host.limits().refusalOfPartition(partitions.isEmpty());
            if (error != null) {
                onError.accept(error);
                return Optional.empty();
            }
            partition = new LedPartition(this, id, log.orElseThrow());
            partitions.put(id, partition);
            lock.touch(partition);
        }
        partition.onUsed();
        return Optional.of(partition);
    }

    /** The error for a partition that this broker cannot serve. */
    PartError absence(PartitionId id) {
        return host.logs().nameOf(id).isPresent() ? NOT_LEADER : UNKNOWN;
    }

    void verify(LedPartition partition) {
        partition.progress().verify();
        lock.touch(partition);
    }

    /** Reads once the lock is released, and gives the result to {@code onRead} under the lock. */
    void read(LedPartition partition, Caller caller, long offset, int maxBytes, Consumer<ReadBatches> onRead) {
        boolean readsCommitted = partition.progress().readsCommitted();
        int depth = (lock.depth() + 1) % MAX_NESTED_READS;
        Runnable read = () -> partition
                .log()
                .read(
                        caller,
                        offset,
                        maxBytes,
                        readsCommitted,
                        result -> lock.runNested(depth, () -> onRead.accept(result)));
        if (depth == 0) {
            host.scheduler().schedule(Duration.ZERO, read);
        } else {
            lock.afterwards(read);
        }
    }

    void releaseAll(String memberId) {
        for (LedPartition partition : partitions.values()) {
            SharePartition records = partition.edit();
            if (records != null) {
                records.releaseAll(memberId, nowMs());
            }
        }
    }

    /** Leaderships and the coordinator may have changed. */
    void onMetadata(int coordinator) {
        for (LedPartition partition : partitions.values()) {
            partition.progress().onCoordinator(coordinator);
            lock.touch(partition);
        }
    }

    void onDropped(LedPartition partition) {
        partitions.remove(partition.id());
        lock.touch(this);
    }

    /** Responds to all requests. Held records stay as they were saved. */
    void close() {
        partitions().forEach(LedPartition::drop);
        sessions.removeAll();
    }

    @Override
    public void settle() {
        if (nowMs() >= tickMs) {
            tickMs = nowMs() + TICK_MS;
            refreshSettings();
            sessions.expire();
            partitions().forEach(LedPartition::onTick);
            findings = partitions().stream()
                    .flatMap(partition -> partition.sampleLimit().stream())
                    .toList();
            host.limits().reportIfFull();
        }
        if (partitions.isEmpty()) {
            calls.forgetOutage();
        }
        if (partitions.isEmpty() && sessions.isEmpty()) {
            isRetired = true;
            alarm.cancel();
            onRetired.accept(this);
        } else {
            alarm.noLaterThan(tickMs);
        }
    }
}
