package io.tidemark.client.net;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.client.admin.Admin;
import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.producer.FakeCluster;
import io.tidemark.client.producer.ManualLoop;
import io.tidemark.model.Endpoint;
import io.tidemark.model.TopicPartition;
import io.tidemark.wire.v1.FindCoordinatorRequest;
import io.tidemark.wire.v1.GroupServiceGrpc;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** cockroach#80713: requests kept going to a stalled node. Here a broker stays listed and connected, and does not respond. */
final class SilentBrokerTest {
    private static final List<Endpoint> BOTH = List.of(FakeCluster.endpoint(1), FakeCluster.endpoint(2));

    private final ManualLoop loop = new ManualLoop();
    private final FakeCluster brokers = new FakeCluster();
    private final ClientRuntime runtime = new ClientRuntime(loop, loop, new NoJitter());
    private final ClusterClient cluster = new ClusterClient(
            new ClusterClient.Settings(BOTH, Duration.ofMinutes(5), RetryRules.DEFAULT), runtime, brokers);
    private final Admin admin = new Admin(new Admin.Settings(BOTH, Duration.ofSeconds(30)), runtime, brokers, () -> {});
    private int refreshes;

    @BeforeEach
    void giveBrokerOneTheNextTurn() {
        cluster.track(FakeCluster.TOPIC);
        pass(100);
        if (brokers.refreshedAt.contains(1)) {
            refresh(100);
        }
        brokers.refreshedAt.clear();
        cluster.onRefresh(() -> refreshes++);
    }

    @Test
    void shouldAskASecondBrokerAndSkipTheFirstUntilItResponds() {
        brokers.freeze(1);

        refresh(249);
        assertThat(brokers.refreshedAt).containsExactly(1);
        pass(1);
        assertThat(refreshes).isEqualTo(1);
        refresh(100);
        refresh(100);
        assertThat(brokers.refreshedAt).containsExactly(1, 2, 2, 2);

        brokers.thaw(1);
        refresh(100);
        assertThat(brokers.refreshedAt).containsExactly(1, 2, 2, 2, 1);
        assertThat(refreshes).isEqualTo(4);
    }

    @Test
    void shouldHearASlowBrokerWhenTheOtherRefusesAndThenAllowItMoreTime() {
        brokers.freeze(1);
        brokers.refusing.add(2);
        refresh(400);
        assertThat(refreshes).isZero();
        brokers.thaw(1);
        loop.run();
        assertThat(refreshes).isEqualTo(1);
        assertThat(cluster.lastProblem()).isEmpty();

        brokers.refusing.clear();
        refresh(100);
        brokers.refreshedAt.clear();
        brokers.freeze(1);
        refresh(700);
        assertThat(brokers.refreshedAt).containsExactly(1);
    }

    @Test
    void shouldNotAskTwiceForMetadataThatIsArriving() {
        brokers.freeze(1);
        brokers.idleNs = Duration.ofSeconds(1).toNanos();

        refresh(5_000);

        assertThat(brokers.refreshedAt).containsExactly(1);
    }

    @Test
    void shouldShareRefreshesAmongOverdueCallsAndSlowDown() {
        brokers.freeze(1);
        BrokerConnection silent = cluster.at(BOTH.get(0));
        for (int i = 0; i < 100; i++) {
            cluster.whileOverdue(silent, Duration.ofMillis(i), () -> cluster.refreshWithout(silent));
        }

        pass(10_500);
        assertThat(brokers.refreshedAt).containsOnly(2).hasSizeBetween(100, 112);
        brokers.refreshedAt.clear();
        pass(10_000);
        assertThat(brokers.refreshedAt).hasSize(20);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void shouldFollowACoordinator(boolean ofTransactions) {
        GroupCalls calls = ofTransactions ? GroupCalls.ofTransactions(cluster) : new GroupCalls(cluster);
        AdminRequest<?, ?, String> request = new AdminRequest<>(
                GroupServiceGrpc.getFindCoordinatorMethod(),
                FindCoordinatorRequest.getDefaultInstance(),
                response -> "done");
        List<Reply<String>> replies = new ArrayList<>();
        brokers.freeze(1);

        calls.call("id", request, Duration.ofSeconds(30), replies::add);
        pass(250);
        assertThat(calls.coordinator("id")).isEqualTo(1);
        pass(1_550);
        assertThat(replies).isEmpty();
        brokers.coordinate(2);
        pass(200);

        assertThat(replies).containsExactly(Reply.of("done"));
    }

    @Test
    void shouldRepeatAnAdminsReadAtAnotherBroker() {
        brokers.refusing.add(2);
        brokers.whileAsked = () -> {
            if (!brokers.askedTopics.isEmpty()) {
                brokers.freeze(1);
                brokers.refusing.clear();
            }
        };

        CompletableFuture<Metadata> described = admin.describeTopic(FakeCluster.TOPIC);
        pass(1_100);

        assertThat(described).isCompleted();
        assertThat(brokers.refreshedAt).containsExactly(1, 2);
    }

    @Test
    void shouldTakeAnAdminsCallToTheNewLeader() {
        brokers.freeze(1);
        CompletableFuture<Long> offset =
                admin.listOffset(new TopicPartition(FakeCluster.TOPIC, 0), Wire.LogPosition.LATEST);
        pass(1_900);
        assertThat(offset).isNotDone();

        brokers.lead(0, 2, 2);
        pass(550);

        assertThat(offset).isCompletedWithValue(FakeCluster.LATEST);
    }

    private void refresh(int thenMs) {
        cluster.refresh();
        pass(thenMs);
    }

    private void pass(int ms) {
        loop.advance(Duration.ofMillis(ms));
    }
}
