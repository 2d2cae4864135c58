package io.tidemark.sim.groups;

import io.tidemark.core.testkit.SeededRandomness;
import io.tidemark.groups.GroupRecord.ClassicHead;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.plan.MemberPlan;
import io.tidemark.sim.plan.MemberPlan.Action;
import io.tidemark.sim.plan.MemberPlan.Protocol;
import java.time.Duration;
import java.util.List;
import java.util.Objects;

/** Checks G8: takes a stable group of a healed cluster to the classic protocol, to KIP-848 and back, and no member may be fenced. */
final class QuietRoll {
    private static final int FIRST_MEMBER = 3_000;
    private static final Duration STEP_WITHIN = Duration.ofSeconds(10);

    private final SimCluster cluster;
    private final SimGroup group;
    private final SeededRandomness random;
    private int nextMember = FIRST_MEMBER;

    QuietRoll(SimCluster cluster, SimGroup group) {
        this.cluster = cluster;
        this.group = group;
        this.random = cluster.world().fork("quiet roll");
    }

    /** Ends when the group has just become classic, and has no leader yet. */
    void run(Runnable awaitStable) {
        int term = term();
        int fenced = group.fenced.size();
        Protocol classic = group.members.stream()
                .map(member -> member.plan.protocol())
                .filter(protocol -> protocol != Protocol.CONSUMER)
                .findFirst()
                .orElseGet(() -> start(random.pick(List.of(Protocol.EAGER, Protocol.COOPERATIVE))));
        stopConsumers();
        awaitStable.run();

        // The first member of KIP-848 meets a rebalance, or the pause between its two rounds.
        List<Application> earlier = List.copyOf(group.members);
        int generation = group.checks.image().epoch();
        start(classic);
        if (random.oneIn(2)) {
            var _ = cluster.world().runUntil(() -> group.checks.image().epoch() > generation, STEP_WITHIN);
        }
        earlier.forEach(member -> member.take(Action.PAUSE));
        cluster.world().run(Application.TURN.dividedBy(4));
        start(Protocol.CONSUMER);
        cluster.world().run(Application.TURN.dividedBy(2));
        earlier.forEach(member -> member.take(Action.RESUME));
        awaitStable.run();

        stopConsumers();
        if (!cluster.world().runUntil(() -> group.checks.image().head() instanceof ClassicHead, STEP_WITHIN)) {
            throw group.checks.violation("GroupsSettle", "G8", "it does not become classic: " + group.checks.image());
        }
        // A new coordinator knows nothing of a rebalance in progress, and a healed cluster may still move leaders.
        if (group.fenced.size() > fenced && term() == term) {
            throw group.checks.violation("QuietConversion", "G8", group.fenced.get(fenced));
        }
    }

    private int term() {
        return Objects.requireNonNull(cluster.checks().recorded(SimCluster.offsetsOf(group.name)))
                .leaderEpoch();
    }

    private Protocol start(Protocol protocol) {
        Application.of(new MemberPlan(nextMember++, group.name, protocol, 0, List.of()), group)
                .take(Action.START);
        return protocol;
    }

    private void stopConsumers() {
        group.staying().stream()
                .filter(member -> member.plan.protocol() == Protocol.CONSUMER)
                .forEach(member -> member.take(Action.LEAVE));
    }
}
