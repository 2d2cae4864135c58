package io.tidemark.mirror.verify;

import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceConnection;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.mirror.source.SourceMetadata;
import io.tidemark.model.Isolation;
import io.tidemark.model.mirror.Digests;
import io.tidemark.model.mirror.LocalEnds.Transaction;
import io.tidemark.runtime.Clock;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.LongFunction;

/** Reads the beginning of a range of one log, for a bounded time, and hashes it. Confined to the loop on which the fetches complete. */
public final class DigestQuery {
    /** Of one fetch. */
    public static final int FETCH_BYTES = 4 << 20;

    /** Of one fetch. Only offsets that exist are read, so it waits for nothing but a tier. */
    public static final int FETCH_WAIT_MS = 500;

    /** No fetch begins after this time. */
    private static final Duration TURN = Duration.ofSeconds(1);

    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(30);
    private static final int LAST_VERSION_WITH_NAMES = 12;
    private static final int CONSUMER = -1;
    private static final int NO_SESSION = -1;

    private final Digester digester;
    private final LongFunction<CompletableFuture<Fetched>> fetch;
    private final Clock clock;
    private final long startNs;

    /** @param problem empty unless the fetch has failed */
    public record Fetched(String problem, ByteBuffer batches, List<Transaction> aborted) {
        public static Fetched failed(String problem) {
            return new Fetched(problem, ByteBuffer.allocate(0), List.of());
        }
    }

    private DigestQuery(Digests.Range range, LongFunction<CompletableFuture<Fetched>> fetch, Clock clock) {
        this.digester = new Digester(range);
        this.fetch = fetch;
        this.clock = clock;
        this.startNs = clock.monotonicNs();
    }

    /** With which a range is fetched. */
    public static Isolation isolation(Digests.Range range) {
        return range.detail() == Digests.Detail.RECORDS ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED;
    }

    /** @param fetch reads from an offset as a consumer of Kafka's protocol does */
    public static CompletableFuture<Digests> of(
            Digests.Range range, LongFunction<CompletableFuture<Fetched>> fetch, Clock clock) {
        return new DigestQuery(range, fetch, clock).next();
    }

    /** It fetches on the shared connection to the leader, so nothing else may use this cluster meanwhile. */
    public static CompletableFuture<Digests> ofSource(Digests.Range range, SourceCluster source, Clock clock) {
        return source.metadata(List.of(range.partition().topic())).thenCompose(metadata -> {
            SourceMetadata.Leader leader = metadata.leader(range.partition())
                    .orElseThrow(() -> new SourceException(
                            SourceException.Kind.REFUSED, range.partition() + " has no leader at the source"));
            return source.shared(leader.brokerId())
                    .thenCompose(broker -> of(range, offset -> fetch(broker, leader.epoch(), range, offset), clock));
        });
    }

    private CompletableFuture<Digests> next() {
        long from = digester.nextOffset();
        return fetch.apply(from).thenCompose(fetched -> {
            if (fetched.problem().isEmpty()) {
                digester.onBatches(fetched.batches(), fetched.aborted());
            } else {
                digester.onProblem(fetched.problem());
            }
            boolean goesOn = digester.wantsMore()
                    && digester.nextOffset() > from
                    && clock.monotonicNs() - startNs < TURN.toNanos();
            return goesOn ? next() : CompletableFuture.completedFuture(digester.result());
        });
    }

    private static CompletableFuture<Fetched> fetch(
            SourceConnection broker, int leaderEpoch, Digests.Range range, long offset) {
        int version = Math.min(broker.version(FetchMessages.API), LAST_VERSION_WITH_NAMES);
        if (version < 0) {
            throw new SourceException(SourceException.Kind.UNSUPPORTED, "the source has no usable version of Fetch");
        }
        FetchMessages.Partition partition =
                new FetchMessages.Partition(range.partition().partition(), leaderEpoch, offset, -1, -1, FETCH_BYTES);
        FetchMessages.Request request = new FetchMessages.Request(
                CONSUMER,
                FETCH_WAIT_MS,
                1,
                FETCH_BYTES,
                isolation(range) == Isolation.READ_COMMITTED ? 1 : 0,
                0,
                NO_SESSION,
                List.of(new FetchMessages.Topic(range.partition().topic(), Absent.TOPIC_ID, List.of(partition))),
                List.of(),
                "");
        return broker.call(FetchMessages.API, version, request, FETCH_TIMEOUT)
                .thenApply(response -> response.responses().stream()
                        .filter(topic -> topic.topic().equals(range.partition().topic()))
                        .flatMap(topic -> topic.partitions().stream())
                        .filter(result -> result.partitionIndex() == partition.partition())
                        .findFirst()
                        .map(DigestQuery::fetched)
                        // A source that throttles leaves the partition out.
                        .orElseGet(() -> Fetched.failed("the source has not returned the partition")));
    }

    private static Fetched fetched(FetchMessages.PartitionResult result) {
        return result.errorCode() == KafkaError.NONE
                ? new Fetched(
                        "",
                        result.records(),
                        Objects.requireNonNullElse(
                                        result.abortedTransactions(), List.<FetchMessages.AbortedTransaction>of())
                                .stream()
                                .map(each -> new Transaction(each.producerId(), each.firstOffset()))
                                .toList())
                : Fetched.failed("the source responds with " + result.errorCode());
    }
}
