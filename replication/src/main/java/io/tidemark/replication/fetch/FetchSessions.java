package io.tidemark.replication.fetch;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.partition.Follower;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.runtime.Randomness;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * The incremental fetch sessions that followers have with this broker. Thread-safe; a request that neither adds nor drops a
 * partition takes only its own session's lock.
 *
 * <p>The contract, by session id and epoch of a request:
 *
 * <pre>
 * id 0, epoch 0        | a new session with the named partitions. It replaces the broker's sessions of an older
 *                      | life and those that hold one of the partitions: they were the same fetcher's
 * id 0, other epoch    | INVALID_FETCH_SESSION_EPOCH
 * id 0, but a later    | STALE_BROKER_EPOCH
 *   life has a session |
 * id unknown, or of    | FETCH_SESSION_ID_NOT_FOUND
 *   another follower   |
 * epoch = last + 1     | the next request, unless one is still under way
 * any other epoch      | INVALID_FETCH_SESSION_EPOCH; the session is as before
 * </pre>
 *
 * <p>A follower that cannot go on opens a new session with all its positions, so nothing is lost with one.
 */
public final class FetchSessions {
    private final FetchSettings settings;
    private final Randomness randomness;

    /** By id; changed under the lock and read without it. */
    private final ConcurrentMap<Long, Open> sessions = new ConcurrentHashMap<>();

    /** Numbers the requests of all sessions. */
    private final AtomicLong requests = new AtomicLong();

    /** Which sessions hold a partition; lists are replaced under the lock and read without it. Never iterated. */
    private final ConcurrentMap<TopicPartition, List<FetchSession>> holders = new ConcurrentHashMap<>();

    private List<Follower> registered = List.of();

    private record Open(FetchSession session, AtomicLong lastRequest) {}

    /**
     * What became of a request.
     *
     * @param session in which it goes on, or null if it is refused with {@code error}
     * @param ended sessions that it ended: what waits in them is to be answered
     */
    record Admission(@Nullable FetchSession session, ErrorCode error, List<FetchSession> ended) {
        private static Admission refused(ErrorCode error) {
            return new Admission(null, error, List.of());
        }
    }

    public FetchSessions(FetchSettings settings, Randomness randomness) {
        this.settings = settings;
        this.randomness = randomness;
    }

    /** A registered follower is never stale: after a restore of ZooKeeper its broker epoch may be lower than its last. */
    synchronized void brokersAre(List<Follower> now) {
        registered = now;
    }

    /**
     * The follower to which this leader sends the entry's consumer, or -1: one that serves the consumer's rack, is in sync (KAFKA-14372)
     * and has the offset. Followers name that rack in their fetches, so a broker that cannot serve consumers is never chosen.
     */
    public int preferredReplica(Partition leader, ConsumerFetch.Entry entry) {
        if (!entry.mayRedirect()
                || !settings.followerReads()
                || entry.rack().isEmpty()
                || entry.rack().equals(settings.rack())
                || leader.tier().mayHaveLost(entry.lastFetchedEpoch())) {
            return -1;
        }
        PartitionView view = leader.view();
        PartitionState state = leader.state().orElse(null);
        if (state == null || !view.servesConsumers() || entry.fetchOffset() > view.highWatermark()) {
            return -1;
        }
        List<Integer> able = new ArrayList<>();
        for (FetchSession session : holding(entry.partition())) {
            int id = session.follower().brokerId();
            if (session.readerRack().equals(entry.rack())
                    && state.inIsr(id)
                    && session.hasOffset(entry.partition(), view.leaderEpoch(), entry.fetchOffset())) {
                able.add(id);
            }
        }
        able.sort(null);
        // All consumers of a partition share one follower's page cache, and partitions are spread over the followers.
        return able.isEmpty() ? -1 : able.get(entry.partition().partition() % able.size());
    }

    /** Finds or opens the session and takes over what the request changes in it. */
    Admission admit(ReplicaFetch.Request request) {
        return request.sessionId() == 0 ? open(request) : resume(request);
    }

    private synchronized Admission open(ReplicaFetch.Request request) {
        if (request.sessionEpoch() != 0) {
            return Admission.refused(ErrorCode.INVALID_FETCH_SESSION_EPOCH);
        }
        Follower follower = request.follower();
        List<FetchSession> all = longestSilentFirst();
        List<FetchSession> ofBroker = all.stream()
                .filter(each -> each.follower().brokerId() == follower.brokerId())
                .toList();
        if (!registered.contains(follower)
                && ofBroker.stream().anyMatch(each -> each.follower().brokerEpoch() > follower.brokerEpoch())) {
            return Admission.refused(ErrorCode.STALE_BROKER_EPOCH);
        }
        List<FetchSession> ended = new ArrayList<>();
        for (FetchSession each : ofBroker) {
            if (each.follower().brokerEpoch() != follower.brokerEpoch() || holdsAny(each, request.changed())) {
                ended.add(each);
            }
        }
        List<FetchSession> staying =
                ofBroker.stream().filter(each -> !ended.contains(each)).toList();
        if (staying.size() >= settings.maxSessionsPerFollower()) {
            ended.add(staying.getFirst());
        } else if (sessions.size() - ended.size() >= settings.maxSessions()) {
            all.stream().filter(each -> !ended.contains(each)).findFirst().ifPresent(ended::add);
        }
        ended.forEach(this::end);
        FetchSession session = new FetchSession(newId(), follower, request.readerRack());
        sessions.put(session.id(), new Open(session, new AtomicLong(requests.incrementAndGet())));
        update(session, request);
        return new Admission(session, ErrorCode.NONE, ended);
    }

    private List<FetchSession> longestSilentFirst() {
        SortedMap<Long, FetchSession> byLastRequest = new TreeMap<>();
        sessions.values().forEach(open -> byLastRequest.put(open.lastRequest.get(), open.session));
        return List.copyOf(byLastRequest.values());
    }

    private Admission resume(ReplicaFetch.Request request) {
        Open open = sessions.get(request.sessionId());
        if (open == null || !open.session.follower().equals(request.follower())) {
            return Admission.refused(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        }
        FetchSession session = open.session;
        if (!session.begin(request.sessionEpoch())) {
            return Admission.refused(
                    session.isClosed() ? ErrorCode.FETCH_SESSION_ID_NOT_FOUND : ErrorCode.INVALID_FETCH_SESSION_EPOCH);
        }
        open.lastRequest.set(requests.incrementAndGet());
        if (keepsItsPartitions(session, request)) {
            session.update(request.changed(), List.of());
        } else if (!updateUnlessEnded(session, request)) {
            return Admission.refused(ErrorCode.FETCH_SESSION_ID_NOT_FOUND);
        }
        return new Admission(session, ErrorCode.NONE, List.of());
    }

    private boolean keepsItsPartitions(FetchSession session, ReplicaFetch.Request request) {
        for (FetchEntry entry : request.changed()) {
            if (!holding(entry.partition()).contains(session)) {
                return false;
            }
        }
        return request.forgotten().isEmpty();
    }

    /** A session that has ended since its request began would hold the new partitions for ever. */
    private synchronized boolean updateUnlessEnded(FetchSession session, ReplicaFetch.Request request) {
        if (session.isClosed()) {
            return false;
        }
        update(session, request);
        return true;
    }

    private static boolean holdsAny(FetchSession session, List<FetchEntry> entries) {
        return entries.stream().anyMatch(entry -> session.holds(entry.partition()));
    }

    private long newId() {
        long id;
        do {
            id = randomness.nextLong() & Long.MAX_VALUE;
        } while (id == 0 || sessions.containsKey(id));
        return id;
    }

    private void update(FetchSession session, ReplicaFetch.Request request) {
        request.forgotten().forEach(partition -> release(partition, session));
        session.update(request.changed(), request.forgotten());
        for (FetchEntry entry : request.changed()) {
            List<FetchSession> held = holders.getOrDefault(entry.partition(), List.of());
            if (!held.contains(session)) {
                List<FetchSession> more = new ArrayList<>(held);
                more.add(session);
                holders.put(entry.partition(), List.copyOf(more));
            }
        }
    }

    private void release(TopicPartition partition, FetchSession session) {
        List<FetchSession> left = holders.getOrDefault(partition, List.of()).stream()
                .filter(each -> each != session)
                .toList();
        if (left.isEmpty()) {
            holders.remove(partition);
        } else {
            holders.put(partition, left);
        }
    }

    /** Ends a session whose follower is gone. Nothing happens if it has ended. */
    synchronized void end(FetchSession session) {
        session.close();
        if (sessions.remove(session.id()) != null) {
            session.partitions().forEach(partition -> release(partition, session));
        }
    }

    /** Sessions that hold the partition, in the order in which they took it up. Takes no lock. */
    List<FetchSession> holding(TopicPartition partition) {
        return holders.getOrDefault(partition, List.of());
    }

    /** For metrics. */
    public int size() {
        return sessions.size();
    }

    /** Partitions that at least one session holds; for metrics. */
    public int heldPartitions() {
        return holders.size();
    }
}
