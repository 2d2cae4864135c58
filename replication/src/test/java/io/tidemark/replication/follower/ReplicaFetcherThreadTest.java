package io.tidemark.replication.follower;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.tidemark.core.testkit.ManualClock;
import io.tidemark.core.testkit.ManualEventLoops;
import io.tidemark.core.testkit.ManualScheduler;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.LeaderChannel;
import io.tidemark.replication.fetch.ReplicaFetch;
import io.tidemark.replication.fetch.TestBroker;
import io.tidemark.replication.fetch.TestLogs;
import io.tidemark.replication.fetch.TestStates;
import io.tidemark.runtime.EventLoops;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** A fetcher whose channel responds on the fetcher's loop. */
final class ReplicaFetcherThreadTest implements LeaderChannel {
    private static final TopicPartition P0 = new TopicPartition("t", 0);

    private final ManualScheduler scheduler = new ManualScheduler(new ManualClock(0, 0));
    private final ManualEventLoops loops = new ManualEventLoops(scheduler);
    private final EventLoops.Loop loop = loops.open("fetcher");
    private final TestBroker follower = new TestBroker(2, loops);
    private final List<ReplicaFetch.Request> requests = new ArrayList<>();
    private final List<Consumer<ReplicaFetch.Answer>> callbacks = new ArrayList<>();
    private int immediateResponses;
    private boolean inFetch;

    @Test
    void shouldAppendAndFetchAgainBeforeTheCallbackReturns() {
        // Fails if: ReplicaFetcherThread queues the response, or the end of a flush that needs no fsync
        follow();
        ByteBuffer batch = TestLogs.batch("v");
        RecordBatch.at(batch, 0).assign(0, 1);
        ReplicaFetch.Result result = new ReplicaFetch.Result(P0, ErrorCode.NONE, 0, 0, batch, null);
        List<ReplicaFetch.Request> sentByThen = new ArrayList<>();

        loop.execute(() -> {
            callbacks.get(0).accept(new ReplicaFetch.Answer(ErrorCode.NONE, 7, List.of(result)));
            sentByThen.addAll(requests);
        });
        loops.runAll();

        assertThat(sentByThen)
                .extracting(sent -> sent.changed().get(0).fetchOffset())
                .containsExactly(0L, 1L);
    }

    @Test
    void shouldNotReenterAChannelThatRespondsAtOnce() {
        immediateResponses = 3;

        follow();

        assertThat(requests).hasSize(4);
    }

    @Override
    public void fetch(ReplicaFetch.Request request, Consumer<ReplicaFetch.Answer> answer) {
        assertThat(inFetch).isFalse();
        inFetch = true;
        requests.add(request);
        callbacks.add(answer);
        if (immediateResponses-- > 0) {
            answer.accept(new ReplicaFetch.Answer(ErrorCode.NONE, 7, List.of()));
        }
        inFetch = false;
    }

    @Override
    public void close() {}

    private void follow() {
        follower.add(new TestLogs(scheduler).open(P0));
        follower.become(TestStates.led(P0, 1, 1, 1, 1, 2));
        FetcherEnvironment environment = new FetcherEnvironment(
                (leaderId, peer) -> this,
                name -> loop,
                scheduler.clock(),
                new SeededRandomness(1),
                follower::asFollower,
                FollowerFlush.NONE,
                follower.storageLatch(),
                follower.throttle(),
                follower.disks(),
                new ReplicationLagMetrics(new SimpleMeterRegistry(), scheduler.clock()));
        new ReplicaFetcherThread("fetcher", 1, TestCluster.endpoint(1), FetcherConfig.DEFAULTS, environment)
                .follow(follower.partition(P0));
        loops.runAll();
    }
}
