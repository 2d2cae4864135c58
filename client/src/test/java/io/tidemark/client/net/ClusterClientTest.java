package io.tidemark.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.producer.FakeCluster;
import io.tidemark.client.producer.ManualLoop;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;

final class ClusterClientTest {
    private final ManualLoop loop = new ManualLoop();
    private final FakeCluster brokers = new FakeCluster();
    private final ClusterClient cluster = new ClusterClient(
            new ClusterClient.Settings(
                    List.of(FakeCluster.endpoint(1), FakeCluster.endpoint(2)),
                    Duration.ofSeconds(300),
                    RetryRules.DEFAULT),
            new ClientRuntime(loop, loop, new NoJitter()),
            brokers);

    /** After a long absence gRPC's own pause before the next attempt is up to two minutes. */
    @Test
    void shouldTryABrokerAtOnceThatIsListedAgain() {
        // given both are connected, and broker 2 was away for long
        refresh();
        refresh();
        brokers.leave(2);
        refresh();
        brokers.takeReconnected();

        // when
        brokers.comeBack(2);
        refresh();

        // then
        assertThat(brokers.takeReconnected()).contains(2);
    }

    // Fails if: only brokers whose entry differs from the metadata before are tried at once
    @Test
    void shouldTryABrokerAtOnceThatCameBackBetweenTwoAnswers() {
        // given
        refresh();
        refresh();
        brokers.takeReconnected();

        // when
        brokers.leave(2);
        loop.advance(Duration.ofSeconds(10));
        brokers.comeBack(2);
        refresh();

        // then
        assertThat(brokers.takeReconnected()).contains(2);
    }

    // Fails if: every open connection is tried at once, listed or not
    @Test
    void shouldLeaveABrokerAloneThatIsNotListed() {
        // given
        refresh();
        refresh();
        brokers.takeReconnected();

        // when
        brokers.leave(2);
        loop.advance(Duration.ofSeconds(10));
        refresh();

        // then
        assertThat(brokers.takeReconnected()).containsExactly(1);
    }

    // Fails if: every answer tries all listed brokers
    @Test
    void shouldSpaceItsAttemptsWhileAnswersFollowEachOtherClosely() {
        // given
        refresh();
        refresh();
        brokers.takeReconnected();

        // when: fifty answers in a second
        for (int i = 0; i < 50; i++) {
            cluster.refresh();
            loop.advance(Duration.ofMillis(20));
        }

        // then
        assertThat(brokers.takeReconnected()).filteredOn(broker -> broker == 2).hasSizeBetween(1, 5);
    }

    private void refresh() {
        cluster.refresh();
        loop.advance(Duration.ofMillis(100));
    }

    @Test
    void shouldForgetADeletedTopicUnlessACallerWaitsForIt() {
        List<String> names = List.of("awaited", "deleted", "kept");
        brokers.created.addAll(names);
        names.forEach(cluster::trackUntilMissing);
        cluster.watch(() -> cluster.trackUntilMissing("awaited"));
        refresh();

        brokers.created.retainAll(List.of("kept"));
        loop.advance(Duration.ofSeconds(20));
        assertThat(brokers.askedTopics).isEqualTo(names);
        loop.advance(Duration.ofSeconds(20));

        assertThat(brokers.askedTopics).containsExactly("awaited", "kept");
        assertThat(cluster.metadata().topics()).containsKey("awaited").doesNotContainKey("deleted");
    }

    @Test
    void shouldSeeATrackedTopicAppearHoweverLongItWasMissing() {
        cluster.track("late");
        cluster.trackUntilMissing("late");
        cluster.watch(() -> {});
        loop.advance(Duration.ofMinutes(2));

        brokers.created.add("late");
        refresh();

        assertThat(cluster.metadata().topics().get("late").partitions()).isNotEmpty();
    }
}
