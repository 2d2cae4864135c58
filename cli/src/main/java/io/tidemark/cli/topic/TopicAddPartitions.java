package io.tidemark.cli.topic;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.OutputOption;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.IntStream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark topic add-partitions}. */
@Command(
        name = "add-partitions",
        description = {
            "Increase a topic's partition count.",
            "This cannot be undone. Existing records do not move; new records with the same key may go "
                    + "to a different partition."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark topic add-partitions orders --total 12",
            "  tidemark topic add-partitions orders --total 7 --replica-assignment 3:1:2"
        })
final class TopicAddPartitions implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Mixin
    private AssignmentOption assignment = new AssignmentOption();

    @Parameters(paramLabel = "NAME", description = "topic name")
    private String name = "";

    @Option(names = "--total", paramLabel = "P", required = true, description = "new total number of partitions")
    private int total;

    private record Row(int partition, List<Integer> replicas) {}

    @Override
    public Integer call() {
        List<List<Integer>> given = assignment.parse();
        String what = "cannot add partitions to topic " + name;
        List<List<Integer>> added = cluster.talk(admin -> {
            StrayChecks.requireNoRecords(admin, cluster.answer(what, admin.describeTopic(name)), name, total);
            return cluster.answer(what, admin.addPartitions(name, total, given, dryRun.effect()));
        });
        List<Row> rows = IntStream.range(0, added.size())
                .mapToObj(index -> new Row(total - added.size() + index, added.get(index)))
                .toList();
        JsonArray partitions = new JsonArray();
        rows.forEach(row -> partitions.add(json(row)));
        JsonObject json = new JsonObject();
        json.addProperty("name", name);
        json.addProperty("partitions", total);
        json.addProperty("changed", !dryRun.isAsked() && !rows.isEmpty());
        json.add("added", partitions);
        String head = "topic " + name + (dryRun.isAsked() ? " would have " : " has ") + total + " partitions, "
                + rows.size() + " of them new";
        Listing<Row> listing = Listing.<Row>of(TopicAddPartitions::json, row -> name + "/" + row.partition())
                .number("PARTITION", Row::partition)
                .text("REPLICAS", row -> TopicDescribe.joined(row.replicas()));
        output.output().tree(json, List.of(head), listing, rows);
        return ExitCode.OK;
    }

    private static JsonObject json(Row row) {
        JsonObject json = new JsonObject();
        json.addProperty("partition", row.partition());
        json.add("replicas", TopicDescribe.array(row.replicas()));
        return json;
    }
}
