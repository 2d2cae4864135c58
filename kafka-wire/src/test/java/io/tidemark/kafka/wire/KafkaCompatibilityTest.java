package io.tidemark.kafka.wire;

import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.kafka.wire.messages.Apis;
import io.tidemark.kafka.wire.messages.FindCoordinatorMessages;
import io.tidemark.kafka.wire.messages.LeaveGroupMessages;
import io.tidemark.kafka.wire.messages.OffsetFetchMessages;
import java.lang.reflect.RecordComponent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.regex.Pattern;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.protocol.ApiMessage;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.Message;
import org.apache.kafka.common.protocol.types.BoundField;
import org.apache.kafka.common.protocol.types.Schema;
import org.apache.kafka.common.protocol.types.TaggedFields;
import org.apache.kafka.common.protocol.types.Type;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Compares every version of every API with kafka-clients. Fields are matched by name, so a swapped or missing one fails. */
final class KafkaCompatibilityTest {
    private static final long SEED = Long.getLong("tidemark.seed", 482);
    private static final int ROUNDS = 20;
    private static final String READ_RESPONSE = " response that was read, v";
    private static final Pattern UNDERSCORE = Pattern.compile("_(.)");

    /** Tagged fields that our records leave out on purpose. */
    private static final Set<String> OMITTED = Set.of(
            "FetchRequestData.clusterId",
            "FetchRequestData.replicaState",
            "PartitionData.snapshotId",
            "ApiVersionsResponseData.zkMigrationReady");

    private final RandomMessages random = new RandomMessages(new Random(SEED));

    @BeforeAll
    static void printSeed() {
        System.out.println("-Dtidemark.seed=" + SEED);
    }

    static List<Api<?, ?>> apis() {
        return Apis.ALL;
    }

    @ParameterizedTest
    @MethodSource("apis")
    void shouldReadWhatKafkaWrites(Api<?, ?> api) throws ReflectiveOperationException {
        assertThat(api.name()).isEqualTo(Frames.type(api).name);
        for (int version = api.minVersion(); version <= api.maxVersion(); version++) {
            for (int round = 0; round < ROUNDS; round++) {
                ApiMessage sent = random.request(api, version);
                ByteBuffer frame =
                        round == 0 ? Frames.direct(Frames.request(sent, version)) : Frames.request(sent, version);

                assertThat(RequestHeader.read(frame))
                        .isEqualTo(new RequestHeader(api.key(), version, Frames.CORRELATION_ID, Frames.CLIENT_ID));
                Map<String, @Nullable Object> read = components(api.readRequest(frame, version));

                assertThat(frame.remaining())
                        .as("bytes left in version " + version)
                        .isZero();
                toOlderRequest(api, version, read);
                compareStruct(
                        api + "Request v" + version,
                        read,
                        sent,
                        Frames.type(api).requestSchemas()[version]);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("apis")
    void shouldWriteWhatKafkaReads(Api<?, Object> api) throws ReflectiveOperationException {
        Class<?> type = Class.forName(Apis.class.getPackageName() + "." + api.name() + "Messages$Response");
        for (int version = api.minVersion(); version <= api.maxVersion(); version++) {
            for (int round = 0; round < ROUNDS; round++) {
                Object sent = random.record(type);
                Map<String, @Nullable Object> expected = components(sent);
                if (api.name().equals("FindCoordinator") && version < 4) {
                    Object only = random.record(FindCoordinatorMessages.Coordinator.class);
                    sent = new FindCoordinatorMessages.Response(List.of((FindCoordinatorMessages.Coordinator) only));
                    expected = components(only);
                } else if (api.name().equals("OffsetFetch") && version < 8) {
                    Object only = random.record(OffsetFetchMessages.GroupResult.class);
                    sent = new OffsetFetchMessages.Response(List.of((OffsetFetchMessages.GroupResult) only));
                    expected = components(only);
                } else if (sent instanceof LeaveGroupMessages.Response leave && version < 3) {
                    // GroupMessagesTest covers the error of the only member.
                    sent = new LeaveGroupMessages.Response(leave.errorCode(), List.of());
                }

                ApiMessage read =
                        Frames.response(api, version, api.writeResponse(Frames.CORRELATION_ID, version, sent));

                expected.put("throttleTimeMs", 0);
                compareStruct(
                        api + "Response v" + version,
                        expected,
                        read,
                        Frames.type(api).responseSchemas()[version]);
            }
        }
    }

    static List<Api<?, ?>> clientApis() {
        return Apis.ALL.stream().filter(api -> api.client().isPresent()).toList();
    }

    /** The record comes from our reader, which {@link #shouldReadWhatKafkaWrites} checks. */
    @ParameterizedTest
    @MethodSource("clientApis")
    void shouldWriteRequestsThatKafkaReads(Api<Object, ?> api) throws ReflectiveOperationException {
        for (int version = api.minVersion(); version <= api.maxVersion(); version++) {
            for (int round = 0; round < ROUNDS; round++) {
                Object sent = Frames.read(api, Frames.request(random.request(api, version), version));

                ApiMessage read = Frames.request(
                        api,
                        version,
                        api.client()
                                .orElseThrow()
                                .writeRequest(Frames.CORRELATION_ID, version, Frames.CLIENT_ID, sent));

                Map<String, @Nullable Object> expected = components(sent);
                toOlderRequest(api, version, expected);
                compareStruct(
                        api + "Request v" + version,
                        expected,
                        read,
                        Frames.type(api).requestSchemas()[version]);
            }
        }
    }

    @ParameterizedTest
    @MethodSource("clientApis")
    void shouldReadResponsesThatKafkaWrites(Api<?, ?> api) throws ReflectiveOperationException {
        for (int version = api.minVersion(); version <= api.maxVersion(); version++) {
            for (int round = 0; round < ROUNDS; round++) {
                ApiMessage sent = random.response(api, version);

                Map<String, @Nullable Object> read =
                        components(Frames.readResponse(api, version, Frames.response(sent, version)));

                if (api.name().equals("FindCoordinator") && version < 4) {
                    read = removeOnly(read, "coordinators");
                    assertThat(read.remove("key")).isEqualTo("");
                } else if (api.name().equals("OffsetFetch") && version < 8) {
                    read = removeOnly(read, "groups");
                    assertThat(read.remove("groupId")).isEqualTo("");
                }
                compareStruct(
                        api + READ_RESPONSE + version,
                        read,
                        sent,
                        Frames.type(api).responseSchemas()[version]);
            }
        }
    }

    @Test
    void shouldNumberErrorsAsKafkaDoes() {
        for (KafkaError error : KafkaError.values()) {
            assertThat(error.code())
                    .as(error.name())
                    .isEqualTo(Errors.valueOf(error.name()).code());
        }
    }

    /** Undoes the codec's change to the newest shape. */
    private static void toOlderRequest(Api<?, ?> api, int version, Map<String, @Nullable Object> request)
            throws ReflectiveOperationException {
        if (api.name().equals("Metadata") && version == 0) {
            assertThat(request.get("topics"))
                    .as("version 0 cannot ask for no topics")
                    .isNotEqualTo(List.of());
            request.putIfAbsent("topics", List.of());
        } else if (api.name().equals("FindCoordinator") && version < 4) {
            List<?> keys = (List<?>) Objects.requireNonNull(request.remove("coordinatorKeys"));
            assertThat(keys).hasSize(1);
            request.put("key", keys.get(0));
        } else if (api.name().equals("DeleteTopics") && version < 6) {
            List<@Nullable Object> names = new ArrayList<>();
            for (Object topic : (List<?>) Objects.requireNonNull(request.remove("topics"))) {
                assertThat(components(topic)).containsEntry("topicId", new UUID(0, 0));
                names.add(components(topic).get("name"));
            }
            request.put("topicNames", names);
        } else if (api.name().equals("OffsetFetch") && version < 8) {
            Map<String, @Nullable Object> group = removeOnly(request, "groups");
            assertThat(group.remove("memberId")).isNull();
            assertThat(group.remove("memberEpoch")).isEqualTo(-1);
            request.putAll(group);
        } else if (api.name().equals("LeaveGroup") && version < 3) {
            Map<String, @Nullable Object> member = removeOnly(request, "members");
            assertThat(member).containsEntry("groupInstanceId", null).containsEntry("reason", null);
            request.put("memberId", member.get("memberId"));
        } else if (api.name().equals("JoinGroup") && version == 0) {
            assertThat(request.remove("rebalanceTimeoutMs")).isEqualTo(request.get("sessionTimeoutMs"));
        }
    }

    private static Map<String, @Nullable Object> removeOnly(Map<String, @Nullable Object> request, String list)
            throws ReflectiveOperationException {
        List<?> elements = (List<?>) Objects.requireNonNull(request.remove(list));
        assertThat(elements).hasSize(1);
        return components(elements.get(0));
    }

    private static void compareStruct(String path, Map<String, @Nullable Object> ours, Message kafkas, Schema schema)
            throws ReflectiveOperationException {
        boolean wasRead = path.contains("Request v") || path.contains(READ_RESPONSE);
        Map<String, Type> fields = fields(schema);
        if (path.contains(READ_RESPONSE)) {
            fields.remove("throttleTimeMs");
            ours.remove("fileBytes");
        }
        fields.keySet().removeIf(name -> OMITTED.contains(kafkas.getClass().getSimpleName() + "." + name));
        same(path + " has all of " + fields.keySet(), ours.keySet().containsAll(fields.keySet()), true);
        if (!wasRead) {
            same(path + " unknown tags", List.of(), kafkas.unknownTaggedFields());
        }
        // In what was read, the components that this version lacks must have Kafka's defaults.
        for (String name : wasRead ? ours.keySet() : fields.keySet()) {
            if ((kafkas instanceof OffsetFetchRequestData.OffsetFetchRequestTopic
                            || kafkas instanceof OffsetFetchResponseData.OffsetFetchResponseTopic)
                    && name.equals("topicId")) {
                // Before version 8 Kafka has another class for a topic, without an id.
                same(path + "." + name, ours.get(name), new UUID(0, 0));
                continue;
            }
            Object value = kafkas.getClass().getMethod(name).invoke(kafkas);
            compare(path + "." + name, ours.get(name), value, fields.getOrDefault(name, new Schema()));
        }
    }

    private static void compare(String path, @Nullable Object ours, @Nullable Object kafkas, Type type)
            throws ReflectiveOperationException {
        if (ours == null && kafkas instanceof Message absentTag && !type.isNullable()) {
            same(path, absentTag.getClass().getConstructor().newInstance(), absentTag);
        } else if (ours == null && path.matches(".*Response.*\\.(name|protocolName)") && !type.isNullable()) {
            same(path, "", kafkas);
        } else if (kafkas == null && path.contains(READ_RESPONSE) && path.endsWith(".records")) {
            same(path, ours, ByteBuffer.allocate(0));
        } else if (ours != null && kafkas instanceof Message struct) {
            compareStruct(path, components(ours), struct, (Schema) type);
        } else if (ours instanceof List<?> list && kafkas instanceof Collection<?> elements) {
            same(path + " size", list.size(), elements.size());
            int index = 0;
            for (Object element : elements) {
                compare(
                        path + "[]",
                        list.get(index++),
                        element,
                        type.arrayElementType().orElseThrow());
            }
        } else if (ours instanceof Integer number && path.contains("Response v")) {
            // A random int is written with the width of its field.
            int unused = Integer.SIZE - Byte.SIZE * type.sizeOf(kafkas);
            same(path, number << unused >> unused, plain(kafkas));
        } else {
            same(path, plain(ours), plain(kafkas));
        }
    }

    private static @Nullable Object plain(@Nullable Object value) {
        if (value instanceof Byte || value instanceof Short) {
            return ((Number) value).intValue();
        } else if (value instanceof KafkaError error) {
            return error.code();
        } else if (value instanceof Uuid id) {
            return new UUID(id.getMostSignificantBits(), id.getLeastSignificantBits());
        } else if (value instanceof MemoryRecords records) {
            return records.buffer();
        }
        return value instanceof byte[] bytes ? ByteBuffer.wrap(bytes) : value;
    }

    private static void same(String path, @Nullable Object ours, @Nullable Object kafkas) {
        if (!Objects.equals(ours, kafkas)) {
            throw new AssertionError(path + ": ours is " + ours + ", Kafka's is " + kafkas);
        }
    }

    private static Map<String, Type> fields(Schema schema) {
        Map<String, Type> fields = new LinkedHashMap<>();
        for (BoundField field : schema.fields()) {
            if (field.def.type instanceof TaggedFields tagged) {
                tagged.fields().values().forEach(tag -> fields.put(camelCase(tag.name), tag.type));
            } else {
                fields.put(camelCase(field.def.name), field.def.type);
            }
        }
        return fields;
    }

    private static String camelCase(String name) {
        return UNDERSCORE
                .matcher(name)
                .replaceAll(match ->
                        String.valueOf(Character.toUpperCase(match.group(1).charAt(0))));
    }

    private static Map<String, @Nullable Object> components(Object record) throws ReflectiveOperationException {
        Map<String, @Nullable Object> components = new LinkedHashMap<>();
        for (RecordComponent component : record.getClass().getRecordComponents()) {
            components.put(component.getName(), component.getAccessor().invoke(record));
        }
        return components;
    }
}
