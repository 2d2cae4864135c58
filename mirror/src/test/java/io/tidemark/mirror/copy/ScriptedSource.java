package io.tidemark.mirror.copy;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.ListOffsetsMessages;
import io.tidemark.kafka.wire.messages.MetadataMessages;
import io.tidemark.kafka.wire.messages.OffsetForLeaderEpochMessages;
import io.tidemark.mirror.source.OffsetQueries;
import io.tidemark.mirror.source.SourceConnection;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.Sources;
import io.tidemark.model.Endpoint;
import io.tidemark.record.RecordBatch;
import io.tidemark.runtime.EventLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/** One broker with one partition, which responds as Kafka 2.4 or a later one does, without sessions. */
final class ScriptedSource implements Sources {
    static final UUID TOPIC_ID = new UUID(7, 7);

    static final int FIRST_FETCH_BY_ID = 13;
    private static final Duration LATENCY = Duration.ofMillis(1);

    final List<ByteBuffer> batches = new ArrayList<>();

    /** Where each epoch begins. */
    final NavigableMap<Integer, Long> epochs = new TreeMap<>(Map.of(0, 0L));

    String clusterId = "source";
    UUID topicId = TOPIC_ID;
    boolean hasTopic = true;
    boolean isDown;
    long startOffset;
    long endOffset;
    int batchesPerFetch = 4;
    long sentBytes;
    Duration fetchTime = LATENCY;

    /** Whether a quota empties every response to a fetch. */
    boolean throttles;

    /** Added to the next end of an epoch that it tells. */
    long epochEndError;

    /** A fetch that asks for more gets no records, as from a remote storage that is too slow. */
    int mostBytesInTime = Integer.MAX_VALUE;

    int newestFetchVersion = FetchMessages.API.maxVersion();

    /** What a response suffers on its way. */
    Damage damage = new Damage() {};

    interface Damage {
        default <R> R of(Api<?, R> api, int version, R response) {
            return response;
        }
    }

    int epoch() {
        return epochs.lastKey();
    }

    void elect(int epoch) {
        epochs.put(epoch, endOffset);
    }

    void append(int count, int records) {
        for (int i = 0; i < count; i++) {
            add(Batches.batch(endOffset, records, epoch()));
        }
    }

    void add(ByteBuffer batch) {
        batches.add(batch);
        endOffset = RecordBatch.at(batch, 0).nextOffset();
    }

    /** Removes the batches that begin in the range. */
    void remove(long from, long to) {
        batches.removeIf(batch -> batch.getLong(0) >= from && batch.getLong(0) < to);
    }

    void truncate(long offset) {
        remove(offset, Long.MAX_VALUE);
        endOffset = offset;
    }

    @Override
    public CompletableFuture<SourceConnection> connect(String name, Optional<Endpoint> broker, EventLoop loop) {
        return later(loop, LATENCY, () -> new SourceConnection() {
            private boolean isOpen = true;

            @Override
            public int version(Api<?, ?> api) {
                return api.equals(FetchMessages.API) ? newestFetchVersion : api.maxVersion();
            }

            @Override
            @SuppressWarnings("unchecked")
            public <Q, R> CompletableFuture<R> call(Api<Q, R> api, int version, Q request, Duration timeout) {
                Duration wait = request instanceof FetchMessages.Request fetch
                                && fetch.sessionEpoch() == 0
                                && offsetOf(fetch) == endOffset
                        ? Duration.ofMillis(fetch.maxWaitMs())
                        : api.equals(FetchMessages.API) ? fetchTime : LATENCY;
                return later(loop, wait, () -> damage.of(api, version, (R) respond(request)))
                        .whenComplete((response, failure) -> isOpen &= failure == null);
            }

            @Override
            public boolean isOpen() {
                return isOpen;
            }

            @Override
            public void close() {
                isOpen = false;
            }
        });
    }

    private <T> CompletableFuture<T> later(EventLoop loop, Duration delay, Supplier<T> result) {
        CompletableFuture<Void> due = new CompletableFuture<>();
        loop.schedule(delay, () -> due.complete(null));
        return due.thenApply(now -> {
            if (isDown) {
                throw new SourceException(SourceException.Kind.UNREACHABLE, "the source is down");
            }
            return result.get();
        });
    }

    private Object respond(Object request) {
        if (request instanceof MetadataMessages.Request asked) {
            return metadata(asked);
        }
        if (request instanceof OffsetForLeaderEpochMessages.Request asked) {
            return epochEnd(asked.topics().get(0).partitions().get(0));
        }
        if (request instanceof ListOffsetsMessages.Request asked) {
            ListOffsetsMessages.Partition partition =
                    asked.topics().get(0).partitions().get(0);
            KafkaError error = fence(partition.currentLeaderEpoch());
            long offset = partition.timestamp() == OffsetQueries.LATEST ? endOffset : startOffset;
            return new ListOffsetsMessages.Response(List.of(new ListOffsetsMessages.TopicResult(
                    CopyRig.NAME.topic(), List.of(new ListOffsetsMessages.PartitionResult(0, error, -1, offset, -1)))));
        }
        return fetch((FetchMessages.Request) request);
    }

    private MetadataMessages.Response metadata(MetadataMessages.Request request) {
        MetadataMessages.TopicResult topic = new MetadataMessages.TopicResult(
                hasTopic ? KafkaError.NONE : KafkaError.UNKNOWN_TOPIC_OR_PARTITION,
                CopyRig.NAME.topic(),
                topicId,
                false,
                List.of(new MetadataMessages.PartitionResult(
                        KafkaError.NONE, 0, 1, epoch(), List.of(1), List.of(1), List.of())),
                0);
        return new MetadataMessages.Response(
                List.of(new MetadataMessages.Broker(1, "kafka", 9092, null)),
                clusterId,
                1,
                request.topics().isEmpty() ? List.of() : List.of(topic),
                0,
                KafkaError.NONE);
    }

    private OffsetForLeaderEpochMessages.Response epochEnd(OffsetForLeaderEpochMessages.Partition asked) {
        int epoch = Objects.requireNonNullElse(epochs.floorKey(asked.leaderEpoch()), asked.leaderEpoch());
        Map.Entry<Integer, Long> next = epochs.higherEntry(asked.leaderEpoch());
        long told = (next == null ? endOffset : next.getValue()) + epochEndError;
        epochEndError = 0;
        return new OffsetForLeaderEpochMessages.Response(List.of(new OffsetForLeaderEpochMessages.TopicResult(
                CopyRig.NAME.topic(),
                List.of(new OffsetForLeaderEpochMessages.PartitionResult(
                        fence(asked.currentLeaderEpoch()), 0, epoch, told)))));
    }

    private FetchMessages.Response fetch(FetchMessages.Request request) {
        if (request.sessionEpoch() > 0) {
            return new FetchMessages.Response(KafkaError.FETCH_SESSION_ID_NOT_FOUND, 0, List.of(), List.of());
        }
        if (throttles) {
            return new FetchMessages.Response(KafkaError.NONE, 0, List.of(), List.of(), 1_000);
        }
        boolean isInTime = request.topics().get(0).partitions().get(0).partitionMaxBytes() <= mostBytesInTime;
        long offset = offsetOf(request);
        UUID askedId = request.topics().get(0).topicId();
        KafkaError error = fence(request.topics().get(0).partitions().get(0).currentLeaderEpoch());
        if (newestFetchVersion >= FIRST_FETCH_BY_ID && !askedId.equals(Absent.TOPIC_ID) && !askedId.equals(topicId)) {
            error = KafkaError.UNKNOWN_TOPIC_ID;
        } else if (error == KafkaError.NONE && (offset < startOffset || offset > endOffset)) {
            error = KafkaError.OFFSET_OUT_OF_RANGE;
        }
        ByteBuffer records = Batches.join(fitting(
                request.maxBytes(),
                batches.stream()
                        .filter(batch -> RecordBatch.at(batch, 0).lastOffset() >= offset)
                        .limit(error == KafkaError.NONE && isInTime ? batchesPerFetch : 0)
                        .toList()));
        sentBytes += records.remaining();
        FetchMessages.PartitionResult result = new FetchMessages.PartitionResult(
                0, error, endOffset, endOffset, startOffset, null, null, null, -1, records);
        return new FetchMessages.Response(
                KafkaError.NONE,
                0,
                List.of(new FetchMessages.TopicResult(CopyRig.NAME.topic(), askedId, List.of(result))),
                List.of());
    }

    /** As a broker does, at least one. */
    private static List<ByteBuffer> fitting(int maxBytes, List<ByteBuffer> batches) {
        int bytes = 0;
        for (int count = 0; count < batches.size(); count++) {
            bytes += batches.get(count).remaining();
            if (bytes > maxBytes) {
                return batches.subList(0, Math.max(1, count));
            }
        }
        return batches;
    }

    private static long offsetOf(FetchMessages.Request request) {
        return request.topics().get(0).partitions().get(0).fetchOffset();
    }

    private KafkaError fence(int currentEpoch) {
        if (!hasTopic) {
            return KafkaError.UNKNOWN_TOPIC_OR_PARTITION;
        }
        return currentEpoch == epoch() ? KafkaError.NONE : KafkaError.FENCED_LEADER_EPOCH;
    }
}
