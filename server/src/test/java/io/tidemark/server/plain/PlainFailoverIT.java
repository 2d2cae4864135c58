package io.tidemark.server.plain;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.tidemark.wire.v1.ErrorCode;
import io.tidemark.wire.v1.PartitionMetadata;
import io.tidemark.wire.v1.PlainServiceGrpc;
import io.tidemark.wire.v1.PublishRequest;
import io.tidemark.wire.v1.StartAt;
import io.tidemark.wire.v1.Subscription;
import java.nio.file.Path;
import java.time.Duration;
import java.util.SortedMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Callers of the plain API while leaders die and move. */
final class PlainFailoverIT {
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final String TOPIC = "orders";
    private static final int PARTITIONS = 3;
    private static final int RECORDS = 200;

    @TempDir
    private Path directory;

    private ThreeBrokers brokers;

    @BeforeEach
    void start() throws Exception {
        brokers = new ThreeBrokers(directory);
        await().atMost(PATIENCE).until(() -> brokers.createTopic(TOPIC, PARTITIONS) == ErrorCode.ERROR_CODE_NONE);
        for (int partition = 0; partition < PARTITIONS; partition++) {
            awaitInSync(partition);
        }
    }

    @AfterEach
    void stop() {
        brokers.close();
    }

    private static void goOnFor(Traffic traffic, int records) {
        SortedMap<String, Long> before = traffic.progress();
        await().atMost(PATIENCE.multipliedBy(2)).until(() -> traffic.isFurther(before, records));
    }

    private static void endAndRequireWhole(Traffic traffic) throws Exception {
        traffic.end();
        await().atMost(PATIENCE).until(traffic::isWhole);
        traffic.requireOnceAndInOrder();
    }

    private PartitionMetadata awaitInSync(int partition) {
        await().atMost(PATIENCE).until(() -> brokers.partition(TOPIC, partition).getIsrCount() == 3);
        return brokers.partition(TOPIC, partition);
    }

    // Publish and Subscribe follow a failover. Fails if: an acknowledged record is not replicated, a batch in flight is
    // repeated under another number, or a subscriber ends or skips when its leader does.
    @Test
    void shouldKeepEverythingAcknowledgedOnceAndInOrderWhenALeaderDies() throws Exception {
        // given
        int victim = brokers.partition(TOPIC, 0).getLeader();
        Traffic traffic = new Traffic(brokers.channel(brokers.otherThan(victim)), TOPIC, PARTITIONS);
        traffic.begin();
        goOnFor(traffic, RECORDS);

        // when
        brokers.stop(victim);

        // then
        goOnFor(traffic, RECORDS);
        endAndRequireWhole(traffic);
    }

    // Publish and Subscribe follow a failover. Fails if: what was under way to the old leader is written twice, or
    // lost.
    @Test
    @Tag("slow")
    void shouldKeepEverythingAcknowledgedOnceAndInOrderWhileALeaderMoves() throws Exception {
        keepEverythingThroughMoves(3);
    }

    @Test
    @Tag("slow")
    void shouldKeepEverythingWhileLeadershipGoesRoundTwice() throws Exception {
        keepEverythingThroughMoves(6);
    }

    private void keepEverythingThroughMoves(int moves) throws Exception {
        // given
        Traffic traffic = new Traffic(brokers.channel(1), TOPIC, PARTITIONS);
        traffic.begin();
        goOnFor(traffic, RECORDS);

        // when
        for (int move = 0; move < moves; move++) {
            PartitionMetadata present = awaitInSync(0);
            int next = present.getLeader() % 3 + 1;
            assertThat(brokers.transfer(TOPIC, 0, next)).isEqualTo(ErrorCode.ERROR_CODE_NONE);
            goOnFor(traffic, RECORDS / 4);
        }

        // then
        endAndRequireWhole(traffic);
    }

    // Subscribe. Fails if: a subscriber reads on in another topic of the same name.
    @Test
    void shouldTellASubscriberThatItsTopicWasDeletedAndCreatedAgain() {
        // given
        PlainServiceGrpc.PlainServiceBlockingStub calls = PlainServiceGrpc.newBlockingStub(brokers.channel(1));
        PublishRequest record =
                PublishRequest.newBuilder().setTopic(TOPIC).setPartition(0).build();
        calls.withDeadlineAfter(20, TimeUnit.SECONDS).publish(record);
        Reader reader = Reader.subscribe(
                PlainServiceGrpc.newStub(brokers.channel(1)),
                Subscription.newBuilder()
                        .setTopic(TOPIC)
                        .setFrom(StartAt.newBuilder().setEdge(StartAt.Edge.EDGE_EARLIEST)),
                Reader.Pace.EAGER);
        await().atMost(PATIENCE).until(() -> reader.records().size() == 1);

        // when
        brokers.deleteTopic(TOPIC);
        await().atMost(PATIENCE).until(() -> brokers.createTopic(TOPIC, PARTITIONS) == ErrorCode.ERROR_CODE_NONE);

        // then
        await().atMost(PATIENCE).until(() -> reader.end != null);
        assertThat(reader.end.getCode()).isEqualTo(Status.Code.NOT_FOUND);
        assertThat(reader.records()).hasSize(1);

        // then the publisher, whose producer is unknown to the new topic's leaders, goes on
        AtomicLong offset = new AtomicLong(-1);
        await().atMost(PATIENCE).until(() -> isPublished(calls, record, offset));
        assertThat(offset).hasValue(0);
    }

    /**
     * A record that the old topic's leader turned away when it may have been written ends unknown at the new one, which does not
     * know its producer: the caller tries again.
     */
    private static boolean isPublished(
            PlainServiceGrpc.PlainServiceBlockingStub calls, PublishRequest record, AtomicLong offset) {
        try {
            offset.set(calls.withDeadlineAfter(20, TimeUnit.SECONDS)
                    .publish(record)
                    .getOffset());
            return true;
        } catch (StatusRuntimeException e) {
            assertThat(e.getStatus().getCode()).isEqualTo(Status.Code.UNAVAILABLE);
            return false;
        }
    }
}
