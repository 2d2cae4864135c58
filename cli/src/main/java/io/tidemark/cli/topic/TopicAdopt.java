package io.tidemark.cli.topic;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.model.AdoptedTopic;
import io.tidemark.model.TopicAdoption;
import io.tidemark.model.TopicId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark topic adopt}. */
@Command(
        name = "adopt",
        description = {
            "Recover a topic from the replicas on the brokers' disks.",
            "Use it when ZooKeeper has lost the topic or its last partitions.",
            "The topic's settings are not recovered: nothing expires or is compacted unless set with --config.",
            "An internal topic gets the brokers' settings for it."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark topic adopt orders --dry-run", "  tidemark topic adopt orders -c cleanup.policy=compact"})
public final class TopicAdopt implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Mixin
    private DryRun dryRun = new DryRun();

    @Parameters(paramLabel = "NAME", description = "topic name")
    private String name = "";

    @Option(
            names = "--topic-id",
            paramLabel = "ID",
            description = "topic id, if several topics had that name; default: the only one")
    private @Nullable String topicId;

    @Option(
            names = {"-c", "--config"},
            paramLabel = "KEY=VALUE",
            description = "topic setting; default: unlimited retention, otherwise the cluster's settings")
    private Map<String, String> configs = new LinkedHashMap<>();

    @Option(
            names = "--ignore-down-brokers",
            description = "continue without the records held only by brokers that are down; default: refuse")
    private boolean ignoreDownBrokers;

    @Option(
            names = "--create-missing-partitions",
            description = "create empty partitions where no broker has a copy; default: refuse")
    private boolean createMissingPartitions;

    @Option(
            names = {"-p", "--partitions"},
            paramLabel = "N",
            description =
                    "partitions that the topic had, at least; default: as the disks show, or an internal topic's setting")
    private @Nullable Integer partitions;

    /** The value of {@code --topic-id}. */
    public static TopicId topicId(String text) {
        try {
            return TopicId.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--topic-id must be 32 hexadecimal digits, not \"" + text + "\"",
                    "tidemark broker strays list");
        }
    }

    @Override
    public Integer call() {
        if (partitions != null && partitions < 1) {
            throw new CommandFailure(
                    ExitCode.USAGE,
                    "--partitions must be at least 1, not " + partitions,
                    "tidemark broker strays list");
        }
        TopicAdoption adoption = new TopicAdoption(
                name,
                Optional.ofNullable(topicId).map(TopicAdopt::topicId),
                new TreeMap<>(configs),
                ignoreDownBrokers,
                createMissingPartitions,
                partitions == null ? 0 : partitions);
        AdoptedTopic adopted =
                cluster.ask("cannot adopt topic " + name, admin -> admin.adoptTopic(adoption, dryRun.effect()));
        Listing<AdoptedTopic.Partition> listing = Listing.<AdoptedTopic.Partition>of(
                        TopicAdopt::json, row -> name + "/" + row.partition())
                .number("PARTITION", AdoptedTopic.Partition::partition)
                .number("LEADER", row -> row.replicas().getFirst())
                .text("REPLICAS", row -> TopicDescribe.joined(row.replicas()))
                .number("LEADER EPOCH", AdoptedTopic.Partition::leaderEpoch)
                .number("END OFFSET", AdoptedTopic.Partition::endOffset);
        output.output().tree(json(adopted), head(adopted), listing, adopted.partitions());
        return ExitCode.OK;
    }

    private List<String> head(AdoptedTopic adopted) {
        String topic = "topic " + name + " (id " + adopted.topicId() + ")";
        if (adopted.partitions().isEmpty()) {
            return List.of("nothing to adopt: " + topic + " already includes every partition that has stray replicas");
        }
        String verb = dryRun.isAsked() ? "would adopt " : "adopted ";
        if (adopted.partitions().getFirst().partition() > 0) {
            return List.of(verb + "the last partitions of " + topic + ", which keeps its settings");
        }
        return List.of(
                verb + topic + " with settings " + adopted.configs(),
                "its earlier settings are unknown; a retention of -1 is unlimited; change them with: tidemark topic alter "
                        + name);
    }

    private JsonObject json(AdoptedTopic adopted) {
        JsonObject settings = new JsonObject();
        adopted.configs().forEach(settings::addProperty);
        JsonArray partitions = new JsonArray();
        adopted.partitions().forEach(row -> partitions.add(json(row)));
        JsonObject json = new JsonObject();
        json.addProperty("name", name);
        json.addProperty("topicId", adopted.topicId().toString());
        json.addProperty("changed", !dryRun.isAsked() && !partitions.isEmpty());
        json.add("configs", settings);
        json.add("adopted", partitions);
        return json;
    }

    private static JsonObject json(AdoptedTopic.Partition row) {
        JsonObject json = new JsonObject();
        json.addProperty("partition", row.partition());
        json.addProperty("leader", row.replicas().getFirst());
        json.add("replicas", TopicDescribe.array(row.replicas()));
        json.addProperty("leaderEpoch", row.leaderEpoch());
        json.addProperty("endOffset", row.endOffset());
        return json;
    }
}
