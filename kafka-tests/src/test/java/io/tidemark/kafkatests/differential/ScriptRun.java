package io.tidemark.kafkatests.differential;

import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.annotation.JsonAutoDetect.Visibility;
import com.fasterxml.jackson.annotation.PropertyAccessor;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.tidemark.kafkatests.differential.Script.Step;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import javax.net.SocketFactory;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor.Subscription;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.record.internal.BaseRecords;
import org.apache.kafka.common.utils.Utils;

/** Sends the steps of a script to one broker. */
final class ScriptRun implements AutoCloseable {
    private static final Set<ApiKeys> CHANGES = EnumSet.of(
            ApiKeys.CREATE_TOPICS,
            ApiKeys.DELETE_TOPICS,
            ApiKeys.CREATE_PARTITIONS,
            ApiKeys.ALTER_CONFIGS,
            ApiKeys.INCREMENTAL_ALTER_CONFIGS,
            ApiKeys.ALTER_CLIENT_QUOTAS,
            ApiKeys.CREATE_ACLS,
            ApiKeys.DELETE_ACLS,
            ApiKeys.ALTER_USER_SCRAM_CREDENTIALS);
    /** From these versions on, the id stands in for the field {@code name}. */
    private static final Map<ApiKeys, Integer> FIRST_WITH_IDS = Map.of(
            ApiKeys.PRODUCE, 13, ApiKeys.OFFSET_COMMIT, 10, ApiKeys.OFFSET_FETCH, 10, ApiKeys.TXN_OFFSET_COMMIT, 6);

    private static final Pattern TIME = Pattern.compile("\"T([-+]\\d+)\"");
    private static final Pattern PLACEHOLDER = Pattern.compile("\"@(\\w+)\"");
    private static final Uuid UNKNOWN_ID = new Uuid(7, 7);
    private static final String MARKER = "pass9.marker";

    private final String address;
    private final RawClient client;
    private final long startMs;
    private final ObjectMapper binder;
    /** The last id of each topic that was looked up, also after its deletion; under NAME~ the one before. */
    private final Map<String, Uuid> ids = new HashMap<>();

    /** What the placeholders of the cluster, groups, transactions and fetch sessions stand for, as JSON. */
    private final Map<String, String> placeholders = new HashMap<>();

    private boolean changed;
    private long marks;

    ScriptRun(String address, SocketFactory sockets, long startMs) throws IOException {
        this.address = address;
        this.client = new RawClient(address, sockets);
        this.startMs = startMs;
        this.binder = Script.JSON
                .copy()
                .setVisibility(PropertyAccessor.ALL, Visibility.NONE)
                .setVisibility(PropertyAccessor.FIELD, Visibility.ANY)
                .enable(DeserializationFeature.ACCEPT_SINGLE_VALUE_AS_ARRAY)
                .registerModule(new SimpleModule()
                        .addDeserializer(Uuid.class, reading(name -> id(name.asText())))
                        .addDeserializer(BaseRecords.class, reading(spec -> Batches.build(spec, startMs))));
        call(ApiKeys.CREATE_TOPICS, 7, "{topics:{name:'" + MARKER + "', numPartitions:1, replicationFactor:1}}");
    }

    /** The normalised outcome. Each pass has topics and users of its own. */
    JsonNode run(Step step, int pass, short version) throws IOException {
        if (step.api() == null) {
            return client.send(
                    HexFormat.of().parseHex(step.request().get("hex").asText().replace(" ", "")));
        }
        if (changed && !CHANGES.contains(step.api())) {
            awaitChanges();
        }
        changed = CHANGES.contains(step.api());
        String prefix = "pass" + pass + ".";
        String text = TIME.matcher(step.request().toString().replace("$", prefix))
                .replaceAll(m -> Long.toString(startMs + Long.parseLong(m.group(1))));
        placeholders.put("subscription", subscriptionTo(prefix + "g"));
        JsonNode request =
                Script.JSON.readTree(PLACEHOLDER.matcher(text).replaceAll(m -> placeholders.get(m.group(1))));
        if (step.api() == ApiKeys.FETCH) {
            request.findParents("topic")
                    .forEach(topic -> ((ObjectNode) topic).putIfAbsent("topicId", topic.get("topic")));
        }
        if (version >= FIRST_WITH_IDS.getOrDefault(step.api(), Integer.MAX_VALUE)) {
            request.findParents("name")
                    .forEach(topic -> ((ObjectNode) topic).putIfAbsent("topicId", topic.get("name")));
        }
        ApiMessage message = bind(step.api(), request.toString());
        Outcomes outcomes = new Outcomes(step.api(), address, prefix, startMs, ids);
        if (step.eventually()) {
            return poll(
                    () -> outcomes.normalise(noteProducer(step, client.call(message, version))),
                    outcome -> Outcomes.errors(outcome).equals(step.errors())
                            && !outcome.findPath("transactionState").asText().startsWith("Prepare"));
        }
        long sentAt = System.nanoTime();
        ObjectNode outcome = (ObjectNode) noteProducer(step, client.call(message, version));
        noteMember(outcome);
        if (outcome.path("sessionId").asInt() > 0) {
            placeholders.put("session", outcome.get("sessionId").toString());
        }
        if (step.api() == ApiKeys.DESCRIBE_CLUSTER) {
            placeholders.putIfAbsent("cluster", outcome.get("clusterId").toString());
        }
        if (request.path("maxWaitMs").asInt() > 0) {
            // Kafka's timer has a resolution of a millisecond.
            outcome.put(
                    "waited",
                    Duration.ofNanos(System.nanoTime() - sentAt).toMillis() + 2
                            >= request.get("maxWaitMs").asInt());
        }
        return outcomes.normalise(outcome);
    }

    private JsonNode noteProducer(Step step, JsonNode response) {
        if (step.api() == ApiKeys.INIT_PRODUCER_ID
                && response.path("producerId").asLong(-1) >= 0) {
            placeholders.put("producer", response.get("producerId").toString());
        }
        return response;
    }

    private void noteMember(JsonNode response) {
        JsonNode id = response.path("memberId");
        if (id.isTextual() && id.asText().length() > 20 && !id.toString().equals(placeholders.get("member"))) {
            placeholders.put("previous", placeholders.put("member", id.toString()));
        }
        if (response.path("memberEpoch").asInt() > 0) {
            placeholders.put("epoch", response.get("memberEpoch").toString());
        }
    }

    private static String subscriptionTo(String topic) {
        ByteBuffer bytes = ConsumerProtocol.serializeSubscription(new Subscription(List.of(topic)));
        return Script.JSON.valueToTree(Utils.toArray(bytes)).toString();
    }

    JsonNode call(ApiKeys api, int version, String json) throws IOException {
        return client.call(bind(api, json), (short) version);
    }

    /**
     * Kafka responds to a change before its broker has applied it. Changes are applied in order and in batches, so once two more have
     * become visible, one after the other, the batch of the first is complete.
     */
    private void awaitChanges() throws IOException {
        for (int i = 0; i < 2; i++) {
            String mark = Long.toString(1_000_000 + ++marks);
            String resource = "{resources:{resourceType:2, resourceName:'" + MARKER + "', ";
            call(
                    ApiKeys.INCREMENTAL_ALTER_CONFIGS,
                    1,
                    resource + "configs:{name:'retention.ms', value:'" + mark + "'}}}");
            poll(
                    () -> call(ApiKeys.DESCRIBE_CONFIGS, 4, resource + "configurationKeys:'retention.ms'}}"),
                    configs -> configs.findValuesAsText("value").contains(mark));
        }
    }

    private static JsonNode poll(Callable<JsonNode> call, Predicate<JsonNode> done) {
        return await().pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofMillis(2))
                .atMost(Duration.ofSeconds(30))
                .until(call, done);
    }

    private ApiMessage bind(ApiKeys api, String json) throws IOException {
        return binder.readValue(json, api.messageType.newRequest().getClass());
    }

    private Uuid id(String topic) throws IOException {
        JsonNode found = call(ApiKeys.METADATA, 12, "{allowAutoTopicCreation:false, topics:{name:'" + topic + "'}}")
                .at("/topics/0");
        if (found.get("errorCode").asInt() == 0) {
            Uuid id = Uuid.fromString(found.get("topicId").asText());
            Uuid before = ids.put(topic, id);
            if (before != null && !before.equals(id)) {
                ids.put(topic + "~", before);
            }
        }
        return topic.equals("zero") ? Uuid.ZERO_UUID : ids.getOrDefault(topic, UNKNOWN_ID);
    }

    private interface Reader<T> {
        T read(JsonNode node) throws IOException;
    }

    private static <T> JsonDeserializer<T> reading(Reader<T> reader) {
        return new JsonDeserializer<>() {
            @Override
            public T deserialize(JsonParser parser, DeserializationContext context) throws IOException {
                return reader.read(context.readTree(parser));
            }
        };
    }

    @Override
    public void close() {
        client.close();
    }
}
