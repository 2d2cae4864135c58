package io.tidemark.cli.console.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.cli.console.Clusters;
import io.tidemark.cli.console.sample.History;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.sample.Storage;
import io.tidemark.cli.console.view.Chart;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Templates;
import io.tidemark.client.admin.ClusterHealth;
import io.tidemark.client.admin.ClusterUsage;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerUsage;
import io.tidemark.model.ClientUsage;
import io.tidemark.model.ErrorCode;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

final class ClusterPageTest {
    private static final Sample<Metadata> LIVE = Sample.of("brokers", Clusters.live(1, 2), 0);
    private static final Sample<ClusterHealth> HEALTHY = Sample.of("health", Clusters.health(), 0);

    private Sample<ClusterUsage> usage = Sample.none("usage");

    private Sample<Storage> storage = Sample.none("sizes");
    private Metadata metadata = Clusters.live(1, 2);

    private String page(Sample<ClusterHealth> health, long nowMs) {
        Page page = ClusterPage.page(
                new ClusterPage.Samples(
                        LIVE, health.map(unused -> metadata), health, Sample.none("states"), storage, usage),
                Map.of(),
                Chart.of("throughput", "Throughput", Chart.Unit.BYTES_PER_SECOND, List.of(new History.Point(0, 1_500))),
                "--profile=prod",
                nowMs);
        return Templates.render(page.template(), page.model());
    }

    @Test
    void shouldShowThroughputOnlyIfTheBrokersTellIt() {
        assertThat(page(HEALTHY, 0)).contains("Healthy", "2 of 2", "Live").doesNotContain("Throughput");

        ClientUsage client = new ClientUsage("user", "host", "id", 2_500, 0, 0, 0, 0, List.of());
        usage = Sample.of(
                "usage",
                new ClusterUsage(new TreeMap<>(Map.of(1, new BrokerUsage(List.of(client), 0))), new TreeMap<>()),
                0);

        assertThat(page(HEALTHY, 0)).contains("Throughput", "1.5 kB/s", "2.5 kB/s");
    }

    @Test
    void shouldAimASuggestedCommandAtThisCluster() {
        ClusterHealth.Problem down = new ClusterHealth.Problem(ClusterHealth.Kind.BROKER_MISSING, "3", "is not live");

        assertThat(page(HEALTHY.map(unused -> new ClusterHealth(new TreeMap<>(), List.of(down))), 0))
                .containsPattern("<code>tidemark broker decommission 3 <span[^>]*>--profile&#x3D;prod</span></code>");
    }

    @Test
    void shouldCallNothingHealthyOrLiveWhileTheClusterIsUnreachable() {
        assertThat(page(HEALTHY, 5_000)).contains("Unknown", "Broker 2").doesNotContain("Healthy", "Live", "2 of 2");
    }

    @Test
    void shouldNotRepeatAVerdictWhenTheCheckFails() {
        Sample<ClusterHealth> failed = new Sample<>(
                "health", Clusters.health(), 0, Clusters.failure(ErrorCode.REQUEST_TIMED_OUT, "late"), false);

        assertThat(page(failed, 0))
                .contains("The last check found no problem", "Live")
                .doesNotContain("Healthy");
    }

    @Test
    void shouldClaimNoFigureBeforeItsFirstSample() {
        assertThat(page(Sample.none("health"), 0))
                .contains("<dt>Topics</dt><dd>–</dd>", "<dt>Leaders</dt><dd>–</dd>", "<dt>Replicas</dt><dd>–</dd>")
                .doesNotContain("verdict");
    }

    @Test
    void shouldMarkASumThatLacksABroker() {
        SortedMap<Integer, BrokerReplicas> held = new TreeMap<>(Map.of(1, new BrokerReplicas(1, List.of(), List.of())));
        storage = Sample.of("sizes", Storage.of(held, 0), 0);
        assertThat(page(HEALTHY, 0)).contains("replicas</dt><dd>≥ 0 B</dd>");

        held.put(2, new BrokerReplicas(2, List.of(), List.of()));
        storage = Sample.of("sizes", Storage.of(held, 0), 0);
        assertThat(page(HEALTHY, 0)).contains("replicas</dt><dd>0 B</dd>");
    }

    @Test
    void shouldSayHowManyTopicsAreInternal() {
        SortedMap<String, Metadata.Topic> topics = new TreeMap<>();
        for (String name : List.of("orders", "__consumer_offsets")) {
            topics.put(name, new Metadata.Topic(name, ErrorCode.NONE, name, new TreeMap<>(), new TreeMap<>()));
        }
        metadata = new Metadata("cluster", 1, 1, 1, metadata.brokers(), topics);

        assertThat(page(HEALTHY, 0)).contains("<dt>Topics</dt><dd>2<small class=\"aside\">1 internal</small>");
    }
}
