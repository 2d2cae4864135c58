package io.tidemark.coordination.cluster;

import static io.tidemark.coordination.cluster.ClusterFixture.TOKEN;
import static io.tidemark.coordination.cluster.ClusterFixture.answer;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.StorageFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Brokers 1 to 3 hold replicas. All brokers begin with an older build. */
final class FormatUpgradeTest {
    private final ClusterFixture cluster = ClusterFixture.withTopic(3, 1);

    private void upgrade(int... ids) {
        for (int id : ids) {
            cluster.register(cluster.registration(id, 2, BrokerRegistration.PROVES_NOTHING)
                    .withMaxFormat(StorageFormat.LATEST));
        }
    }

    private Decision raise(int format, Effect effect) {
        return cluster.on(new ClusterEvent.FormatUpgradeRequested(TOKEN, format, effect));
    }

    private String refusal() {
        Decision decision = raise(2, Effect.APPLIED);
        assertThat(decision.writes()).isEmpty();
        Answer.Refused refused = (Answer.Refused) answer(decision);
        assertThat(refused.error()).isEqualTo(ErrorCode.POLICY_VIOLATION);
        return refused.message();
    }

    @Test
    void shouldNameEachOlderBroker() {
        upgrade(2);

        assertThat(refusal())
                .contains("broker 1 does not support", "broker 3 does not support")
                .doesNotContain("broker 2");
    }

    @Test
    void shouldRefuseWhileABrokerWithReplicasIsDownWhateverItRegisteredLast() {
        upgrade(1, 2, 3);
        cluster.lose(3);

        assertThat(refusal()).startsWith("broker 3 is not registered");
    }

    @Test
    void shouldWaitForABrokerWithoutReplicasOnlyWhileItMayStillRun() {
        upgrade(1, 2, 3);
        BrokerRegistration older = cluster.registration(4, 1, BrokerRegistration.PROVES_NOTHING);
        cluster.register(older);
        cluster.vanish(4);
        assertThat(refusal()).startsWith("broker 4 is not registered");

        cluster.on(new ClusterEvent.BrokerDied(4, older.brokerEpoch()));
        assertThat(answer(raise(2, Effect.APPLIED))).isEqualTo(new Answer.FormatUpgraded(1, 2));
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void shouldStopAtTheFormatOfAReleasedBrokerWhileItRunsAndExcludeItAfterwards(int format) {
        upgrade(1, 2);
        BrokerRegistration released =
                cluster.registration(3, 2, BrokerRegistration.PROVES_NOTHING).withMaxFormat(format);
        cluster.register(released);
        int next = format + 1;

        assertThat(answer(raise(next, Effect.APPLIED)))
                .isEqualTo(new Answer.Refused(
                        ErrorCode.POLICY_VIOLATION,
                        "broker 3 does not support storage format " + next + ": upgrade it"));
        assertThat(answer(raise(format, Effect.APPLIED))).isEqualTo(new Answer.FormatUpgraded(1, format));
        upgrade(3);
        assertThat(answer(raise(next, Effect.APPLIED))).isEqualTo(new Answer.FormatUpgraded(format, next));

        assertThat(cluster.register(released).commands()).contains(new Command.Deregister(3));
    }

    @Test
    void shouldWriteOnceAndNeverLowerTheFormat() {
        upgrade(1, 2, 3);
        int writes = cluster.writeCount();

        assertThat(answer(raise(2, Effect.SAID))).isEqualTo(new Answer.FormatUpgraded(1, 2));
        assertThat(answer(raise(StorageFormat.LATEST + 1, Effect.APPLIED))).isInstanceOf(Answer.Refused.class);
        assertThat(cluster.writeCount()).isEqualTo(writes);

        assertThat(answer(raise(2, Effect.APPLIED))).isEqualTo(new Answer.FormatUpgraded(1, 2));
        cluster.lose(3);
        assertThat(answer(raise(2, Effect.APPLIED))).isEqualTo(new Answer.FormatUpgraded(2, 2));
        assertThat(answer(raise(1, Effect.APPLIED))).isEqualTo(new Answer.FormatUpgraded(2, 2));
        assertThat(cluster.state().format().format()).isEqualTo(2);
    }
}
