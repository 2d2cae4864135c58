package io.tidemark.client.queue.internal;

import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.internal.QueueWire;
import io.tidemark.client.net.internal.QueueWire.Partition;
import io.tidemark.client.net.internal.QueueWireMapper;
import io.tidemark.model.ErrorCode;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.EventLoop;
import java.time.Duration;
import java.util.List;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a member in its queue. The assignment outlasts any failure to reach the coordinator: leaders decide who holds a record, so reading
 * never waits for a heartbeat after the first. Confined to the cluster's loop.
 */
final class QueueHeartbeats {
    private static final Logger LOG = LoggerFactory.getLogger(QueueHeartbeats.class);
    private static final int JOIN = 0;
    private static final int LEAVE = -1;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration LEAVE_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration AFTER_FAILURE = Duration.ofSeconds(1);
    private static final long MIN_INTERVAL_MS = 20;

    private final QueueWire.Member member;
    private final QueueMember.Settings settings;
    private final GroupCalls calls;
    private final EventLoop loop;
    private final Consumer<SortedSet<Partition>> onAssigned;
    private final Consumer<Reply.Failure<?>> onRefused;

    /** The call in flight, or the timer of the next. */
    private Cancellable next = () -> {};

    private int epoch = JOIN;
    private boolean hasSent;
    private long missingTopics;
    private volatile String lastProblem = "";

    QueueHeartbeats(
            QueueWire.Member member,
            QueueMember.Settings settings,
            GroupCalls calls,
            EventLoop loop,
            Consumer<SortedSet<Partition>> onAssigned,
            Consumer<Reply.Failure<?>> onRefused) {
        this.member = member;
        this.settings = settings;
        this.calls = calls;
        this.loop = loop;
        this.onAssigned = onAssigned;
        this.onRefused = onRefused;
    }

    int epoch() {
        return epoch;
    }

    String lastProblem() {
        return lastProblem;
    }

    void send() {
        hasSent = true;
        var request = QueueWireMapper.heartbeat(member, epoch, settings.clientId(), settings.topics());
        next = calls.call(member.queue(), request, CALL_TIMEOUT, reply -> {
            if (reply instanceof Reply.Value<QueueWire.Assignment> response) {
                onResponse(response.value());
            } else if (reply instanceof Reply.Failure<?> failure) {
                onFailure(failure);
            }
        });
    }

    private void onResponse(QueueWire.Assignment assignment) {
        lastProblem = "";
        epoch = assignment.epoch();
        next = loop.schedule(
                Duration.ofMillis(
                        Math.max(MIN_INTERVAL_MS, assignment.interval().toMillis())),
                this::send);
        SortedSet<Partition> partitions = assignment.partitions();
        if (partitions != null) {
            reportMissingTopics(partitions);
            onAssigned.accept(partitions);
        }
    }

    /** A worker with a mistyped topic would otherwise look like one with nothing to do. */
    private void reportMissingTopics(SortedSet<Partition> partitions) {
        long missing = settings.topics().stream().distinct().count()
                - partitions.stream().map(Partition::topicId).distinct().count();
        if (missing > missingTopics) {
            LOG.warn("member {} waits for {} of the topics {} to be created", member.id(), missing, settings.topics());
        }
        missingTopics = missing;
    }

    private void onFailure(Reply.Failure<?> failure) {
        ErrorCode error = failure.error();
        if (epoch != JOIN && (error == ErrorCode.UNKNOWN_MEMBER_ID || error == ErrorCode.FENCED_MEMBER_EPOCH)) {
            epoch = JOIN;
            send();
            return;
        }
        next = loop.schedule(AFTER_FAILURE, this::send);
        lastProblem = error + ": " + failure.message();
        if (error.isRetriable()) {
            LOG.warn("member {} retries a request to its queue: {}", member.id(), lastProblem);
        } else if (!failure.isVerdict() && failure.message().contains("UNIMPLEMENTED")) {
            onRefused.accept(new Reply.Failure<>(
                    ErrorCode.FORMAT_TOO_OLD,
                    "the broker's version has no queues; upgrade all brokers, then run tidemark cluster upgrade-format",
                    false));
        } else {
            onRefused.accept(failure);
        }
    }

    void stop() {
        next.cancel();
    }

    /** The callback also runs if the coordinator cannot be reached. */
    void leave(Runnable callback) {
        stop();
        if (hasSent) {
            var request = QueueWireMapper.heartbeat(member, LEAVE, settings.clientId(), List.of());
            next = calls.call(member.queue(), request, LEAVE_TIMEOUT, reply -> callback.run());
        } else {
            callback.run();
        }
    }
}
