package io.tidemark.coordination.cluster;

import io.tidemark.model.Member;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The election of last resort, which loses as few records as possible (I12). It runs when no valid member is left but
 * all in-sync and eligible brokers are live. Each is asked for its log end, under its current broker epoch, and the
 * {@linkplain LogRank#byLength longest log} wins. The winner becomes the whole ISR, with its current incarnation. The others
 * become eligible, with their recorded void entries, until the ISR reaches min ISR. A partition with one replica is no
 * special case.
 *
 * <p>If none of them has a log, as with new disks, the winner would erase what the replicas outside both sets still have. So a second
 * round asks all replicas that are live and responsive. Such a replica may lack committed records, but so does every member.
 *
 * <p>A round is dropped when the registration of any broker that it asked ends. A broker that does not respond is asked
 * again later.
 *
 * <p>An operator may end the wait for absent brokers: the live replicas are asked instead, and the election is unclean
 * (I14). That consent covers one round; it is not stored, and the round is not retried.
 *
 * <p>For a partition that a restore of ZooKeeper has fenced, the round asks all brokers and ends in a
 * {@link RestoreElection}.
 */
final class RecoveryElection {
    private final ClusterSettings settings;

    RecoveryElection(ClusterSettings settings) {
        this.settings = settings;
    }

    /** Drops the rounds that no longer apply, and starts one wherever it is possible and none is running. */
    void review(ClusterDraft draft) {
        review(draft, Scope.CLUSTER);
    }

    void review(ClusterDraft draft, Scope scope) {
        BrokerView view = draft.view();
        SortedMap<TopicPartition, SortedMap<Integer, Long>> wanted = wanted(draft, scope, view);
        if (!draft.recoveries.now().isEmpty()) {
            draft.recoveries
                    .change()
                    .entrySet()
                    .removeIf(entry -> scope.contains(entry.getKey())
                            && !entry.getValue().asked().equals(wanted.get(entry.getKey())));
        }
        wanted.keySet().removeAll(draft.recoveries.now().keySet());
        ask(draft, wanted, Notice.Kind.RECOVERY_ELECTION);
    }

    /** Asks the live replicas of partitions without a leader, unless a round is under way. */
    static void force(ClusterDraft draft, List<PartitionState> partitions) {
        BrokerView view = draft.view();
        SortedMap<TopicPartition, SortedMap<Integer, Long>> wanted = new TreeMap<>();
        partitions.forEach(partition -> wanted.put(partition.partition(), live(partition, view)));
        wanted.keySet().removeAll(draft.recoveries.now().keySet());
        ask(draft, wanted, Notice.Kind.UNCLEAN_ELECTION);
    }

    private static void ask(
            ClusterDraft draft, SortedMap<TopicPartition, SortedMap<Integer, Long>> wanted, Notice.Kind kind) {
        if (wanted.isEmpty()) {
            return;
        }
        SortedMap<Integer, SortedMap<TopicPartition, TopicId>> questions = new TreeMap<>();
        long round = draft.takeRound();
        wanted.forEach((partition, asked) -> {
            draft.recoveries.change().put(partition, new RecoveryRound(round, kind, asked, new TreeMap<>()));
            PartitionState state = Objects.requireNonNull(draft.partition(partition));
            for (int id : asked.keySet()) {
                SortedMap<TopicPartition, TopicId> logs = questions.computeIfAbsent(id, same -> new TreeMap<>());
                logs.put(partition, state.topicId());
                RestoreElection.probe(draft, state).ifPresent(next -> logs.put(next, state.topicId()));
            }
        });
        questions.forEach((id, logs) -> draft.command(new Command.DescribeLogEnds(
                round, Objects.requireNonNull(draft.registrations.now().get(id)), logs)));
    }

    /** Handles a broker's log ends, or its failure to respond. */
    void onAnswer(ClusterDraft draft, ClusterEvent.LogEndsAnswered answer) {
        BrokerView view = draft.view();
        // An operator's round also asks replicas that are being added, and their move may be cancelled meanwhile.
        if (draft.recoveries.now().entrySet().stream()
                .anyMatch(each ->
                        asksFormerReplica(Objects.requireNonNull(draft.partition(each.getKey())), each.getValue()))) {
            review(draft);
        }
        SortedSet<TopicPartition> open = new TreeSet<>();
        draft.recoveries.now().forEach((partition, round) -> {
            Long epoch = round.asked().get(answer.brokerId());
            if (round.round() == answer.round() && epoch != null && epoch == answer.brokerEpoch()) {
                open.add(partition);
            }
        });
        SortedMap<TopicPartition, LogEnd> ends = answer.ends() == null ? new TreeMap<>() : answer.ends();
        SortedSet<TopicPartition> unanswered = new TreeSet<>(open);
        unanswered.removeAll(ends.keySet());
        if (!unanswered.isEmpty()) {
            draft.recoveries.change().keySet().removeAll(unanswered);
            draft.command(new Command.StartTimer(
                    Command.TimerKey.recoveryRetry(), settings.recoveryRetry(), new ClusterEvent.RecoveryRetryDue()));
        }
        open.removeAll(unanswered);
        boolean grown = false;
        SortedMap<TopicPartition, SortedMap<Integer, Long>> widened = new TreeMap<>();
        for (TopicPartition name : open) {
            PartitionState partition = Objects.requireNonNull(draft.partition(name));
            RecoveryRound round = count(draft, partition, answer.brokerId(), ends);
            if (!round.isComplete()) {
                draft.recoveries.change().put(name, round);
                continue;
            }
            draft.recoveries.change().remove(name);
            if (RestoreFence.isFenced(partition)) {
                grown |= RestoreElection.elect(draft, partition, round);
            } else if (needsOthers(partition, round, view)) {
                widened.put(name, withOthers(partition, view));
            } else {
                elect(draft, view, partition, round);
            }
        }
        ask(draft, widened, Notice.Kind.RECOVERY_ELECTION);
        if (grown) {
            review(draft);
        }
    }

    private static boolean asksFormerReplica(PartitionState partition, RecoveryRound round) {
        return !RestoreFence.isFenced(partition)
                && !partition.replicas().containsAll(round.asked().keySet());
    }

    /** The partition's round with a broker's response. */
    private static RecoveryRound count(
            ClusterDraft draft, PartitionState partition, int brokerId, SortedMap<TopicPartition, LogEnd> ends) {
        TopicPartition name = partition.partition();
        RecoveryRound round = Objects.requireNonNull(draft.recoveries.now().get(name))
                .withAnswer(brokerId, Objects.requireNonNull(ends.get(name)));
        boolean holdsNext = RestoreElection.probe(draft, partition)
                .filter(next -> ends.containsKey(next))
                .isPresent();
        return holdsNext ? round.withHolderOfNext(brokerId) : round;
    }

    private static boolean needsOthers(PartitionState partition, RecoveryRound round, BrokerView view) {
        return round.answers().values().stream().allMatch(LogRank::isBlank)
                && !round.asked()
                        .keySet()
                        .containsAll(withOthers(partition, view).keySet());
    }

    private static void elect(ClusterDraft draft, BrokerView view, PartitionState partition, RecoveryRound round) {
        int winner = winner(partition, round);
        draft.put(draft.changes().leaderAfterLoss(partition, view.entry(winner)));
        draft.notice(
                round.kind(),
                partition.partition() + ": broker " + winner + " leads with the longest log of " + round.answers());
    }

    private static int winner(PartitionState partition, RecoveryRound round) {
        Comparator<LogEnd> rank = LogRank.byLength(round.answers().values());
        int winner = PartitionState.NO_LEADER;
        @Nullable LogEnd longest = null;
        List<Integer> candidates = new ArrayList<>(partition.replicas());
        if (round.kind() == Notice.Kind.RECOVERY_ELECTION) {
            // A replica outside both sets wins only with a longer log.
            candidates.sort(Comparator.comparing(id -> !isMember(partition, id)));
        }
        for (int replica : candidates) {
            LogEnd end = round.answers().get(replica);
            if (end != null && (longest == null || rank.compare(end, longest) > 0)) {
                winner = replica;
                longest = end;
            }
        }
        return winner;
    }

    /** Partitions that wait for a round, with the brokers to ask and their broker epochs. */
    private static SortedMap<TopicPartition, SortedMap<Integer, Long>> wanted(
            ClusterDraft draft, Scope scope, BrokerView view) {
        SortedMap<TopicPartition, SortedMap<Integer, Long>> wanted = new TreeMap<>();
        draft.forEachPartition(scope, partition -> {
            if (!partition.hasLeader()) {
                SortedMap<Integer, Long> asked =
                        wanted(partition, draft.recoveries.now().get(partition.partition()), view);
                if (!asked.isEmpty()) {
                    wanted.put(partition.partition(), asked);
                }
            }
        });
        return wanted;
    }

    /** An operator's round and a second round go on while they have asked the right brokers. Any other asks the members. */
    private static SortedMap<Integer, Long> wanted(
            PartitionState partition, @Nullable RecoveryRound running, BrokerView view) {
        if (running != null) {
            boolean isForced = running.kind() == Notice.Kind.UNCLEAN_ELECTION;
            if (running.asked().equals(isForced ? live(partition, view) : withOthers(partition, view))) {
                return running.asked();
            }
        }
        return asked(partition, view);
    }

    /** The brokers that a second round asks, with their broker epochs; none unless all members are live. */
    private static SortedMap<Integer, Long> withOthers(PartitionState partition, BrokerView view) {
        SortedMap<Integer, Long> asked = asked(partition, view);
        if (!asked.isEmpty()) {
            live(partition, view).forEach((id, brokerEpoch) -> {
                if (!view.isUnresponsive(id)) {
                    asked.put(id, brokerEpoch);
                }
            });
        }
        return asked;
    }

    private static boolean isMember(PartitionState partition, int brokerId) {
        return partition.inIsr(brokerId)
                || partition.eligible().stream().anyMatch(member -> member.brokerId() == brokerId);
    }

    /** The brokers that an operator's round asks, with their broker epochs. */
    static SortedMap<Integer, Long> live(PartitionState partition, BrokerView view) {
        SortedMap<Integer, Long> epochs = new TreeMap<>();
        view.brokers().registrations().forEach((id, broker) -> {
            if ((partition.isReplica(id) || RestoreFence.isFenced(partition)) && view.isLive(id)) {
                epochs.put(id, broker.brokerEpoch());
            }
        });
        return epochs;
    }

    private static SortedMap<Integer, Long> asked(PartitionState partition, BrokerView view) {
        if (RestoreFence.isFenced(partition)) {
            return EmptiedBrokers.others(view).stream().allMatch(view::isLive)
                    ? live(partition, view)
                    : new TreeMap<>();
        }
        SortedMap<Integer, Long> asked = new TreeMap<>();
        List<Member> members = new ArrayList<>(partition.isr());
        members.addAll(partition.eligible());
        for (Member member : members) {
            if (!view.isLive(member.brokerId())) {
                return new TreeMap<>();
            }
            asked.put(
                    member.brokerId(),
                    Objects.requireNonNull(view.brokers().registrations().get(member.brokerId()))
                            .brokerEpoch());
        }
        return asked;
    }
}
