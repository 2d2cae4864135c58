package io.tidemark.sim.groups;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.groups.GroupEvent.Commit;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.Describe;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupRecord.Value;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Failed;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.SimCluster;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An operator's tool. It fetches the group's offsets at any broker, which may be a deposed coordinator. It also tries to delete the group
 * and to reset an offset, which succeed while the group is empty, and sends a late commit for each member that was removed.
 */
final class Observer {
    private static final int LONGEST_PAUSE_MS = 400;

    private final SimGroup group;
    private final GroupClient client;
    private final SeededRandomness random;
    private @Nullable Response description;
    private long describedNs;

    Observer(SimGroup group, int id) {
        this.group = group;
        this.client = new GroupClient(group, id);
        this.random = client.life.threads().randomness();
    }

    void start() {
        var _ = client.life.after(Duration.ofMillis(random.nextInt(LONGEST_PAUSE_MS)), this::turn);
    }

    private void commitAsRemovedMembers() {
        for (Application member : List.copyOf(group.ended)) {
            Identity who = new Identity(member.memberId(), null);
            GroupImage image = group.checks.image();
            if (image.epoch() > 1
                    && !who.memberId().isEmpty()
                    && !image.all(Value.class).containsKey(who.memberId())) {
                group.ended.remove(member);
                SortedMap<TopicPartition, Commit> offsets = new TreeMap<>();
                offsets.put(SimCluster.PARTITION, new Commit(0, -1, "", null));
                client.assume(-1);
                client.submit(token -> new CommitOffsets(token, group.name, who, 1, offsets), response -> {});
            }
        }
    }

    private void turn() {
        commitAsRemovedMembers();
        if (group.isHealed()) {
            long askedNs = group.site.world().clock().monotonicNs();
            client.submit(token -> new Describe(token, group.name), response -> {
                description = response;
                describedNs = askedNs;
                var _ = client.life.after(Application.TURN.dividedBy(2), this::turn);
            });
            return;
        }
        boolean isEmpty = group.members.isEmpty();
        client.assume(-1);
        if (random.oneIn(isEmpty ? 5 : 10)) {
            client.delete(response -> {});
        } else if (random.oneIn(isEmpty ? 2 : 10)) {
            SortedMap<TopicPartition, Commit> beginning = new TreeMap<>();
            beginning.put(SimCluster.PARTITION, new Commit(0, -1, "", null));
            client.submit(token -> new CommitOffsets(token, group.name, Identity.NONE, -1, beginning), response -> {});
        } else {
            client.assume(random.pick(List.copyOf(group.site.hosts().keySet())));
            client.submit(token -> new FetchOffsets(token, group.name, Identity.NONE, -1, null), response -> {});
        }
        start();
    }

    /** The coordinator's description of the group, if it was asked for at that time or later. It asks once the run is healed. */
    Optional<Response> description(long sinceNs) {
        return Optional.ofNullable(description)
                .filter(response -> describedNs >= sinceNs && !(response instanceof Failed));
    }

    void end() {
        client.life.die();
    }
}
