package io.tidemark.sim.autopilot;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.PartitionState;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.client.Racks;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Finds a repair that has a place and no hold, in a healed cluster whose lost brokers are still away (A7).
 *
 * @param rebuilding the brokers whose rebuild this controller has seen open; they count towards no mass outage
 */
record DueRepairs(
        SimCluster cluster,
        Stored stored,
        DiskCheck disks,
        Racks racks,
        boolean isCargoPinned,
        SortedSet<Integer> rebuilding) {
    /** A place is certain only this far below the limit, and a disk only this far above its own. */
    private static final int MARGIN_PERCENT = 2;

    /** In words; empty if none is due. */
    Optional<String> first() {
        return firstOf(state -> hasSoundSource(state) && !needsLostReceiver(state));
    }

    /** Whether one would be due, but for flipped bits in all copies that are in sync. */
    boolean isAnyWithoutSource() {
        return firstOf(state -> !hasSoundSource(state)).isPresent();
    }

    /** Whether a move would have to end, but may not drop its lost new replica. */
    boolean isAnyWithEligibleReceiver() {
        return firstOf(this::needsLostReceiver).isPresent();
    }

    /**
     * Too few old replicas are left for min ISR, so acknowledged records may rest on the new one that was in sync (I21). A partition has
     * one move at a time, so its other repairs wait too.
     */
    private boolean needsLostReceiver(PartitionState state) {
        List<Integer> adding = state.movement().adding();
        long left = state.replicas().stream()
                .filter(id -> !adding.contains(id) && !cluster.machine(id).isAway())
                .count();
        return left < state.effectiveMinIsr()
                && state.eligible().stream()
                        .anyMatch(member -> adding.contains(member.brokerId()) && isGone(member.brokerId()));
    }

    private Optional<String> firstOf(Predicate<PartitionState> isWanted) {
        if (stored.waitsForRestore() || isMassOutage()) {
            return Optional.empty();
        }
        return stored.states().values().stream()
                .filter(state -> state.hasLeader() && isWanted.test(state) && !isOperators(state))
                .flatMap(state -> due(state).map(what -> what + ": " + state).stream())
                .findFirst();
    }

    private Optional<String> due(PartitionState state) {
        List<Integer> origin = state.replicas().subList(0, state.replicationFactor());
        if (state.movement().adding().stream().anyMatch(this::isGone)) {
            return Optional.of("a move waits for a lost broker");
        }
        if (origin.stream().anyMatch(this::isGone)
                && places(state, Duty.REBUILD).findAny().isPresent()) {
            return Optional.of("a lost replica is not rebuilt");
        }
        if (!state.isrIds().containsAll(origin)
                || (isCargoPinned && state.partition().topic().equals(CargoWriter.TOPIC))) {
            return Optional.empty();
        }
        for (int id : origin) {
            boolean isFull = disks.percent(id, 0) > DiskCheck.RELIEVED_ABOVE_PERCENT + MARGIN_PERCENT
                    && disks.sizes(state).allMatch(bytes -> bytes > 0);
            if (isFull
                    && !stored.isDrained(id)
                    && places(state, Duty.DISK).anyMatch(place -> gainedRacks(origin, id, place) >= 0)) {
                return Optional.of("the disk of broker " + id + " is not relieved");
            }
            if (isCalm() && places(state, Duty.RACKS).anyMatch(place -> gainedRacks(origin, id, place) > 0)) {
                return Optional.of("a partition could be in more racks");
            }
        }
        return Optional.empty();
    }

    /** A new replica cannot copy past a flipped bit. */
    private boolean hasSoundSource(PartitionState state) {
        return !cluster.checks().damagedBrokers(state.partition()).containsAll(state.isrIds());
    }

    private boolean isOperators(PartitionState state) {
        return stored.openMove(state.partition())
                .filter(move -> move.duty().isEmpty())
                .isPresent();
    }

    private Stream<Integer> places(PartitionState state, Duty duty) {
        long bytes = disks.sizes(state).max().orElse(0);
        return cluster.brokerIds().stream()
                .filter(id -> !cluster.machine(id).isAway() && !stored.isDrained(id))
                .filter(id -> !state.isReplica(id) || state.movement().adding().contains(id))
                .filter(id -> disks.percent(id, bytes) < DiskCheck.limitPercent(duty) - MARGIN_PERCENT);
    }

    private long gainedRacks(List<Integer> origin, int leaving, int coming) {
        return origin.stream()
                        .map(id -> racks.of(id == leaving ? coming : id))
                        .distinct()
                        .count()
                - origin.stream().map(racks::of).distinct().count();
    }

    private boolean isGone(int brokerId) {
        return cluster.machine(brokerId).isAway() && !stored.isDrained(brokerId);
    }

    private boolean isMassOutage() {
        // The autopilot can take back only its own new replicas.
        Stream<Integer> ofOperators = stored.states().values().stream()
                .filter(this::isOperators)
                .flatMap(state -> state.movement().adding().stream());
        return Stream.concat(stored.holders(), ofOperators)
                        .distinct()
                        .filter(id -> cluster.machine(id).isAway() && !rebuilding.contains(id))
                        .count()
                >= 2;
    }

    private boolean isCalm() {
        return stored.policy().drained().isEmpty()
                && stored.openMoves().allMatch(move -> move.duty().isPresent())
                && stored.states().values().stream()
                        .allMatch(state -> state.hasLeader()
                                && state.isrIds().containsAll(state.replicas().subList(0, state.replicationFactor())));
    }
}
