package io.tidemark.cli.console.sample;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.Clusters;
import io.tidemark.client.admin.ClusterHealth.Kind;
import io.tidemark.client.admin.ClusterHealth.Problem;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerStatus;
import java.util.List;
import org.junit.jupiter.api.Test;

final class OutageTest {
    @Test
    void shouldSeeALostBrokerBeforeTheControllersListAndTheHealthDo() {
        List<BrokerStatus> known = List.of(
                Clusters.known(1, BrokerStatus.State.LIVE, 0),
                Clusters.known(2, BrokerStatus.State.LIVE, 0),
                Clusters.known(3, BrokerStatus.State.REMOVED, 0));

        assertThat(Outage.of(Clusters.live(1), List.of(), known).values()).containsExactly(new Outage(2, false));
    }

    @Test
    void shouldSeeABrokerReturnBeforeTheyDo() {
        assertThat(Outage.of(
                        Clusters.live(1, 2),
                        List.of(Clusters.problem(Kind.BROKER_MISSING, 2)),
                        List.of(Clusters.known(2, BrokerStatus.State.DOWN, 0))))
                .isEmpty();
    }

    @Test
    void shouldNeedNoRightOnTheCluster() {
        List<Problem> problems = List.of(
                Clusters.problem(Kind.OFFLINE, "orders/0"),
                Clusters.problem(Kind.BROKER_MISSING, 4),
                Clusters.problem(Kind.BROKER_SILENT, 3),
                Clusters.problem(Kind.BROKER_UNRESPONSIVE, 2));

        assertThat(Outage.of(Clusters.live(1, 2), problems, List.of()).values())
                .containsExactly(new Outage(2, true), new Outage(3, false), new Outage(4, false));
    }

    @Test
    void shouldAccuseNoBrokerWhileNoneIsKnownToLive() {
        assertThat(Outage.of(Metadata.NONE, List.of(), List.of(Clusters.known(1, BrokerStatus.State.LIVE, 0))))
                .isEmpty();
    }
}
