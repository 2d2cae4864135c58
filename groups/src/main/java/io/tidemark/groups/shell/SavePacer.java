package io.tidemark.groups.shell;

import io.tidemark.groups.Decision;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.ShareRequest.Save;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;

/**
 * Holds back the saves of a shard's queues while enough of them wait for their commit. A shard has one writer, so without this a busy queue
 * would delay the commits of its other groups, or fill the backlog and have them refused. Confined to the loop.
 */
final class SavePacer {
    /** Half of the backlog below which a shard refuses nothing. One save may exceed it. */
    static final int MAX_UNCOMMITTED_BYTES = 128 << 10;

    private static final int SAVE_HEAP_BYTES = 512;
    private static final int RUN_HEAP_BYTES = 56;
    private static final Failed BUSY = new Failed(
            GroupError.COORDINATOR_NOT_AVAILABLE, "too many saves of queues are waiting for the offsets topic");

    private final AtomicLong freeHeapBytes;
    private final long timeoutMs;
    private final Deque<Held> held = new ArrayDeque<>();
    private long uncommittedBytes;

    private record Held(Save save, long untilMs) {}

    /** @param freeHeapBytes for held saves; all shards share it */
    SavePacer(AtomicLong freeHeapBytes, Duration timeout) {
        this.freeHeapBytes = freeHeapBytes;
        this.timeoutMs = timeout.toMillis();
    }

    /** Each shard may hold one save whatever the others hold, so that a stalled one cannot stop them. */
    void add(Save save, long nowMs, ShardWriter<Response> writer) {
        if (!held.isEmpty() && freeHeapBytes.get() < heapBytes(save)) {
            refuse(save, writer);
        } else {
            freeHeapBytes.addAndGet(-heapBytes(save));
            held.add(new Held(save, nowMs + timeoutMs));
        }
    }

    /**
     * Decides the saves for which there is room, in order, and refuses those that have waited too long.
     *
     * @param onRoom must lead to another call
     */
    void release(long nowMs, ShardWriter<Response> writer, Function<Save, Decision> decide, Runnable onRoom) {
        while (!held.isEmpty() && uncommittedBytes < MAX_UNCOMMITTED_BYTES) {
            // It is removed only afterwards, so that it gets a response if the decision fails.
            Decision decision = decide.apply(held.element().save());
            long bytes =
                    decision.records().stream().mapToLong(GroupRecord::size).sum();
            String group = remove().group();
            if (bytes > 0) {
                uncommittedBytes += bytes;
                writer.afterCommit(group, () -> onCommitted(bytes, onRoom));
            }
        }
        while (!held.isEmpty() && held.element().untilMs() <= nowMs) {
            refuse(remove(), writer);
        }
    }

    private void onCommitted(long bytes, Runnable onRoom) {
        boolean wasFull = uncommittedBytes >= MAX_UNCOMMITTED_BYTES;
        uncommittedBytes -= bytes;
        if (wasFull && uncommittedBytes < MAX_UNCOMMITTED_BYTES) {
            onRoom.run();
        }
    }

    boolean isEmpty() {
        return held.isEmpty();
    }

    /** The earlier of the shard's deadline and that of the oldest save. */
    OptionalLong deadlineMs(OptionalLong ofShard) {
        return held.isEmpty()
                ? ofShard
                : OptionalLong.of(Math.min(held.element().untilMs(), ofShard.orElse(Long.MAX_VALUE)));
    }

    /** Drops the held saves, and returns their tokens. */
    List<Long> unload() {
        List<Long> tokens = new ArrayList<>();
        while (!held.isEmpty()) {
            tokens.add(remove().token());
        }
        return tokens;
    }

    private Save remove() {
        Save save = held.remove().save();
        freeHeapBytes.addAndGet(heapBytes(save));
        return save;
    }

    private static long heapBytes(Save save) {
        return SAVE_HEAP_BYTES + (long) RUN_HEAP_BYTES * save.state().runs().size();
    }

    private static void refuse(Save save, ShardWriter<Response> writer) {
        writer.respond(save.token(), BUSY, 0, ShardWriter.Await.NOTHING, "");
    }
}
