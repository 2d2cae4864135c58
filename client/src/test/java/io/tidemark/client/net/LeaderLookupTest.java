package io.tidemark.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.producer.FakeCluster;
import io.tidemark.client.producer.ManualLoop;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** An admin client's calls for many partitions of a topic must not each fetch the whole topic's metadata. */
final class LeaderLookupTest {
    private final ManualLoop loop = new ManualLoop();
    private final FakeCluster brokers = new FakeCluster();
    private final Admin admin = new Admin(
            new Admin.Settings(List.of(FakeCluster.endpoint(2)), Duration.ofSeconds(30)),
            new ClientRuntime(loop, loop, new NoJitter()),
            brokers,
            () -> {});

    @Test
    void shouldLookUpATopicsLeadersOnceASecond() {
        listOffset(0, 400);
        listOffset(1, 400);
        listOffset(0, 400);
        assertThat(brokers.refreshedAt).hasSize(1);

        listOffset(1, 400);

        assertThat(brokers.refreshedAt).hasSize(2);
    }

    @Test
    void shouldLookAgainForARetry() {
        brokers.lead(0, -1, 2);
        listOffset(1, 1);
        brokers.lead(0, 2, 3);

        listOffset(0, 500);

        assertThat(brokers.refreshedAt).hasSize(2);
    }

    private void listOffset(int partition, int withinMs) {
        CompletableFuture<Long> offset =
                admin.listOffset(new TopicPartition(FakeCluster.TOPIC, partition), Wire.LogPosition.LATEST);
        loop.advance(Duration.ofMillis(withinMs));
        assertThat(offset).isCompletedWithValue(FakeCluster.LATEST);
    }
}
