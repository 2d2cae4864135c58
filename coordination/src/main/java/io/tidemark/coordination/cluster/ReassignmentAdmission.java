package io.tidemark.coordination.cluster;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ReassignmentSpec;
import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** What speaks against a new reassignment. One objection to one move refuses all of them. */
final class ReassignmentAdmission {
    /** All nodes are created in one ZooKeeper request, which must stay below 1 MiB. */
    private static final int MAX_CHUNKS = 14;

    private static final int LONGEST_OWNER = 255;
    private static final Pattern LEGAL_ID = Pattern.compile("[a-zA-Z0-9-]{1,64}");

    private ReassignmentAdmission() {}

    /** Of any caller but the autopilot, whose reassignments use up none of this caller's limits. */
    static Optional<Answer.Refused> refusal(ClusterDraft draft, ReassignmentSpec spec, Takeover takeover) {
        SortedMap<TopicPartition, String> taken = taken(draft);
        taken.keySet().removeIf(takeover::frees);
        return ofWhole(draft, spec, each -> !each.isAutopilots())
                .or(() -> first(
                        spec,
                        move -> conflict(draft, taken, move)
                                .or(() -> takeover.isFromOrigin(move) ? Optional.empty() : changed(draft, move))
                                .or(() -> takeover.miscounted(move))
                                .or(() -> badTarget(draft.view(), takeover.rebased(move)))))
                .or(() -> noRoom(draft, spec, takeover::needRoom));
    }

    static Optional<Answer.Refused> refusalOfAutopilot(ClusterDraft draft, ReassignmentSpec spec) {
        SortedMap<TopicPartition, String> taken = taken(draft);
        return ofWhole(draft, spec, Reassignment::isAutopilots)
                .or(() -> first(spec, move -> stale(draft, taken, move)))
                .or(() -> noRoom(draft, spec, PartitionMove::adding));
    }

    /** Unchanged if no move would be left, so that the refusal says why. */
    static ReassignmentSpec withoutStaleMoves(ClusterDraft draft, ReassignmentSpec spec) {
        SortedMap<TopicPartition, String> taken = taken(draft);
        List<PartitionMove> fresh = spec.moves().stream()
                .filter(move -> stale(draft, taken, move).isEmpty())
                .toList();
        return fresh.isEmpty() ? spec : spec.withMoves(fresh);
    }

    private static Optional<Answer.Refused> stale(
            ClusterDraft draft, SortedMap<TopicPartition, String> taken, PartitionMove move) {
        return conflict(draft, taken, move).or(() -> changed(draft, move)).or(() -> badTarget(draft.view(), move));
    }

    private static Optional<Answer.Refused> first(
            ReassignmentSpec spec, Function<PartitionMove, Optional<Answer.Refused>> objection) {
        return spec.moves().stream()
                .flatMap(move -> objection.apply(move).stream())
                .findFirst();
    }

    private static Stream<Reassignment> underWay(ClusterDraft draft) {
        return draft.reassignments.now().values().stream()
                .filter(each -> !each.state().hasEnded());
    }

    private static SortedMap<TopicPartition, String> taken(ClusterDraft draft) {
        SortedMap<TopicPartition, String> taken = new TreeMap<>();
        underWay(draft).forEach(each -> each.openMoves().forEach(move -> taken.put(move.partition(), each.id())));
        return taken;
    }

    private static Optional<Answer.Refused> ofWhole(
            ClusterDraft draft, ReassignmentSpec spec, Predicate<Reassignment> sharesLimits) {
        return malformed(spec)
                .flatMap(problem -> refused(ErrorCode.INVALID_REQUEST, problem))
                .or(() -> crowded(underWay(draft).filter(sharesLimits).toList(), spec));
    }

    private static Optional<String> malformed(ReassignmentSpec spec) {
        List<PartitionMove> moves = spec.moves();
        if (!LEGAL_ID.matcher(spec.id()).matches() || spec.owner().length() > LONGEST_OWNER) {
            return Optional.of("an id has 1 to 64 of a-z A-Z 0-9 -, an owner at most " + LONGEST_OWNER + " characters");
        }
        if (spec.batchSize() < 1 || spec.movesPerBroker() < 0 || spec.throttleBytesPerSecond() < 0) {
            return Optional.of(
                    "the batch size must be at least 1, and the throttle and the moves per broker must not be negative");
        }
        if (moves.isEmpty()
                || moves.size() > ReassignmentSpec.MAX_MOVES
                || Reassignment.chunked(moves).size() > MAX_CHUNKS) {
            return Optional.of("a reassignment has 1 to " + ReassignmentSpec.MAX_MOVES
                    + " moves, fewer with long topic names, not " + moves.size());
        }
        SortedSet<TopicPartition> named = new TreeSet<>();
        return moves.stream()
                .filter(move -> !named.add(move.partition()))
                .findFirst()
                .map(move -> name(move) + " is moved twice");
    }

    private static Optional<Answer.Refused> crowded(List<Reassignment> underWay, ReassignmentSpec spec) {
        int moves = underWay.stream().mapToInt(each -> each.marks().size()).sum();
        return ClusterLimit.REASSIGNMENTS
                .excess(underWay.size(), 1)
                .or(() -> ClusterLimit.REASSIGNMENT_MOVES.excess(
                        moves, spec.moves().size()))
                .flatMap(excess -> refused(ErrorCode.REASSIGNMENT_IN_PROGRESS, excess));
    }

    /** What leaves a broker is not subtracted: any move may be blocked or cancelled while the others go on. */
    private static Optional<Answer.Refused> noRoom(
            ClusterDraft draft, ReassignmentSpec spec, Function<PartitionMove, List<Integer>> receivers) {
        CapacityCheck capacity = new CapacityCheck(draft);
        long growth = spec.moves().stream()
                .mapToLong(move -> move.to().size() - move.from().size())
                .sum();
        return capacity.ofBrokers(spec.moves().stream().map(receivers).toList())
                .or(() -> capacity.of(ClusterLimit.REPLICAS, growth));
    }

    private static Optional<Answer.Refused> conflict(
            ClusterDraft draft, SortedMap<TopicPartition, String> taken, PartitionMove move) {
        PartitionState state = draft.partition(move.partition());
        if (state == null) {
            return refused(ErrorCode.UNKNOWN_TOPIC_OR_PARTITION, "no partition " + name(move));
        }
        if (!state.topicId().equals(move.topicId())) {
            return refused(
                    ErrorCode.INVALID_UPDATE_VERSION,
                    "the topic of " + name(move) + " was created again since the plan");
        }
        if (taken.containsKey(move.partition())) {
            return refused(
                    ErrorCode.REASSIGNMENT_IN_PROGRESS,
                    name(move) + " is moved by reassignment " + taken.get(move.partition()));
        }
        return Optional.empty();
    }

    private static Optional<Answer.Refused> changed(ClusterDraft draft, PartitionMove move) {
        PartitionState state = Objects.requireNonNull(draft.partition(move.partition()));
        if (state.partitionEpoch() != move.partitionEpoch() || !state.replicas().equals(move.from())) {
            return refused(
                    ErrorCode.INVALID_UPDATE_VERSION,
                    name(move) + " has changed since the plan: it is on " + state.replicas() + " in partition epoch "
                            + state.partitionEpoch());
        }
        return Optional.empty();
    }

    static Optional<Answer.Refused> badTarget(BrokerView view, PartitionMove move) {
        if (move.to().isEmpty() || new TreeSet<>(move.to()).size() < move.to().size()) {
            return refused(
                    ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                    "the target of " + name(move) + " is empty or names a broker twice");
        }
        return move.adding().stream()
                .filter(broker -> !view.isLive(broker) || view.isDrained(broker))
                .findFirst()
                .flatMap(broker -> refused(
                        ErrorCode.INVALID_REPLICA_ASSIGNMENT,
                        "broker " + broker + " cannot take " + name(move) + ": it is "
                                + (view.isLive(broker) ? "drained" : "not alive")));
    }

    private static String name(PartitionMove move) {
        return TopicRules.brief(move.partition().toString());
    }

    private static Optional<Answer.Refused> refused(ErrorCode error, String message) {
        return Optional.of(new Answer.Refused(error, message));
    }
}
