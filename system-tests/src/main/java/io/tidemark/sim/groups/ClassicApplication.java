package io.tidemark.sim.groups;

import io.tidemark.groups.Bytes;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent;
import io.tidemark.groups.GroupEvent.Commit;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.GroupEvent.FetchOffsets;
import io.tidemark.groups.GroupEvent.GroupRequest;
import io.tidemark.groups.GroupEvent.Identity;
import io.tidemark.groups.GroupEvent.Join;
import io.tidemark.groups.GroupEvent.Leave;
import io.tidemark.groups.GroupEvent.Sync;
import io.tidemark.groups.GroupRecord.Client;
import io.tidemark.groups.GroupRecord.Offset;
import io.tidemark.groups.GroupRecord.Protocol;
import io.tidemark.groups.Response;
import io.tidemark.groups.Response.Failed;
import io.tidemark.groups.Response.Fetched;
import io.tidemark.groups.Response.Joined;
import io.tidemark.groups.Response.JoinedMember;
import io.tidemark.groups.Response.MemberIdRequired;
import io.tidemark.groups.Response.Synced;
import io.tidemark.model.TopicPartition;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimSettings;
import io.tidemark.sim.plan.MemberPlan;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/** A model of Kafka's classic consumer, eager or cooperative, with one request at a time. */
final class ClassicApplication extends Application {
    private static final Duration BACKOFF = Duration.ofMillis(60);
    private static final String TYPE = "consumer";

    /** After so many heartbeats the leader asks for a new round, if partitions are new or their former owner has not asked. */
    private static final int PATIENCE = 3;

    private String memberId = "";
    private int generation = -1;
    private int syncedGeneration = -1;
    private boolean isAdmitted;
    private boolean isLeader;
    private boolean mustJoin = true;
    private int assignedToAll;
    private int incompleteTurns;
    private final SortedSet<TopicPartition> added = new TreeSet<>();
    private @Nullable Runnable afterLeave;

    ClassicApplication(MemberPlan plan, SimGroup group) {
        super(plan, group);
    }

    @Override
    void start() {
        next();
    }

    private void next() {
        Runnable then = afterLeave;
        if (then != null) {
            commitAndRelease(owned(), () -> sendLeave(then));
        } else if (mustJoin) {
            commitAndRelease(plan.protocol() == MemberPlan.Protocol.EAGER ? owned() : new TreeSet<>(), this::join);
        } else if (!added.isEmpty()) {
            fetchOffsets();
        } else {
            heartbeat();
        }
    }

    private void join() {
        SortedSet<String> topics = new TreeSet<>(List.of(SimCluster.PARTITION.topic()));
        String assignor = plan.protocol() == MemberPlan.Protocol.EAGER ? "roundrobin" : "cooperative-sticky";
        List<Protocol> protocols = List.of(new Protocol(assignor, ClassicBytes.subscription(bits(owned())), topics));
        Identity me = identity();
        Client from = new Client("m" + plan.id(), "");
        added.clear();
        send(
                token -> new Join(
                        token,
                        group.name,
                        me,
                        from,
                        SimSettings.GROUP_SESSION_MS,
                        REBALANCE_TIMEOUT_MS,
                        TYPE,
                        protocols,
                        plan.id() % 3 != 0,
                        true),
                response -> {
                    if (response instanceof Joined joined) {
                        sync(joined);
                    } else {
                        memberId = ((MemberIdRequired) response).memberId();
                        next();
                    }
                });
    }

    private void sync(Joined joined) {
        memberId = joined.memberId();
        generation = joined.generation();
        isAdmitted = true;
        isLeader = joined.leader().equals(memberId);
        SortedMap<String, Bytes> assignments =
                isLeader && !joined.skipAssignment() ? assign(joined.members()) : new TreeMap<>();
        Identity me = identity();
        send(
                token -> new Sync(token, group.name, me, joined.generation(), TYPE, joined.protocol(), assignments),
                response -> onSynced((Synced) response));
    }

    /** Round robin. A partition that another member still owns goes to nobody in this round (KIP-429). */
    private SortedMap<String, Bytes> assign(List<JoinedMember> members) {
        int[] shares = new int[members.size()];
        for (TopicPartition partition : group.partitions()) {
            int bit = 1 << partition.partition();
            int to = partition.partition() % members.size();
            if (IntStream.range(0, members.size())
                    .noneMatch(
                            i -> i != to && (ClassicBytes.owned(members.get(i).metadata()) & bit) != 0)) {
                shares[to] |= bit;
            }
        }
        int all = IntStream.of(shares).sum();
        int round = client.life.threads().randomness().nextInt(Integer.MAX_VALUE);
        SortedMap<String, Bytes> assignments = new TreeMap<>();
        for (int i = 0; i < shares.length; i++) {
            assignments.put(members.get(i).memberId(), ClassicBytes.assignment(shares[i], all, round));
        }
        return assignments;
    }

    private void onSynced(Synced synced) {
        int mine = ClassicBytes.assigned(synced.assignment());
        group.checks.received(memberId, generation);
        SortedSet<TopicPartition> revoked = owned();
        revoked.removeIf(partition -> (mine >> partition.partition() & 1) != 0);
        group.partitions().stream()
                .filter(partition -> (mine >> partition.partition() & 1) != 0 && !owns(partition))
                .forEach(partition -> added.add(partition));
        assignedToAll = ClassicBytes.assignedToAll(synced.assignment());
        incompleteTurns = 0;
        mustJoin = !revoked.isEmpty();
        commitAndRelease(revoked, this::next);
        syncedGeneration = generation;
    }

    private void fetchOffsets() {
        SortedSet<TopicPartition> asked = new TreeSet<>(added);
        send(token -> new FetchOffsets(token, group.name, Identity.NONE, -1, asked), response -> {
            for (TopicPartition partition : asked) {
                Offset offset = ((Fetched) response).offsets().get(partition);
                acquire(partition, offset == null ? 0 : offset.offset());
            }
            added.clear();
            next();
        });
    }

    private void heartbeat() {
        Identity me = identity();
        int current = generation;
        send(token -> new GroupEvent.Heartbeat(token, group.name, me, current), response -> {
            mustJoin = isIncomplete() && ++incompleteTurns >= PATIENCE;
            var _ = client.life.after(TURN, () -> commit(read(), this::next));
        });
    }

    private boolean isIncomplete() {
        return isLeader && assignedToAll != bits(group.partitions());
    }

    private void commitAndRelease(SortedSet<TopicPartition> partitions, Runnable then) {
        SortedMap<TopicPartition, Long> open = read();
        open.keySet().retainAll(partitions);
        release(partitions);
        commit(open, then);
    }

    /** Goes on whatever the outcome. */
    private void commit(SortedMap<TopicPartition, Long> open, Runnable then) {
        if (open.isEmpty()) {
            then.run();
            return;
        }
        SortedMap<TopicPartition, Commit> offsets = new TreeMap<>();
        open.forEach((partition, offset) -> offsets.put(partition, new Commit(offset, -1, "", null)));
        Identity me = identity();
        int current = generation;
        client.submit(token -> new CommitOffsets(token, group.name, me, current, offsets), response -> {
            if (response instanceof Failed failed) {
                onError(failed.error());
            } else {
                onCommitted(open);
            }
            then.run();
        });
    }

    @Override
    void leave(Runnable then) {
        afterLeave = then;
    }

    /** A static member keeps its place when it stops (KIP-345). */
    private void sendLeave(Runnable then) {
        Identity me = identity();
        if (me.instanceId() == null) {
            client.submit(token -> new Leave(token, group.name, List.of(me)), response -> then.run());
        } else {
            then.run();
        }
    }

    private void send(LongFunction<GroupRequest> request, Consumer<Response> onSuccess) {
        Consumer<Response> callback = response -> {
            if (response instanceof Failed failed) {
                onError(failed.error());
                var _ = client.life.after(BACKOFF, this::next);
            } else {
                onSuccess.accept(response);
            }
        };
        if (mustJoin) {
            client.submitAndWait(request, callback);
        } else {
            client.submit(request, callback);
        }
    }

    private void onError(GroupError error) {
        note("gets " + error);
        isAdmitted |= error == GroupError.REBALANCE_IN_PROGRESS;
        switch (error) {
            case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS -> {}
            case REBALANCE_IN_PROGRESS, INCONSISTENT_GROUP_PROTOCOL -> mustJoin = true;
            case ILLEGAL_GENERATION, UNKNOWN_MEMBER_ID, FENCED_INSTANCE_ID, GROUP_ID_NOT_FOUND -> {
                // An id that was only given out is not stored, and its loss costs one more request.
                if (isAdmitted) {
                    onFenced();
                }
                release(owned());
                memberId = error == GroupError.ILLEGAL_GENERATION ? memberId : "";
                mustJoin = true;
            }
            default -> throw new IllegalStateException(this + " gets " + error);
        }
    }

    private Identity identity() {
        return new Identity(memberId, instanceId());
    }

    private static int bits(Collection<TopicPartition> partitions) {
        return partitions.stream()
                .mapToInt(partition -> 1 << partition.partition())
                .sum();
    }

    @Override
    String memberId() {
        return memberId;
    }

    @Override
    int epoch() {
        return syncedGeneration;
    }

    @Override
    boolean isSettled() {
        return !mustJoin && afterLeave == null && !isIncomplete();
    }
}
