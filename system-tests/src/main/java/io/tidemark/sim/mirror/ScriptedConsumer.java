package io.tidemark.sim.mirror;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.messages.Absent;
import io.tidemark.kafka.wire.messages.FetchMessages;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.OffsetCommitMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import io.tidemark.mirror.source.SourceCluster;
import io.tidemark.mirror.source.SourceConnection;
import io.tidemark.mirror.source.SourceException;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.EventLoop;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimCluster;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;

/** A consumer without leader epochs, of a group that no link copies. Each call lets time pass until a healed cluster has responded. */
final class ScriptedConsumer {
    private static final int ID = 570;
    private static final String GROUP = "local";
    private static final Duration TIMEOUT = Duration.ofSeconds(5);
    private static final Duration BACKOFF = Duration.ofMillis(50);
    private static final int ATTEMPTS = 200;
    private static final int LAST_FETCH_BY_NAME = 12;
    private static final int LAST_OFFSETS_BY_NAME = 9;

    private final SimCluster cluster;
    private final TopicPartition partition;
    private final EventLoop loop;
    private final SourceCluster brokers;

    ScriptedConsumer(SimCluster cluster, KafkaNetwork clients, TopicPartition partition) {
        ProcessThreads threads = new ProcessThreads(cluster.world(), ID, "client/" + ID);
        this.cluster = cluster;
        this.partition = partition;
        this.loop = threads.open("consumer");
        this.brokers = new SourceCluster(clients.sourcesOf(threads), "mirror", "", loop, TIMEOUT);
    }

    /** The leader's response to one fetch. */
    KafkaError fetch(long offset) {
        var topic = new FetchMessages.Topic(
                partition.topic(),
                Absent.TOPIC_ID,
                List.of(new FetchMessages.Partition(partition.partition(), -1, offset, -1, -1, 1)));
        var request = new FetchMessages.Request(-1, 0, 1, 1, 0, 0, -1, List.of(topic), List.of(), "");
        SourceConnection leader =
                await(() -> brokers.shared(cluster.leader(partition).orElseThrow()));
        FetchMessages.Response response =
                await(() -> leader.call(FetchMessages.API, LAST_FETCH_BY_NAME, request, TIMEOUT));
        return response.responses().getFirst().partitions().getFirst().errorCode();
    }

    void commit(long offset) {
        var topic = new OffsetCommitMessages.Topic(
                partition.topic(),
                Absent.TOPIC_ID,
                List.of(new OffsetCommitMessages.Partition(partition.partition(), offset, -1, "")));
        var request = new OffsetCommitMessages.Request(GROUP, -1, "", null, -1, List.of(topic));
        var _ = atCoordinator(
                OffsetCommitMessages.API,
                request,
                response -> response.topics().getFirst().partitions().getFirst().errorCode() == KafkaError.NONE);
    }

    long committed() {
        var topic = new OffsetFetchMessages.Topic(partition.topic(), Absent.TOPIC_ID, List.of(partition.partition()));
        var request = new OffsetFetchMessages.Request(
                List.of(new OffsetFetchMessages.Group(GROUP, null, -1, List.of(topic))), false);
        OffsetFetchMessages.Response found = atCoordinator(
                OffsetFetchMessages.API,
                request,
                response -> response.groups().getFirst().errorCode() == KafkaError.NONE);
        return found.groups()
                .getFirst()
                .topics()
                .getFirst()
                .partitions()
                .getFirst()
                .committedOffset();
    }

    private <Q, R> R atCoordinator(Api<Q, R> api, Q request, Predicate<R> isServed) {
        var search = new FindCoordinatorMessages.Request(0, List.of(GROUP));
        for (int attempt = 0; attempt < ATTEMPTS; attempt++) {
            FindCoordinatorMessages.Coordinator found = await(
                            () -> brokers.callAny(FindCoordinatorMessages.API, search))
                    .coordinators()
                    .getFirst();
            if (found.errorCode() == KafkaError.NONE) {
                SourceConnection coordinator = await(() -> brokers.shared(found.nodeId()));
                R response = await(() -> coordinator.call(api, LAST_OFFSETS_BY_NAME, request, TIMEOUT));
                if (isServed.test(response)) {
                    return response;
                }
            }
            cluster.run(BACKOFF);
        }
        throw MirrorRule.M5.violation("no coordinator serves " + request);
    }

    private <T> T await(Supplier<CompletableFuture<T>> call) {
        List<T> results = new ArrayList<>();
        loop.execute(() -> SourceException.settle(call.get(), loop, results::add, failure -> {
            throw failure;
        }));
        cluster.await("a broker responds", () -> !results.isEmpty(), MirrorWorkload.STARTED);
        return results.getFirst();
    }
}
