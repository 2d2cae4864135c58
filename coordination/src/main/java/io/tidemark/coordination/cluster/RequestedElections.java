package io.tidemark.coordination.cluster;

import io.tidemark.coordination.cluster.ClusterEvent.Effect;
import io.tidemark.model.ElectionResult;
import io.tidemark.model.ElectionResult.Outcome;
import io.tidemark.model.ElectionType;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Elections that an operator asks for.
 *
 * <pre>
 *   preferred   the first replica leads                             not needed
 *               it may lead, and the partition does not move        elected; the ISR stays
 *               otherwise                                           impossible
 *   unclean     somebody leads                                      not needed
 *               a broker of ISR + eligible is in question           impossible: it may be back in a moment
 *               no replica is live                                  impossible
 *               otherwise                                           a {@link RecoveryElection} among the live replicas
 * </pre>
 */
final class RequestedElections {
    private RequestedElections() {}

    static void onRequest(ClusterDraft draft, ClusterEvent.ElectionRequested request) {
        List<PartitionState> partitions = new ArrayList<>();
        for (TopicPartition name : request.partitions()) {
            PartitionState partition = draft.partition(name);
            if (partition == null) {
                draft.refuse(request.token(), ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no partition " + name);
                return;
            }
            partitions.add(partition);
        }
        BrokerView view = draft.view();
        List<ElectionResult> results = new ArrayList<>();
        List<PartitionState> begun = new ArrayList<>();
        for (PartitionState partition : partitions) {
            ElectionResult result =
                    request.type() == ElectionType.PREFERRED ? preferred(view, partition) : unclean(view, partition);
            results.add(result);
            if (request.effect() == Effect.APPLIED && result.outcome() == Outcome.ELECTED) {
                draft.put(draft.changes().leader(partition, result.leader(), partition.isr()));
            } else if (request.effect() == Effect.APPLIED && result.outcome() == Outcome.BEGUN) {
                begun.add(partition);
            }
        }
        RecoveryElection.force(draft, begun);
        draft.reply(request.token(), new Answer.Elections(results));
    }

    private static ElectionResult preferred(BrokerView view, PartitionState partition) {
        int preferred = partition.replicas().getFirst();
        if (partition.leader() == preferred) {
            return unchanged(partition, Outcome.NOT_NEEDED, "");
        }
        if (partition.movement().isUnderWay()) {
            return unchanged(partition, Outcome.IMPOSSIBLE, "it is being reassigned");
        }
        Optional<Impairment> impairment = view.impairment(preferred);
        if (impairment.isPresent()) {
            return unchanged(
                    partition,
                    Outcome.IMPOSSIBLE,
                    "broker " + preferred + " " + impairment.get().reason());
        }
        if (view.lacksStore(partition, preferred)) {
            return unchanged(
                    partition,
                    Outcome.IMPOSSIBLE,
                    "broker " + preferred + " cannot reach the store of tiered topics, or lately could not");
        }
        return PreferredLeaders.mayLead(view, partition, preferred)
                ? new ElectionResult(partition.partition(), Outcome.ELECTED, preferred, "")
                : unchanged(partition, Outcome.IMPOSSIBLE, "broker " + preferred + " is down, drained or not in sync");
    }

    private static ElectionResult unclean(BrokerView view, PartitionState partition) {
        if (partition.hasLeader()) {
            return unchanged(partition, Outcome.NOT_NEEDED, "");
        }
        if (Stream.concat(partition.isr().stream(), partition.eligible().stream())
                .anyMatch(member -> view.isInQuestion(member.brokerId()))) {
            return unchanged(
                    partition, Outcome.IMPOSSIBLE, "an in-sync broker lost its registration and may still return");
        }
        List<Integer> live = partition.replicas().stream().filter(view::isLive).toList();
        if (RestoreFence.isFenced(partition)) {
            live = List.copyOf(RecoveryElection.live(partition, view).keySet());
        }
        return live.isEmpty()
                ? unchanged(partition, Outcome.IMPOSSIBLE, "none of the brokers " + partition.replicas() + " is live")
                : unchanged(partition, Outcome.BEGUN, "the longest log of the brokers " + live);
    }

    private static ElectionResult unchanged(PartitionState partition, Outcome outcome, String detail) {
        return new ElectionResult(partition.partition(), outcome, partition.leader(), detail);
    }
}
