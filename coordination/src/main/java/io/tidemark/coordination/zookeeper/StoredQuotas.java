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
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The content of {@link ZkPaths#QUOTAS}, read one entry at a time. Immutable.
 *
 * <p>An entry is an object with the parts {@code user}, {@code clientId} or {@code ip}, each a name or {@code true} for the default,
 * and with its {@code values}. An entry with another field is unreadable, since that may narrow whom it is for; so is a single value
 * with an unknown key or out of range. Neither throttles anybody, and both survive a rewrite.
 */
public final class StoredQuotas {
    /** Of a cluster without the node. */
    public static final StoredQuotas NONE =
            new StoredQuotas(new JsonObject(), new TreeMap<>(QuotaEntity.ORDER), List.of());

    private static final String ENTRIES = "quotas";
    private static final String VALUES = "values";
    private static final String USER = "user";
    private static final String CLIENT_ID = "clientId";
    private static final String IP = "ip";
    private static final List<String> FIELDS = List.of(USER, CLIENT_ID, IP, VALUES);

    /** The node's fields besides the entries. */
    private final JsonObject rest;

    private final SortedMap<QuotaEntity, Entry> entries;
    private final List<JsonElement> unreadableEntries;

    /** @param values all of them, also the unreadable ones */
    private record Entry(ClientQuota quota, JsonObject values) {}

    /** @param before for each change, what its entity had before it */
    public record Changed(StoredQuotas quotas, List<ClientQuota> before) {}

    private StoredQuotas(JsonObject rest, SortedMap<QuotaEntity, Entry> entries, List<JsonElement> unreadableEntries) {
        this.rest = rest;
        this.entries = entries;
        this.unreadableEntries = unreadableEntries;
    }

    /** The result is bad only if the node as a whole cannot be read. */
    public static Decoded<StoredQuotas> decode(String path, String text) {
        Decoded<StoredQuotas> bad = Decoded.bad(path, "it is not a list of quotas in JSON");
        try {
            return JsonParser.parseString(text) instanceof JsonObject node
                            && node.remove(ENTRIES) instanceof JsonArray all
                    ? Decoded.of(path, read(node, all), ZkCodec.NOTHING_CARRIED)
                    : bad;
        } catch (JsonParseException e) {
            return bad;
        }
    }

    private static StoredQuotas read(JsonObject rest, JsonArray all) {
        SortedMap<QuotaEntity, Entry> entries = new TreeMap<>(QuotaEntity.ORDER);
        List<JsonElement> unreadable = new ArrayList<>();
        for (JsonElement element : all) {
            Entry entry = entry(element);
            if (entry == null) {
                unreadable.add(element);
            } else {
                entries.put(entry.quota().entity(), entry);
            }
        }
        return new StoredQuotas(rest, entries, unreadable);
    }

    private static @Nullable Entry entry(JsonElement element) {
        if (element instanceof JsonObject fields
                && FIELDS.containsAll(fields.keySet())
                && fields.get(VALUES) instanceof JsonObject values) {
            try {
                QuotaEntity entity =
                        new QuotaEntity(part(fields.get(USER)), part(fields.get(CLIENT_ID)), part(fields.get(IP)));
                return entry(entity.normalized(), values);
            } catch (IllegalArgumentException e) {
                return null;
            }
        }
        return null;
    }

    private static Entry entry(QuotaEntity entity, JsonObject values) {
        Map<QuotaKey, Double> usable = new EnumMap<>(QuotaKey.class);
        for (QuotaKey key : QuotaKey.values()) {
            if (values.get(key.key()) instanceof JsonPrimitive value
                    && value.isNumber()
                    && key.appliesTo(entity)
                    && key.objection(value.getAsDouble()).isEmpty()) {
                usable.put(key, value.getAsDouble());
            }
        }
        return new Entry(new ClientQuota(entity, usable), values);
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

    /** The text of the node. */
    public String encode() {
        JsonArray all = new JsonArray();
        entries.forEach((entity, entry) -> {
            JsonObject fields = new JsonObject();
            add(fields, USER, entity.user());
            add(fields, CLIENT_ID, entity.clientId());
            add(fields, IP, entity.ip());
            fields.add(VALUES, entry.values());
            all.add(fields);
        });
        unreadableEntries.forEach(all::add);
        JsonObject node = rest.deepCopy();
        node.add(ENTRIES, all);
        return node.toString();
    }

    private static void add(JsonObject fields, String name, Part part) {
        if (part.isPresent()) {
            fields.add(name, part.equals(Part.DEFAULT) ? new JsonPrimitive(true) : new JsonPrimitive(part.name()));
        }
    }

    /** The quotas to enforce, in {@link QuotaEntity#ORDER}. */
    public List<ClientQuota> list() {
        return entries.values().stream()
                .map(Entry::quota)
                .filter(quota -> !quota.values().isEmpty())
                .toList();
    }

    /** The JSON text of each entry that is not understood, and the entity and values of each that is only in part. */
    public List<String> unreadable() {
        List<String> all = new ArrayList<>();
        unreadableEntries.forEach(entry -> all.add(entry.toString()));
        entries.forEach((entity, entry) -> {
            if (entry.values().size() > entry.quota().values().size()) {
                all.add(entity + " " + entry.values());
            }
        });
        return all;
    }

    /** Applies the changes in order. */
    public Changed apply(List<QuotaChange> changes) {
        SortedMap<QuotaEntity, Entry> next = new TreeMap<>(entries);
        List<ClientQuota> before = new ArrayList<>();
        for (QuotaChange change : changes) {
            QuotaEntity entity = change.entity();
            Entry old = next.getOrDefault(entity, entry(entity, new JsonObject()));
            before.add(old.quota());
            JsonObject values = old.values().deepCopy();
            change.remove().forEach(key -> values.remove(key.key()));
            change.set().forEach((key, value) -> values.addProperty(key.key(), value));
            if (values.isEmpty()) {
                next.remove(entity);
            } else {
                next.put(entity, entry(entity, values));
            }
        }
        return new Changed(new StoredQuotas(rest, next, unreadableEntries), before);
    }
}
