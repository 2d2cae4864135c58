package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.ClusterFixture.TOPIC_ID;
import static io.tidemark.coordination.cluster.ClusterFixture.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent.AdoptionRequested;
import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.mapping.StraysMapper;
import io.tidemark.model.AdoptedTopic;
import io.tidemark.model.BrokerStrays;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.StrayReplica;
import io.tidemark.model.TopicAdoption;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.InheritedCommit;
import io.tidemark.model.internal.LogHistory;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

final class AdoptionTest {
    private static final TopicId OTHER_ID = new TopicId(9, 9);

    private final SortedMap<Integer, List<StrayReplica>> disks = new TreeMap<>();
    private ClusterFixture cluster = ClusterFixture.ofBrokers(3);

    @Test
    void shouldLetTheGreatestLastEpochLeadAndThenTheLongestLog() {
        copy(1, TOPIC_ID, 0, 4, 900);
        copy(2, TOPIC_ID, 0, 5, 100);
        copy(3, TOPIC_ID, 0, 5, 120);

        adopt(new TopicAdoption("t"));

        PartitionState state = cluster.partition();
        assertThat(state.topicId()).isEqualTo(TOPIC_ID);
        assertThat(state.replicas()).containsExactly(3, 2, 1);
        assertThat(state.leader()).isEqualTo(3);
        assertThat(state.isrIds()).containsExactly(3);
        assertThat(state.leaderEpoch()).isEqualTo(6 + Adoption.EPOCH_MARGIN);
        assertThat(state.partitionEpoch()).isPositive();
    }

    @Test
    void shouldBeginAboveTheEpochsOfARestoredTopicOfThatName() {
        cluster.timeIs(Instant.parse("2026-01-02T00:00:00Z").toEpochMilli());
        copy(1, TOPIC_ID, 0, 4, 900);

        adopt(new TopicAdoption("t"));

        assertThat(cluster.partition().leaderEpoch()).isEqualTo(86_400 + Adoption.EPOCH_MARGIN);
    }

    @Test
    void shouldLetACommittedLogLeadAgainstADeposedLeadersBatches() {
        Optional<InheritedCommit> commit = Optional.of(new InheritedCommit(70, 4, 900));
        copy(1, new LogHistory(900, 4, new TreeMap<>(Map.of(4, 900L)), commit));
        copy(2, new LogHistory(800, 4, new TreeMap<>(Map.of(4, 850L, 5, 950L)), Optional.empty()));
        copy(3, new LogHistory(800, 4, new TreeMap<>(Map.of(4, 900L)), Optional.empty()));

        adopt(new TopicAdoption("t"));

        assertThat(cluster.partition().isrIds()).containsExactly(1, 3);
        assertThat(cluster.partition().leaderEpoch()).isEqualTo(70 + Adoption.EPOCH_MARGIN);
    }

    @Test
    void shouldPlaceReplicasOnlyWhereCopiesAreAndSpreadTheLeadersOfEqualOnes() {
        for (int partition = 0; partition < 2; partition++) {
            copy(1, TOPIC_ID, partition, 5, 100);
            copy(3, TOPIC_ID, partition, 5, 100);
        }

        assertThat(adopted(adopt(new TopicAdoption("t"))).partitions())
                .extracting(AdoptedTopic.Partition::replicas)
                .containsExactly(List.of(1, 3), List.of(3, 1));
        assertThat(cluster.partition().isrIds()).containsExactly(1, 3);
    }

    @Test
    void shouldDeleteNothingByDefaultSettings() {
        copy(1, TOPIC_ID, 0, 5, 100);

        Decision decision = adopt(
                new TopicAdoption("t", Optional.empty(), new TreeMap<>(Map.of("retention.bytes", "7")), false, false));

        assertThat(adopted(decision).configs())
                .isEqualTo(Map.of("cleanup.policy", "delete", "retention.ms", "-1", "retention.bytes", "7"))
                .isEqualTo(Objects.requireNonNull(cluster.state().topics().get("t"))
                        .configs());
    }

    @Test
    void shouldWriteNothingInADryRunOrTheSecondTime() {
        copy(1, TOPIC_ID, 0, 5, 100);

        Decision dry = cluster.on(new AdoptionRequested(TOKEN, new TopicAdoption("t"), lists(), Effect.SAID));
        assertThat(dry.writes()).isEmpty();
        assertThat(answer(adopt(new TopicAdoption("t")))).isEqualTo(answer(dry));

        Decision again = adopt(new TopicAdoption("t"));
        assertThat(again.writes()).isEmpty();
        assertThat(adopted(again).partitions()).isEmpty();
    }

    @Test
    void shouldAskForConsentWhileABrokerIsDownOrAPartitionHasNoCopy() {
        copy(1, TOPIC_ID, 1, 5, 100);
        cluster.lose(3);

        assertRefused(new TopicAdoption("t"), "brokers [3]");
        assertRefused(new TopicAdoption("t", Optional.empty(), new TreeMap<>(), true, false), "partitions [0]");

        assertThat(adopted(adopt(new TopicAdoption("t", Optional.empty(), new TreeMap<>(), true, true)))
                        .partitions())
                .extracting(AdoptedTopic.Partition::endOffset)
                .containsExactly(0L, 100L);
    }

    @Test
    void shouldRefuseTheListOfABrokerThatHasRestartedSince() {
        copy(1, TOPIC_ID, 0, 5, 100);
        List<BrokerStrays> stale = lists();
        cluster.restartWithoutProof(1);

        Decision decision = cluster.on(new AdoptionRequested(TOKEN, new TopicAdoption("t"), stale, Effect.APPLIED));

        assertThat(((Answer.Refused) answer(decision)).error()).isEqualTo(ErrorCode.STALE_BROKER_EPOCH);
    }

    @Test
    void shouldNotGuessBetweenTopicsOfOneName() {
        assertRefused(new TopicAdoption("t"), "no broker has a stray replica");
        copy(1, TOPIC_ID, 0, 5, 100);
        copy(2, OTHER_ID, 0, 5, 100);

        assertRefused(new TopicAdoption("t"), OTHER_ID.toString());

        adopt(new TopicAdoption("t", Optional.of(OTHER_ID), new TreeMap<>(), false, false));
        assertThat(cluster.partition().replicas()).containsExactly(2);
        assertRefused(
                new TopicAdoption("t", Optional.of(TOPIC_ID), new TreeMap<>(), false, false), "delete that one first");
    }

    @Test
    void shouldAddThePartitionsThatAKnownTopicLacksAndKeepItsSettings() {
        cluster = ClusterFixture.withTopic(3, 2);
        PartitionState first = cluster.partition();
        copy(2, TOPIC_ID, 1, 5, 100);
        assertRefused(
                new TopicAdoption("t", Optional.empty(), new TreeMap<>(Map.of("retention.ms", "1")), false, false),
                "keeps its settings");

        AdoptedTopic adopted = adopted(adopt(new TopicAdoption("t")));

        assertThat(adopted.configs()).containsOnlyKeys("min.insync.replicas");
        assertThat(adopted.partitions())
                .extracting(AdoptedTopic.Partition::partition)
                .containsExactly(1);
        assertThat(cluster.partition()).isEqualTo(first);
        assertThat(answer(cluster.on(new ClusterEvent.AssignmentAsked(TOKEN, 2, TOPIC_ID))))
                .isEqualTo(new Answer.AssignedPartitions(List.of(0, 1)));
        assertThat(answer(cluster.on(new ClusterEvent.AssignmentAsked(TOKEN, 3, TOPIC_ID))))
                .isEqualTo(new Answer.AssignedPartitions(List.of(0)));
    }

    @Test
    void shouldNotAdoptATopicWhoseDeletionIsStillPushed() {
        cluster.load(List.of(
                new PendingDeletion(new ClusterUpdate.DeletedTopic("t", TOPIC_ID), new TreeSet<>(List.of(3)), 0)));
        copy(3, TOPIC_ID, 0, 5, 100);

        assertRefused(new TopicAdoption("t"), "was deleted");
    }

    @Test
    void shouldRefuseAbsurdNumbers() {
        TopicAdoption consenting = new TopicAdoption("t", Optional.empty(), new TreeMap<>(), true, true);
        copy(1, TOPIC_ID, 0, Integer.MAX_VALUE - 1, 100);
        assertRefused(consenting, "no leader epoch is left");

        copy(1, TOPIC_ID, Integer.MAX_VALUE, 5, 100);
        assertRefused(consenting, "partitions, not 2147483647");
    }

    @Test
    void shouldNotLoseLastPartitionsThatHaveNoCopy() {
        copy(1, TOPIC_ID, 0, 5, 100);
        copy(2, TOPIC_ID, 1, 5, 100);

        assertRefused(
                new TopicAdoption("t", Optional.empty(), new TreeMap<>(), false, false, 3),
                "partitions [2]; use --create-missing-partitions to create them empty, or --partitions 2");
        assertThat(adopted(adopt(new TopicAdoption("t", Optional.empty(), new TreeMap<>(), false, true, 3)))
                        .partitions())
                .extracting(AdoptedTopic.Partition::endOffset)
                .containsExactly(100L, 100L, 0L);
    }

    private void copy(int broker, TopicId id, int partition, int lastEpoch, long endOffset) {
        disks.computeIfAbsent(broker, none -> new ArrayList<>())
                .add(new StrayReplica(
                        new TopicPartition("t", partition),
                        Optional.of(id),
                        StrayReplica.Kind.UNASSIGNED,
                        "/",
                        1,
                        endOffset,
                        lastEpoch,
                        lastEpoch + 1));
    }

    /** As it arrives from its broker. */
    private void copy(int broker, LogHistory history) {
        int lastEpoch = history.epochEnds().lastKey();
        StrayReplica copy = new StrayReplica(
                new TopicPartition("t", 0),
                Optional.of(TOPIC_ID),
                StrayReplica.Kind.UNASSIGNED,
                "/",
                1,
                Collections.max(history.epochEnds().values()),
                lastEpoch,
                lastEpoch,
                Optional.of(history));
        disks.put(broker, List.of(StraysMapper.fromWire(StraysMapper.toWire(copy))));
    }

    private List<BrokerStrays> lists() {
        return cluster.state().registrations().values().stream()
                .map(node -> new BrokerStrays(node.id(), node.brokerEpoch(), disks.getOrDefault(node.id(), List.of())))
                .toList();
    }

    private Decision adopt(TopicAdoption adoption) {
        return cluster.on(new AdoptionRequested(TOKEN, adoption, lists(), Effect.APPLIED));
    }

    private static AdoptedTopic adopted(Decision decision) {
        return ((Answer.TopicAdopted) answer(decision)).topic();
    }

    private void assertRefused(TopicAdoption adoption, String reason) {
        Decision decision = adopt(adoption);
        assertThat(decision.writes()).isEmpty();
        assertThat(answer(decision))
                .isInstanceOfSatisfying(
                        Answer.Refused.class,
                        refused -> assertThat(refused.message()).contains(reason));
    }
}
