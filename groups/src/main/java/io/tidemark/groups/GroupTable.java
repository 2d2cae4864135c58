package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.RecordKey;
import io.tidemark.groups.Response.Done;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The groups of a shard, by id. */
final class GroupTable {
    private final ShardContext shard;
    private final SortedMap<String, Group> groups = new TreeMap<>();
    /** Those of the groups that are queues. */
    private final SortedMap<String, ShareGroup> queues = new TreeMap<>();

    /** The keys whose values cannot be decoded, by group. */
    private final SortedMap<String, List<RecordKey>> unreadable = new TreeMap<>();

    GroupTable(ShardContext shard) {
        this.shard = shard;
    }

    SortedMap<String, Group> all() {
        return Collections.unmodifiableSortedMap(groups);
    }

    Collection<ShareGroup> queues() {
        return queues.values();
    }

    boolean isQueue(String id) {
        return queues.containsKey(id);
    }

    @Nullable
    Group find(String id) {
        return groups.get(id);
    }

    /** Makes the key's group unreadable until it is deleted. */
    void refuse(RecordKey key) {
        unreadable.computeIfAbsent(key.group(), id -> new ArrayList<>()).add(key);
        shard.memory.charge(Footprint.ofUnreadable(key));
    }

    Set<String> unreadable() {
        return unreadable.keySet();
    }

    /** No retry helps. Kafka's clients have no case for this code in a group's responses, so they pass it to the application. */
    void checkReadable(String id) {
        Refusal.unless(
                !unreadable.containsKey(id),
                GroupError.POLICY_VIOLATION,
                "a stored record of the group cannot be decoded; run the version that wrote it, or tidemark group delete");
    }

    Group existing(String id) {
        Group group = unreadable.containsKey(id) ? findOrEmpty(id) : groups.get(id);
        if (group == null) {
            throw new Refusal(GroupError.GROUP_ID_NOT_FOUND, "the group does not exist");
        }
        return group;
    }

    Group findOrEmpty(String id) {
        Group group = groups.get(id);
        return group != null ? group : new ClassicGroup(new StoredGroup(id), shard);
    }

    Group findOrCreate(String id) {
        Group group = findOrEmpty(id);
        if (!groups.containsKey(id)) {
            Refusal.unless(
                    id.length() <= GroupSettings.MAX_ID_LENGTH,
                    GroupError.INVALID_GROUP_ID,
                    "the group id is longer than " + GroupSettings.MAX_ID_LENGTH + " characters");
            shard.memory.checkNewGroup(group.stored);
        }
        return group;
    }

    Response update(Group group, Supplier<Response> change) {
        Response response = change.get();
        register(group);
        return response;
    }

    /**
     * Keeps a group registered exactly as long as it has stored state. Not called after a refusal, so a refused request
     * creates and converts nothing.
     */
    void register(Group group) {
        String id = group.stored.id;
        Group next = group.stored.exists() ? group : null;
        Group old = next == null ? groups.remove(id) : groups.put(id, next);
        queues.compute(id, (same, known) -> next instanceof ShareGroup queue ? queue : null);
        if (old != null && !old.equals(next)) {
            old.discard();
        }
        if (old != null && next == null) {
            shard.memory.charge(group.stored, -Footprint.ofGroup(id));
            group.cancel(Timers.Kind.RETENTION, "");
        } else if (old == null && next != null) {
            shard.memory.charge(group.stored, Footprint.ofGroup(id));
            group.schedule(Timers.Kind.RETENTION, "", shard.settings.retentionCheckMs());
        }
    }

    Response delete(String id) {
        try {
            Group group = existing(id);
            Refusal.unless(group.isEmpty(), GroupError.NON_EMPTY_GROUP, "the group has members");
            List<RecordKey> keys = new ArrayList<>(group.stored.snapshot().keySet());
            // Delete the head last: if a failover leaves offsets behind, it records since when they have been unused.
            Collections.reverse(keys);
            shard.delete(group.stored, keys);
            register(group);
            if (!shard.validateOnly && unreadable.containsKey(id)) {
                unreadable.remove(id).forEach(this::deleteUnreadable);
            }
            return new Done();
        } catch (Refusal refusal) {
            return refusal.response();
        }
    }

    private void deleteUnreadable(RecordKey key) {
        shard.deleteUnloaded(key);
        shard.memory.charge(-Footprint.ofUnreadable(key));
    }
}
