package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.ClusterFixture.TOPIC_ID;
import static io.tidemark.coordination.cluster.ClusterFixture.answer;
import static io.tidemark.coordination.cluster.TierFixture.DISABLE;
import static io.tidemark.coordination.cluster.TierFixture.ENABLE;
import static io.tidemark.coordination.cluster.TierFixture.NOW_MS;
import static io.tidemark.coordination.cluster.TierFixture.assertRefused;
import static io.tidemark.coordination.cluster.TierFixture.confirmDeletion;
import static io.tidemark.coordination.cluster.TierFixture.create;
import static io.tidemark.coordination.cluster.TierFixture.delete;
import static io.tidemark.coordination.cluster.TierFixture.failOver;
import static io.tidemark.coordination.cluster.TierFixture.finishPurge;
import static io.tidemark.coordination.cluster.TierFixture.partitions;
import static io.tidemark.coordination.cluster.TierFixture.settings;
import static io.tidemark.coordination.cluster.TierFixture.tiers;
import static io.tidemark.coordination.cluster.TierFixture.topic;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.coordination.cluster.TierRestore.Highest;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.TierState;
import io.tidemark.model.TopicId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class TierRestorationTest {
    private static final Highest BUCKET = new Highest(500, 40, 7_777);

    private final ClusterFixture cluster = ClusterFixture.ofBrokersWithStores(3);

    private static TierRestore wanted(int partitions, Highest highest, String... stored) {
        return new TierRestore("t", TOPIC_ID, partitions, 3, settings(stored), settings(), highest, false);
    }

    private Decision restore(TierRestore wanted) {
        return cluster.on(new ClusterEvent.TierRestoreRequested(TOKEN, wanted, Effect.APPLIED));
    }

    private void assertAttached(int count, int generation) {
        assertThat(partitions(cluster)).hasSize(count).allSatisfy(each -> {
            assertThat(each.topicId()).isEqualTo(TOPIC_ID);
            assertThat(each.tier()).isEqualTo(new TierState(generation, each.leaderEpoch()));
            assertThat(each.leaderEpoch()).isGreaterThanOrEqualTo(generation);
            assertThat(each.replicas()).hasSize(3);
            assertThat(each.isrIds()).containsExactly(each.leader());
        });
    }

    @ParameterizedTest
    @CsvSource({"500, 40, false, 501", "500, 900, false, 901", "500, 40, true, 86400", "90000, 40, true, 90001"})
    void shouldCreateTheTopicAboveTheBucketAndTheClock(int generation, int epoch, boolean hasClock, int expected) {
        cluster.timeIs(hasClock ? NOW_MS : 0);

        restore(wanted(2, new Highest(generation, epoch, -1)));

        assertAttached(2, expected);
        assertThat(cluster.partition().partitionEpoch())
                .as("brokers set stray copies aside")
                .isZero();
    }

    @Test
    void shouldKeepTheGenerationWithoutTheRule() {
        cluster.without(SafetyRule.RESTORE_RAISES_GENERATION);

        restore(wanted(1, BUCKET));

        assertThat(cluster.partition().tier()).isEqualTo(new TierState(500, 41));
    }

    @ParameterizedTest
    @CsvSource({
        "retention.ms=9000 local.retention.ms=50, 50, -2",
        "retention.ms=9000 retention.bytes=70, 9000, 70",
        "segment.ms=1, 604800000, -2",
        "retention.ms=9000 local.retention.ms=9000 remote.log.copy.disable=true, -2, -2"
    })
    void shouldLetNothingExpireAndKeepTheLimitsOfTheDisks(String stored, String localMs, String localBytes) {
        restore(wanted(1, BUCKET, (stored + " min.insync.replicas=2 of.a.later.version=1").split(" ", -1)));

        assertThat(topic(cluster).configs())
                .containsAllEntriesOf(settings(
                        ENABLE,
                        "retention.ms=-1",
                        "retention.bytes=-1",
                        "cleanup.policy=delete",
                        "min.insync.replicas=2"))
                .containsEntry("local.retention.ms", localMs)
                .containsEntry("local.retention.bytes", localBytes)
                .doesNotContainKey("of.a.later.version");
    }

    @Test
    void shouldLetTheOperatorsSettingsPrevail() {
        restore(new TierRestore(
                "t", TOPIC_ID, 1, 3, settings("local.retention.ms=50"), settings("retention.ms=20"), BUCKET, false));

        assertThat(topic(cluster).configs()).containsAllEntriesOf(settings("retention.ms=20", "local.retention.ms=-2"));
    }

    @Test
    void shouldGiveOutNoProducerIdOfTheOldCluster() {
        restore(wanted(1, BUCKET));
        failOver(cluster, cluster.writeCount());

        assertThat(answer(cluster.on(new ClusterEvent.ProducerIdsRequested(
                        TOKEN, 1, cluster.node(1).brokerEpoch()))))
                .isEqualTo(new Answer.ProducerIdBlock(7_778, ProducerIdBlocks.SIZE));
    }

    @Test
    void shouldWriteNothingInADryRunOrWhenRepeated() {
        Decision dry = cluster.on(new ClusterEvent.TierRestoreRequested(TOKEN, wanted(2, BUCKET), Effect.SAID));
        assertThat(dry.writes()).isEmpty();
        assertThat(answer(restore(wanted(2, BUCKET)))).isEqualTo(answer(dry));

        // Before and after the new leaders have put their claims.
        for (Highest seen : List.of(BUCKET, new Highest(501, 501, 7_777))) {
            Decision again = restore(wanted(2, seen));
            assertThat(again.writes()).isEmpty();
            assertThat(answer(again))
                    .isEqualTo(
                            new Answer.TierRestored(false, 501, topic(cluster).configs()));
        }
    }

    @Test
    void shouldAttachATopicWhoseGenerationWasForgottenAndAddItsLaterPartitions() {
        create(cluster, "retention.ms=5", "segment.ms=7");

        restore(wanted(4, BUCKET, "retention.ms=9000"));

        assertAttached(4, 501);
        assertThat(topic(cluster).configs()).containsAllEntriesOf(settings(ENABLE, "retention.ms=-1", "segment.ms=7"));
    }

    @ParameterizedTest
    @CsvSource({"2, 0, false, 3", "1, 9, false, 10", "1, 0, true, 2"})
    void shouldAttachATieredTopicThatIsFencedOrIfTheOperatorInsists(
            int generation, int epoch, boolean force, int expected) {
        create(cluster, ENABLE);
        TierRestore wanted =
                new TierRestore("t", TOPIC_ID, 3, 0, settings(), settings(), new Highest(generation, epoch, -1), force);

        restore(wanted);

        assertAttached(3, expected);
        assertThat(restore(wanted).writes()).isEmpty();
        assertThat(cluster.state().purges()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5})
    void shouldAttachEveryPartitionByARetryAfterTheControllerDied(int written) {
        create(cluster);
        int before = cluster.writeCount();
        restore(wanted(3, BUCKET));

        failOver(cluster, before + written);
        restore(wanted(3, BUCKET));

        assertAttached(3, 501);
    }

    @Test
    void shouldWaitForThePurgeAndThenOrderNoDeletionOfTheId() {
        create(cluster, ENABLE);
        cluster.lose(3);
        delete(cluster);
        TierRestore wanted = new TierRestore("t", TOPIC_ID, 3, 2, settings(), settings(), BUCKET, false);
        assertRefused(restore(wanted), ErrorCode.POLICY_VIOLATION, "purge");
        finishPurge(cluster);
        assertRefused(restore(wanted), ErrorCode.TOPIC_ALREADY_EXISTS, "still being deleted");
        confirmDeletion(cluster);
        assertThat(cluster.state().pendingDeletions()).containsKey(TOPIC_ID);

        restore(wanted);

        assertThat(tiers(cluster)).hasSize(3);
        assertThat(ClusterUpdates.full(cluster.state(), 1).deletedTopics()).isEmpty();
    }

    @Test
    void shouldRefuseAnotherTopicsNameOrId() {
        create(cluster);

        assertRefused(
                restore(new TierRestore("t", new TopicId(8, 8), 1, 1, settings(), settings(), BUCKET, true)),
                ErrorCode.TOPIC_ALREADY_EXISTS,
                "exists with id");
        assertRefused(
                restore(new TierRestore("u", TOPIC_ID, 1, 1, settings(), settings(), BUCKET, true)),
                ErrorCode.TOPIC_ALREADY_EXISTS,
                "another topic");
    }

    @Test
    void shouldRefuseWhatNoTopicCanHave() {
        assertRefused(restore(wanted(0, BUCKET)), ErrorCode.INVALID_PARTITIONS, "not 0");
        assertRefused(restore(wanted(Integer.MAX_VALUE, BUCKET)), ErrorCode.INVALID_PARTITIONS, "1 to 1000");
        assertRefused(
                restore(wanted(1, new Highest(1, Integer.MAX_VALUE, -1))), ErrorCode.INVALID_REQUEST, "out of range");
        assertRefused(restore(wanted(1, new Highest(1, 0, Long.MAX_VALUE))), ErrorCode.INVALID_REQUEST, "out of range");
        assertRefused(
                restore(new TierRestore("t", TOPIC_ID, 1, 1, settings(), settings(DISABLE), BUCKET, false)),
                ErrorCode.INVALID_CONFIG,
                ENABLE);
        cluster.register(cluster.registration(4, 1, -1));
        assertRefused(restore(wanted(1, BUCKET)), ErrorCode.INVALID_CONFIG, "[4]");
    }
}
