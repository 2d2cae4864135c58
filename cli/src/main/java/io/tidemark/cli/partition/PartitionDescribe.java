package io.tidemark.cli.partition;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.ReplicaLookup;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.cli.support.Units;
import io.tidemark.cli.topic.TopicDescribe;
import io.tidemark.client.admin.Admin;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.BrokerReplicas.FollowerLag;
import io.tidemark.model.BrokerReplicas.Replica;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark partition describe}. */
@Command(
        name = "describe",
        description = {
            "Show a partition's leader, epochs and replica lag.",
            "Lag is reported by the leader. Record lag counts offsets, including those removed by compaction."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark partition describe orders/0", "  tidemark partition describe orders/0 -o json"})
final class PartitionDescribe implements Callable<Integer> {
    private static final Listing<Row> LISTING = Listing.<Row>of(
                    PartitionDescribe::json, row -> Integer.toString(row.broker()))
            .number("BROKER", Row::broker)
            .text("ROLE", Row::role)
            .amount(
                    "LOG END",
                    row -> row.copy()
                            .map(Replica::logEndOffset)
                            .map(Units::count)
                            .orElse("-"))
            .amount(
                    "HIGH WATERMARK",
                    row -> row.copy()
                            .map(Replica::highWatermark)
                            .map(Units::count)
                            .orElse("-"))
            .amount(
                    "SIZE",
                    row -> row.copy().map(Replica::sizeBytes).map(Units::bytes).orElse("-"))
            .amount(
                    "LAG",
                    row -> row.lag().map(FollowerLag::offsets).map(Units::count).orElse("-"))
            .amount(
                    "LAG BYTES",
                    row -> row.lag().map(FollowerLag::bytes).map(Units::bytes).orElse("-"))
            .amount(
                    "LAG MS",
                    row -> row.lag().map(FollowerLag::millis).map(Units::count).orElse("-"));

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Parameters(paramLabel = "TOPIC/PARTITION", description = "the partition")
    private String name = "";

    /**
     * @param copy as its broker tells
     * @param lag as the leader tells
     */
    private record Row(int broker, String role, Optional<Replica> copy, Optional<FollowerLag> lag) {}

    @Override
    public Integer call() {
        TopicPartition partition = PartitionName.parse(name);
        return cluster.talk(admin -> describe(admin, partition));
    }

    private int describe(Admin admin, TopicPartition partition) {
        String what = "cannot describe partition " + name;
        Metadata.Topic topic = new TopicLookup(cluster, what).find(admin, partition.topic());
        Metadata.Partition state = topic.partitions().get(partition.partition());
        if (state == null) {
            throw TopicLookup.noPartition(what, topic, partition.partition());
        }
        Output out = output.output();
        SortedMap<Integer, BrokerReplicas> held =
                ReplicaLookup.of(admin, cluster.answer(what, admin.describeTopic(topic.name())), state.replicas(), out);
        List<FollowerLag> lags = copy(held.get(state.leader()), partition)
                .map(Replica::followers)
                .orElse(List.of());
        List<Row> rows = state.replicas().stream()
                .map(id -> new Row(
                        id,
                        Output.word(ReplicaRole.of(state, id)),
                        copy(held.get(id), partition),
                        lags.stream().filter(lag -> lag.brokerId() == id).findFirst()))
                .toList();
        JsonArray copies = new JsonArray();
        rows.forEach(row -> copies.add(json(row)));
        JsonObject json = PartitionList.json(new PartitionList.Row(topic.name(), state));
        json.add("copies", copies);
        List<String> head = List.of(
                "partition " + name + ": " + TopicDescribe.state(state),
                "  leader " + (state.isOffline() ? "none" : state.leader()) + ", leader epoch " + state.leaderEpoch()
                        + ", partition epoch " + state.partitionEpoch() + ", min ISR " + state.minIsr());
        out.tree(json, head, LISTING, rows);
        return ExitCode.OK;
    }

    private static Optional<Replica> copy(@Nullable BrokerReplicas held, TopicPartition partition) {
        return held == null
                ? Optional.empty()
                : held.replicas().stream()
                        .filter(each -> each.partition().equals(partition))
                        .findFirst();
    }

    private static JsonObject json(Row row) {
        JsonObject json = new JsonObject();
        json.addProperty("broker", row.broker());
        json.addProperty("role", row.role());
        json.addProperty("logEndOffset", row.copy().map(Replica::logEndOffset).orElse(null));
        json.addProperty("highWatermark", row.copy().map(Replica::highWatermark).orElse(null));
        json.addProperty("sizeBytes", row.copy().map(Replica::sizeBytes).orElse(null));
        json.addProperty("lagRecords", row.lag().map(FollowerLag::offsets).orElse(null));
        json.addProperty("lagBytes", row.lag().map(FollowerLag::bytes).orElse(null));
        json.addProperty("lagMs", row.lag().map(FollowerLag::millis).orElse(null));
        return json;
    }
}
