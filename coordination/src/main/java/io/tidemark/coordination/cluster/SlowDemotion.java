package io.tidemark.coordination.cluster;

import io.tidemark.core.config.LiveConfig;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.ClusterUpdate;
import io.tidemark.model.Member;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.internal.Exclusion;
import java.util.Collection;
import java.util.List;
import java.util.Optional;

/**
 * What the controller does about a slow broker (A10). It moves the broker's leaderships, and pushes its id. The leaders take it out of
 * their in-sync sets, as {@link Exclusion} allows.
 */
final class SlowDemotion {
    private SlowDemotion() {}

    /**
     * The id to push, or {@link ClusterUpdate#NO_BROKER}. The slow broker is needed while another one is drained, since that is about to
     * stop. It is also needed while another does not respond: that one keeps its places until min ISR is met without it
     * ({@link Demotion}), and leaders would count it as a copy.
     */
    static int excluded(BrokerView view) {
        BrokerPolicy policy = view.brokers().stored().policy();
        return slowBroker(view)
                .filter(view::isLive)
                .filter(slow -> policy.drained().stream().allMatch(slow::equals))
                .filter(slow -> view.brokers().impairments().keySet().stream().allMatch(view::responds))
                .filter(slow -> LiveConfig.autopilot(policy).mode().demotes())
                .orElse(ClusterUpdate.NO_BROKER);
    }

    static Exclusion exclusion(BrokerView view) {
        return Exclusion.of(
                excluded(view),
                ClusterState.reachable(
                        view.brokers().registrations(), view.brokers().questions()));
    }

    /** Whether the partition lacks the slow broker only because of the exclusion. */
    static boolean keepsOut(Exclusion exclusion, PartitionState partition) {
        return exclusion.appliesTo(partition) && !partition.inIsr(exclusion.brokerId());
    }

    /** Who takes over from a slow leader; empty if the leader is not slow, or no member would serve better. */
    static Optional<Member> successor(BrokerView view, PartitionState partition, List<Member> isr) {
        return view.isSlow(partition.leader())
                ? new LeaderElection(view)
                        .relief(partition, isr)
                        .filter(member -> !view.lacksStore(partition, member.brokerId()))
                : Optional.empty();
    }

    /** A new partition or a finished move may make the slow broker a leader, and a new member may give it a successor. */
    static void onChanged(ClusterDraft draft, Collection<TopicPartition> changed) {
        if (draft.impairments.now().isEmpty()) {
            return;
        }
        BrokerView view = draft.view();
        for (TopicPartition name : changed) {
            PartitionState partition = draft.partition(name);
            if (partition != null && successor(view, partition, partition.isr()).isPresent()) {
                BrokerMaintenance.relieveSoon(draft);
                return;
            }
        }
    }

    private static Optional<Integer> slowBroker(BrokerView view) {
        return view.brokers().impairments().keySet().stream()
                .filter(view::isSlow)
                .findFirst();
    }
}
