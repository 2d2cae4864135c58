package io.tidemark.cli.reassign;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.tidemark.cli.support.CommandFailure;
import io.tidemark.cli.support.ExitCode;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.Units;
import io.tidemark.cli.support.Yaml;
import io.tidemark.client.reassign.ClusterLayout;
import io.tidemark.client.reassign.Plan;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.StringJoiner;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/** Plans as JSON or YAML files, in our format or Kafka's; docs/reassignment.md describes both. */
final class PlanFile {
    private static final int VERSION = 1;
    private static final int MAX_BYTES = 64_000_000;
    private static final TopicId NO_TOPIC = new TopicId(0, 0);
    private static final Pattern JSON_START = Pattern.compile("\\ufeff?\\s*\\{");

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
    static Plan read(Path file, ClusterLayout layout) {
        Plan plan;
        try (InputStream in = Files.newInputStream(file)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            require(bytes.length <= MAX_BYTES, "it is larger than " + Units.bytes(MAX_BYTES));
            plan = parse(new String(bytes, StandardCharsets.UTF_8), layout);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (IllegalArgumentException e) {
            throw new CommandFailure(
                    ExitCode.FAILED,
                    file + " is not a plan: " + e.getMessage(),
                    "create one with tidemark reassign plan GOAL -f FILE");
        }
        if (!plan.clusterId().equals(layout.clusterId())) {
            throw new CommandFailure(
                    ExitCode.REFUSED,
                    file + " is for cluster " + plan.clusterId() + ", but this cluster is " + layout.clusterId(),
                    "check --bootstrap or TIDEMARK_BOOTSTRAP");
        }
        return plan;
    }

    /** Kafka's format names targets alone: the rest is taken from the layout. */
    private static Plan parse(String text, ClusterLayout layout) {
        Node root = root(text);
        boolean kafka = root.has("partitions");
        int version = root.field(kafka ? "version" : "formatVersion").integer();
        require(version == VERSION, "its version is " + version + ", and only " + VERSION + " is supported");
        Plan plan = kafka
                ? new Plan(
                        layout.clusterId(),
                        root.field("partitions").list(each -> kafkaMove(each, layout)),
                        List.of(),
                        0)
                : new Plan(
                        root.field("clusterId").text(),
                        root.field("moves").list(PlanFile::move),
                        root.field("unsatisfiable")
                                .list(each -> new Plan.Problem(
                                        partition(each), each.field("reason").text())),
                        root.field("deferred").integer());
        Set<TopicPartition> seen = new HashSet<>();
        plan.moves()
                .forEach(each -> require(
                        seen.add(each.move().partition()),
                        PartitionName.of(each.move().partition()) + " is listed twice"));
        return plan;
    }

    /** The text tells its syntax, not the name: a pipe has none, and a file called YAML may hold JSON. */
    private static Node root(String text) {
        if (JSON_START.matcher(text).lookingAt()) {
            return new Node(syntax(text), "", value -> "");
        }
        YamlTree tree = YamlTree.parse(text);
        return new Node(tree.root(), "", tree::place);
    }

    private static JsonElement syntax(String text) {
        try {
            return JsonParser.parseString(text);
        } catch (JsonParseException e) {
            Matcher place = Pattern.compile(" at line \\d+ column \\d+").matcher(String.valueOf(e.getMessage()));
            throw new IllegalArgumentException("malformed JSON" + (place.find() ? place.group() : ""), e);
        }
    }

    private static Plan.Move move(Node node) {
        PartitionMove move = new PartitionMove(
                TopicId.parse(node.field("topicId").matching("\\p{XDigit}{32}", "32 hexadecimal digits")),
                partition(node),
                node.field("partitionEpoch").integer(),
                node.field("from").list(Node::integer),
                node.field("to").list(Node::integer));
        return new Plan.Move(
                move, node.field("sizeBytes").number(), node.field("reason").text());
    }

    private static Plan.Move kafkaMove(Node node, ClusterLayout layout) {
        TopicPartition name = partition(node);
        List<Integer> target = node.field("replicas").list(Node::integer);
        node.require(
                !node.has("log_dirs")
                        || node.field("log_dirs").list(Node::text).stream().allMatch("any"::equals),
                ".log_dirs must all be \"any\": brokers choose the directory");
        ClusterLayout.Partition now = layout.partitions().get(name);
        return now == null
                ? new Plan.Move(new PartitionMove(NO_TOPIC, name, 0, List.of(), target), 0, "requested")
                : new Plan.Move(now.moveTo(target), now.sizeBytes(), "requested");
    }

    private static TopicPartition partition(Node node) {
        return new TopicPartition(
                node.field("topic").matching(".+", "a topic name"),
                node.field("partition").integer());
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalArgumentException(otherwise);
        }
    }

    /**
     * A value and its place in the file, which errors name as jq would.
     *
     * @param line of any value of the file, as a clause to append; empty where it is not known
     */
    private record Node(JsonElement value, String path, Function<JsonElement, String> line) {
        void require(boolean condition, String otherwise) {
            PlanFile.require(condition, path + otherwise + line.apply(value));
        }

        boolean has(String name) {
            return value instanceof JsonObject object && object.has(name);
        }

        Node field(String name) {
            require(has(name), "." + name + " is missing");
            return new Node(value.getAsJsonObject().get(name), path + "." + name, line);
        }

        <T> List<T> list(Function<Node, T> element) {
            require(value.isJsonArray(), " must be a list");
            JsonArray items = value.getAsJsonArray();
            return IntStream.range(0, items.size())
                    .mapToObj(i -> element.apply(new Node(items.get(i), path + "[" + i + "]", line)))
                    .toList();
        }

        String matching(String regex, String form) {
            require(value.isJsonPrimitive() && value.getAsString().matches(regex), " must be " + form);
            return value.getAsString();
        }

        String text() {
            return matching(".*", "a line of text");
        }

        long number() {
            return Long.parseLong(matching("\\d{1,18}", "a non-negative integer"));
        }

        int integer() {
            long number = number();
            require(number <= Integer.MAX_VALUE, " is too large");
            return (int) number;
        }
    }
}
