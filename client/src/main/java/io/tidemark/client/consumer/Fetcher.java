package io.tidemark.client.consumer;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.RetryRules;
import io.tidemark.client.net.Wire;
import io.tidemark.client.net.Wire.LogPosition;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.InvalidBatchException;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one fetch in flight to each leader that has partitions to read. A partition that fails backs off alone: the
 * others are still fetched, and the leader's wait time is capped at the rest of that backoff. Runs on the client's
 * loop.
 *
 * <p>Partitions with buffered records are fetched too, so the next response arrives while the last is read. If too much
 * is buffered, the whole leader is skipped: a fetch of only its idle partitions would wait for their data, and delay
 * the busy ones.
 *
 * <p>A partition with a {@linkplain PreferredReplicas preferred replica} is fetched there, as if that broker led it. Whatever fails there is
 * asked of the leader again, so only a leader's error moves a position or reaches the application.
 */
final class Fetcher {
    /** No timeout. */
    static final Duration ENDLESS = Duration.ofNanos(Long.MAX_VALUE);

    private static final Duration OFFSET_PATIENCE = Duration.ofSeconds(10);

    private final Settings settings;
    private final ClusterClient cluster;
    private final Sink sink;
    private final OffsetFinder offsets;
    private final OpenFetches open;
    private final SortedMap<TopicPartition, Trouble> troubles = new TreeMap<>();
    private final SortedMap<TopicPartition, Pause> pauses = new TreeMap<>();
    private final SortedMap<Integer, Deque<TopicPartition>> suspects = new TreeMap<>();
    private final PreferredReplicas followers = new PreferredReplicas();
    private final AtomicBoolean isPumpQueued = new AtomicBoolean();
    private Cancellable refreshes = () -> {};
    private Cancellable nextTurn = () -> {};
    /**
     * True while a response is being processed. No fetch starts then, since the positions of its remaining partitions
     * are not updated yet.
     */
    private boolean taking;

    private boolean closed;

    /**
     * @param maxWait how long a broker may wait for data
     * @param request how long a response may take beyond that
     * @param patience how long a partition may lack a responsive leader before reading it fails
     * @param rack the consumer's, or empty
     */
    record Settings(
            ConsumerConfig.OnOutOfRange onOutOfRange,
            Duration maxWait,
            Duration request,
            Duration patience,
            Isolation isolation,
            String rack) {}

    /** Limits of one response. A leader is not asked while more than {@code partitionMaxBytes} of its partitions are buffered. */
    record Limits(int answerMaxBytes, int partitionMaxBytes) {}

    /** The reader's state. */
    interface Sink {
        SortedMap<TopicPartition, FetchBuffer.Position> wanted();

        /**
         * The size limits for the next response of each of these leaders.
         *
         * @param underWayBytes the most that the fetches in flight may still return
         */
        Limits limits(int leaders, long underWayBytes);

        void fetched(TopicPartition partition, long version, FetchBuffer.Fetched fetched);

        /** Moves a position that is out of range to the start or the end of the log. */
        void reset(TopicPartition partition, long version, long offset);

        /** Reports that the partition cannot be read any further. */
        void failed(TopicPartition partition, long version, RuntimeException failure);
    }

    /** The times of the first and the latest failure in a run of failures of one partition. */
    private record Trouble(long sinceNs, long lastNs) {}

    /** A partition's consecutive failures, and the end of its backoff. */
    private record Pause(int attempts, long untilNs) {}

    /** The contents of the next fetch to one leader. */
    private static final class Turn {
        private final SortedMap<TopicPartition, FetchBuffer.Position> positions = new TreeMap<>();
        private long waitNs;
        private long bufferedBytes;

        Turn(Duration maxWait) {
            waitNs = maxWait.toNanos();
        }
    }

    Fetcher(Settings settings, ClusterClient cluster, Sink sink) {
        this.settings = settings;
        this.cluster = cluster;
        this.sink = sink;
        this.offsets = new OffsetFinder(cluster, settings.isolation());
        this.open = new OpenFetches(cluster, followers, settings.maxWait(), settings.request(), this::onReply);
    }

    void start() {
        refreshes = cluster.onRefresh(this::onRefresh);
    }

    /** Cancels the fetches in flight. Idempotent. */
    void close() {
        closed = true;
        refreshes.cancel();
        nextTurn.cancel();
        offsets.close();
        open.close();
    }

    /** Queues one {@link #pump} for all calls until it runs. For changes that come partition by partition; on any thread. */
    void pumpSoon() {
        if (isPumpQueued.compareAndSet(false, true)) {
            cluster.loop().execute(() -> {
                isPumpQueued.set(false);
                pump();
            });
        }
    }

    /** Starts a fetch to each leader that has partitions to read and no fetch in flight. Looks at every partition. */
    void pump() {
        if (closed || taking) {
            return;
        }
        SortedMap<Integer, Turn> byLeader = new TreeMap<>();
        boolean leaderMissing = false;
        long nowNs = cluster.clock().monotonicNs();
        for (var entry : sink.wanted().entrySet()) {
            TopicPartition partition = entry.getKey();
            cluster.trackUntilMissing(partition.topic());
            Metadata.Partition target = cluster.metadata().partition(partition);
            if (target == null || cluster.broker(target.leader()) == null || isDisputed(partition, entry.getValue())) {
                leaderMissing |=
                        troubled(partition, entry.getValue(), ErrorCode.LEADER_NOT_AVAILABLE, "no leader is known");
                continue;
            }
            int source = followers.source(partition, target, cluster.metadata());
            if (!open.isOpenAt(source)) {
                Turn turn = byLeader.computeIfAbsent(source, id -> new Turn(settings.maxWait()));
                turn.bufferedBytes += entry.getValue().bufferedBytes();
                long pauseNs = pauseNs(partition, nowNs);
                if (pauseNs > 0) {
                    turn.waitNs = Math.min(turn.waitNs, pauseNs);
                } else {
                    turn.positions.put(partition, entry.getValue());
                }
            }
        }
        byLeader.values().removeIf(turn -> turn.positions.isEmpty());
        if (closed) {
            return;
        }
        Limits limits = sink.limits(byLeader.size(), open.maxBytes());
        byLeader.values().removeIf(turn -> turn.bufferedBytes > limits.partitionMaxBytes());
        if (limits.answerMaxBytes() > 0) {
            byLeader.forEach((leader, turn) -> fetch(leader, turn, limits));
        }
        if (leaderMissing) {
            cluster.refresh();
        }
    }

    /** Whether the position may belong to a deleted topic. Older brokers ignore the topic id of a fetch, so the client checks too. */
    private boolean isDisputed(TopicPartition partition, FetchBuffer.Position position) {
        return !position.topicId().isEmpty() && cluster.isDisputed(partition.topic(), position.topicId());
    }

    /** The partition's remaining backoff; 0 if there is none. */
    private long pauseNs(TopicPartition partition, long nowNs) {
        Pause pause = pauses.get(partition);
        return pause == null ? 0 : Math.max(0, pause.untilNs() - nowNs);
    }

    private void fetch(int leader, Turn turn, Limits limits) {
        BrokerConnection connection = cluster.broker(leader);
        if (connection == null) {
            return;
        }
        SortedMap<TopicPartition, FetchBuffer.Position> positions = nextSuspect(leader, turn.positions);
        List<Map.Entry<TopicPartition, FetchBuffer.Position>> inTurn = new ArrayList<>(positions.entrySet());
        inTurn.sort(Comparator.comparingLong(entry -> entry.getValue().lastTurn()));
        List<Wire.FetchPart> parts = new ArrayList<>();
        long nowNs = cluster.clock().monotonicNs();
        for (var entry : inTurn) {
            Metadata.Partition target = cluster.metadata().partition(entry.getKey());
            parts.add(new Wire.FetchPart(
                    entry.getKey(),
                    target == null ? -1 : target.leaderEpoch(),
                    entry.getValue().fetchOffset(),
                    entry.getValue().lastEpoch(),
                    limits.partitionMaxBytes(),
                    entry.getValue().topicId(),
                    followers.declinesRedirect(entry.getKey(), nowNs)));
        }
        int waitMs = suspects.containsKey(leader)
                ? 0
                : (int) Duration.ofNanos(turn.waitNs).toMillis();
        open.send(
                leader,
                connection,
                positions,
                new Wire.FetchCall(waitMs, 1, limits.answerMaxBytes(), parts, settings.isolation(), settings.rack()));
    }

    private void onRefresh() {
        open.rerouteOverdue();
        pump();
        dropForgottenTopics();
    }

    private void dropForgottenTopics() {
        Set<String> topics = cluster.metadata().topics().keySet();
        pauses.keySet().removeIf(partition -> !topics.contains(partition.topic()));
        followers.retainTopics(topics);
        // Troubles go by age, since a topic whose metadata never arrives must still time out.
        long oldestNs = cluster.clock().monotonicNs() - oneTry().toNanos();
        troubles.values().removeIf(trouble -> trouble.lastNs() - oldestNs < 0);
    }

    /** Whether a failure or a backoff of the partition is remembered. */
    boolean remembers(TopicPartition partition) {
        return troubles.containsKey(partition) || pauses.containsKey(partition);
    }

    /**
     * After a response that was too large, returns its next partition to fetch alone. Otherwise returns all partitions.
     */
    private SortedMap<TopicPartition, FetchBuffer.Position> nextSuspect(
            int leader, SortedMap<TopicPartition, FetchBuffer.Position> wanted) {
        Deque<TopicPartition> queue = suspects.get(leader);
        while (queue != null && !queue.isEmpty()) {
            TopicPartition partition = queue.remove();
            FetchBuffer.Position position = wanted.get(partition);
            if (position != null) {
                return new TreeMap<>(Map.of(partition, position));
            }
        }
        suspects.remove(leader);
        return wanted;
    }

    private void onReply(
            int leader,
            SortedMap<TopicPartition, FetchBuffer.Position> positions,
            Reply<List<Wire.FetchResult>> reply) {
        Set<TopicPartition> troubled;
        taking = true;
        try {
            troubled = reply instanceof Reply.Failure<List<Wire.FetchResult>> failure
                    ? refused(leader, positions, failure)
                    : take(leader, positions, reply.orNull());
        } finally {
            taking = false;
        }
        if (closed) {
            return;
        }
        pauses.keySet().removeIf(partition -> positions.containsKey(partition) && !troubled.contains(partition));
        if (!troubled.isEmpty()) {
            pause(troubled);
            cluster.refresh();
        }
        pump();
    }

    /**
     * Gives all these partitions the backoff of the one that failed most often, so that they are fetched together
     * again.
     */
    private void pause(Set<TopicPartition> troubled) {
        int attempts = 1 + troubled.stream().mapToInt(this::attempts).max().orElse(0);
        Duration pause = cluster.retries().pause(attempts, cluster.randomness());
        long nowNs = cluster.clock().monotonicNs();
        troubled.forEach(partition -> pauses.put(partition, new Pause(attempts, nowNs + pause.toNanos())));
        armNextTurn(nowNs);
    }

    private int attempts(TopicPartition partition) {
        Pause before = pauses.get(partition);
        return before == null ? 0 : before.attempts();
    }

    /** One timer serves all backoffs: when the earliest ends, it is set for the next. */
    private void armNextTurn(long nowNs) {
        nextTurn.cancel();
        pauses.values().stream()
                .mapToLong(pause -> pause.untilNs() - nowNs)
                .filter(leftNs -> leftNs > 0)
                .min()
                .ifPresent(leftNs -> nextTurn = cluster.loop().schedule(Duration.ofNanos(leftNs), this::takeNextTurn));
    }

    private void takeNextTurn() {
        // Read before the pump: a backoff that ends while it runs still needs its timer.
        long nowNs = cluster.clock().monotonicNs();
        pump();
        armNextTurn(nowNs);
    }

    /**
     * Handles the failure of a whole fetch. If the response for several partitions was too large, they are fetched one
     * by one, and only a partition whose own response is too large fails.
     */
    private Set<TopicPartition> refused(
            int leader,
            SortedMap<TopicPartition, FetchBuffer.Position> asked,
            Reply.Failure<List<Wire.FetchResult>> failure) {
        SortedMap<TopicPartition, FetchBuffer.Position> positions = new TreeMap<>(asked);
        positions.keySet().removeIf(partition -> returnsToLeader(partition, leader, failure.error()));
        if (failure.error() == ErrorCode.MESSAGE_TOO_LARGE && positions.size() > 1) {
            suspects.put(leader, new ArrayDeque<>(positions.keySet()));
        } else if (failure.error().outcome() == ErrorCode.Outcome.FAILED) {
            positions.forEach((partition, position) -> sink.failed(
                    partition,
                    position.version(),
                    new TidemarkException(
                            failure.error(),
                            partition + " cannot be read at offset " + position.fetchOffset() + ": "
                                    + failure.message())));
        } else {
            positions.forEach(
                    (partition, position) -> troubled(partition, position, failure.error(), failure.message()));
        }
        return new LinkedHashSet<>(asked.keySet());
    }

    /** If the broker that failed is the partition's preferred replica, gives it up and returns true. */
    private boolean returnsToLeader(TopicPartition partition, int broker, ErrorCode error) {
        boolean isFollower = followers.isPreferred(partition, broker);
        if (isFollower) {
            followers.onFailed(partition, error, cluster.clock().monotonicNs());
        }
        return isFollower;
    }

    /** Processes a response. Returns the partitions to retry after a backoff, including those that it omits. */
    private Set<TopicPartition> take(
            int broker,
            SortedMap<TopicPartition, FetchBuffer.Position> positions,
            @Nullable List<Wire.FetchResult> results) {
        Set<TopicPartition> troubled = new LinkedHashSet<>(positions.keySet());
        for (Wire.FetchResult result : results == null ? List.<Wire.FetchResult>of() : results) {
            FetchBuffer.Position asked = positions.get(result.partition());
            if (asked != null && !takeFrom(broker, result, asked)) {
                troubled.remove(result.partition());
            }
        }
        return troubled;
    }

    /** As {@link #take(Wire.FetchResult, FetchBuffer.Position)}, after it has handled redirects and the failures of followers. */
    private boolean takeFrom(int broker, Wire.FetchResult result, FetchBuffer.Position asked) {
        TopicPartition partition = result.partition();
        if (result.error() != ErrorCode.NONE || result.divergingEnd() != null) {
            return returnsToLeader(partition, broker, result.error()) || take(result, asked);
        }
        if (result.preferredReplica() >= 0) {
            return !followers.onRedirect(
                    partition,
                    result.preferredReplica(),
                    cluster.metadata(),
                    cluster.clock().monotonicNs());
        }
        if (followers.isPreferred(partition, broker)) {
            followers.onServed(partition);
        }
        return take(result, asked);
    }

    /**
     * Processes one partition's result, and returns whether to retry after a backoff. Failures passed to the sink are
     * retried too, since the application may not have seen them yet.
     */
    private boolean take(Wire.FetchResult result, FetchBuffer.Position asked) {
        TopicPartition partition = result.partition();
        if (isDisputed(partition, asked)) {
            return true;
        }
        Long divergingEnd = result.divergingEnd();
        if (divergingEnd != null) {
            sink.failed(partition, asked.version(), new LogTruncatedException(partition, divergingEnd));
            return true;
        }
        if (result.error() == ErrorCode.NONE) {
            troubles.remove(partition);
            return takeBatches(result, asked);
        }
        if (result.error() == ErrorCode.OFFSET_OUT_OF_RANGE) {
            outOfRange(result, asked);
            return true;
        }
        if (result.error().isRetriable() || RetryRules.wantsMetadata(result.error())) {
            troubled(partition, asked, result.error(), result.message());
            return true;
        }
        sink.failed(partition, asked.version(), new TidemarkException(result.error(), result.message()));
        return true;
    }

    /**
     * Records a failed read, and fails the partition if access is denied, its topic is deleted, or the timeout has
     * expired.
     *
     * @return whether fresh metadata may still help
     */
    private boolean troubled(TopicPartition partition, FetchBuffer.Position position, ErrorCode error, String why) {
        Trouble trouble = note(partition);
        String topic = partition.topic();
        Reply.Failure<?> denial = cluster.denial(topic);
        if (denial != null) {
            sink.failed(partition, position.version(), denial.exception());
        } else if (!position.topicId().isEmpty() && cluster.isDeleted(topic, position.topicId(), trouble.sinceNs())) {
            sink.failed(
                    partition,
                    position.version(),
                    new TopicDeletedException(
                            topic, position.topicId(), cluster.metadata().topicId(topic)));
            return false;
        } else if (trouble.lastNs() - trouble.sinceNs() >= settings.patience().toNanos()) {
            sink.failed(
                    partition,
                    position.version(),
                    new TidemarkException(error, partition + " cannot be read now: " + why));
        }
        return true;
    }

    /** Records a failure. Time in which the partition was not fetched does not count toward the timeout. */
    private Trouble note(TopicPartition partition) {
        long nowNs = cluster.clock().monotonicNs();
        Trouble known = troubles.get(partition);
        long sinceNs = known == null || nowNs - known.lastNs() > oneTry().toNanos() ? nowNs : known.sinceNs();
        Trouble now = new Trouble(sinceNs, nowNs);
        troubles.put(partition, now);
        return now;
    }

    /** The longest time between two results for a partition that is being fetched. */
    private Duration oneTry() {
        return settings.maxWait()
                .plus(settings.request())
                .plus(cluster.retries().longest().multipliedBy(2));
    }

    private boolean takeBatches(Wire.FetchResult result, FetchBuffer.Position asked) {
        long end =
                settings.isolation() == Isolation.READ_COMMITTED ? result.lastStableOffset() : result.highWatermark();
        try {
            sink.fetched(result.partition(), asked.version(), new FetchBuffer.Fetched(result.batches(), end));
            return false;
        } catch (InvalidBatchException e) {
            sink.failed(result.partition(), asked.version(), e);
            return true;
        }
    }

    private void outOfRange(Wire.FetchResult result, FetchBuffer.Position asked) {
        if (asked.fromStart()) {
            sink.reset(result.partition(), asked.version(), result.logStartOffset());
            return;
        }
        if (settings.onOutOfRange() == ConsumerConfig.OnOutOfRange.FAIL) {
            sink.failed(
                    result.partition(),
                    asked.version(),
                    new OffsetOutOfRangeException(
                            result.partition(), asked.fetchOffset(), result.logStartOffset(), -1));
            return;
        }
        LogPosition end = settings.onOutOfRange() == ConsumerConfig.OnOutOfRange.EARLIEST
                ? LogPosition.EARLIEST
                : LogPosition.LATEST;
        offsets.find(result.partition(), asked.topicId(), end, OFFSET_PATIENCE, reply -> {
            Long found = reply.orNull();
            if (found != null && !closed) {
                sink.reset(result.partition(), asked.version(), found);
            }
        });
    }
}
