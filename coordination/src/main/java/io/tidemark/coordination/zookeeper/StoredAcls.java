package io.tidemark.coordination.zookeeper;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.tidemark.model.Access;
import io.tidemark.model.Access.Operation;
import io.tidemark.model.Acl;
import io.tidemark.model.Acl.Permission;
import io.tidemark.wire.store.v1.AclsNode;
import io.tidemark.wire.store.v1.StoredAcl;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * The content of {@link ZkPaths#ACLS} or of one of its chunks, read one entry at a time. Pure.
 *
 * <p>An entry is unreadable if it has an unknown value, or an unknown field that is set: that may be a condition. An unreadable
 * ALLOW grants nothing. Any other unreadable entry denies everything that its known parts leave possible. Both survive a rewrite.
 *
 * @param readable the entries that are understood, in the order of the node: those on groups and transactional ids last
 * @param unreadable the JSON text of the others
 * @param links for each readable entry that a link has copied, the link's name. Only chunks store them
 */
public record StoredAcls(List<Acl> readable, List<String> unreadable, Map<Acl, String> links) {
    /** Of a cluster without the node. */
    public static final StoredAcls NONE = new StoredAcls(List.of(), List.of());

    private static final String ENTRIES = "acls";
    private static final String GROUPS = "groups";
    private static final String TRANSACTIONAL_IDS = "transactionalIds";
    private static final String STRICT = "strict";
    /** Added to an unreadable entry of that section while it is in memory, so that a rewrite puts it back there. */
    private static final String FROM_STRICT = "inStrictSection";

    private static final List<String> TEXTS =
            List.of("permission", "principal", "operation", "resource", "name", "host", "principalType", "link");

    private static final List<String> FLAGS = List.of("literal", "strict");
    /** Nodes print fields that are not set. */
    private static final List<String> UNSET = List.of("\"\"", "0", "\"0\"", "false", "null", "[]", "{}");

    public StoredAcls {
        List<Acl> ordered = new ArrayList<>(readable.size());
        List<Acl> onGroups = new ArrayList<>();
        List<Acl> onIds = new ArrayList<>();
        for (Acl acl : readable) {
            List<Acl> others = acl.isOnGroup() ? onGroups : ordered;
            (acl.isOnTransactionalId() ? onIds : others).add(acl);
        }
        ordered.addAll(onGroups);
        ordered.addAll(onIds);
        readable = List.copyOf(ordered);
        unreadable = List.copyOf(unreadable);
        links = Collections.unmodifiableMap(new LinkedHashMap<>(links));
    }

    /** Without entries of links. */
    public StoredAcls(List<Acl> readable, List<String> unreadable) {
        this(readable, unreadable, Collections.emptyMap());
    }

    /** The result is bad only if the node as a whole cannot be read. */
    public static Decoded<StoredAcls> decode(String text) {
        List<String> unreadable = new ArrayList<>();
        return ZkCodec.decode(
                ZkPaths.ACLS,
                withoutUnreadable(text, unreadable),
                AclsNode.newBuilder(),
                node -> new StoredAcls(AclMessages.acls(node), unreadable, AclMessages.links(node)));
    }

    /** The text of the node; {@code carry} is that of {@link #decode}. */
    public String encode(String carry) {
        return withUnreadable(ZkCodec.encodeAcls(readable, carry));
    }

    /** The same for a chunk, which no version below storage format 3 reads. */
    public String encodeChunk(String carry) {
        return withUnreadable(ZkJson.print(AclMessages.chunk(readable, links), carry));
    }

    private String withUnreadable(String readableText) {
        JsonObject node = JsonParser.parseString(readableText).getAsJsonObject();
        for (String text : unreadable) {
            JsonElement entry = JsonParser.parseString(text);
            boolean isStrict = entry instanceof JsonObject fields && fields.remove(FROM_STRICT) != null;
            JsonObject holder = switch (isStrict ? STRICT : field(entry, "resource")) {
                case STRICT -> sectionOf(node, STRICT);
                case "GROUP" -> sectionOf(node, GROUPS);
                case "TRANSACTIONAL_ID" -> sectionOf(node, TRANSACTIONAL_IDS);
                default -> node;
            };
            holder.getAsJsonArray(ENTRIES).add(entry);
        }
        return node.toString();
    }

    private static JsonObject sectionOf(JsonObject node, String name) {
        if (!node.has(name)) {
            JsonObject section = new JsonObject();
            section.add(ENTRIES, new JsonArray());
            node.add(name, section);
        }
        return node.getAsJsonObject(name);
    }

    /** The number of entries, readable or not. */
    public int size() {
        return readable.size() + unreadable.size();
    }

    /** The entries to enforce. */
    public List<Acl> inForce() {
        Stream<Acl> denials = unreadable.stream()
                .map(JsonParser::parseString)
                .filter(entry -> !field(entry, "permission").equals(Permission.ALLOW.name()))
                .flatMap(StoredAcls::widestDenials);
        return Stream.concat(readable.stream(), denials).distinct().toList();
    }

    private static String withoutUnreadable(String text, List<String> unreadable) {
        try {
            if (JsonParser.parseString(text) instanceof JsonObject node) {
                moveUnreadable(node, false, unreadable);
                for (String name : List.of(GROUPS, TRANSACTIONAL_IDS, STRICT)) {
                    if (node.get(name) instanceof JsonObject section) {
                        moveUnreadable(section, name.equals(STRICT), unreadable);
                    }
                }
                return node.toString();
            }
            return text;
        } catch (JsonParseException e) {
            // The codec reports what is wrong with it.
            return text;
        }
    }

    private static void moveUnreadable(JsonObject holder, boolean strict, List<String> unreadable) {
        if (holder.get(ENTRIES) instanceof JsonArray all) {
            JsonArray kept = new JsonArray();
            for (JsonElement entry : all) {
                if (isReadable(entry, strict)) {
                    kept.add(entry);
                } else {
                    if (strict && entry instanceof JsonObject fields) {
                        fields.addProperty(FROM_STRICT, true);
                    }
                    unreadable.add(entry.toString());
                }
            }
            holder.add(ENTRIES, kept);
        }
    }

    private static boolean isReadable(JsonElement entry, boolean inStrictSection) {
        if (!(entry instanceof JsonObject fields)
                || !fields.entrySet().stream().allMatch(each -> isUnderstood(each.getKey(), each.getValue()))) {
            return false;
        }
        StoredAcl stored = StoredAcl.newBuilder()
                .setPermission(field(entry, "permission"))
                .setPrincipal(field(entry, "principal"))
                .setOperation(field(entry, "operation"))
                .setResource(field(entry, "resource"))
                .setName(field(entry, "name"))
                .setHost(field(entry, "host"))
                .setPrincipalType(field(entry, "principalType"))
                .setLiteral(Boolean.parseBoolean(field(entry, "literal")))
                .setStrict(Boolean.parseBoolean(field(entry, "strict")))
                .build();
        return ifValid(() -> AclMessages.acl(stored, inStrictSection)).isPresent();
    }

    private static boolean isUnderstood(String field, JsonElement value) {
        if (FLAGS.contains(field)) {
            return value instanceof JsonPrimitive flag && flag.isBoolean();
        }
        return TEXTS.contains(field) ? value.isJsonPrimitive() : UNSET.contains(value.toString());
    }

    /** Each part that is not understood is replaced by its wildcard. */
    private static Stream<Acl> widestDenials(JsonElement entry) {
        Operation operation = ifValid(() -> Operation.valueOf(field(entry, "operation")))
                .filter(known -> known.compareTo(Operation.ALL) < 0)
                .orElse(Operation.ALL);
        Access allTopics = Access.toTopic(operation, Acl.ANY);
        Acl onAllTopics = denial(field(entry, "principal"), allTopics)
                .orElseGet(() -> new Acl(Permission.DENY, Acl.ANY, allTopics));
        String principal = onAllTopics.principal();
        Optional<Acl> onCluster = denial(principal, Access.toCluster(operation));
        Optional<Acl> onAllGroups = denial(principal, Access.toGroup(operation, Acl.ANY));
        Optional<Acl> onAllIds = denial(principal, Access.toTransactionalId(operation, Acl.ANY));
        return switch (field(entry, "resource")) {
            case "TOPIC" ->
                Stream.of(denial(principal, Access.toTopic(operation, field(entry, "name")))
                        .orElse(onAllTopics));
            case "CLUSTER" -> Stream.of(onCluster.orElse(onAllTopics));
            case "GROUP" ->
                denial(principal, Access.toGroup(operation, field(entry, "name"))).or(() -> onAllGroups).stream();
            case "TRANSACTIONAL_ID" ->
                denial(principal, Access.toTransactionalId(operation, field(entry, "name")))
                        .or(() -> onAllIds)
                        .stream();
            default ->
                Stream.of(Optional.of(onAllTopics), onCluster, onAllGroups, onAllIds)
                        .flatMap(Optional::stream);
        };
    }

    private static Optional<Acl> denial(String principal, Access access) {
        return ifValid(() -> new Acl(Permission.DENY, principal, access));
    }

    private static String field(JsonElement entry, String name) {
        return entry instanceof JsonObject fields && fields.get(name) instanceof JsonPrimitive value
                ? value.getAsString()
                : "";
    }

    private static <T> Optional<T> ifValid(Supplier<T> value) {
        try {
            return Optional.of(value.get());
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }
}
