package io.tidemark.coordination.controller;

import io.tidemark.coordination.cluster.Impairment;
import io.tidemark.coordination.cluster.Impairment.Level;
import io.tidemark.coordination.zookeeper.HealthReport;
import io.tidemark.coordination.zookeeper.HealthReport.Symptom;
import io.tidemark.model.BrokerRegistration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Decides from all brokers' reports who cannot serve. Every broker runs it on the same nodes and so comes to the same result. Pure.
 *
 * <pre>
 *   failing by its own report, or by those of more than half of the other brokers   SUSPECT
 *   the same for {@value #CONFIRMING_ROUNDS} more rounds                                                      UNRESPONSIVE
 *   the same count is reached only with findings of RECOVERING                      RECOVERING
 *   all brokers are failing                                                         nobody is demoted: no one could do better
 * </pre>
 *
 * <p>A broker without a report counts as one that finds nothing wrong, so one broken link between three brokers demotes nobody. The
 * confirming rounds let all reports arrive when a fault hits every broker at once.
 */
final class HealthVerdict {
    static final int CONFIRMING_ROUNDS = 3;

    private SortedMap<Integer, BrokerRegistration> brokers = new TreeMap<>();
    private SortedMap<Integer, HealthReport> reports = new TreeMap<>();

    /** By broker id, the number of consecutive rounds in which it has been failing. */
    private final SortedMap<Integer, Integer> failingRounds = new TreeMap<>();

    /** The same count for brokers unfit to be the controller: they are failing, or cannot reach most of the others. */
    private final SortedMap<Integer, Integer> noControllerRounds = new TreeMap<>();

    /** Evaluates this round's registrations and reports, and returns the impaired brokers by id. */
    SortedMap<Integer, Impairment> nextRound(
            SortedMap<Integer, BrokerRegistration> registered, SortedMap<Integer, HealthReport> reported) {
        brokers = registered;
        reports = reported;
        SortedMap<Integer, Symptom> failing = new TreeMap<>();
        SortedMap<Integer, Impairment> impaired = new TreeMap<>();
        for (BrokerRegistration broker : brokers.values()) {
            agreed(broker, symptom -> symptom != Symptom.RECOVERING)
                    .ifPresent(symptom -> failing.put(broker.id(), symptom));
            if (agreed(broker, symptom -> true).isPresent()) {
                impaired.put(broker.id(), impairment(broker, Symptom.RECOVERING));
            }
        }
        if (failing.size() == brokers.size()) {
            failing.clear();
            impaired.clear();
        }
        count(failingRounds, id -> failing.containsKey(id));
        count(noControllerRounds, id -> failing.containsKey(id) || missesMost(id, failing.keySet()));
        failing.forEach(
                (id, symptom) -> impaired.put(id, impairment(Objects.requireNonNull(brokers.get(id)), symptom)));
        return impaired;
    }

    /** Whether {@code candidate} should replace {@code controller}. Never true in both directions. */
    boolean shouldReplace(int controller, int candidate) {
        return noControllerRounds.getOrDefault(controller, 0) > CONFIRMING_ROUNDS && isFitToControl(candidate);
    }

    boolean isFitToControl(int brokerId) {
        return brokers.containsKey(brokerId) && !noControllerRounds.containsKey(brokerId);
    }

    private Optional<Symptom> agreed(BrokerRegistration broker, Predicate<Symptom> counts) {
        Optional<Symptom> own = finding(broker.id(), broker).filter(counts);
        if (own.isPresent()) {
            return own;
        }
        List<Symptom> found = reports.keySet().stream()
                .filter(reporter -> brokers.containsKey(reporter))
                .flatMap(reporter -> finding(reporter, broker).filter(counts).stream())
                .toList();
        return 2 * found.size() > brokers.size() - 1 ? found.stream().min(Comparator.naturalOrder()) : Optional.empty();
    }

    private boolean missesMost(int reporter, Set<Integer> failing) {
        if (!reports.containsKey(reporter)) {
            return false;
        }
        List<BrokerRegistration> others = brokers.values().stream()
                .filter(other -> other.id() != reporter && !failing.contains(other.id()))
                .toList();
        long missed = others.stream()
                .filter(other -> finding(reporter, other).equals(Optional.of(Symptom.PEER_UNREACHABLE)))
                .count();
        return 2 * missed > others.size();
    }

    private Optional<Symptom> finding(int reporter, BrokerRegistration about) {
        return reports.getOrDefault(reporter, HealthReport.EMPTY).about(about);
    }

    private void count(SortedMap<Integer, Integer> rounds, Predicate<Integer> holds) {
        List<Integer> ids = brokers.keySet().stream().filter(holds).toList();
        rounds.keySet().retainAll(ids);
        ids.forEach(id -> rounds.merge(id, 1, Integer::sum));
    }

    private Impairment impairment(BrokerRegistration broker, Symptom symptom) {
        String reason = switch (symptom) {
            case STALLED -> "is stalled: a thread or a log directory makes no progress";
            case PEER_UNREACHABLE -> "does not respond to other brokers at its peer address " + broker.peer();
            case CLIENT_UNREACHABLE -> "does not respond at its client address " + broker.client();
            case RECOVERING -> "was unresponsive recently and is in its hold-down period";
        };
        Level failing =
                failingRounds.getOrDefault(broker.id(), 0) > CONFIRMING_ROUNDS ? Level.UNRESPONSIVE : Level.SUSPECT;
        return new Impairment(
                broker.processNonce(), symptom == Symptom.RECOVERING ? Level.RECOVERING : failing, reason);
    }
}
