package io.tidemark.cli.topic;

import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.Confirmation;
import io.tidemark.cli.support.DryRun;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.net.Metadata;
import io.tidemark.model.TopicNames;
import java.util.List;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark topic}. */
@Command(
        name = "topic",
        description = "Create, list, describe, change and delete topics.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  tidemark topic create orders --partitions 6 --replication-factor 3",
            "  tidemark topic list",
            "  tidemark topic describe orders"
        },
        subcommands = {
            TopicCreate.class,
            TopicCommand.ListAll.class,
            TopicDescribe.class,
            TopicAlter.class,
            TopicAddPartitions.class,
            TopicAdopt.class,
            TopicCommand.Delete.class,
            TopicTrim.class,
            TopicExport.class,
            TopicDiff.class,
            TopicApply.class
        })
public final class TopicCommand {
    /** Lists topics. */
    @Command(
            name = "list",
            description = "List the topics.",
            footerHeading = "%nExamples:%n",
            footer = {
                "  tidemark topic list",
                "  tidemark topic list -o name",
                "  tidemark topic list -o json -b 10.0.0.1:9092"
            })
    static final class ListAll implements Callable<Integer> {
        private static final Listing<Metadata.Topic> LISTING = Listing.<Metadata.Topic>of(
                        ListAll::json, Metadata.Topic::name)
                .text("NAME", Metadata.Topic::name)
                .number("PARTITIONS", topic -> topic.partitions().size())
                .number("REPLICATION", TopicDescribe::replicationFactor);

        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Option(
                names = "--internal",
                description =
                        "include " + TopicNames.OFFSETS + " and " + TopicNames.TRANSACTIONS + "; default: omit them")
        private boolean internal;

        @Override
        public Integer call() {
            Metadata metadata = cluster.ask("cannot list topics", admin -> admin.describeCluster());
            List<Metadata.Topic> topics = metadata.topics().values().stream()
                    .filter(topic -> internal || !TopicNames.isInternal(topic.name()))
                    .toList();
            Listing<Metadata.Topic> listing = topics.stream().anyMatch(Metadata.Topic::isMirror)
                    ? LISTING.text("MIRROR OF", topic -> topic.isMirror() ? topic.mirrorLink() : "-")
                    : LISTING;
            output.output().list(listing, topics);
            return ExitCode.OK;
        }

        private static JsonObject json(Metadata.Topic topic) {
            JsonObject json = new JsonObject();
            json.addProperty("name", topic.name());
            json.addProperty("topicId", topic.topicId());
            json.addProperty("partitions", topic.partitions().size());
            json.addProperty("replicationFactor", TopicDescribe.replicationFactor(topic));
            if (topic.isMirror()) {
                json.addProperty("mirrorLink", topic.mirrorLink());
            }
            return json;
        }
    }

    /** Deletes a topic. */
    @Command(
            name = "delete",
            description = {"Delete a topic and its records.", "Prompts on a terminal; otherwise requires --yes."},
            footerHeading = "%nExamples:%n",
            footer = {"  tidemark topic delete orders", "  tidemark topic delete orders --yes"})
    static final class Delete implements Callable<Integer> {
        @Mixin
        private ClusterOptions cluster = new ClusterOptions();

        @Mixin
        private OutputOption output = new OutputOption();

        @Mixin
        private Confirmation confirmation = new Confirmation();

        @Mixin
        private DryRun dryRun = new DryRun();

        @Parameters(paramLabel = "NAME", description = "topic name")
        private String name = "";

        @Override
        public Integer call() {
            String what = "cannot delete topic " + name;
            String id = new TopicLookup(cluster, what).find(name).topicId();
            confirmation.require(
                    name, "All records of " + name + " will be deleted.", "topic " + name + " was not deleted");
            cluster.ask(what, admin -> admin.deleteTopic(name, id, dryRun.effect()));
            JsonObject json = new JsonObject();
            json.addProperty("name", name);
            json.addProperty("topicId", id);
            json.addProperty("changed", !dryRun.isAsked());
            output.output().sentence(json, name, (dryRun.isAsked() ? "would delete topic " : "deleted topic ") + name);
            return ExitCode.OK;
        }
    }
}
