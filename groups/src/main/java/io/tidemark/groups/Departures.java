package io.tidemark.groups;

import io.tidemark.groups.GroupRecord.ClassicHead;
import io.tidemark.model.StorageFormat;
import java.util.List;
import java.util.Set;

/**
 * Takes the members that have left or expired out of a classic group's stored generation. Otherwise a failover before the next generation
 * would bring them back, and the group would wait a whole session for them.
 */
final class Departures {
    private Departures() {}

    /** The records fit in a batch, since the whole generation did. A group that is now empty stores that by itself. */
    static void store(Group group, Set<String> remaining) {
        StoredGroup stored = group.stored;
        ShardContext shard = group.shard;
        // An older coordinator would load the rest as stable, and leave the freed partitions without an owner.
        if (shard.topics.format() < StorageFormat.MIXED_GROUPS || remaining.isEmpty()) {
            return;
        }
        List<String> gone = stored.classicMembers().keySet().stream()
                .filter(id -> !remaining.contains(id))
                .toList();
        if (!gone.isEmpty() && stored.head() instanceof ClassicHead head) {
            gone.forEach(id -> shard.write(stored, group.memberRecord(id, null)));
            // Without a leader, a load starts a rebalance.
            ClassicHead next = stored.classicMembers().isEmpty()
                    ? new ClassicHead(head.epoch(), head.protocolType(), "", "", shard.now.wallMs())
                    : new ClassicHead(head.epoch(), head.protocolType(), head.protocol(), "", GroupRecord.NOT_EMPTY);
            shard.write(stored, group.headRecord(next));
        }
    }
}
