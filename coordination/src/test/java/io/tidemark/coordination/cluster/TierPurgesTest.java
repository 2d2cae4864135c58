package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.ClusterFixture.TOPIC_ID;
import static io.tidemark.coordination.cluster.ClusterFixture.answer;
import static io.tidemark.coordination.cluster.TierFixture.DISABLE;
import static io.tidemark.coordination.cluster.TierFixture.ENABLE;
import static io.tidemark.coordination.cluster.TierFixture.FLOOR;
import static io.tidemark.coordination.cluster.TierFixture.NOW_MS;
import static io.tidemark.coordination.cluster.TierFixture.alter;
import static io.tidemark.coordination.cluster.TierFixture.assertRefused;
import static io.tidemark.coordination.cluster.TierFixture.confirmDeletion;
import static io.tidemark.coordination.cluster.TierFixture.create;
import static io.tidemark.coordination.cluster.TierFixture.delete;
import static io.tidemark.coordination.cluster.TierFixture.failOver;
import static io.tidemark.coordination.cluster.TierFixture.finishPurge;
import static io.tidemark.coordination.cluster.TierFixture.settings;
import static io.tidemark.coordination.cluster.TierFixture.tiers;
import static io.tidemark.coordination.cluster.TierFixture.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.TierPurge;
import io.tidemark.model.TierState;
import io.tidemark.model.TopicId;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

final class TierPurgesTest {
    private static final TierPurge PURGE = new TierPurge(TOPIC_ID, "t", 3, FLOOR, NOW_MS);

    private final ClusterFixture cluster = ClusterFixture.ofBrokersWithStores(3);

    TierPurgesTest() {
        cluster.timeIs(NOW_MS);
        create(cluster, ENABLE);
    }

    @Test
    void shouldFreeTheNameWithoutWaitingForThePurge() {
        delete(cluster);
        confirmDeletion(cluster);
        failOver(cluster, cluster.writeCount());

        assertThat(cluster.state().deletions()).isEmpty();
        assertThat(cluster.state().purges().values()).containsExactly(PURGE);
        TopicSpec again = new TopicSpec("t", 1, 1, settings(ENABLE));
        assertThat(answer(cluster.on(new ClusterEvent.TopicCreationRequested(TOKEN, again, new TopicId(8, 8), 0))))
                .isInstanceOf(Answer.TopicCreated.class);

        finishPurge(cluster);
        assertThat(cluster.state().purges()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2, 3, 4, 5})
    void shouldPurgeIfAndOnlyIfTheDisablingWasStored(int written) {
        int before = cluster.writeCount();
        alter(cluster, DISABLE);

        failOver(cluster, before + written);

        assertThat(cluster.state().purges().values())
                .containsExactlyElementsOf(written == 0 ? List.of() : List.of(PURGE));
        assertThat(tiers(cluster)).containsOnly(written == 0 ? new TierState(FLOOR, -1) : TierState.NONE);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void shouldPurgeIfAndOnlyIfTheDeletionWasStored(int written) {
        int before = cluster.writeCount();
        delete(cluster);

        failOver(cluster, before + written);

        assertThat(cluster.state().purges().values())
                .containsExactlyElementsOf(written == 0 ? List.of() : List.of(PURGE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"retention.ms=5", "remote.storage.enable=archive remote.log.delete.on.disable=true"})
    void shouldNotPurgeForOverridesThatWereEditedOrAreNotUnderstood(String texts) {
        Topic edited = topic(cluster).withConfigs(settings(texts.split(" ", -1)));
        cluster.replaceState(ClusterState.loaded(
                2, cluster.state().incarnations().values(), List.of(edited), List.of(), NextProducerIds.NONE));

        cluster.brokersChanged();

        assertThat(cluster.state().purges()).isEmpty();
        assertThat(tiers(cluster)).containsOnly(new TierState(FLOOR, -1));
    }

    @Test
    void shouldRefuseEnablingUntilThatPurgeHasEnded() {
        alter(cluster, DISABLE);
        cluster.on(new ClusterEvent.TierPurged(TOKEN, new TierPurge(TOPIC_ID, "t", 3, FLOOR - 1, NOW_MS)));

        assertRefused(alter(cluster, ENABLE), ErrorCode.POLICY_VIOLATION, "tier status");

        finishPurge(cluster);
        assertThat(answer(alter(cluster, ENABLE))).isInstanceOf(Answer.TopicConfigs.class);
    }

    @Test
    void shouldKeepThePurgeOfADisabledTopicThatIsDeleted() {
        alter(cluster, DISABLE);
        delete(cluster);
        confirmDeletion(cluster);

        assertThat(cluster.state().purges().values()).containsExactly(PURGE);
    }

    @Test
    void shouldRefuseOnlyFurtherPurgesAtTheLimit() {
        cluster.replaceState(cluster.state()
                .withPurges(IntStream.range(0, TierPurges.LIMIT)
                        .mapToObj(n -> new TierPurge(new TopicId(1, n), "old", 1, 1, 0))
                        .toList()));

        assertRefused(delete(cluster), ErrorCode.POLICY_VIOLATION, "5000 pending purges");
        assertRefused(alter(cluster, DISABLE), ErrorCode.POLICY_VIOLATION, "5000 pending purges");

        cluster.on(new ClusterEvent.TopicCreationRequested(
                TOKEN, new TopicSpec("u", 1, 1, settings()), new TopicId(8, 8), 0));
        cluster.on(new ClusterEvent.TopicDeletionRequested(TOKEN, "u"));
        assertThat(cluster.state().deletions()).containsOnlyKeys("u");
    }
}
