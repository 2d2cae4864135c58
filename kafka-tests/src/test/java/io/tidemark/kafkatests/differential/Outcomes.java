package io.tidemark.kafkatests.differential;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.BinaryNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.fasterxml.jackson.databind.node.TextNode;
import io.tidemark.kafkatests.differential.Script.Difference;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;

/**
 * Removes from a response what must differ between two brokers, and compares what is left.
 *
 * @param prefix of this pass's topics and users
 * @param startMs the time that scripts call T
 */
record Outcomes(ApiKeys api, String address, String prefix, long startMs, Map<String, Uuid> ids) {
    private static final Set<String> TEXTS =
            Set.of("errorMessage", "batchIndexErrorMessage", "acknowledgeErrorMessage", "documentation", "logDir");
    /** The protocol does not order the elements that have one of these fields. */
    private static final List<String> KEYS = List.of(
            "groupId",
            "transactionalId",
            "firstOffset",
            "memberId",
            "name",
            "topic",
            "topicName",
            "resourceName",
            "topicId",
            "user",
            "key",
            "index",
            "partitionIndex",
            "partition",
            "partitionId",
            "principal",
            "operation",
            "permissionType",
            "mechanism",
            "apiKey");

    /** {@link DifferentialIT} sets T this far back, so that a time from a broker's clock cannot be taken for one of a script. */
    static final long AGE_OF_T_MS = 600_000;

    JsonNode normalise(JsonNode response) {
        if (api == ApiKeys.API_VERSIONS) {
            // The list is compared with the manual instead. Kafka's features are levels of its own metadata and
            // coordinators.
            ((ObjectNode) response).retain("errorCode", "connection");
        }
        return normalise("", response);
    }

    private JsonNode normalise(String field, JsonNode node) {
        if (node.isObject()) {
            ObjectNode object = Script.JSON.createObjectNode();
            node.properties().stream()
                    .filter(e -> !TEXTS.contains(e.getKey()))
                    .forEach(e -> object.set(e.getKey(), normalise(e.getKey(), e.getValue())));
            return object;
        }
        if (node.isArray()) {
            return Script.JSON
                    .createArrayNode()
                    .addAll(node.valueStream()
                            .filter(element -> isCompared(field, element))
                            .map(element -> normalise(field, element))
                            .sorted(order(field))
                            .toList());
        }
        return node instanceof BinaryNode bytes && field.equals("records")
                ? Batches.describe(bytes.binaryValue(), this::time)
                : new TextNode(value(field, node));
    }

    private static Comparator<JsonNode> order(String field) {
        return switch (field) {
            case "synonyms" -> (a, b) -> 0;
            case "partitions" -> Comparator.comparing(Outcomes::key).thenComparing(index -> index.asInt());
            default -> Comparator.comparing(Outcomes::key);
        };
    }

    /** Leaves out what other passes made, and the defaults that every CreateTopics repeats; one DescribeConfigs compares those. */
    private boolean isCompared(String field, JsonNode element) {
        if (api == ApiKeys.CREATE_TOPICS && field.equals("configs")) {
            return element.get("configSource").asInt() == 1;
        }
        // Tidemark keeps the state of queues with their groups.
        if (key(element).startsWith("__share_group_state")) {
            return false;
        }
        return !key(element).matches("pass\\d\\..*") || key(element).startsWith(prefix);
    }

    private String value(String field, JsonNode node) {
        String text = node.asText();
        return switch (field) {
            case "errorCode", "partitionErrorCode", "topicConfigErrorCode", "acknowledgeErrorCode" ->
                Errors.forCode(node.shortValue()).name();
            case "host" -> address.startsWith(text + ":") ? "own" : text;
            case "port" -> address.endsWith(":" + text) ? "own" : text;
            case "clusterId" -> node.isNull() || text.isEmpty() ? text : "some";
            case "topicId" -> topic(Uuid.fromString(text));
            case "memberId", "leader" -> text.replaceFirst("[-\\w]{36}$|^[-\\w]{22}$", "some");
            case "producerId" -> node.asLong() >= 0 ? "some" : text;
            case "sessionId", "memberEpoch", "groupEpoch", "assignmentEpoch", "totalBytes", "usableBytes" ->
                node.asLong() > 0 ? "some" : text;
            case "timestamp", "lastTimestamp", "transactionStartTimeMs", "logAppendTimeMs" -> time(node.asLong());
            default -> text.replace(prefix, "$");
        };
    }

    private String topic(Uuid id) {
        return ids.entrySet().stream()
                .filter(e -> e.getValue().equals(id))
                .map(e -> e.getKey().replace(prefix, "$"))
                .findAny()
                .orElse(id.equals(Uuid.ZERO_UUID) ? "zero" : "some");
    }

    private String time(long ms) {
        if (ms >= startMs + AGE_OF_T_MS && ms <= System.currentTimeMillis()) {
            return "now";
        }
        return ms < startMs / 2 || ms > startMs * 2 ? Long.toString(ms) : String.format("T%+d", ms - startMs);
    }

    private static String key(JsonNode element) {
        if (element.has("entityType")) {
            return element.get("entityType").asText() + "="
                    + element.get("entityName").asText();
        } else if (element.has("entity")) {
            return element.get("entity").valueStream().map(Outcomes::key).collect(Collectors.joining("/"));
        }
        return KEYS.stream()
                .filter(element::has)
                .map(field -> element.get(field).asText())
                .collect(Collectors.joining("/"));
    }

    /** The distinct errors of an outcome, as a script states them. */
    static String errors(JsonNode outcome) {
        Set<String> errors = new TreeSet<>(outcome.findValuesAsText("errorCode"));
        errors.addAll(outcome.findValuesAsText("partitionErrorCode"));
        errors.addAll(outcome.findValuesAsText("acknowledgeErrorCode"));
        errors.addAll(outcome.findValuesAsText("connection"));
        errors.remove("NONE");
        return String.join(" ", errors);
    }

    /** Both sides are empty if the outcomes are equal. */
    static Difference compare(JsonNode kafka, JsonNode tidemark) {
        List<Difference> found = new ArrayList<>();
        if (kafka.has("connection") != tidemark.has("connection")) {
            return new Difference(brief(kafka), brief(tidemark));
        }
        compare("", "", kafka, tidemark, found);
        return new Difference(
                join(found.stream().map(Difference::kafka)), join(found.stream().map(Difference::tidemark)));
    }

    private static String brief(JsonNode outcome) {
        return outcome.has("connection") ? errors(outcome) : ("responded " + errors(outcome)).strip();
    }

    private static void compare(String path, String field, JsonNode kafka, JsonNode tidemark, List<Difference> found) {
        if (kafka.equals(tidemark)) {
            return;
        }
        if (kafka.isObject() && tidemark.isObject()) {
            Set<String> fields = new LinkedHashSet<>();
            Stream.of(kafka, tidemark).forEach(side -> side.fieldNames().forEachRemaining(fields::add));
            fields.forEach(name -> compare(path, name, kafka.path(name), tidemark.path(name), found));
        } else if (kafka.isArray() && tidemark.isArray() && kafka.size() == tidemark.size()) {
            for (int i = 0; i < kafka.size(); i++) {
                String key = key(kafka.get(i));
                compare(
                        kafka.size() == 1 ? path : path + "[" + (key.isEmpty() ? i : key) + "]",
                        field,
                        kafka.get(i),
                        tidemark.get(i),
                        found);
            }
        } else {
            found.add(new Difference(
                    path + field + "=" + only(kafka, tidemark), path + field + "=" + only(tidemark, kafka)));
        }
    }

    /** A value; of an array, the elements that the other side lacks. */
    private static String only(JsonNode side, JsonNode other) {
        JsonNode shown = side;
        if (side.isArray() && other.isArray()) {
            List<JsonNode> rest = new ArrayList<>(side.valueStream().toList());
            other.forEach(rest::remove);
            shown = Script.JSON.createArrayNode().addAll(rest);
        }
        return side.isMissingNode() ? "absent" : shown.toString().replace("\"", "");
    }

    private static String join(Stream<String> parts) {
        return parts.collect(Collectors.joining(" "));
    }
}
