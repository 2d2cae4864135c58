package io.tidemark.coordination.zookeeper;

import com.google.gson.JsonArray;
import com.google.gson.JsonElement;
import com.google.gson.JsonObject;
import com.google.gson.JsonParseException;
import com.google.gson.JsonParser;
import com.google.gson.JsonPrimitive;
import io.tidemark.model.ClientQuota;
import io.tidemark.model.QuotaChange;
import io.tidemark.model.QuotaEntity;
import io.tidemark.model.QuotaEntity.Part;
import io.tidemark.model.QuotaKey;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One entry of {@link ZkPaths#QUOTAS}, whose nodes are {@code {"quotas":[<entry>,...]}}. Pure.
 *
 * <p>An entry has the parts {@code user}, {@code clientId} or {@code ip}, each a name or {@code true} for the default, and its
 * {@code values} by key. An entry with another field is unreadable, since that may narrow whom it is for; so is a single value
 * with an unknown key or out of range. Neither throttles anybody, and both survive a rewrite.
 *
 * @param json all of it
 * @param quota the part that is understood; null if its entity is not
 * @param isUnderstood whether that is all of it
 */
public record StoredQuota(String json, @Nullable ClientQuota quota, boolean isUnderstood) {
    private static final String ENTRIES = "quotas";
    private static final String VALUES = "values";
    private static final String USER = "user";
    private static final String CLIENT_ID = "clientId";
    private static final String IP = "ip";
    private static final List<String> FIELDS = List.of(USER, CLIENT_ID, IP, VALUES);

    /**
     * The entries of a node, by the text of their entity, or by their JSON if that is unknown. The result is bad only if the node as a
     * whole cannot be read.
     */
    public static Decoded<Map<String, StoredQuota>> decode(String text) {
        Decoded<Map<String, StoredQuota>> bad = Decoded.bad(ZkPaths.QUOTAS, "it is not a list of quotas in JSON");
        try {
            if (JsonParser.parseString(text) instanceof JsonObject node
                    && node.remove(ENTRIES) instanceof JsonArray all) {
                Map<String, StoredQuota> entries = new LinkedHashMap<>();
                for (JsonElement element : all) {
                    StoredQuota entry = of(element);
                    entries.put(
                            entry.quota == null
                                    ? entry.json
                                    : entry.quota.entity().toString(),
                            entry);
                }
                return Decoded.of(ZkPaths.QUOTAS, entries, node.isEmpty() ? ZkCodec.NOTHING_CARRIED : node.toString());
            }
            return bad;
        } catch (JsonParseException e) {
            return bad;
        }
    }

    /** The text of a node; {@code carry} is that of {@link #decode}. */
    public static String encode(Collection<StoredQuota> entries, String carry) {
        JsonArray all = new JsonArray();
        entries.forEach(entry -> all.add(JsonParser.parseString(entry.json)));
        JsonObject node = carry.isEmpty()
                ? new JsonObject()
                : JsonParser.parseString(carry).getAsJsonObject();
        node.add(ENTRIES, all);
        return node.toString();
    }

    /** The entry after the change; empty if it has no value left. */
    public static Optional<StoredQuota> apply(QuotaChange change, Optional<StoredQuota> old) {
        QuotaEntity entity = change.entity();
        JsonObject values = old.map(entry ->
                        JsonParser.parseString(entry.json).getAsJsonObject().getAsJsonObject(VALUES))
                .orElseGet(JsonObject::new);
        change.remove().forEach(key -> values.remove(key.key()));
        change.set().forEach((key, value) -> values.addProperty(key.key(), value));
        if (values.isEmpty()) {
            return Optional.empty();
        }
        JsonObject fields = new JsonObject();
        add(fields, USER, entity.user());
        add(fields, CLIENT_ID, entity.clientId());
        add(fields, IP, entity.ip());
        fields.add(VALUES, values);
        return Optional.of(of(fields));
    }

    private static void add(JsonObject fields, String name, Part part) {
        if (part.isPresent()) {
            fields.add(name, part.equals(Part.DEFAULT) ? new JsonPrimitive(true) : new JsonPrimitive(part.name()));
        }
    }

    private static StoredQuota of(JsonElement element) {
        StoredQuota unreadable = new StoredQuota(element.toString(), null, false);
        if (element instanceof JsonObject fields
                && FIELDS.containsAll(fields.keySet())
                && fields.get(VALUES) instanceof JsonObject values) {
            try {
                QuotaEntity entity =
                        new QuotaEntity(part(fields.get(USER)), part(fields.get(CLIENT_ID)), part(fields.get(IP)));
                ClientQuota quota = usable(entity.normalized(), values);
                return new StoredQuota(unreadable.json, quota, quota.values().size() == values.size());
            } catch (IllegalArgumentException e) {
                return unreadable;
            }
        }
        return unreadable;
    }

    private static ClientQuota usable(QuotaEntity entity, JsonObject values) {
        Map<QuotaKey, Double> usable = new EnumMap<>(QuotaKey.class);
        for (QuotaKey key : QuotaKey.values()) {
            if (values.get(key.key()) instanceof JsonPrimitive value
                    && value.isNumber()
                    && key.appliesTo(entity)
                    && key.objection(value.getAsDouble()).isEmpty()) {
                usable.put(key, value.getAsDouble());
            }
        }
        return new ClientQuota(entity, usable);
    }

    private static Part part(@Nullable JsonElement field) {
        if (field == null) {
            return Part.ABSENT;
        } else if (field instanceof JsonPrimitive name && name.isString()) {
            return Part.named(name.getAsString());
        } else if (field.equals(new JsonPrimitive(true))) {
            return Part.DEFAULT;
        }
        throw new IllegalArgumentException("neither a name nor the default");
    }
}
