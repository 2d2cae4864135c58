package io.tidemark.cli.tier;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.Units;
import io.tidemark.client.admin.Admin;
import io.tidemark.model.tier.StoredTopic;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/** {@code tidemark tier list}. */
@Command(
        name = "list",
        description = {
            "List the topics in the bucket, also those of other clusters.",
            "With a name, also shows the offsets of each partition.",
            "A purged topic has left only its id."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark tier list", "  tidemark tier list orders -o json"})
final class TierList implements Callable<Integer> {
    private static final Listing<Row> LISTING = Listing.<Row>of(
                    Row::json, row -> row.name.isEmpty() ? row.topic.id().toString() : row.name)
            .text("TOPIC", row -> TierFormat.orDash(row.name))
            .text("TOPIC ID", row -> row.topic.id().toString())
            .text("CLUSTER", row -> TierFormat.orDash(row.topic.source().clusterId()))
            .text("STATE", row -> Output.word(row.topic.state()))
            .text("IN THIS CLUSTER", row -> row.inCluster ? "yes" : "no")
            .number("PARTITIONS", row -> row.topic.partitionCount())
            .amount("SIZE", row -> Units.bytes(row.topic.sizeBytes()))
            .text("LAST UPLOAD", row -> TierFormat.time(row.topic.lastUploadMs()));

    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Parameters(paramLabel = "TOPIC", arity = "0..1", description = "topic name; default: all")
    private String name = "";

    private record Row(StoredTopic topic, String name, boolean inCluster) {
        JsonObject json() {
            String clusterId = topic.source().clusterId();
            JsonObject json = new JsonObject();
            json.addProperty("name", name.isEmpty() ? null : name);
            json.addProperty("topicId", topic.id().toString());
            json.addProperty("clusterId", clusterId.isEmpty() ? null : clusterId);
            json.addProperty("state", Output.word(topic.state()));
            json.addProperty("inCluster", inCluster);
            json.addProperty("partitionCount", topic.partitionCount());
            json.addProperty("sizeBytes", topic.sizeBytes());
            json.addProperty("lastUploadMs", topic.lastUploadMs() < 0 ? null : topic.lastUploadMs());
            json.add("partitions", TierFormat.array(topic.partitions(), TierFormat::json));
            return json;
        }
    }

    @Override
    public Integer call() {
        return cluster.talk(this::show);
    }

    private int show(Admin admin) {
        TierSession session = new TierSession(cluster, admin, "cannot list the bucket");
        Map<String, String> names = new HashMap<>();
        session.answer(admin.describeCluster()).topics().forEach((own, topic) -> names.put(topic.topicId(), own));
        List<Row> rows = session.answer(admin.tiers().list(name)).stream()
                .map(topic -> new Row(
                        topic,
                        names.getOrDefault(topic.id().toString(), topic.name()),
                        names.containsKey(topic.id().toString())))
                .toList();
        Output out = output.output();
        out.list(LISTING, rows);
        if (!name.isEmpty() && !out.isForPrograms()) {
            for (Row row : rows) {
                out.remark("");
                out.remark("topic id " + row.topic.id());
                out.list(TierFormat.PARTITIONS, row.topic.partitions());
            }
        }
        return ExitCode.OK;
    }
}
