package io.tidemark.client.group;

import io.tidemark.client.net.Reply;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Sends a member's commits one request at a time, so that a retry never overwrites a later offset. Commits that wait meanwhile share the
 * next request.
 */
final class CommitQueue {
    static final int MAX_WAITING = 10_000;

    private final Sender sender;
    private final List<Commit> waiting = new ArrayList<>();
    private final List<Commit> sent = new ArrayList<>();
    private Cancellable call = () -> {};

    /** Must not run the callback before it returns. */
    @FunctionalInterface
    interface Sender {
        Cancellable send(
                SortedMap<TopicPartition, CommittedOffset> offsets,
                Consumer<Reply<SortedMap<TopicPartition, ErrorCode>>> callback);
    }

    private record Commit(
            SortedMap<TopicPartition, CommittedOffset> offsets,
            Consumer<Reply<SortedMap<TopicPartition, CommittedOffset>>> callback) {}

    CommitQueue(Sender sender) {
        this.sender = sender;
    }

    void add(
            SortedMap<TopicPartition, CommittedOffset> offsets,
            Consumer<Reply<SortedMap<TopicPartition, CommittedOffset>>> callback) {
        if (sent.size() + waiting.size() >= MAX_WAITING) {
            callback.accept(Reply.failed(ErrorCode.THROTTLED, MAX_WAITING + " commits are waiting already"));
        } else if (offsets.isEmpty()) {
            afterAll(() -> callback.accept(Reply.of(offsets)));
        } else {
            waiting.add(new Commit(offsets, callback));
            sendNext();
        }
    }

    /** Runs the action when all commits so far have succeeded or failed. */
    void afterAll(Runnable action) {
        if (sent.isEmpty() && waiting.isEmpty()) {
            action.run();
        } else {
            (waiting.isEmpty() ? sent : waiting).add(new Commit(new TreeMap<>(), reply -> action.run()));
        }
    }

    /** Whether an open commit names one of these partitions. */
    boolean concerns(Set<TopicPartition> partitions) {
        return Stream.concat(sent.stream(), waiting.stream())
                .anyMatch(commit -> !Collections.disjoint(commit.offsets().keySet(), partitions));
    }

    /** Ends all commits. One that was sent may have been stored. */
    void fail(ErrorCode error, String why) {
        call.cancel();
        List<Commit> all = new ArrayList<>(sent);
        all.addAll(waiting);
        sent.clear();
        waiting.clear();
        all.forEach(commit -> commit.callback().accept(Reply.failed(error, why)));
    }

    private void sendNext() {
        if (sent.isEmpty() && !waiting.isEmpty()) {
            sent.addAll(waiting);
            waiting.clear();
            SortedMap<TopicPartition, CommittedOffset> merged = new TreeMap<>();
            sent.forEach(commit -> merged.putAll(commit.offsets()));
            call = sender.send(merged, this::onReply);
        }
    }

    private void onReply(Reply<SortedMap<TopicPartition, ErrorCode>> reply) {
        List<Commit> done = List.copyOf(sent);
        sent.clear();
        sendNext();
        done.forEach(commit -> commit.callback().accept(outcome(commit.offsets(), reply)));
    }

    private static Reply<SortedMap<TopicPartition, CommittedOffset>> outcome(
            SortedMap<TopicPartition, CommittedOffset> offsets, Reply<SortedMap<TopicPartition, ErrorCode>> reply) {
        if (reply instanceof Reply.Failure<?> failure) {
            return new Reply.Failure<>(failure.error(), failure.message(), failure.isVerdict());
        }
        SortedMap<TopicPartition, ErrorCode> errors =
                ((Reply.Value<SortedMap<TopicPartition, ErrorCode>>) reply).value();
        for (TopicPartition partition : offsets.keySet()) {
            ErrorCode error = errors.getOrDefault(partition, ErrorCode.UNKNOWN_SERVER_ERROR);
            if (error != ErrorCode.NONE) {
                return new Reply.Failure<>(error, "the coordinator refused the offset of " + partition, true);
            }
        }
        return Reply.of(offsets);
    }
}
