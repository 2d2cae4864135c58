package io.tidemark.client.consumer;

import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.RetryRules;
import io.tidemark.client.net.Wire;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Looks up offsets at partition leaders, and retries while there is no leader. Confined to the cluster's loop.
 *
 * <p>Look-ups made in one iteration of the loop are batched, up to {@link #MAX_SHARED} per request, because brokers
 * limit the number of concurrent requests that search by timestamp. A look-up that timed out is retried alone, so that
 * one slow search cannot block the others indefinitely.
 *
 * <p>A leader has at most {@link #MAX_IN_FLIGHT} shared requests at a time. Further look-ups wait here, where no request timeout runs.
 */
final class OffsetFinder implements AutoCloseable {
    /** The most look-ups in one request, whose timeout does not grow with their number. */
    static final int MAX_SHARED = 32;

    static final int MAX_IN_FLIGHT = 8;

    private final ClusterClient cluster;
    private final Isolation isolation;
    private final Set<Question> open = new LinkedHashSet<>();
    private final List<Question> due = new ArrayList<>();
    private final SortedMap<Integer, Leader> leaders = new TreeMap<>();
    private boolean closed;

    OffsetFinder(ClusterClient cluster, Isolation isolation) {
        this.cluster = cluster;
        this.isolation = isolation;
    }

    /** The shared requests to one broker. */
    private static final class Leader {
        private final Deque<Question> waiting = new ArrayDeque<>();
        private int inFlight;
    }

    /** A request in flight. It ends with its response, or when it is overdue at a former leader. */
    private static final class Request implements Cancellable {
        private final Consumer<Reply<List<Wire.OffsetResult>>> then;
        private Cancellable call = () -> {};
        private Cancellable watch = () -> {};
        private boolean isOver;

        Request(Consumer<Reply<List<Wire.OffsetResult>>> then) {
            this.then = then;
        }

        void finish(Reply<List<Wire.OffsetResult>> reply) {
            if (!isOver) {
                isOver = true;
                watch.cancel();
                then.accept(reply);
            }
        }

        @Override
        public void cancel() {
            watch.cancel();
            call.cancel();
        }
    }

    private static final class Question {
        private final TopicPartition partition;
        private final String topicId;
        private final Wire.LogPosition position;
        private final Isolation isolation;
        private final long deadlineNs;
        private final Consumer<Reply<Long>> answer;
        private int attempts;
        private boolean alone;
        /** Cancels this look-up's request or backoff. */
        private Cancellable underWay = () -> {};

        Question(
                TopicPartition partition,
                String topicId,
                Wire.LogPosition position,
                Isolation isolation,
                long deadlineNs,
                Consumer<Reply<Long>> answer) {
            this.partition = partition;
            this.topicId = topicId;
            this.position = position;
            this.isolation = isolation;
            this.deadlineNs = deadlineNs;
            this.answer = answer;
        }
    }

    /**
     * Calls {@code answer} exactly once, on the loop, unless this is closed first. Fails if the timeout
     * {@code patience} expires.
     *
     * @param topicId empty for whichever topic has the name
     */
    void find(
            TopicPartition partition,
            String topicId,
            Wire.LogPosition position,
            Duration patience,
            Consumer<Reply<Long>> answer) {
        find(partition, topicId, position, isolation, patience, answer);
    }

    /** The highest valid position at either isolation level; a committed read waits if it is beyond the last stable offset. */
    void findHighWatermark(TopicPartition partition, String topicId, Duration patience, Consumer<Reply<Long>> answer) {
        find(partition, topicId, Wire.LogPosition.LATEST, Isolation.READ_UNCOMMITTED, patience, answer);
    }

    private void find(
            TopicPartition partition,
            String topicId,
            Wire.LogPosition position,
            Isolation level,
            Duration patience,
            Consumer<Reply<Long>> answer) {
        if (closed) {
            return;
        }
        cluster.trackUntilMissing(partition.topic());
        long deadlineNs = cluster.clock().monotonicNs() + patience.toNanos();
        Question question = new Question(partition, topicId, position, level, deadlineNs, answer);
        open.add(question);
        ask(question);
    }

    /** Cancels all look-ups without calling their callbacks. Idempotent. */
    @Override
    public void close() {
        closed = true;
        due.clear();
        leaders.values().forEach(leader -> leader.waiting.clear());
        List<Question> left = List.copyOf(open);
        open.clear();
        left.forEach(question -> question.underWay.cancel());
    }

    private void ask(Question question) {
        if (due.isEmpty()) {
            cluster.loop().execute(this::askDue);
        }
        due.add(question);
    }

    private void askDue() {
        List<Question> now = List.copyOf(due);
        due.clear();
        for (Question question : now) {
            if (!open.contains(question)) {
                continue;
            }
            // Another user of the cluster client may have dropped the topic while it was unknown.
            cluster.trackUntilMissing(question.partition.topic());
            Metadata.Partition known = cluster.metadata().partition(question.partition);
            if (known == null || cluster.broker(known.leader()) == null) {
                withoutLeader(question);
            } else if (!question.topicId.isEmpty()
                    && cluster.isDisputed(question.partition.topic(), question.topicId)) {
                again(question, ErrorCode.INCONSISTENT_TOPIC_ID, "the topic was deleted and created again");
            } else if (question.alone) {
                call(known.leader(), List.of(question), reply -> onReply(List.of(question), reply));
            } else {
                leaders.computeIfAbsent(known.leader(), id -> new Leader())
                        .waiting
                        .add(question);
            }
        }
        leaders.forEach(this::sendWaiting);
    }

    private void sendWaiting(int id, Leader leader) {
        while (leader.inFlight < MAX_IN_FLIGHT && !leader.waiting.isEmpty()) {
            List<Question> questions = new ArrayList<>();
            while (questions.size() < MAX_SHARED && !leader.waiting.isEmpty()) {
                questions.add(leader.waiting.remove());
            }
            if (call(id, questions, reply -> onSharedReply(id, leader, questions, reply))) {
                leader.inFlight++;
            }
        }
    }

    /** Waiting look-ups are routed again after each failure, so that they neither outlast their deadline nor wait for a former leader. */
    private void onSharedReply(int id, Leader leader, List<Question> questions, Reply<List<Wire.OffsetResult>> reply) {
        leader.inFlight--;
        onReply(questions, reply);
        if (reply instanceof Reply.Failure<List<Wire.OffsetResult>> failure) {
            while (!leader.waiting.isEmpty()) {
                again(leader.waiting.remove(), failure.error(), failure.message());
            }
        }
        sendWaiting(id, leader);
    }

    /** Returns whether a request was sent; {@code then} gets its response, on the loop. */
    private boolean call(int leader, List<Question> questions, Consumer<Reply<List<Wire.OffsetResult>>> then) {
        BrokerConnection connection = cluster.broker(leader);
        if (closed || connection == null) {
            questions.forEach(this::withoutLeader);
            return false;
        }
        List<Wire.OffsetQuery> queries = questions.stream()
                .map(question -> new Wire.OffsetQuery(
                        question.partition,
                        -1,
                        question.position,
                        cluster.metadata().topicId(question.partition.topic()),
                        question.isolation))
                .toList();
        Request request = new Request(then);
        request.watch = cluster.whileOverdue(connection, Duration.ZERO, () -> {
            if (questions.stream().anyMatch(question -> hasOtherLeader(question.partition, leader))) {
                request.finish(Reply.failed(ErrorCode.NOT_LEADER_OR_FOLLOWER, "the partition's leader has changed"));
                request.cancel();
            } else {
                cluster.refreshWithout(connection);
            }
        });
        request.call = connection.listOffsets(queries, reply -> cluster.loop().execute(() -> request.finish(reply)));
        questions.forEach(question -> question.underWay = request);
        return true;
    }

    private boolean hasOtherLeader(TopicPartition partition, int asked) {
        Metadata.Partition known = cluster.metadata().partition(partition);
        return known != null && !known.isOffline() && known.leader() != asked;
    }

    private void withoutLeader(Question question) {
        Reply.Failure<?> denial = cluster.denial(question.partition.topic());
        if (denial != null && question.attempts > 0) {
            answered(question, Reply.failed(denial.error(), denial.message()));
            return;
        }
        boolean missing = cluster.topicError(question.partition.topic()) != null;
        again(
                question,
                missing ? ErrorCode.UNKNOWN_TOPIC_OR_PARTITION : ErrorCode.LEADER_NOT_AVAILABLE,
                missing ? "there is no topic " + question.partition.topic() : "the partition has no known leader");
    }

    private void onReply(List<Question> questions, Reply<List<Wire.OffsetResult>> reply) {
        if (reply instanceof Reply.Failure<List<Wire.OffsetResult>> failure) {
            questions.forEach(question -> judge(question, failure.error(), failure.message(), -1));
            return;
        }
        List<Wire.OffsetResult> results = reply.orNull();
        for (int i = 0; i < questions.size(); i++) {
            Question question = questions.get(i);
            Wire.OffsetResult result = results == null || i >= results.size() ? null : results.get(i);
            if (result == null || !result.partition().equals(question.partition)) {
                again(question, ErrorCode.UNKNOWN_SERVER_ERROR, "the leader's response omits the partition");
            } else {
                judge(question, result.error(), result.message(), result.offset());
            }
        }
    }

    private void judge(Question question, ErrorCode error, String why, long offset) {
        if (error == ErrorCode.NONE) {
            answered(question, Reply.of(offset));
        } else if (error.isRetriable() || RetryRules.wantsMetadata(error)) {
            question.alone |= error == ErrorCode.REQUEST_TIMED_OUT;
            again(question, error, why);
        } else {
            answered(question, Reply.failed(error, why));
        }
    }

    private void answered(Question question, Reply<Long> reply) {
        if (open.remove(question)) {
            question.answer.accept(reply);
        }
    }

    private void again(Question question, ErrorCode error, String why) {
        if (!open.contains(question)) {
            return;
        }
        if (question.deadlineNs - cluster.clock().monotonicNs() <= 0) {
            answered(
                    question, Reply.failed(error, "could not look up an offset of " + question.partition + ": " + why));
            return;
        }
        question.attempts++;
        cluster.refresh();
        question.underWay = cluster.loop()
                .schedule(cluster.retries().pause(question.attempts, cluster.randomness()), () -> {
                    if (open.contains(question)) {
                        ask(question);
                    }
                });
    }
}
