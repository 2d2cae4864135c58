package io.tidemark.client.queue.internal;

import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.internal.QueueWire.Partition;
import io.tidemark.runtime.Cancellable;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * A member's sessions, and what each sends next. Leaders are asked for records in turn, because a member that asked all at once would hold
 * several times what it wants. Only when all are empty does it wait on all. Confined to the cluster's loop.
 */
final class QueueLeaders {
    /** After this the next leader is asked too. */
    private static final Duration TURN = Duration.ofMillis(100);

    /** While other leaders have records, an empty one is skipped for so long. */
    private static final Duration SKIP = Duration.ofMillis(200);

    private final LeaderSession.Shared shared;
    private final ClusterClient cluster;
    private final NavigableMap<Integer, LeaderSession> sessions = new TreeMap<>();
    private SortedMap<Partition, Integer> leaders = new TreeMap<>();
    private SortedSet<Integer> leading = new TreeSet<>();
    private @Nullable LeaderSession asked;
    private Cancellable turnTimer = () -> {};
    private int lastAsked;
    private long lastRecordsNs;
    private boolean isLooking;

    QueueLeaders(LeaderSession.Shared shared) {
        this.shared = shared;
        this.cluster = shared.cluster();
        this.lastRecordsNs = cluster.clock().monotonicNs();
    }

    int leaderOf(Partition partition) {
        return leaders.getOrDefault(partition, -1);
    }

    /** Follows the metadata, and returns whether a leader has changed. Unassigned partitions count too: they may have held records. */
    boolean update(Collection<Metadata.Topic> topics, SortedSet<Partition> assignment) {
        SortedMap<Partition, Integer> before = leaders;
        leaders = new TreeMap<>();
        for (Metadata.Topic topic : topics) {
            topic.partitions().values().stream()
                    .filter(each -> cluster.metadata().brokers().containsKey(each.leader()))
                    .forEach(each -> leaders.put(new Partition(topic.topicId(), each.partition()), each.leader()));
        }
        leading = new TreeSet<>(leaders.values());
        leading.forEach(id -> sessions.computeIfAbsent(id, _ -> new LeaderSession(id, shared)));
        SortedMap<Integer, SortedSet<Partition>> byLeader = new TreeMap<>();
        assignment.forEach(each ->
                byLeader.computeIfAbsent(leaderOf(each), id -> new TreeSet<>()).add(each));
        sessions.forEach((id, session) -> session.assign(byLeader.getOrDefault(id, new TreeSet<>())));
        if (byLeader.containsKey(-1)) {
            lookForLeaders();
        }
        return !leaders.equals(before);
    }

    private void lookForLeaders() {
        if (!isLooking) {
            isLooking = true;
            cluster.loop().schedule(TURN, () -> {
                isLooking = false;
                cluster.refresh();
            });
        }
    }

    boolean isFetchingSince(long sinceNs) {
        return sessions.values().stream().anyMatch(session -> session.isFetchingSince(sinceNs));
    }

    void onRecords() {
        lastRecordsNs = cluster.clock().monotonicNs();
    }

    /**
     * Sends what is due, and asks for records.
     *
     * @param keepsWaits false if records are not even wanted soon
     */
    void send(int wanted, boolean keepsWaits) {
        dropFormerLeaders();
        SortedMap<Integer, List<Partition>> dueByLeader = new TreeMap<>();
        for (Partition partition : shared.holds().duePartitions()) {
            dueByLeader
                    .computeIfAbsent(leaderOf(partition), id -> new ArrayList<>())
                    .add(partition);
        }
        if (asked != null && !asked.isBusy()) {
            endTurn();
        }
        if (wanted > 0 && asked == null) {
            beginTurn();
        }
        sessions.forEach((id, session) -> {
            List<Partition> due = dueByLeader.getOrDefault(id, new ArrayList<>());
            due.removeIf(session::isPaused);
            if (!session.isBusy()) {
                send(session, due, wanted);
            } else if (!due.isEmpty() || !keepsWaits || session.hasChanges()) {
                session.endWait();
            }
        });
    }

    private void send(LeaderSession session, List<Partition> due, int wanted) {
        if (!session.isOpen()) {
            if (wanted > 0 || !due.isEmpty()) {
                session.open();
            }
        } else if (session.equals(asked)) {
            session.exchange(due, wanted);
        } else if (!due.isEmpty()) {
            session.exchange(due, 0);
        } else if (wanted > 0 && asked == null && session.canFetch()) {
            session.waitFor(wanted);
        }
    }

    private void beginTurn() {
        List<Map.Entry<Integer, LeaderSession>> ring =
                new ArrayList<>(sessions.tailMap(lastAsked, false).entrySet());
        ring.addAll(sessions.headMap(lastAsked, true).entrySet());
        for (Map.Entry<Integer, LeaderSession> each : ring) {
            if (each.getValue().canFetch() && !each.getValue().isEmptySince(lastRecordsNs - SKIP.toNanos())) {
                lastAsked = each.getKey();
                asked = each.getValue();
                turnTimer = cluster.loop().schedule(TURN, () -> {
                    endTurn();
                    shared.listener().onReady();
                });
                return;
            }
        }
    }

    private void endTurn() {
        asked = null;
        turnTimer.cancel();
    }

    /** A response that is still on its way may bring records, which the new leader keeps for this member. */
    private void dropFormerLeaders() {
        for (var all = sessions.entrySet().iterator(); all.hasNext(); ) {
            Map.Entry<Integer, LeaderSession> each = all.next();
            if (!leading.contains(each.getKey()) && !each.getValue().isBusy()) {
                each.getValue().close();
                all.remove();
            }
        }
    }

    /** Ends the share sessions that have nothing in flight, and returns whether all have ended. */
    boolean finish() {
        for (LeaderSession session : sessions.values()) {
            if (session.isOpen() && !session.isBusy()) {
                session.finish();
            }
        }
        return sessions.values().stream().noneMatch(LeaderSession::isOpen);
    }

    void close() {
        endTurn();
        sessions.values().forEach(LeaderSession::close);
    }
}
