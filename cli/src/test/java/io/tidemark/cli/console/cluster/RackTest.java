package io.tidemark.cli.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.Clusters;
import io.tidemark.cli.console.sample.Outage;
import io.tidemark.cli.console.view.Bar;
import io.tidemark.cli.console.view.Figures;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

final class RackTest {
    private static List<Rack> racks(Metadata live, List<Outage> outages, BrokerStatus... known) {
        return Rack.of(new Rack.Facts(
                false,
                live,
                live,
                outages.stream().collect(Collectors.toMap(Outage::brokerId, outage -> outage)),
                Stream.of(known).collect(Collectors.toMap(BrokerStatus::id, broker -> broker)),
                Map.of(),
                Map.of()));
    }

    private static String outline(Rack rack) {
        return rack.name()
                + rack.brokers().stream()
                        .map(broker -> broker.id() + " " + broker.status().text())
                        .toList();
    }

    @Test
    void shouldPutABrokerThatIsDownAndItsRackFirst() {
        List<Rack> racks = racks(
                Clusters.live(1, 2, 3), List.of(new Outage(4, false)), Clusters.known(4, BrokerStatus.State.DOWN, 7));

        assertThat(racks).map(RackTest::outline).containsExactly("b[4 Down, 2 Live]", "a[1 Live, 3 Live]");
        assertThat(racks.get(0).brokers().get(0).address()).isEqualTo("broker:4");
    }

    @Test
    void shouldShowALostBrokerToAUserWhoCannotLearnItsRack() {
        assertThat(racks(Clusters.live(1), List.of(new Outage(2, false))))
                .map(RackTest::outline)
                .containsExactly("[2 Down]", "a[1 Live]");
    }

    @Test
    void shouldSayWhatIsWrongWithALiveBroker() {
        List<Rack> racks = racks(
                Clusters.live(1, 3, 5),
                List.of(new Outage(5, true)),
                Clusters.known(1, BrokerStatus.State.STOPPING, 0),
                Clusters.known(3, BrokerStatus.State.LIVE, 2));

        assertThat(racks).map(RackTest::outline).containsExactly("a[5 No response, 1 Stopping, 3 2 out of sync]");
    }

    @Test
    void shouldShowEachDiskAlsoIfItsSizeIsUnknown() {
        BrokerReplicas held = new BrokerReplicas(
                1,
                List.of(
                        new BrokerReplicas.Directory("/a", 4_000, 1_000, true),
                        new BrokerReplicas.Directory("/b", -1, -1, false)),
                List.of(new BrokerReplicas.Replica(
                        new TopicPartition("orders", 0),
                        "/a",
                        BrokerReplicas.Role.LEADER,
                        500,
                        0,
                        0,
                        0,
                        false,
                        List.of())));
        Metadata live = Clusters.live(1);

        List<Rack> racks = Rack.of(new Rack.Facts(false, live, live, Map.of(), Map.of(), Map.of(1, held), Map.of()));

        assertThat(racks.get(0).brokers().get(0).disks())
                .containsExactly(
                        new Rack.Disk("/a", "500 B", "1.0 kB of 4.0 kB", new Bar(75), true),
                        new Rack.Disk("/b", "0 B", Figures.UNKNOWN, new Bar(0), false));
    }
}
