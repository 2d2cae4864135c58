package io.tidemark.server.kafka.data;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.log.LeaderEpochs;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.FetchMessages.AbortedTransaction;
import io.tidemark.kafka.wire.messages.FetchMessages.EpochEndOffset;
import io.tidemark.kafka.wire.messages.FetchMessages.PartitionResult;
import io.tidemark.kafka.wire.messages.FetchMessages.TopicResult;
import io.tidemark.kafka.wire.messages.LeaderIdAndEpoch;
import io.tidemark.model.AbortedTxn;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.Isolation;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.ReaderKind;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.runtime.Clock;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.ClusterMetadata;
import io.tidemark.server.kafka.Exchange;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Reads the partitions of a Fetch. Every client is a consumer, whatever its replica id: followers use the peer listener. */
final class KafkaFetch {
    /** Delays a response that is empty because the broker is overloaded or a partition does not exist, so that the client does not spin. */
    static final Duration RETRY_PAUSE = Duration.ofMillis(100);

    private static final int OLDEST_VERSION = 4;
    private static final int FIRST_VERSION_WITH_IDS = 13;

    /** A longer rack counts as none: each partition of a session may keep the one of another request. */
    private static final int MAX_RACK_LENGTH = 255;

    private final BrokerApi api;
    private final Scheduler scheduler;
    private final Clock clock;

    KafkaFetch(BrokerApi api, Scheduler scheduler, Clock clock) {
        this.clock = clock;
        this.api = api;
        this.scheduler = scheduler;
    }

    /** @param select chooses the response's partitions from those of the request; called once, on any thread */
    void fetch(
            FetchMessages.Request request,
            Exchange<FetchMessages.Response> exchange,
            int sessionId,
            UnaryOperator<List<TopicResult>> select) {
        new Call(exchange, isolation(request.isolationLevel()), sessionId, select, redirects(request, exchange))
                .start(request);
    }

    /** Gives the entry that a read of a session's partition would have; null if the caller can find no such topic. For one request. */
    Function<SessionPartition, ConsumerFetch.@Nullable Entry> entries(
            FetchMessages.Request request, Exchange<FetchMessages.Response> exchange) {
        Redirects redirects = redirects(request, exchange);
        boolean mayRedirect = redirects != null && redirects.mayRedirect(clock.monotonicNs());
        Map<TopicId, String> names = new HashMap<>();
        return each -> {
            TopicId id = usesTopicIds(exchange) ? TopicId.of(each.key.topicId()) : null;
            String name = id == null
                    ? each.key.topic()
                    : names.computeIfAbsent(
                            id, missing -> lookUp(exchange.caller(), missing).name());
            TopicPartition partition = Parts.partition(name, each.key.index());
            return partition == null ? null : entry(partition, id, each.asked).inRack(rack(request), mayRedirect);
        };
    }

    /** Null for a consumer without a rack. */
    private static @Nullable Redirects redirects(
            FetchMessages.Request request, Exchange<FetchMessages.Response> exchange) {
        return rack(request).isEmpty() ? null : exchange.connectionState().attachment(Redirects.class, Redirects::new);
    }

    static String rack(FetchMessages.Request request) {
        return request.rackId().length() <= MAX_RACK_LENGTH ? request.rackId() : "";
    }

    /** The name is empty if there is an error. */
    private ClusterMetadata.Topic lookUp(Caller caller, TopicId id) {
        return api.metadata().topicsById(caller).apply(id);
    }

    static int minBytes(FetchMessages.Request request) {
        return Math.min(Math.max(0, request.minBytes()), Math.max(1, request.maxBytes()));
    }

    /** Whether the partition has no error, but was not read. */
    static boolean isThrottled(PartitionResult result) {
        return result.errorCode() == KafkaError.NONE && result.logStartOffset() < 0;
    }

    static boolean usesTopicIds(Exchange<FetchMessages.Response> exchange) {
        return exchange.version() >= FIRST_VERSION_WITH_IDS;
    }

    /** An unknown level gets the stricter one. */
    static Isolation isolation(int level) {
        return level == 0 ? Isolation.READ_UNCOMMITTED : Isolation.READ_COMMITTED;
    }

    private static ConsumerFetch.Entry entry(
            TopicPartition partition, @Nullable TopicId id, FetchMessages.Partition asked) {
        // A negative offset is out of range like one beyond the end, and only the leader may say so.
        boolean negative = asked.fetchOffset() < 0;
        return new ConsumerFetch.Entry(
                partition,
                asked.currentLeaderEpoch(),
                negative ? Long.MAX_VALUE : asked.fetchOffset(),
                negative ? -1 : Math.max(-1, asked.lastFetchedEpoch()),
                Math.max(0, asked.partitionMaxBytes()),
                id);
    }

    /**
     * Whether the result is only the empty batch that ends a compacted log. kafka-python 2.0.2, which uses the oldest version, throws on
     * such a response; Kafka does not send one there, because it never compacts the end of an idle log.
     */
    private static boolean isEmptyEnd(ConsumerFetch.Result result) {
        ByteBuffer batches = result.batches();
        if (batches.remaining() < RecordBatch.HEADER_BYTES) {
            return false;
        }
        RecordBatch first = RecordBatch.headerAt(batches, batches.position());
        return first.recordCount() == 0 && first.nextOffset() >= result.highWatermark();
    }

    /** One request. Its steps follow each other, so it needs no lock. */
    private final class Call {
        private final Exchange<FetchMessages.Response> exchange;
        private final Isolation isolation;
        private final int sessionId;
        private final UnaryOperator<List<TopicResult>> select;
        private final Leaders leaders;
        private final @Nullable Redirects redirects;
        private final ReadLease lease = api.fetch().lease();
        private final Parts<ConsumerFetch.Result, PartitionResult> parts = new Parts<>();
        private final List<ConsumerFetch.Entry> entries = new ArrayList<>();

        Call(
                Exchange<FetchMessages.Response> exchange,
                Isolation isolation,
                int sessionId,
                UnaryOperator<List<TopicResult>> select,
                @Nullable Redirects redirects) {
            this.redirects = redirects;
            this.exchange = exchange;
            this.isolation = isolation;
            this.sessionId = sessionId;
            this.select = select;
            this.leaders = new Leaders(api.metadata(), exchange.caller());
        }

        void start(FetchMessages.Request request) {
            for (FetchMessages.Topic topic : request.topics()) {
                parts.startTopic(topic.topic(), topic.topicId());
                if (usesTopicIds(exchange)) {
                    addById(topic);
                } else {
                    add(topic, topic.topic(), null);
                }
            }
            if (redirects != null) {
                long nowNs = clock.monotonicNs();
                redirects.onFetch(entries, nowNs);
                boolean mayRedirect = redirects.mayRedirect(nowNs);
                entries.replaceAll(entry -> entry.inRack(rack(request), mayRedirect));
            }
            if (exchange.sendsFiles()) {
                lease.acceptRanges();
            }
            int maxBytes = Math.max(0, request.maxBytes());
            exchange.cancelOnClose(api.fetch()
                    .fetch(
                            exchange.caller(),
                            new ConsumerFetch.Request(
                                    Math.max(0, request.maxWaitMs()),
                                    minBytes(request),
                                    maxBytes,
                                    entries,
                                    ReaderKind.KAFKA,
                                    lease,
                                    isolation),
                            this::onResults));
        }

        private void addById(FetchMessages.Topic topic) {
            TopicId id = TopicId.of(topic.topicId());
            ClusterMetadata.Topic found = lookUp(exchange.caller(), id);
            if (found.error() == ErrorCode.NONE) {
                add(topic, found.name(), id);
                return;
            }
            KafkaError error =
                    found.error().isDenial() ? KafkaError.TOPIC_AUTHORIZATION_FAILED : KafkaError.UNKNOWN_TOPIC_ID;
            topic.partitions().forEach(asked -> parts.refuse(found.error(), failed(asked.partition(), error, null)));
        }

        private void add(FetchMessages.Topic topic, String name, @Nullable TopicId id) {
            for (FetchMessages.Partition asked : topic.partitions()) {
                TopicPartition partition = Parts.partition(name, asked.partition());
                if (partition == null) {
                    parts.refuse(
                            ErrorCode.UNKNOWN_TOPIC_OR_PARTITION,
                            failed(asked.partition(), KafkaError.UNKNOWN_TOPIC_OR_PARTITION, null));
                } else {
                    entries.add(entry(partition, id, asked));
                    parts.accept(result -> convert(result, id, asked.fetchOffset()));
                }
            }
        }

        private void onResults(List<ConsumerFetch.Result> results) {
            ErrorCode outcome = parts.outcome(results, ConsumerFetch.Result::error);
            // Records are never held back: they occupy the memory that the broker is short of.
            boolean pause = outcome != ErrorCode.NONE
                    && (results.isEmpty()
                            ? !outcome.isDenial()
                            : results.stream().anyMatch(this::wouldRecur))
                    && results.stream().noneMatch(result -> result.sizeBytes() > 0);
            if (pause && !exchange.isStopping()) {
                scheduler.schedule(RETRY_PAUSE, () -> respond(results, outcome, ReadLease.NONE));
            } else {
                respond(results, outcome, lease);
            }
        }

        /** Whether the client would ask again at once, and get the same. News of another leader must not be delayed. */
        private boolean wouldRecur(ConsumerFetch.Result result) {
            ErrorCode error = leaders.refine(result.partition(), result.error());
            return error == ErrorCode.THROTTLED || error == ErrorCode.UNKNOWN_TOPIC_OR_PARTITION;
        }

        private void respond(List<ConsumerFetch.Result> results, ErrorCode outcome, ReadLease batches) {
            List<TopicResult> topics = select.apply(parts.merge(results, TopicResult::new));
            exchange.respond(
                    new FetchMessages.Response(KafkaError.NONE, sessionId, topics, leaders.endpoints()),
                    outcome,
                    batches);
        }

        private PartitionResult convert(ConsumerFetch.Result result, @Nullable TopicId id, long fetchOffset) {
            TopicPartition partition = result.partition();
            if (result.error() != ErrorCode.NONE) {
                KafkaError error = DataErrors.ofFetch(leaders.refine(partition, result.error()), exchange.version());
                return error == KafkaError.NONE ? throttled(partition, id) : refused(partition, fetchOffset, error);
            }
            LeaderEpochs.EpochEnd diverging = result.diverging();
            return new PartitionResult(
                    partition.partition(),
                    KafkaError.NONE,
                    result.highWatermark(),
                    result.lastStableOffset(),
                    result.logStartOffset(),
                    diverging == null ? null : new EpochEndOffset(diverging.epoch(), diverging.endOffset()),
                    null,
                    aborted(result.aborted()),
                    preferredReplica(result, fetchOffset),
                    exchange.version() == OLDEST_VERSION && isEmptyEnd(result)
                            ? ByteBuffer.allocate(0)
                            : result.batches(),
                    result.rangeBytes());
        }

        /** A follower without the client's listener is not named. The client then comes back, and is served here. */
        private int preferredReplica(ConsumerFetch.Result result, long fetchOffset) {
            int follower = result.preferredReplica();
            if (redirects == null || follower < 0) {
                return -1;
            }
            long end = isolation == Isolation.READ_COMMITTED ? result.lastStableOffset() : result.highWatermark();
            redirects.onRedirected(result.partition(), fetchOffset, fetchOffset < end, clock.monotonicNs());
            return leaders.isReachable(result.partition(), follower) ? follower : -1;
        }

        private PartitionResult refused(TopicPartition partition, long fetchOffset, KafkaError error) {
            LeaderIdAndEpoch leader = leaders.hint(partition, error);
            if (redirects != null
                    && leader != null
                    && error == KafkaError.NOT_LEADER_OR_FOLLOWER
                    && redirects.onRefused(partition, fetchOffset)) {
                return new PartitionResult(
                        partition.partition(),
                        KafkaError.NONE,
                        -1,
                        -1,
                        -1,
                        null,
                        null,
                        aborted(List.of()),
                        leader.leaderId(),
                        ByteBuffer.allocate(0));
            }
            return failed(partition.partition(), error, leader);
        }

        /** By first offset, because kafkajs takes the list for sorted. */
        private @Nullable List<AbortedTransaction> aborted(List<AbortedTxn> found) {
            if (isolation == Isolation.READ_UNCOMMITTED) {
                return null;
            }
            return found.isEmpty()
                    ? List.of()
                    : found.stream()
                            .sorted(Comparator.comparingLong(AbortedTxn::firstOffset))
                            .map(each -> new AbortedTransaction(each.producerId(), each.firstOffset()))
                            .toList();
        }

        /** Clients compute their lag and the end of the partition from both offsets, also when there are no records. */
        private PartitionResult throttled(TopicPartition partition, @Nullable TopicId id) {
            // In this order, so that the stable offset is not the greater one.
            long stable = end(partition, id, Isolation.READ_COMMITTED);
            return empty(
                    partition.partition(),
                    KafkaError.NONE,
                    end(partition, id, Isolation.READ_UNCOMMITTED),
                    stable,
                    null);
        }

        /** -1 if it is unknown. */
        private long end(TopicPartition partition, @Nullable TopicId id, Isolation level) {
            return api.offsets().latest(exchange.caller(), partition, id, level) instanceof OffsetLookup.Found found
                    ? found.offset()
                    : -1;
        }

        private PartitionResult failed(int index, KafkaError error, @Nullable LeaderIdAndEpoch leader) {
            return empty(index, error, -1, -1, leader);
        }

        private PartitionResult empty(
                int index, KafkaError error, long highWatermark, long stable, @Nullable LeaderIdAndEpoch leader) {
            return new PartitionResult(
                    index,
                    error,
                    highWatermark,
                    stable,
                    -1,
                    null,
                    leader,
                    aborted(List.of()),
                    -1,
                    ByteBuffer.allocate(0));
        }
    }
}
