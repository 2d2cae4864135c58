package io.tidemark.cli.console.cluster;

import io.tidemark.cli.console.sample.ClusterWatch;
import io.tidemark.cli.console.sample.Outage;
import io.tidemark.cli.console.sample.Sample;
import io.tidemark.cli.console.sample.Storage;
import io.tidemark.cli.console.site.Context;
import io.tidemark.cli.console.view.Chart;
import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.web.Page;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.support.Units;
import io.tidemark.client.admin.ClusterHealth;
import io.tidemark.client.admin.ClusterUsage;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerStatus;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The first page: the cluster's health, its throughput, and its brokers by rack. */
public final class ClusterPage {
    private record View(
            String clusterId,
            @Nullable Verdict verdict,
            String brokers,
            String topics,
            String partitions,
            String stored,
            @Nullable Chart throughput,
            List<Rack> racks) {}

    private ClusterPage() {}

    public static void addTo(Context context) {
        context.routes().get(Section.CLUSTER.path(), request -> show(context.watch()));
    }

    private static Page show(ClusterWatch watch) {
        Sample<ClusterHealth> health = watch.health();
        Sample<Storage> storage = watch.storage();
        Sample<ClusterUsage> usage = watch.usage();
        Rack.Facts facts = new Rack.Facts(
                watch.live().find().orElse(Metadata.NONE),
                watch.metadata().find().orElse(Metadata.NONE),
                Outage.of(watch),
                watch.known().find().orElse(List.of()).stream()
                        .collect(Collectors.toMap(BrokerStatus::id, broker -> broker)),
                storage.find().map(Storage::brokers).orElse(new TreeMap<>()),
                usage.find().map(ClusterUsage::byBroker).orElse(new TreeMap<>()));
        List<Rack> racks = Rack.of(facts);
        int brokers = racks.stream().mapToInt(rack -> rack.brokers().size()).sum();
        Map<String, Metadata.Topic> topics = facts.metadata().topics();
        View view = new View(
                facts.live().clusterId(),
                health.map(Verdict::of).value(),
                (brokers - facts.outages().size()) + " of " + brokers,
                Units.count(topics.size()),
                Units.count(topics.values().stream()
                        .mapToLong(topic -> topic.partitions().size())
                        .sum()),
                storage.find().map(ClusterPage::stored).orElse(Figures.UNKNOWN),
                usage.isRefused() ? null : throughput(watch),
                racks);
        return Page.of(Section.CLUSTER, "Cluster", "cluster", view, health, storage, usage);
    }

    private static String stored(Storage storage) {
        return Units.bytes(storage.brokers().values().stream()
                .flatMap(broker -> broker.replicas().stream())
                .mapToLong(BrokerReplicas.Replica::sizeBytes)
                .sum());
    }

    private static Chart throughput(ClusterWatch watch) {
        return new Chart(
                "throughput",
                "Throughput",
                Chart.Unit.BYTES_PER_SECOND,
                List.of(new Chart.Line("produced", watch.bytesIn()), new Chart.Line("consumed", watch.bytesOut())));
    }
}
