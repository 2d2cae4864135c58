package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.PARTITION;
import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.ClusterFixture.answer;
import static io.tidemark.coordination.cluster.ClusterFixture.members;
import static io.tidemark.coordination.cluster.ClusterFixture.notices;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.Impairment.Level;
import io.tidemark.model.BrokerAction;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** What the controller makes of brokers that are registered but cannot serve. Broker 1 leads at first. */
final class DemotionTest {
    private final ClusterFixture cluster = ClusterFixture.withTopic(3, 2);

    @Test
    void shouldMoveLeadershipToTheIsrAndDropTheOldLeader() {
        impair(Level.UNRESPONSIVE, 1);

        assertThat(cluster.partition().leader()).isEqualTo(2);
        assertThat(cluster.partition().isrIds()).containsExactly(2, 3);
        assertThat(impair(Level.UNRESPONSIVE, 1).writes())
                .as("a repeated verdict")
                .isEmpty();
    }

    @Test
    void shouldElectAnEligibleReplicaWhenTheLeaderHasEvictedItsFollowers() {
        cluster.propose(1);

        Decision decision = impair(Level.UNRESPONSIVE, 1);

        assertThat(cluster.partition().isr()).isEqualTo(members("2#1"));
        assertThat(cluster.partition().eligible()).isEqualTo(members("1#1", "3#1"));
        assertThat(notices(decision)).containsExactly(Notice.Kind.ELIGIBLE_ELECTION);
    }

    @Test
    void shouldNeverElectUncleanlyEvenWhereTheTopicAllowsIt() {
        ClusterFixture unclean = ClusterFixture.withTopic(3, 1, "unclean.leader.election.enable=true");
        unclean.propose(1);

        assertThat(unclean.on(verdict(unclean, Level.UNRESPONSIVE, 1)).writes()).isEmpty();
    }

    @Test
    void shouldNotLetASuspectLeaderEvictItsFollowers() {
        impair(Level.SUSPECT, 1);

        cluster.propose(1);

        assertThat(cluster.partition().leader()).isEqualTo(1);
        assertThat(cluster.partition().isrIds()).containsExactly(1, 2, 3);
    }

    @Test
    void shouldKeepAnUnresponsiveFollowerThatMinIsrNeedsUntilAnotherJoins() {
        cluster.propose(1, 2);
        assertThat(impair(Level.UNRESPONSIVE, 2).writes()).isEmpty();

        cluster.propose(1, 2, 3);
        impair(Level.UNRESPONSIVE, 2);

        assertThat(cluster.partition().isrIds()).containsExactly(1, 3);
    }

    @Test
    void shouldAdmitTheResponsiveMembersOfAProposalOnly() {
        cluster.propose(1);
        impair(Level.UNRESPONSIVE, 2);

        cluster.propose(1, 2, 3);

        assertThat(cluster.partition().isrIds()).containsExactly(1, 3);
    }

    @Test
    void shouldAdmitARecoveringBrokerAndPreferItOnlyAfterItsHoldDown() {
        impair(Level.UNRESPONSIVE, 1);
        impair(Level.RECOVERING, 1);
        cluster.propose(2, 3, 1);
        assertThat(cluster.partition().isrIds()).contains(1);
        assertThat(cluster.on(new ClusterEvent.PreferredElectionDue()).writes()).isEmpty();

        impair(Level.RECOVERING);
        cluster.on(new ClusterEvent.PreferredElectionDue());

        assertThat(cluster.partition().leader()).isEqualTo(1);
    }

    @Test
    void shouldNotHandLeadershipBackAndForthBetweenADrainedAndAnUnresponsiveBroker() {
        cluster.propose(1, 2);
        cluster.on(new ClusterEvent.BrokerAltered(TOKEN, 2, BrokerAction.DRAIN, ClusterEvent.Effect.APPLIED));

        impair(Level.UNRESPONSIVE, 1);

        assertThat(cluster.partition().leader()).isEqualTo(2);
        assertThat(impair(Level.UNRESPONSIVE, 1).writes()).isEmpty();
    }

    @Test
    void shouldSayWhyABrokerIsUnresponsiveUntilItRestarts() {
        impair(Level.UNRESPONSIVE, 1);
        assertThat(described().get(0).unresponsive()).isEqualTo("is stalled");

        cluster.restart(1);

        assertThat(described().get(0).unresponsive()).isEmpty();
    }

    @Test
    void shouldTransferToAnEligibleReplicaAndFenceTheOldLeadersProposal() {
        cluster.propose(1);
        PartitionState before = cluster.partition();

        assertThat(transfer(3)).isEqualTo(new Answer.LeaderTransferred(1));

        assertThat(cluster.partition().isr()).isEqualTo(members("3#1"));
        assertThat(cluster.partition().eligible()).isEqualTo(members("1#1", "2#1"));
        IsrProposal late = new IsrProposal(
                before.topicId(),
                PARTITION,
                before.leaderEpoch(),
                before.partitionEpoch(),
                List.of(proposed(1), proposed(2)));
        Decision fenced =
                cluster.on(new ClusterEvent.IsrProposed(TOKEN, 1, proposed(1).brokerEpoch(), late));
        assertThat(((Answer.Refused) answer(fenced)).error()).isEqualTo(ErrorCode.FENCED_LEADER_EPOCH);
    }

    @Test
    void shouldRefuseATransferToAVoidOrUnresponsiveEligibleReplica() {
        cluster.propose(1);
        cluster.restartWithoutProof(2);
        impair(Level.UNRESPONSIVE, 3);

        assertThat(transfer(2)).isInstanceOf(Answer.Refused.class);
        assertThat(transfer(3)).isInstanceOf(Answer.Refused.class);
    }

    private IsrProposal.ProposedMember proposed(int id) {
        return new IsrProposal.ProposedMember(
                id, cluster.state().registrations().get(id).brokerEpoch());
    }

    private List<BrokerStatus> described() {
        return ((Answer.Brokers) answer(cluster.on(new ClusterEvent.BrokersAsked(TOKEN)))).statuses();
    }

    private Answer transfer(int to) {
        return answer(cluster.on(new ClusterEvent.LeaderTransferRequested(TOKEN, PARTITION, to)));
    }

    private Decision impair(Level level, int... ids) {
        return cluster.on(verdict(cluster, level, ids));
    }

    private static ClusterEvent verdict(ClusterFixture of, Level level, int... ids) {
        SortedMap<Integer, Impairment> impairments = new TreeMap<>();
        for (int id : ids) {
            impairments.put(
                    id, new Impairment(of.state().registrations().get(id).processNonce(), level, "is stalled"));
        }
        return new ClusterEvent.BrokersImpaired(impairments);
    }
}
