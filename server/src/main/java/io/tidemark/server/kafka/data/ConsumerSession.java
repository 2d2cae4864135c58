package io.tidemark.server.kafka.data;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.FetchMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.FetchMessages.TopicResult;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.runtime.Cancellable;
import io.tidemark.server.api.Caller;
import io.tidemark.server.kafka.data.SessionPartition.WireName;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * A consumer's fetch session (KIP-227): the partitions that its requests need not repeat. It needs no lock, because a connection has one
 * fetch at a time, whose steps follow each other. Only {@link #cancel} is concurrent with them.
 */
final class ConsumerSession implements Cancellable {
    private static final long SESSION_BYTES = 1_024;

    /** Includes what a read of the partition holds, since the request that causes it may be tiny. */
    private static final long PARTITION_BYTES = 512;

    private final int id;
    private final boolean usesTopicIds;
    private final ConsumerSessions.Share share;
    private final SessionMarks marks;
    private final Map<WireName, SessionPartition> partitions = new LinkedHashMap<>();
    private long sizeBytes = SESSION_BYTES;
    private long nextRank;
    private int epoch = 1;

    /** Reads some partitions of the session, and passes the results to {@link #news}. */
    @FunctionalInterface
    interface Read {
        void start(int maxWaitMs, int minBytes, List<FetchMessages.Topic> topics);
    }

    private ConsumerSession(int id, boolean usesTopicIds, ConsumerSessions.Share share, SessionMarks marks) {
        this.id = id;
        this.usesTopicIds = usesTopicIds;
        this.share = share;
        this.marks = marks;
    }

    /** Null if there is no room. */
    static @Nullable ConsumerSession open(ConsumerSessions all, FetchMessages.Request request, boolean usesTopicIds) {
        int count = 0;
        long neededBytes = SESSION_BYTES;
        for (FetchMessages.Topic topic : request.topics()) {
            count += topic.partitions().size();
            neededBytes += topic.partitions().size() * partitionBytes(topic.topic());
        }
        ConsumerSessions.Share share = all.new Share();
        if (!share.tryResize(count, neededBytes)) {
            return null;
        }
        SessionMarks marks = new SessionMarks(all.newWatch(), KafkaFetch.isolation(request.isolationLevel()));
        ConsumerSession session = new ConsumerSession(all.newId(), usesTopicIds, share, marks);
        session.put(request.topics());
        return session;
    }

    /** 0 and -1 have other meanings, so the greatest epoch is followed by 1. */
    static int epochAfter(int epoch) {
        return epoch == Integer.MAX_VALUE ? 1 : epoch + 1;
    }

    int id() {
        return id;
    }

    boolean isEmpty() {
        return partitions.isEmpty();
    }

    /** Why an incremental request of this session is refused; NONE if it is not. */
    KafkaError check(int requestEpoch, boolean requestUsesTopicIds) {
        if (requestEpoch != epoch) {
            return KafkaError.INVALID_FETCH_SESSION_EPOCH;
        }
        return requestUsesTopicIds == usesTopicIds ? KafkaError.NONE : KafkaError.FETCH_SESSION_TOPIC_ID_ERROR;
    }

    /** Applies an incremental request. If it returns false there was no room, and the session must be closed. */
    boolean update(FetchMessages.Request request) {
        epoch = epochAfter(epoch);
        put(request.topics());
        for (FetchMessages.ForgottenTopic topic : request.forgottenTopicsData()) {
            for (int index : topic.partitions()) {
                SessionPartition removed = partitions.remove(new WireName(topic.topic(), topic.topicId(), index));
                if (removed != null) {
                    sizeBytes -= partitionBytes(topic.topic());
                    marks.removed(removed);
                }
            }
        }
        return share.tryResize(partitions.size(), sizeBytes);
    }

    /**
     * Waits as the request says, and then has the partitions read that may have news.
     *
     * @param entries gives null for a partition whose topic is unknown
     */
    void await(
            FetchMessages.Request request,
            Caller caller,
            Function<SessionPartition, ConsumerFetch.@Nullable Entry> entries,
            Read read) {
        boolean isStuck = marks.isStuck();
        marks.prepare(
                caller,
                KafkaFetch.isolation(request.isolationLevel()),
                KafkaFetch.rack(request),
                partitions.values(),
                entries);
        if (isStuck) {
            read.start(request.maxWaitMs(), request.minBytes(), inOrder(marks.take()));
        } else {
            // With no minimum the read waits for no records, but it may use the time that is left to wait for memory.
            marks.await(
                    KafkaFetch.minBytes(request),
                    request.maxWaitMs(),
                    leftMs -> read.start(leftMs, 0, inOrder(marks.take())));
        }
    }

    /** Remembers the results as sent, and returns those that an incremental response must contain. */
    List<TopicResult> news(List<TopicResult> results) {
        List<TopicResult> news = new ArrayList<>();
        for (TopicResult topic : results) {
            List<PartitionResult> kept = new ArrayList<>();
            for (PartitionResult result : topic.partitions()) {
                SessionPartition partition = Objects.requireNonNull(
                        partitions.get(new WireName(topic.topic(), topic.topicId(), result.partitionIndex())));
                marks.onResult(partition, result);
                if (partition.update(result)) {
                    kept.add(result);
                }
                if (result.hasRecords()) {
                    // Otherwise the first partitions could fill every response (KAFKA-12330).
                    partition.rank = nextRank++;
                }
            }
            if (!kept.isEmpty()) {
                news.add(new TopicResult(topic.topic(), topic.topicId(), kept));
            }
        }
        return news;
    }

    @Override
    public void cancel() {
        marks.close();
        share.release();
    }

    private void put(List<FetchMessages.Topic> topics) {
        for (FetchMessages.Topic topic : topics) {
            for (FetchMessages.Partition asked : topic.partitions()) {
                WireName key = new WireName(topic.topic(), topic.topicId(), asked.partition());
                SessionPartition partition = partitions.get(key);
                if (partition == null) {
                    partition = new SessionPartition(key, asked, nextRank++);
                    partitions.put(key, partition);
                    sizeBytes += partitionBytes(topic.topic());
                }
                partition.asked = asked;
                marks.changed(partition);
            }
        }
    }

    /** Each partition may keep the name from another request. */
    private static long partitionBytes(String topic) {
        return PARTITION_BYTES + 2L * topic.length();
    }

    /** A topic appears again wherever another one lies between its partitions. */
    private static List<FetchMessages.Topic> inOrder(Collection<SessionPartition> chosen) {
        List<SessionPartition> sorted = new ArrayList<>(chosen);
        sorted.sort(Comparator.comparingLong(partition -> partition.rank));
        List<FetchMessages.Topic> topics = new ArrayList<>();
        FetchMessages.Topic last = null;
        for (SessionPartition partition : sorted) {
            WireName key = partition.key;
            if (last == null
                    || !last.topic().equals(key.topic())
                    || !last.topicId().equals(key.topicId())) {
                last = new FetchMessages.Topic(key.topic(), key.topicId(), new ArrayList<>());
                topics.add(last);
            }
            last.partitions().add(partition.asked);
        }
        return topics;
    }
}
