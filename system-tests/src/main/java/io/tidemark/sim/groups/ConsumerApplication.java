package io.tidemark.sim.groups;

import io.tidemark.client.TidemarkException;
import io.tidemark.client.group.CommittedOffset;
import io.tidemark.client.group.GroupCalls;
import io.tidemark.client.group.GroupMember;
import io.tidemark.client.net.ClusterClient;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.RetryRules;
import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.model.TopicPartition;
import io.tidemark.runtime.Cancellable;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.client.SimClientTransport;
import io.tidemark.sim.plan.MemberPlan;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/** An application on the client's own {@link GroupMember}, which speaks KIP-848. */
final class ConsumerApplication extends Application implements GroupMember.Owner {
    private static final Duration METADATA_MAX_AGE = Duration.ofSeconds(2);

    private final GroupMember member;
    private Cancellable pendingRelease = () -> {};

    ConsumerApplication(MemberPlan plan, SimGroup group) {
        super(plan, group);
        ClusterClient cluster = new ClusterClient(
                new ClusterClient.Settings(group.site.bootstrap(), METADATA_MAX_AGE, RetryRules.DEFAULT),
                client.life.runtime(),
                new SimClientTransport(group.site, client.life.threads(), client));
        GroupMember.Settings settings = new GroupMember.Settings(
                group.name,
                "m" + plan.id(),
                Optional.ofNullable(instanceId()),
                Duration.ofMillis(REBALANCE_TIMEOUT_MS),
                plan.id() % 2 == 0 ? "uniform" : "range");
        member = new GroupMember(settings, new GroupCalls(cluster), this);
    }

    @Override
    void start() {
        subscribe();
        var _ = client.life.threads().scheduleEvery(TURN, () -> client.life.soon(this::turn));
    }

    private void subscribe() {
        if (!isLeaving()) {
            member.subscribe(List.of(SimCluster.PARTITION.topic()));
        }
    }

    private void turn() {
        if (member.epoch() > 0) {
            group.checks.received(memberId(), member.epoch());
        } else {
            group.checks.startsOver(memberId());
        }
        commit();
    }

    private void commit() {
        SortedMap<TopicPartition, Long> open = read();
        SortedMap<TopicPartition, CommittedOffset> offsets = new TreeMap<>();
        open.forEach((partition, offset) -> offsets.put(partition, CommittedOffset.of("", offset, -1)));
        if (!offsets.isEmpty()) {
            member.commit(offsets, reply -> {
                if (reply instanceof Reply.Value<?>) {
                    onCommitted(open);
                }
            });
        }
    }

    @Override
    public void assigned(SortedMap<TopicPartition, GroupMember.Assigned> partitions) {
        group.checks.received(memberId(), member.epoch());
        partitions.forEach((partition, assigned) -> acquire(
                partition, assigned.committed().map(CommittedOffset::offset).orElse(0L)));
    }

    /** Takes its time, and now and then more than the rebalance timeout. */
    @Override
    public void revoke(SortedSet<TopicPartition> partitions, Runnable done) {
        SeededRandomness random = client.life.threads().randomness();
        boolean isSlow = !group.isHealed() && random.oneIn(8);
        pendingRelease =
                client.life.after(Duration.ofMillis(random.nextInt(isSlow ? 2 * REBALANCE_TIMEOUT_MS : 50)), () -> {
                    commit();
                    release(partitions);
                    done.run();
                });
    }

    @Override
    public void lost(SortedSet<TopicPartition> partitions) {
        onFenced();
        pendingRelease.cancel();
        release(partitions);
        if (member.epoch() == 0) {
            group.checks.startsOver(memberId());
        }
    }

    /** The instance id is still in use, or a classic member has taken it: it tries again, as after a restart. */
    @Override
    public void failed(TidemarkException failure) {
        note("fails: " + failure.getMessage());
        var _ = client.life.after(TURN, this::subscribe);
    }

    @Override
    void leave(Runnable then) {

        commit();
        lost(owned());
        member.leave(then);
    }

    @Override
    String memberId() {
        return member.memberId();
    }

    @Override
    int epoch() {
        return member.epoch();
    }

    @Override
    boolean isSettled() {
        return !isLeaving() && !member.isSessionOver();
    }
}
