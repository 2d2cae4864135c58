package io.tidemark.server.share;

import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.groups.ShareResponse;
import io.tidemark.groups.shell.ShardLoop;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicNames;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.api.SharePeers;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.metadata.ClusterView;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** Carries claims and saves to a queue's coordinator, on this broker or another, and that one's requests for claims back. Thread-safe. */
final class ShareRoute implements ShareHost.Coordinators, SharePeers.Receiver {
    private static final Duration ATTEND_INTERVAL = Duration.ofSeconds(2);

    private final int localBrokerId;
    private final Supplier<ClusterView> view;
    private final Scheduler scheduler;
    private final ShardLoop coordinator;
    private final SharePeers peers;
    private final Consumer<ShareResponse.Unattended> localLeader;
    private final AtomicBoolean isLooking = new AtomicBoolean();
    private volatile boolean isClosed;

    ShareRoute(
            BrokerContext context,
            ShardLoop coordinator,
            SharePeers peers,
            Consumer<ShareResponse.Unattended> localLeader) {
        this.localBrokerId = context.config().brokerId();
        this.view = context.metadata()::view;
        this.scheduler = context.environment().scheduler();
        this.coordinator = coordinator;
        this.peers = peers;
        this.localLeader = localLeader;
    }

    @Override
    public int brokerOf(String group) {
        return Optional.ofNullable(view.get().topics().get(TopicNames.OFFSETS))
                .map(topic -> topic.partitions()
                        .get(ShardLoop.partitionOf(group, topic.partitions().size())))
                .map(PartitionState::leader)
                .orElse(PartitionState.NO_LEADER);
    }

    @Override
    public void send(int brokerId, List<ShareRequest> requests, Consumer<List<Response>> callback) {
        BrokerRegistration broker = view.get().brokers().get(brokerId);
        if (brokerId == localBrokerId) {
            save(requests, callback);
        } else if (broker != null) {
            peers.save(broker, requests, callback);
        } else {
            callback.accept(SharePeers.unavailable(
                    requests, "the queue's partition of " + TopicNames.OFFSETS + " has no leader"));
        }
    }

    @Override
    public void save(List<ShareRequest> requests, Consumer<List<Response>> callback) {
        if (requests.isEmpty()) {
            callback.accept(List.of());
        }
        Response[] responses = new Response[requests.size()];
        AtomicInteger open = new AtomicInteger(responses.length);
        for (int i = 0; i < responses.length; i++) {
            int index = i;
            coordinator.submit(withToken(requests.get(i)), response -> {
                responses[index] = response;
                if (open.decrementAndGet() == 0) {
                    startLooking();
                    callback.accept(List.of(responses));
                }
            });
        }
    }

    private ShareRequest withToken(ShareRequest request) {
        long token = coordinator.newToken();
        if (request instanceof ShareRequest.Save save) {
            return new ShareRequest.Save(
                    token, save.group(), save.partition(), save.claim(), save.sequence(), save.state());
        }
        ShareRequest.Claim claim = (ShareRequest.Claim) request;
        return new ShareRequest.Claim(token, claim.group(), claim.partition(), claim.leaderEpoch());
    }

    @Override
    public void attend(List<ShareResponse.Unattended> partitions) {
        partitions.forEach(localLeader);
    }

    /** From now on, looks for stored states that need a leader. A coordinator that has never had a queue needs no timer. */
    void startLooking() {
        if (!isLooking.get() && isLooking.compareAndSet(false, true)) {
            scheduler.schedule(ATTEND_INTERVAL, this::look);
        }
    }

    private void look() {
        if (!isClosed) {
            scheduler.schedule(ATTEND_INTERVAL, this::look);
            coordinator.unattended(this::askLeaders);
        }
    }

    /** Asks even a leader whose epoch is the stored one: it may have lost its claim to a late one of its own. */
    private void askLeaders(List<ShareResponse.Unattended> stored) {
        ClusterView now = view.get();
        SortedMap<Integer, List<ShareResponse.Unattended>> byLeader = new TreeMap<>();
        for (ShareResponse.Unattended each : stored) {
            now.topic(each.partition().topic())
                    .map(topic -> topic.partitions().get(each.partition().partition()))
                    .ifPresent(state -> byLeader.computeIfAbsent(state.leader(), id -> new ArrayList<>())
                            .add(each));
        }
        byLeader.forEach((id, partitions) -> {
            BrokerRegistration leader = now.brokers().get(id);
            if (id == localBrokerId) {
                attend(partitions);
            } else if (leader != null) {
                peers.attend(leader, partitions);
            }
        });
    }

    void close() {
        isClosed = true;
    }
}
