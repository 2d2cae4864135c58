package io.tidemark.groups;

import static io.tidemark.groups.TestShard.bytes;
import static io.tidemark.groups.TestShard.heartbeatRequest;
import static io.tidemark.groups.TestShard.joinRequest;
import static io.tidemark.groups.TestShard.orders;
import static org.assertj.core.api.Assertions.assertThat;

import io.tidemark.groups.GroupEvent.Heartbeat;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupEvent.Leave;
import io.tidemark.groups.GroupEvent.Request;
import io.tidemark.groups.GroupEvent.Sync;
import io.tidemark.groups.Response.Assigned;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.Response.Joined;
import io.tidemark.groups.Response.JoinedMember;
import io.tidemark.groups.Response.MemberIdRequired;
import io.tidemark.groups.Response.Synced;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/** A client of either protocol. It sends one request at a time, and forgets its partitions when it is fenced. */
final class ModelMember {
    static final String CLASSIC = "classic";
    static final String CONSUMER = "consumer";

    final String group;
    final String instanceId;
    String memberId = "";
    int epoch;
    SortedSet<PartitionId> owned = new TreeSet<>();
    long pausedUntilMs;

    /** The open request. */
    Request request;

    private final Random random;
    private boolean mustJoin = true;
    private Joined unsynced;
    private boolean sendsFull = true;
    private SortedSet<PartitionId> assignment = new TreeSet<>();
    private int partitionsAssigned;

    ModelMember(String group, String instanceId, Random random) {
        this.group = group;
        this.instanceId = instanceId;
        this.random = random;
        if (group.equals(CONSUMER)) {
            memberId = Long.toHexString(random.nextLong());
        }
    }

    Identity identity() {
        return new Identity(memberId, instanceId);
    }

    Request next(long token, int partitions) {
        if (group.equals(CONSUMER)) {
            // Giving up partitions takes some heartbeats.
            if (!owned.equals(assignment) && random.nextBoolean()) {
                owned = assignment;
                sendsFull = true;
            }
            return heartbeatRequest(token, group, identity(), epoch, sendsFull ? owned : null);
        }
        if (mustJoin || (unsynced == null && partitionsAssigned != 0 && partitionsAssigned != partitions)) {
            return joinRequest(token, group, identity(), "", true);
        }
        return unsynced == null
                ? new Heartbeat(token, group, identity(), epoch)
                : new Sync(token, group, identity(), epoch, null, null, assign(partitions));
    }

    Request farewell(long token) {
        return group.equals(CLASSIC)
                ? new Leave(token, group, List.of(identity()))
                : heartbeatRequest(token, group, identity(), instanceId == null ? -1 : -2, null);
    }

    /** Differs from call to call, so that a second assignment of one generation shows. One letter is one partition. */
    private SortedMap<String, Bytes> assign(int partitions) {
        SortedMap<String, String> letters = new TreeMap<>();
        List<JoinedMember> members = unsynced.members();
        for (int p = 0; p < partitions && !members.isEmpty(); p++) {
            letters.merge(
                    members.get(random.nextInt(members.size())).memberId(),
                    Character.toString('a' + p),
                    String::concat);
        }
        if (!members.isEmpty()) {
            // The leader's own assignment says how many partitions were assigned, also to a successor that skips the
            // assignment.
            letters.merge(memberId, Character.toString('A' + partitions), String::concat);
        }
        SortedMap<String, Bytes> assignments = new TreeMap<>();
        letters.forEach((id, text) -> assignments.put(id, bytes(text)));
        return assignments;
    }

    static SortedSet<PartitionId> decode(Bytes assignment) {
        return orders(new String(assignment.toArray(), StandardCharsets.UTF_8)
                .chars()
                .filter(c -> c >= 'a')
                .mapToObj(c -> c - 'a')
                .toArray(Integer[]::new));
    }

    void onTimeout() {
        sendsFull = true;
    }

    void receive(Response response) {
        if (response instanceof Assigned assigned) {
            assertThat(assigned.epoch()).as("G3: member epochs never fall").isGreaterThanOrEqualTo(epoch);
            epoch = assigned.epoch();
            sendsFull = false;
            if (assigned.assignment() != null) {
                assignment = assigned.assignment();
                sendsFull = !owned.containsAll(assignment);
                owned = new TreeSet<>(owned);
                owned.addAll(assignment);
            }
        } else if (response instanceof MemberIdRequired required) {
            memberId = required.memberId();
        } else if (response instanceof Joined joined) {
            memberId = joined.memberId();
            epoch = joined.generation();
            mustJoin = false;
            unsynced = joined;
            owned = new TreeSet<>();
        } else if (response instanceof Synced synced) {
            unsynced = null;
            owned = decode(synced.assignment());
            partitionsAssigned = new String(synced.assignment().toArray(), StandardCharsets.UTF_8)
                            .chars()
                            .filter(c -> c < 'a')
                            .findFirst()
                            .orElse('A')
                    - 'A';
        } else if (response instanceof Failed failed) {
            onError(failed.error());
        }
    }

    private void onError(GroupError error) {
        sendsFull = true;
        if (error == GroupError.NOT_COORDINATOR) {
            return;
        }
        assertThat(error)
                .as("errors that a correct client can get")
                .isIn(
                        GroupError.REBALANCE_IN_PROGRESS,
                        GroupError.ILLEGAL_GENERATION,
                        GroupError.UNKNOWN_MEMBER_ID,
                        GroupError.UNRELEASED_INSTANCE_ID,
                        GroupError.FENCED_MEMBER_EPOCH);
        mustJoin = true;
        owned = new TreeSet<>();
        assignment = owned;
        if (group.equals(CONSUMER)) {
            epoch = 0;
        } else if (error == GroupError.UNKNOWN_MEMBER_ID) {
            memberId = "";
        }
    }
}
