package io.tidemark.groups;

import io.tidemark.groups.Decision.Reply;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.ConsumerHeartbeat;
import io.tidemark.groups.GroupEvent.Join;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.Timers.Timer;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.internal.GroupCopy.Waiting;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Holds back the joins of groups that have not moved here from a link's source, and remembers which groups wait. Nothing of it is stored.
 *
 * <p>A wait can last hours. sarama gives up after four of the codes that mean "try again", and librdkafka reports a load to the
 * application. But on UNKNOWN_MEMBER_ID clients join again at once and without end, so a classic join gets that, after a delay.
 */
final class HeldJoins {
    /** Below the clients' timeouts for a join. */
    static final int DELAY_MS = 5_000;

    /** How long after its last join a group still waits. */
    static final int WAIT_MS = 2 * DELAY_MS;

    /** In one shard. The joins of further groups are held too, and start a move once there is room. */
    static final int MAX_WAITING_GROUPS = 1_000;

    private static final Failed JOIN_AGAIN =
            new Failed(GroupError.UNKNOWN_MEMBER_ID, "the group was waiting for its offsets; join again");

    private final ShardContext shard;
    private final CopiedOffsets copies;
    private final SortedMap<String, List<Waiting>> waiting = new TreeMap<>();
    private final SortedMap<String, SortedSet<Long>> delayed = new TreeMap<>();

    HeldJoins(ShardContext shard, CopiedOffsets copies) {
        this.shard = shard;
        this.copies = copies;
    }

    /** If so, the join gets its reply from here. */
    boolean holds(Group group, Join join) {
        String id = group.stored.id;
        if (isUnconcerned(group) || await(group, topicsOf(join)).isEmpty()) {
            return false;
        }
        shard.deferred.put(join.token(), id);
        delayed.computeIfAbsent(id, first -> new TreeSet<>()).add(join.token());
        shard.timers.set(timer(id, join.token()), shard.now.monotonicMs() + DELAY_MS);
        return true;
    }

    /** Clients of KIP-848 retry a load without end, and pause before they do. */
    void check(Group group, ConsumerHeartbeat heartbeat) {
        if (heartbeat.epoch() != ConsumerHeartbeat.JOIN || isUnconcerned(group)) {
            return;
        }
        List<String> topics = new ArrayList<>(Objects.requireNonNullElse(heartbeat.topics(), List.of()));
        if (heartbeat.pattern() != null) {
            topics.addAll(heartbeat.pattern().topics());
        }
        refuseUntilMoved(group, topics);
    }

    /** So do the members of a queue. */
    void check(ShareGroup queue, ShareRequest request) {
        if (request instanceof ShareRequest.ShareHeartbeat heartbeat
                && heartbeat.epoch() == ShareGroup.JOIN
                && !isUnconcerned(queue)) {
            refuseUntilMoved(queue, heartbeat.topics());
        }
    }

    private void refuseUntilMoved(Group group, @Nullable Collection<String> topics) {
        SortedSet<String> links = await(group, topics);
        if (!links.isEmpty()) {
            throw new Refusal(
                    GroupError.COORDINATOR_LOAD_IN_PROGRESS,
                    "the group waits until it has moved here from another cluster; see: tidemark mirror status "
                            + links.first());
        }
    }

    /**
     * A consumer that assigns its own partitions never joins, so its refused commits make its group wait too. Otherwise only an operator could
     * end the refusals, also after a disaster has taken the mark of the group's move.
     */
    void onCommit(Group group, CommitOffsets commit) {
        String id = group.stored.id;
        if (commit.epoch() < 0 && !shard.validateOnly && shard.rules.keeps(SafetyRule.COMMITS_MOVE_GROUP)) {
            CopiedOffsets.refusingLink(group.stored, commit.offsets().keySet())
                    .filter(link -> waiting.getOrDefault(id, List.of()).stream().allMatch(Waiting::onlyCommits))
                    .ifPresent(link -> remember(id, List.of(new Waiting(link, id, true, true))));
        }
    }

    private boolean isUnconcerned(Group group) {
        return shard.topics.links().byName().isEmpty() && !group.stored.hasCopies();
    }

    private static @Nullable Collection<String> topicsOf(Join join) {
        return join.protocols().stream()
                .map(GroupRecord.Protocol::topics)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }

    private SortedSet<String> await(Group group, @Nullable Collection<String> topics) {
        String id = group.stored.id;
        SortedSet<String> links = copies.awaited(group, topics);
        if (links.isEmpty()) {
            release(id);
        } else {
            SortedSet<String> copying = group.stored.copyingLinks();
            remember(
                    id,
                    links.stream()
                            .map(link -> new Waiting(link, id, copying.contains(link)))
                            .toList());
        }
        return links;
    }

    private void remember(String group, List<Waiting> waits) {
        if (waiting.size() < MAX_WAITING_GROUPS || waiting.containsKey(group)) {
            waiting.put(group, waits);
            shard.timers.set(new Timer(group, Timers.Kind.WAITING_GROUP, ""), shard.now.monotonicMs() + WAIT_MS);
        }
    }

    /** Lets the group's members join again now. */
    void release(String group) {
        if (waiting.remove(group) != null) {
            shard.timers.cancel(new Timer(group, Timers.Kind.WAITING_GROUP, ""));
        }
        List.copyOf(delayed.getOrDefault(group, new TreeSet<>())).forEach(token -> end(group, token));
    }

    /** Replies to a join if it is held here. */
    boolean end(String group, long token) {
        SortedSet<Long> tokens = delayed.get(group);
        if (tokens == null || !tokens.remove(token)) {
            return false;
        }
        if (tokens.isEmpty()) {
            delayed.remove(group);
        }
        shard.timers.cancel(timer(group, token));
        shard.reply(new Reply(token, JOIN_AGAIN, List.of(group), false));
        return true;
    }

    void onTimer(Timer timer) {
        if (timer.kind() == Timers.Kind.HELD_JOIN) {
            end(timer.group(), Long.parseLong(timer.memberId()));
        } else {
            waiting.remove(timer.group());
        }
    }

    List<Waiting> waiting() {
        return waiting.values().stream().flatMap(List::stream).toList();
    }

    private static Timer timer(String group, long token) {
        return new Timer(group, Timers.Kind.HELD_JOIN, Long.toString(token));
    }
}
