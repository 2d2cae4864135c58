package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.ClusterFixture.TOPIC_ID;
import static io.tidemark.coordination.cluster.ClusterFixture.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ClusterUpdate.DeletedTopic;
import io.tidemark.model.Movement;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

final class PendingDeletionsTest {
    private static final DeletedTopic DELETED = new DeletedTopic("t", TOPIC_ID);

    private final ClusterFixture cluster = ClusterFixture.withTopic(3, 1);

    @Test
    void shouldFreeTheNameAndRememberTheDeletionUntilEachHolderConfirms() {
        cluster.lose(2);
        cluster.lose(3);
        delete();

        assertThat(answer(confirm(1))).isEqualTo(new Answer.Done());
        assertThat(answer(cluster.on(new ClusterEvent.TopicCreationRequested(
                        TOKEN, new TopicSpec("t", 1, 1, new TreeMap<>()), new TopicId(8, 8), 0))))
                .isInstanceOf(Answer.TopicCreated.class);

        cluster.restart(2);
        assertThat(pushed()).containsExactly(DELETED);
        confirm(2);
        assertThat(awaited()).containsExactly(3);

        cluster.restart(3);
        confirm(3);
        assertThat(pushed()).isEmpty();
        assertThat(cluster.state().topics()).containsKey("t");
    }

    @Test
    void shouldRememberAHolderThatIsLostBeforeItConfirms() {
        delete();
        confirm(1);
        confirm(2);

        assertThat(answer(cluster.lose(3))).isEqualTo(new Answer.Done());
        assertThat(awaited()).containsExactly(3);
    }

    @Test
    void shouldRememberAFormerReplicaThatStillHasItsCopy() {
        PartitionState moved =
                cluster.partition().withAssignment(List.of(1, 2, 3), Movement.NONE.withDeleting(List.of(4)));
        ClusterDraft draft = new ClusterDraft(cluster.state());
        draft.put(moved);

        Decision deleted = new ClusterMachine(ClusterFixture.settings())
                .decide(draft.decide().next(), new ClusterEvent.TopicDeletionRequested(TOKEN, "t"));

        assertThat(deleted.next().pendingDeletions().values())
                .flatMap(PendingDeletion::brokers)
                .containsExactly(4);
    }

    @Test
    void shouldSurviveAFailoverAfterAnyWrite() {
        for (int written = 1; written <= 3; written++) {
            ClusterFixture each = ClusterFixture.withTopic(1, 1);
            BrokerRegistration holder = each.node(1);
            each.lose(1);
            int before = each.writeCount();
            assertThat(each.on(new ClusterEvent.TopicDeletionRequested(TOKEN, "t"))
                            .writes())
                    .hasSize(3);

            each.failOverAfter(before + written);
            each.brokersChanged();

            assertThat(each.state().deletions()).isEmpty();
            assertThat(each.state().pendingDeletions().values())
                    .as("after %d writes", written)
                    .flatMap(PendingDeletion::brokers)
                    .containsExactly(holder.id());
        }
    }

    @Test
    void shouldIgnoreAConfirmationOfAnEarlierRegistration() {
        long earlier = cluster.node(3).brokerEpoch();
        deleteWithout3();
        cluster.restart(3);

        cluster.on(new ClusterEvent.DeletionsApplied(3, earlier, List.of(TOPIC_ID)));

        assertThat(awaited()).containsExactly(3);
    }

    @Test
    void shouldStopWaitingForARemovedBroker() {
        deleteWithout3();

        cluster.on(new ClusterEvent.BrokerAltered(TOKEN, 3, BrokerAction.REMOVE, ClusterEvent.Effect.APPLIED));

        assertThat(cluster.state().pendingDeletions()).isEmpty();
    }

    @Test
    void shouldStopWaitingForABrokerThatAnEarlierControllerRemoved() {
        deleteWithout3();
        List<PendingDeletion> pending =
                List.copyOf(cluster.state().pendingDeletions().values());
        cluster.on(new ClusterEvent.BrokerAltered(TOKEN, 3, BrokerAction.REMOVE, ClusterEvent.Effect.APPLIED));
        cluster.load(pending);

        cluster.newController();
        cluster.brokersChanged();

        assertThat(cluster.state().pendingDeletions()).isEmpty();
    }

    @Test
    void shouldRefuseADeletionAtTheLimitAndClearAllRecordsInOneDecision() {
        List<TopicId> ids = IntStream.range(0, PendingDeletion.LIMIT)
                .mapToObj(n -> new TopicId(1, n))
                .toList();
        cluster.load(ids.stream()
                .map(id -> new PendingDeletion(new DeletedTopic("old", id), new TreeSet<>(List.of(3)), 0))
                .toList());

        Decision refused = delete();

        assertThat(refused.writes()).isEmpty();
        assertThat(answer(refused))
                .isInstanceOfSatisfying(
                        Answer.Refused.class,
                        refusal -> assertThat(refusal.message()).contains("20000", "brokers [3]"));

        cluster.on(new ClusterEvent.DeletionsApplied(3, cluster.node(3).brokerEpoch(), ids));
        assertThat(delete().next().deletions()).containsKey("t");
    }

    private void deleteWithout3() {
        cluster.lose(3);
        delete();
        confirm(1);
        confirm(2);
    }

    private Decision delete() {
        return cluster.on(new ClusterEvent.TopicDeletionRequested(TOKEN, "t"));
    }

    private Decision confirm(int broker) {
        return cluster.on(
                new ClusterEvent.DeletionsApplied(broker, cluster.node(broker).brokerEpoch(), List.of(TOPIC_ID)));
    }

    private List<DeletedTopic> pushed() {
        return ClusterUpdates.full(cluster.state(), 1).deletedTopics();
    }

    private SortedSet<Integer> awaited() {
        return Objects.requireNonNull(cluster.state().pendingDeletions().get(TOPIC_ID))
                .brokers();
    }
}
