package io.tidemark.kafkatests.differential;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.json.JsonMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.apache.kafka.common.protocol.ApiKeys;

/** Parses the files in {@code src/test/resources/differential}. The README there has the syntax. */
final class Script {
    static final ObjectMapper JSON = JsonMapper.builder()
            .enable(JsonReadFeature.ALLOW_UNQUOTED_FIELD_NAMES, JsonReadFeature.ALLOW_SINGLE_QUOTES)
            .build();

    private static final Pattern STEP = Pattern.compile(
            "(?:(?<mode>default|eventually) )?(?<api>[A-Z]\\w+)(?: (?<from>\\d+)(?<open>\\+)?(?:-(?<to>\\d+))?)?"
                    + "(?: (?<fields>[a-z].*?))??(?: -> (?<errors>[\\w ]+))?(?: ! (?<name>[a-z-]+))?");
    private static final Pattern DIFFERENCE = Pattern.compile(" +! ([a-z0-9-]+): (.*) \\| (.*)");
    private static final Pattern REPEAT = Pattern.compile("<(\\w)\\*(\\d+)>");

    /** The fields in which two outcomes differ, as each broker has them. */
    record Difference(String kafka, String tidemark) {
        static final Difference NONE = new Difference("", "");

        /** Without the fields that neither outcome has, because the version lacks them. */
        Difference within(JsonNode outcomes) {
            return new Difference(within(kafka, outcomes), within(tidemark, outcomes));
        }

        private static String within(String fields, JsonNode outcomes) {
            return Arrays.stream(fields.split(" "))
                    .filter(field -> !field.matches("\\w+=.*") || outcomes.findValue(field.split("=")[0]) != null)
                    .collect(Collectors.joining(" "));
        }
    }

    /**
     * One request.
     *
     * @param api null for a frame that is given as bytes
     * @param errors Kafka's, so that a step cannot pass by failing on both brokers for an unintended reason
     * @param name of the known difference; null if the outcomes must be equal
     */
    record Step(
            String source,
            ApiKeys api,
            int from,
            int to,
            ObjectNode request,
            boolean eventually,
            String errors,
            String name,
            Difference known) {
        /** Pass 0 takes the oldest of the versions that both the step and the broker allow, 1 the middle and 2 the newest. */
        short version(int pass, int oldest, int newest) {
            if (from == to) {
                return (short) from;
            }
            int low = Math.max(from, oldest);
            return (short) (low + (Math.min(to, newest) - low) * pass / 2);
        }

        Step differing(String name, Difference known) {
            return new Step(source, api, from, to, request, eventually, errors, name, known);
        }
    }

    private final Map<String, ObjectNode> defaults = new HashMap<>();
    private final Map<String, Difference> lastStated = new HashMap<>();
    private final List<Step> steps = new ArrayList<>();

    private Script() {}

    static List<Step> read(String... names) throws IOException {
        Script script = new Script();
        for (String name : names) {
            List<String> lines = Files.readAllLines(Path.of("src/test/resources/differential", name));
            for (int i = 0; i < lines.size(); i++) {
                script.add(name + ":" + (i + 1) + ": " + lines.get(i), lines.get(i));
            }
        }
        return script.steps;
    }

    private void add(String source, String line) {
        Matcher difference = DIFFERENCE.matcher(line);
        Matcher step = STEP.matcher(line);
        if (difference.matches()) {
            Difference known = new Difference(difference.group(2), difference.group(3));
            lastStated.put(difference.group(1), known);
            steps.add(steps.remove(steps.size() - 1).differing(difference.group(1), known));
        } else if (step.matches()) {
            addStep(source, step);
        } else if (!line.isBlank() && !line.startsWith("#")) {
            throw new IllegalArgumentException("cannot parse " + source);
        }
    }

    private void addStep(String source, Matcher step) {
        String api = step.group("api");
        ObjectNode request = defaults.getOrDefault(api, JSON.createObjectNode()).deepCopy();
        fields(source, Objects.toString(step.group("fields"), "")).properties().forEach(field -> {
            ObjectNode owner = request.findParent(field.getKey());
            (owner == null ? request : owner).set(field.getKey(), field.getValue());
        });
        if ("default".equals(step.group("mode"))) {
            defaults.put(api, request);
            return;
        }
        int from = Integer.parseInt(Objects.toString(step.group("from"), "0"));
        boolean open = step.group("from") == null || step.group("open") != null;
        int to = open ? Short.MAX_VALUE : Integer.parseInt(Objects.toString(step.group("to"), step.group("from")));
        ApiKeys key = api.equals("Frame")
                ? null
                : Arrays.stream(ApiKeys.values())
                        .filter(k -> k.name.equals(api))
                        .findAny()
                        .orElseThrow();
        String name = step.group("name");
        Difference known = name == null ? Difference.NONE : Objects.requireNonNull(lastStated.get(name), source);
        steps.add(new Step(
                source,
                key,
                from,
                to,
                request,
                step.group("mode") != null,
                Objects.toString(step.group("errors"), ""),
                name,
                known));
    }

    private static ObjectNode fields(String source, String text) {
        try {
            return (ObjectNode) JSON.readTree("{"
                    + REPEAT.matcher(text).replaceAll(m -> m.group(1).repeat(Integer.parseInt(m.group(2)))) + "}");
        } catch (JsonProcessingException e) {
            throw new IllegalArgumentException("cannot parse " + source, e);
        }
    }
}
