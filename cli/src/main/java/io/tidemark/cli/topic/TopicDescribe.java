package io.tidemark.cli.topic;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.ClusterOptions;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Listing;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.OutputOption;
import io.tidemark.cli.support.TopicLookup;
import io.tidemark.client.net.Metadata;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code tidemark topic describe}. */
@Command(
        name = "describe",
        description = {
            "Show a topic's settings, leaders and in-sync replicas.",
            "For a tiered topic, also each partition's local and tiered size."
        },
        footerHeading = "%nExamples:%n",
        footer = {"  tidemark topic describe orders", "  tidemark topic describe orders -o json"})
public final class TopicDescribe implements Callable<Integer> {
    @Mixin
    private ClusterOptions cluster = new ClusterOptions();

    @Mixin
    private OutputOption output = new OutputOption();

    @Parameters(paramLabel = "NAME", description = "topic name")
    private String name = "";

    @Option(
            names = "--health",
            description = "show only unhealthy partitions, with exit code 2 if there are any; default: all")
    private boolean health;

    @Override
    public Integer call() {
        Metadata.Topic topic = new TopicLookup(cluster, "cannot describe topic " + name).find(name);
        if (health) {
            return showHealth(topic);
        }
        List<String> head = new ArrayList<>();
        head.add("topic " + topic.name() + ", id " + topic.topicId());
        if (topic.isMirror()) {
            head.add("a mirror, which takes no writes; see tidemark mirror status " + topic.mirrorLink());
        }
        topic.configs().forEach((key, value) -> head.add("  " + key + "=" + value));
        Output out = output.output();
        JsonObject json = json(topic);
        Listing<Metadata.Partition> listing = listing(topic.name());
        if (topic.isTiered()) {
            TierSizes sizes = cluster.talk(admin -> TierSizes.read(cluster, admin, topic, out));
            sizes.addTo(json);
            listing = sizes.addTo(listing);
        }
        out.tree(json, head, listing, topic.partitions().values());
        return ExitCode.OK;
    }

    private int showHealth(Metadata.Topic topic) {
        SortedMap<Integer, Metadata.Partition> troubled = new TreeMap<>(topic.partitions());
        troubled.values().removeIf(each -> !PartitionState.of(each).isProblem());
        JsonObject json = json(new Metadata.Topic(
                name, topic.error(), topic.topicId(), topic.configs(), troubled, topic.mirrorLink()));
        json.addProperty("healthy", troubled.isEmpty());
        String head = "topic " + name + ": " + troubled.size() + " of "
                + topic.partitions().size() + " partitions unhealthy";
        output.output().tree(json, List.of(head), listing(name), troubled.values());
        return troubled.isEmpty() ? ExitCode.OK : ExitCode.CHECK_FAILED;
    }

    static Listing<Metadata.Partition> listing(String topic) {
        return Listing.<Metadata.Partition>of(TopicDescribe::json, partition -> topic + "/" + partition.partition())
                .number("PARTITION", Metadata.Partition::partition)
                .amount("LEADER", partition -> partition.leader() < 0 ? "none" : Integer.toString(partition.leader()))
                .number("EPOCH", Metadata.Partition::leaderEpoch)
                .text("REPLICAS", partition -> joined(partition.replicas()))
                .text("ISR", partition -> joined(partition.isr()))
                .text("ELIGIBLE", partition -> joined(partition.eligible()))
                .text("STATE", TopicDescribe::state);
    }

    public static String state(Metadata.Partition partition) {
        return switch (PartitionState.of(partition)) {
            case OFFLINE -> "offline";
            case UNDER_MIN_ISR -> "below min.insync.replicas=" + partition.minIsr();
            case UNDER_REPLICATED -> "under-replicated";
            case REASSIGNING -> "reassigning";
            case OK -> "ok";
        };
    }

    /** If the partitions differ in it, the largest counts. */
    public static int replicationFactor(Metadata.Topic topic) {
        return topic.partitions().values().stream()
                .mapToInt(Metadata.Partition::replicationFactor)
                .max()
                .orElse(0);
    }

    public static String joined(List<Integer> ids) {
        return ids.isEmpty() ? "-" : ids.stream().map(Object::toString).collect(Collectors.joining(","));
    }

    public static JsonObject json(Metadata.Topic topic) {
        JsonObject configs = new JsonObject();
        topic.configs().forEach(configs::addProperty);
        JsonArray partitions = new JsonArray();
        topic.partitions().values().forEach(partition -> partitions.add(json(partition)));
        JsonObject json = new JsonObject();
        json.addProperty("name", topic.name());
        json.addProperty("topicId", topic.topicId());
        if (topic.isMirror()) {
            json.addProperty("mirrorLink", topic.mirrorLink());
        }
        json.add("configs", configs);
        json.add("partitions", partitions);
        return json;
    }

    public static JsonObject json(Metadata.Partition partition) {
        JsonObject json = new JsonObject();
        json.addProperty("partition", partition.partition());
        json.addProperty("leader", partition.leader());
        json.addProperty("leaderEpoch", partition.leaderEpoch());
        json.addProperty("partitionEpoch", partition.partitionEpoch());
        json.add("replicas", array(partition.replicas()));
        json.add("isr", array(partition.isr()));
        json.add("eligible", array(partition.eligible()));
        if (partition.isReassigning()) {
            json.add("adding", array(partition.adding()));
            json.add("removing", array(partition.removing()));
        }
        return json;
    }

    static JsonArray array(List<Integer> ids) {
        JsonArray array = new JsonArray();
        ids.forEach(array::add);
        return array;
    }
}
