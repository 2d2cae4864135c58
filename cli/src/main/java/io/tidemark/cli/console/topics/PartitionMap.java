package io.tidemark.cli.console.topics;

import io.tidemark.cli.console.sample.Storage;
import io.tidemark.cli.console.view.Columns;
import io.tidemark.cli.console.view.Figures;
import io.tidemark.cli.console.view.Pager;
import io.tidemark.cli.console.view.Status;
import io.tidemark.cli.console.web.FieldValue;
import io.tidemark.cli.console.web.Link;
import io.tidemark.cli.console.web.Request;
import io.tidemark.cli.console.web.Section;
import io.tidemark.cli.support.Units;
import io.tidemark.cli.topic.PartitionState;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas.FollowerLag;
import io.tidemark.model.TopicPartition;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One page of a topic's partitions against the brokers, as the filter of the request narrows it.
 * Pure.
 *
 * @param omitted how many brokers have no column; empty for none
 */
record PartitionMap(
        Request request,
        List<Columns.Header> headers,
        List<Broker> brokers,
        List<Row> rows,
        Pager pager,
        String omitted) {
    /** In a larger cluster, only brokers with a replica on the page get a column, and those that do not serve come first. */
    static final int MAX_BROKERS_ALL_SHOWN = 12;

    /** Of the map in its page. Its links lead to it, so that sorting and paging keep it in view. */
    private static final String ID = "partitions";

    private static final int COLUMNS_BEFORE_BROKERS = 2;

    /**
     * @param live by id
     * @param outages the ids of the brokers that are down or do not respond
     */
    record Facts(Metadata.Topic topic, Map<Integer, Metadata.Broker> live, Set<Integer> outages, Storage storage) {}

    /**
     * The head and the foot of a column. The counts are those of the whole topic.
     *
     * @param outage null while it serves
     */
    record Broker(int id, String rack, @Nullable Status outage, String leaders, String replicas) {}

    /** @param tieredSize empty unless its leader has an open tier */
    record Row(
            int number,
            Link records,
            Status status,
            List<Cell> cells,
            String endOffset,
            String size,
            String tieredSize,
            String bytesIn) {}

    /** @param mark null if the broker has no replica of the partition */
    record Cell(@Nullable ReplicaMark mark) {}

    /** A partition, and what its leader reported. */
    private record Item(Metadata.Partition partition, Optional<Storage.Leader> leader) {
        Optional<Long> endOffset() {
            return leader.map(each -> each.replica().highWatermark());
        }

        Optional<Long> size() {
            return leader.map(each -> each.replica().sizeBytes());
        }

        Optional<Double> bytesIn() {
            return leader.map(Storage.Leader::rate).map(Storage.Rate::bytes);
        }

        @Nullable
        FollowerLag lag(int broker) {
            return leader.stream()
                    .flatMap(each -> each.replica().followers().stream())
                    .filter(lag -> lag.brokerId() == broker)
                    .findFirst()
                    .orElse(null);
        }
    }

    private static final Columns<Item> COLUMNS = Columns.<Item>none()
            .text("Partition", item -> item.partition.partition())
            .text("State", item -> PartitionState.of(item.partition))
            .number(
                    "End offset",
                    item -> item.endOffset().map(Long::doubleValue).orElse(Double.NaN))
            .number("Size", item -> item.size().map(Long::doubleValue).orElse(Double.NaN))
            .number("Bytes in", item -> item.bytesIn().orElse(Double.NaN));

    static PartitionMap of(Request request, Facts facts) {
        Columns.Table<Item> table = COLUMNS.table(request, chosen(request, facts), Function.identity());
        SortedSet<Integer> all = new TreeSet<>(facts.live.keySet());
        all.addAll(facts.outages);
        all.addAll(holders(facts.topic.partitions().values()));
        Collection<Integer> shown = all.size() <= MAX_BROKERS_ALL_SHOWN
                ? all
                : holders(table.rows().stream().map(Item::partition).toList()).stream()
                        .sorted(Comparator.comparing(id -> outage(facts, id) == null))
                        .toList();
        Pager pager = table.pager();
        return new PartitionMap(
                request,
                table.headers().stream().map(PartitionMap::toMap).toList(),
                brokers(facts, shown),
                table.rows().stream().map(item -> row(facts, item, shown)).toList(),
                new Pager(pager.link().at(ID), pager.parameter(), pager.page(), pager.pageSize(), pager.total()),
                shown.size() == all.size() ? "" : Figures.count(all.size() - shown.size(), "broker"));
    }

    private static Columns.Header toMap(Columns.Header header) {
        Link link = header.link();
        return new Columns.Header(
                header.label(), header.isNumber(), link == null ? null : link.at(ID), header.direction());
    }

    private static List<Item> chosen(Request request, Facts facts) {
        long number = request.number("partition", -1);
        long broker = request.number("broker", -1);
        return facts.topic.partitions().values().stream()
                .filter(each -> number < 0 || each.partition() == number)
                .filter(each -> broker < 0 || each.replicas().stream().anyMatch(id -> id == broker))
                .filter(each ->
                        !request.flag("problems") || PartitionState.of(each).isProblem())
                .map(each ->
                        new Item(each, facts.storage.leader(new TopicPartition(facts.topic.name(), each.partition()))))
                .toList();
    }

    private static SortedSet<Integer> holders(Collection<Metadata.Partition> partitions) {
        SortedSet<Integer> ids = new TreeSet<>();
        partitions.forEach(partition -> ids.addAll(partition.replicas()));
        return ids;
    }

    private static List<Broker> brokers(Facts facts, Collection<Integer> ids) {
        Map<Integer, Integer> leaders = new HashMap<>();
        Map<Integer, Integer> replicas = new HashMap<>();
        for (Metadata.Partition partition : facts.topic.partitions().values()) {
            leaders.merge(partition.leader(), 1, Integer::sum);
            partition.replicas().forEach(id -> replicas.merge(id, 1, Integer::sum));
        }
        return ids.stream()
                .map(id -> new Broker(
                        id,
                        Optional.ofNullable(facts.live.get(id))
                                .map(Metadata.Broker::rack)
                                .orElse(""),
                        outage(facts, id),
                        Units.count(leaders.getOrDefault(id, 0)),
                        Units.count(replicas.getOrDefault(id, 0))))
                .toList();
    }

    private static @Nullable Status outage(Facts facts, int id) {
        if (!facts.live.containsKey(id)) {
            return Status.bad("Down");
        }
        return facts.outages.contains(id) ? Status.bad("No response") : null;
    }

    private static Row row(Facts facts, Item item, Collection<Integer> brokers) {
        Metadata.Partition partition = item.partition;
        return new Row(
                partition.partition(),
                Section.records(facts.topic.name()).with("partition", partition.partition()),
                States.status(PartitionState.of(partition)),
                brokers.stream()
                        .map(id -> new Cell(
                                partition.replicas().contains(id)
                                        ? ReplicaMark.of(partition, id, facts.live.containsKey(id), item.lag(id))
                                        : null))
                        .toList(),
                item.endOffset().map(Units::count).orElse(Figures.UNKNOWN),
                item.size().map(Units::bytes).orElse(Figures.UNKNOWN),
                item.leader
                        .flatMap(each -> each.replica().tieredBytes())
                        .map(Units::bytes)
                        .orElse(""),
                item.bytesIn().map(Figures::bytesPerSecond).orElse(Figures.UNKNOWN));
    }

    List<Columns.Header> headersBefore() {
        return headers.subList(0, COLUMNS_BEFORE_BROKERS);
    }

    List<Columns.Header> headersAfter() {
        return headers.subList(COLUMNS_BEFORE_BROKERS, headers.size());
    }

    /** Whether the columns are too many to have the word "Broker" and the rack in their heads. */
    boolean isDense() {
        return brokers.size() > MAX_BROKERS_ALL_SHOWN;
    }

    List<ReplicaMark.Kind> kinds() {
        return List.of(ReplicaMark.Kind.values());
    }

    List<ReplicaMark.Note> notes() {
        return List.of(ReplicaMark.Note.values());
    }

    Map<String, FieldValue> form() {
        return request.form("name", "partition", "broker", "sort", "reverse");
    }

    boolean wantsProblems() {
        return request.flag("problems");
    }

    Link unfiltered() {
        return Section.topic(request.text("name")).at(ID);
    }
}
