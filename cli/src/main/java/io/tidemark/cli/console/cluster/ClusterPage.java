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

    /** The samples that the page is made of. */
    record Samples(
            Sample<Metadata> live,
            Sample<Metadata> metadata,
            Sample<ClusterHealth> health,
            Sample<List<BrokerStatus>> known,
            Sample<Storage> storage,
            Sample<ClusterUsage> usage) {}

    public static void addTo(Context context) {
        ClusterWatch watch = context.watch();
        context.routes()
                .get(
                        Section.CLUSTER.path(),
                        request -> page(
                                new Samples(
                                        watch.live(),
                                        watch.metadata(),
                                        watch.health(),
                                        watch.known(),
                                        watch.storage(),
                                        watch.usage()),
                                Outage.of(watch),
                                throughput(watch),
                                context.sampling().clock().wallMs()));
    }

    static Page page(Samples samples, Map<Integer, Outage> outages, Chart throughput, long nowMs) {
        Rack.Facts facts = new Rack.Facts(
                ClusterWatch.isUnreachable(samples.live, nowMs),
                samples.live.find().orElse(Metadata.NONE),
                samples.metadata.find().orElse(Metadata.NONE),
                outages,
                samples.known.find().orElse(List.of()).stream()
                        .collect(Collectors.toMap(BrokerStatus::id, broker -> broker)),
                samples.storage.find().map(Storage::brokers).orElse(new TreeMap<>()),
                samples.usage.find().map(ClusterUsage::byBroker).orElse(new TreeMap<>()));
        List<Rack> racks = Rack.of(facts);
        int brokers = racks.stream().mapToInt(rack -> rack.brokers().size()).sum();
        boolean isCurrent =
                !facts.isUnreachable() && samples.health.failure() == null && !samples.health.isOverdue(nowMs);
        View view = new View(
                facts.live().clusterId(),
                samples.health
                        .map(health -> isCurrent ? Verdict.of(health, outages.values()) : Verdict.unknown(health))
                        .value(),
                facts.isUnreachable() ? Figures.UNKNOWN : (brokers - outages.size()) + " of " + brokers,
                samples.metadata
                        .find()
                        .map(metadata -> Units.count(metadata.topics().size()))
                        .orElse(Figures.UNKNOWN),
                samples.metadata.find().map(ClusterPage::partitions).orElse(Figures.UNKNOWN),
                samples.storage.find().map(ClusterPage::stored).orElse(Figures.UNKNOWN),
                samples.usage.value() == null ? null : throughput,
                racks);
        return Page.of(Section.CLUSTER, "Cluster", "cluster", view, samples.health, samples.storage, samples.usage);
    }

    private static String partitions(Metadata metadata) {
        return Units.count(metadata.topics().values().stream()
                .mapToLong(topic -> topic.partitions().size())
                .sum());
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
