package io.tidemark.groups.shell;

import io.tidemark.groups.Decision;
import io.tidemark.groups.Decision.Reply;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Assigned;
import io.tidemark.groups.Response.ClassicDescription;
import io.tidemark.groups.Response.ConsumerDescription;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.Response.Fetched;
import io.tidemark.groups.Response.Listed;
import io.tidemark.groups.store.RecordCodec;
import io.tidemark.model.SafetyRule;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.runtime.Cancellable;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Writes the decisions of a loaded shard, and holds each response until what it reveals is committed. One batch is in flight at a time, so
 * none can follow one that was refused; decisions that are made meanwhile share the next batch. Confined to the loop.
 */
final class ShardWriter {
    private static final int SHARED_BATCH_BYTES = 1 << 20;
    /** The first buffer of a builder. */
    private static final int EMPTY_BATCH_BYTES = 16 << 10;
    /** A shard with less than this waiting is not refused because of what other shards have waiting. */
    private static final int SMALL_BACKLOG_BYTES = 256 << 10;

    private static final Failed TIMED_OUT = new Failed(
            GroupError.COORDINATOR_NOT_AVAILABLE,
            "the write to the offsets topic was not committed in time; it may still take effect");

    private final ShellContext context;
    private final GroupLog log;
    private final int maxBatchBytes;
    private final Consumer<String> onFailure;
    /** The writes that are not committed, oldest first. The first one is in flight. */
    private final Deque<Write> writes = new ArrayDeque<>();

    private final Map<String, Write> lastWriteByGroup = new HashMap<>();
    private long backlogBytes;

    private static final class Write {
        final List<Reply> held = new ArrayList<>();
        final List<String> groups = new ArrayList<>();
        /** Null once the write is in flight. */
        @Nullable
        RecordBatchBuilder batch = newBatch();

        Cancellable timeout = () -> {};
        boolean isOverdue;
        int offsets;
        long bytes;
    }

    /** @param onFailure gets the reason; the shard must then be dropped */
    ShardWriter(ShellContext context, GroupLog log, int maxBatchBytes, Consumer<String> onFailure) {
        this.context = context;
        this.log = log;
        this.maxBatchBytes = maxBatchBytes;
        this.onFailure = onFailure;
    }

    /** A batch that changes no group. */
    static ByteBuffer barrier(long wallMs) {
        RecordBatchBuilder batch = newBatch();
        batch.tryAppend(wallMs, RecordCodec.barrierKey(), ByteBuffer.allocate(0), List.of());
        return batch.build(ProducerStamp.NONE);
    }

    /** Its size is limited by {@link #openWrite}, because a decision must never be split. */
    private static RecordBatchBuilder newBatch() {
        return new RecordBatchBuilder(
                Codec.NONE, RecordBatchBuilder.MAX_BATCH_BYTES, RecordBatchBuilder.MAX_BATCH_BYTES);
    }

    boolean isIdle() {
        return writes.isEmpty();
    }

    boolean isFull() {
        return backlogBytes > SMALL_BACKLOG_BYTES && context.backlogBytes > context.maxBacklogBytes();
    }

    /** @param provesLeadership whether the replies must wait for a write that begins after now */
    void submit(Decision decision, boolean provesLeadership, long wallMs) {
        if (!decision.records().isEmpty()) {
            add(decision.records(), wallMs);
        }
        for (Reply reply : decision.replies()) {
            hold(reply, provesLeadership ? openWrite(0) : awaited(reply));
        }
        flush();
    }

    private void add(List<GroupRecord> records, long wallMs) {
        Write write = openWrite(records.stream().mapToLong(GroupRecord::size).sum());
        RecordBatchBuilder batch = Objects.requireNonNull(write.batch);
        int before = batch.sizeBytes();
        for (GroupRecord record : records) {
            Value value = record.value();
            batch.tryAppend(
                    wallMs,
                    RecordCodec.encode(record.key()),
                    value == null ? null : RecordCodec.encode(value),
                    List.of());
            write.offsets += value instanceof Offset ? 1 : 0;
            if (!write.equals(lastWriteByGroup.put(record.key().group(), write))) {
                write.groups.add(record.key().group());
            }
        }
        charge(write, batch.sizeBytes() - before);
    }

    /** The last write if it is not in flight and has room, or else a new one. */
    private Write openWrite(long bytes) {
        Write last = writes.peekLast();
        if (last != null
                && last.batch != null
                && !last.isOverdue
                && last.batch.sizeBytes() + bytes <= Math.min(SHARED_BATCH_BYTES, maxBatchBytes)) {
            return last;
        }
        Write write = new Write();
        write.timeout = context.loop.schedule(context.commitTimeout, () -> {
            write.isOverdue = true;
            release(write, TIMED_OUT);
        });
        writes.add(write);
        charge(write, EMPTY_BATCH_BYTES);
        return write;
    }

    private @Nullable Write awaited(Reply reply) {
        if (!context.rules.keeps(SafetyRule.RESPONSE_WHEN_COMMITTED)) {
            return null;
        }
        if (reply.awaitsAllGroups() || reply.groups().size() > 1) {
            return writes.peekLast();
        }
        return reply.groups().isEmpty()
                ? null
                : lastWriteByGroup.get(reply.groups().get(0));
    }

    private void hold(Reply reply, @Nullable Write write) {
        if (write == null || write.isOverdue) {
            context.respond(reply.token(), write == null ? reply.response() : TIMED_OUT);
        } else {
            write.held.add(reply);
            charge(write, 256 + 64L * entries(reply.response()));
        }
    }

    /** Only the responses that can be much larger than their requests. */
    private static int entries(Response response) {
        if (response instanceof Fetched fetched) {
            return fetched.offsets().size();
        } else if (response instanceof Listed listed) {
            return listed.groups().size();
        } else if (response instanceof Assigned assigned && assigned.assignment() != null) {
            return assigned.assignment().size();
        } else if (response instanceof ClassicDescription group) {
            return group.members().size();
        }
        return response instanceof ConsumerDescription group ? group.members().size() : 0;
    }

    private void flush() {
        Write write = writes.peek();
        if (write == null || write.batch == null) {
            return;
        }
        RecordBatchBuilder batch = write.batch;
        write.batch = null;
        ByteBuffer bytes = batch.isEmpty() ? barrier(context.clock.wallMs()) : batch.build(ProducerStamp.NONE);
        log.append(bytes, outcome -> context.loop.execute(() -> completed(write, outcome)));
    }

    private void completed(Write write, GroupLog.Outcome outcome) {
        if (!write.equals(writes.peek())) {
            return;
        }
        if (outcome instanceof GroupLog.NotCommitted failure
                && context.rules.keeps(SafetyRule.FAILED_WRITE_DROPS_SHARD)) {
            onFailure.accept(failure.reason());
            return;
        }
        remove(write);
        context.metrics.committed(write.offsets);
        flush();
        release(write, null);
    }

    /** Fails all held responses. The outcome of the write in flight is ignored. */
    void close(Failed failure) {
        for (Write write : List.copyOf(writes)) {
            remove(write);
            release(write, failure);
        }
    }

    private void remove(Write write) {
        writes.remove(write);
        write.timeout.cancel();
        write.groups.forEach(group -> lastWriteByGroup.remove(group, write));
        charge(write, -write.bytes);
    }

    private void release(Write write, @Nullable Failed failure) {
        write.held.forEach(reply -> context.respond(reply.token(), failure == null ? reply.response() : failure));
        write.held.clear();
    }

    private void charge(Write write, long bytes) {
        write.bytes += bytes;
        backlogBytes += bytes;
        context.backlogBytes += bytes;
    }
}
