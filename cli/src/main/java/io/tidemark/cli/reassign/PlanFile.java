package io.tidemark.cli.reassign;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.Document;
import io.tidemark.cli.support.Document.Node;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Failures;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.Yaml;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import io.tidemark.text.TextFile;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/** Plans as JSON or YAML files, in our format or Kafka's; docs/reassignment.md describes both. */
public final class PlanFile {
    private static final int VERSION = 1;
    private static final int MAX_BYTES = 64_000_000;
    private static final TopicId NO_TOPIC = new TopicId(0, 0);
    private static final Pattern PROPOSED = Pattern.compile("(?m)^\\h*+Proposed partition reassignment configuration");

    /** With those that a saved file and the output of {@code -o json} add. */
    private static final String[] PLAN_KEYS = ("formatVersion clusterId moves unsatisfiable deferred createdAt command"
                    + " conflicts alreadyDone staleEpochs totalBytes estimatedMs brokers racks")
            .split(" ");

    private static final String[] MOVE_KEYS = {
        "topic", "partition", "from", "to", "adding", "removing", "sizeBytes", "reason", "topicId", "partitionEpoch"
    };

    private PlanFile() {}

    static JsonObject json(Plan plan) {
        JsonObject json = new JsonObject();
        json.addProperty("formatVersion", VERSION);
        json.addProperty("clusterId", plan.clusterId());
        json.add("moves", PlanFormat.array(plan.moves(), PlanFile::json));
        json.add("unsatisfiable", PlanFormat.array(plan.unsatisfiable(), PlanFormat::problem));
        json.addProperty("deferred", plan.deferred());
        return json;
    }

    static JsonObject json(Plan.Move move) {
        JsonObject json = PlanFormat.move(move.move());
        json.addProperty("sizeBytes", move.sizeBytes());
        json.addProperty("reason", move.reason());
        json.addProperty("topicId", move.move().topicId().toString());
        json.addProperty("partitionEpoch", move.move().partitionEpoch());
        return json;
    }

    static JsonObject kafkaJson(Plan plan) {
        JsonObject json = new JsonObject();
        json.addProperty("version", VERSION);
        json.add("partitions", PlanFormat.array(plan.moves(), each -> {
            JsonObject partition = PlanFormat.partition(each.move().partition());
            partition.add("replicas", PlanFormat.array(each.move().to(), JsonPrimitive::new));
            return partition;
        }));
        return json;
    }

    /** YAML if the name of the file says so, else JSON. */
    static String textFor(Path file, JsonObject json) {
        return file.toString().matches("(?is).*\\.ya?ml") ? Yaml.text(json) + "\n" : text(json);
    }

    /** One move a line, for reviews and diffs. */
    static String text(JsonObject json) {
        StringJoiner text = new StringJoiner(",\n", "{\n", "\n}\n");
        json.asMap()
                .forEach((key, value) -> text.add("  \"" + key + "\": "
                        + (value instanceof JsonArray items && !items.isEmpty()
                                ? items.asList().stream()
                                        .map(Output.Json::text)
                                        .collect(Collectors.joining(",\n    ", "[\n    ", "\n  ]"))
                                : Output.Json.text(value))));
        return text.toString();
    }

    /** Reads a plan for this cluster; fails the command if it is no plan, or one for another cluster. */
    public static Plan read(Path file, ClusterLayout layout, Consumer<String> notes) {
        Plan plan = read(file, "a plan", "create one with tidemark reassign plan GOAL -f FILE", notes, root -> {
            if (root.has("topics") && !root.has("partitions") && !root.has("moves")) {
                throw new CommandFailure(
                        ExitCode.FAILED,
                        file + " is not a plan: it is Kafka's list of topics to move",
                        "create a plan for them with tidemark reassign plan GOAL --topics-file " + file + " -f PLAN");
            }
            return root.has("partitions") || root.has("version") ? kafkaPlan(root, layout) : plan(root);
        });
        if (!plan.clusterId().equals(layout.clusterId())) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    file + " is for cluster " + plan.clusterId() + ", but this cluster is " + layout.clusterId(),
                    "check --bootstrap or TIDEMARK_BOOTSTRAP");
        }
        return plan;
    }

    /** The topics of Kafka's {@code topics-to-move.json}, which may leave out its version. */
    static Set<String> topics(Path file, Consumer<String> notes) {
        String example = "write it as {\"version\":1,\"topics\":[{\"topic\":\"orders\"}]}";
        return read(file, "a list of topics", example, notes, root -> {
            root.optional("version").ifPresent(PlanFile::checkVersion);
            Node topics = root.field("topics");
            root.withKeys("version", "topics");
            return new TreeSet<>(topics.list(each -> topic(each.withKeys("topic"))));
        });
    }

    private static <T> T read(Path file, String kind, String next, Consumer<String> notes, Function<Node, T> reader) {
        try {
            String text = proposal(TextFile.read(file, MAX_BYTES).text(), note -> notes.accept(file + ": " + note));
            return reader.apply(Document.parse(text, warning -> notes.accept("warning: " + file + ": " + warning)));
        } catch (TextFile.MalformedException | IllegalArgumentException e) {
            throw new CommandFailure(ExitCode.FAILED, file + " is not " + kind + ": " + e.getMessage(), next);
        } catch (IOException e) {
            throw new CommandFailure(ExitCode.FAILED, "cannot read " + file + ": " + Failures.words(e));
        }
    }

    /** {@code kafka-reassign-partitions --generate} prints two plans: the current assignment, then its proposal. */
    private static String proposal(String text, Consumer<String> notes) {
        Matcher heading = PROPOSED.matcher(text);
        if (!heading.find()) {
            return text;
        }
        int start = heading.end();
        if (heading.find()) {
            throw new IllegalArgumentException(
                    "it has a second proposal; keep one (line " + Document.lineAt(text, heading.start()) + ")");
        }
        notes.accept("using the \"Proposed\" block of this output of kafka-reassign-partitions (line "
                + Document.lineAt(text, start) + ")");
        return Document.part(text, start, text.length());
    }

    private static Plan plan(Node root) {
        checkVersion(root.field("formatVersion"));
        root.withKeys(PLAN_KEYS);
        return new Plan(
                root.field("clusterId").text(),
                moves(root.field("moves"), PlanFile::move),
                root.field("unsatisfiable")
                        .list(each -> new Plan.Problem(
                                partition(each.withKeys("topic", "partition", "reason")),
                                each.field("reason").text())),
                root.field("deferred").integer());
    }

    /** Kafka's format names targets alone: the rest is taken from the layout. Kafka takes a missing version for 1. */
    private static Plan kafkaPlan(Node root, ClusterLayout layout) {
        root.withKeys("version", "partitions").optional("version").ifPresent(PlanFile::checkVersion);
        return new Plan(
                layout.clusterId(), moves(root.field("partitions"), each -> kafkaMove(each, layout)), List.of(), 0);
    }

    private static void checkVersion(Node version) {
        version.require(
                version.integer() == VERSION, " is " + version.integer() + ", and only " + VERSION + " is supported");
    }

    private static List<Plan.Move> moves(Node list, Function<Node, Plan.Move> reader) {
        Set<TopicPartition> seen = new HashSet<>();
        return list.list(node -> {
            Plan.Move move = reader.apply(node);
            TopicPartition partition = move.move().partition();
            node.require(seen.add(partition), ": " + PartitionName.of(partition) + " is listed twice");
            return move;
        });
    }

    private static Plan.Move move(Node node) {
        node.withKeys(MOVE_KEYS);
        PartitionMove move = new PartitionMove(
                TopicId.parse(node.field("topicId").matching("\\p{XDigit}{32}", "32 hexadecimal digits")),
                partition(node),
                node.field("partitionEpoch").integer(),
                node.field("from").list(Node::integer),
                node.field("to").list(Node::integer));
        checkDerived(node, "adding", move.adding());
        checkDerived(node, "removing", move.removing());
        return new Plan.Move(
                move,
                node.field("sizeBytes").number(),
                node.optional("reason").map(Node::text).orElse(""));
    }

    /** An edit of such a list alone would have no effect. */
    private static void checkDerived(Node move, String key, List<Integer> brokers) {
        move.optional(key)
                .filter(node -> !Set.copyOf(node.list(Node::integer)).equals(Set.copyOf(brokers)))
                .ifPresent(node -> node.warn(" is ignored: \"from\" and \"to\" make it " + brokers));
    }

    private static Plan.Move kafkaMove(Node node, ClusterLayout layout) {
        TopicPartition name = partition(node.withKeys("topic", "partition", "replicas", "log_dirs"));
        List<Integer> target = node.field("replicas").list(Node::integer);
        node.require(
                node.optional("log_dirs").isEmpty()
                        || node.field("log_dirs").list(Node::text).stream().allMatch("any"::equals),
                ".log_dirs must all be \"any\": brokers choose the directory");
        ClusterLayout.Partition now = layout.partitions().get(name);
        return now == null
                ? new Plan.Move(new PartitionMove(NO_TOPIC, name, 0, List.of(), target), 0, "requested")
                : new Plan.Move(now.moveTo(target), now.sizeBytes(), "requested");
    }

    private static TopicPartition partition(Node node) {
        return new TopicPartition(topic(node), node.field("partition").integer());
    }

    private static String topic(Node node) {
        return node.field("topic").matching(".{1,1000}", "a topic name");
    }
}
