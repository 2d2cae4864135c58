package io.tidemark.sim.queue;

import io.tidemark.groups.GroupRecord;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.sim.SimSettings;
import io.tidemark.sim.plan.QueuePlan;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A model of Kafka's share consumer. It fetches its assignment from all leaders at once, and keeps a leader until that one fails it. */
final class KafkaWorker extends Worker {
    private static final int LEAVE = -1;

    final Calls calls;

    /** Kafka's {@code record_limit}; otherwise a fetch gets whole batches. */
    final boolean isExact;

    private final SortedMap<Integer, KafkaSession> sessions = new TreeMap<>();
    private final SortedMap<PartitionId, Integer> leaders = new TreeMap<>();
    private SortedSet<PartitionId> assignment = new TreeSet<>();
    private int epoch;

    /** After any failure a heartbeat names its topics again, and so gets the whole assignment. */
    private boolean isInStep;

    KafkaWorker(SimQueue queue, QueueChecks checks, QueuePlan.Worker plan) {
        super(queue, checks, plan);
        this.calls = new Calls(queue.cluster, life.threads());
        this.isExact = random.oneIn(2);
    }

    @Override
    String memberId() {
        return "w" + plan.id();
    }

    @Override
    void start() {
        heartbeat();
    }

    private void heartbeat() {
        if (isWorking()) {
            send(epoch, this::onHeartbeat);
        }
    }

    private void send(int sentEpoch, Consumer<@Nullable Response> callback) {
        GroupRecord.Client client = new GroupRecord.Client(memberId(), "");
        SortedSet<String> topics = isInStep ? null : queue.topics;
        calls.askCoordinator(
                token -> new ShareRequest.ShareHeartbeat(
                        token, SimQueue.NAME, memberId(), sentEpoch, client, null, topics, false),
                callback);
    }

    private void onHeartbeat(@Nullable Response response) {
        isInStep = response instanceof Response.Assigned;
        if (response instanceof Response.Assigned assigned) {
            epoch = assigned.epoch();
            assignment = Objects.requireNonNullElse(assigned.assignment(), assignment);
        } else if (response instanceof Response.Failed failed) {
            switch (failed.error()) {
                case UNKNOWN_MEMBER_ID, FENCED_MEMBER_EPOCH -> {
                    epoch = 0;
                    assignment = new TreeSet<>();
                }
                case NOT_COORDINATOR, COORDINATOR_NOT_AVAILABLE, COORDINATOR_LOAD_IN_PROGRESS -> {}
                default ->
                    throw QueueRule.W8.violation("the heartbeat of worker " + plan.id() + " ends it with " + failed);
            }
        }
        findLeaders();
        after(SimSettings.GROUP_HEARTBEAT_MS, this::heartbeat);
    }

    void findLeaders() {
        leaders.keySet().retainAll(assignment);
        assignment.forEach(
                id -> queue.cluster.leader(checks.nameOf(id)).ifPresent(leader -> leaders.putIfAbsent(id, leader)));
        leaders.values()
                .forEach(id -> sessions.computeIfAbsent(id, same -> new KafkaSession(this, queue.cluster.machine(id))));
        sessions.values().forEach(KafkaSession::poll);
    }

    SortedSet<PartitionId> ledBy(int brokerId) {
        SortedSet<PartitionId> led = new TreeSet<>(leaders.keySet());
        led.removeIf(id -> !Objects.equals(leaders.get(id), brokerId));
        return led;
    }

    void forgetLeader(PartitionId id, int brokerId) {
        leaders.remove(id, brokerId);
    }

    @Override
    void leave() {
        sessions.values().forEach(KafkaSession::close);
        send(LEAVE, response -> after(0, this::die));
    }

    @Override
    void die() {
        sessions.values().forEach(KafkaSession::disconnect);
        super.die();
    }
}
