package io.tidemark.coordination.controller;

import io.tidemark.coordination.zookeeper.HealthReport;
import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.internal.AutopilotSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Decides from all brokers' reports which one is slow (A10). Every broker runs it, so that a verdict outlasts a controller. Pure.
 *
 * <p>A process becomes slow when it alone has been reported by two leaders for the confirming time, no other is slow, and this broker
 * has known it for a settle time. It stays slow for a hold after two leaders last reported it. The hold is one settle time, and doubles
 * with each further demotion until the process has been calm for a day.
 */
final class SlowVerdict {
    private static final int MIN_REPORTERS = 2;
    private static final int MAX_DOUBLINGS = 5;
    private static final Duration CALM = Duration.ofDays(1);

    /** By broker id. An entry outlasts the process's ZooKeeper session. */
    private final SortedMap<Integer, History> histories = new TreeMap<>();

    private @Nullable Slow slow;
    private boolean isDemotionCounted;

    /** @param reporters at the time of the verdict */
    record Slow(int brokerId, long processNonce, List<Integer> reporters) {}

    private static final class History {
        private final long processNonce;
        private final long knownSinceNs;
        private long reportedNs;

        /** The last time at which it was not the only one reported. */
        private long notAloneNs;

        private int demotions;

        History(long processNonce, long nowNs) {
            this.processNonce = processNonce;
            this.knownSinceNs = nowNs;
            this.reportedNs = nowNs;
            this.notAloneNs = nowNs;
        }
    }

    /** Whether slow brokers are looked for. */
    static boolean isWanted(AutopilotSettings settings) {
        return settings.mode() != Mode.OFF && !settings.slow().isZero();
    }

    /** @param confirming long enough for all reports of a common cause to arrive */
    Optional<Slow> at(
            long nowNs,
            SortedMap<Integer, BrokerRegistration> brokers,
            SortedMap<Integer, HealthReport> reports,
            AutopilotSettings settings,
            Duration confirming) {
        SortedMap<Integer, List<Integer>> reported = isWanted(settings) ? reported(brokers, reports) : new TreeMap<>();
        for (BrokerRegistration broker : brokers.values()) {
            History history = historyOf(broker, nowNs);
            if (history.demotions > 0 && hasPassed(settings.scaled(CALM), history.reportedNs, nowNs)) {
                history.demotions = 0;
            }
            if (reported.containsKey(broker.id())) {
                history.reportedNs = nowNs;
            }
            if (reported.size() > 1 || !reported.containsKey(broker.id())) {
                history.notAloneNs = nowNs;
            }
        }
        if (slow != null && !(brokers.containsKey(slow.brokerId()) && holds(slow, settings, nowNs))) {
            slow = null;
        }
        if (slow == null && reported.size() == 1) {
            int id = reported.firstKey();
            History history = known(id);
            if (hasPassed(confirming, history.notAloneNs, nowNs)
                    && hasPassed(settings.settle(), history.knownSinceNs, nowNs)) {
                slow = new Slow(id, history.processNonce, List.copyOf(reported.getOrDefault(id, List.of())));
                isDemotionCounted = false;
            }
        }
        if (slow != null && !isDemotionCounted && settings.mode().demotes()) {
            known(slow.brokerId()).demotions++;
            isDemotionCounted = true;
        }
        return Optional.ofNullable(slow);
    }

    private boolean holds(Slow verdict, AutopilotSettings settings, long nowNs) {
        History history = known(verdict.brokerId());
        Duration hold =
                settings.settle().multipliedBy(1L << Math.min(Math.max(0, history.demotions - 1), MAX_DOUBLINGS));
        return isWanted(settings)
                && history.processNonce == verdict.processNonce()
                && !hasPassed(hold, history.reportedNs, nowNs);
    }

    /** The reporters of each broker that has enough of them. */
    private static SortedMap<Integer, List<Integer>> reported(
            SortedMap<Integer, BrokerRegistration> brokers, SortedMap<Integer, HealthReport> reports) {
        SortedMap<Integer, List<Integer>> found = new TreeMap<>();
        reports.forEach((reporter, report) -> report.slow().forEach((id, nonce) -> {
            BrokerRegistration broker = brokers.get(id);
            if (broker != null && broker.processNonce() == nonce && brokers.containsKey(reporter)) {
                found.computeIfAbsent(id, _ -> new ArrayList<>()).add(reporter);
            }
        }));
        found.values().removeIf(reporters -> reporters.size() < MIN_REPORTERS);
        return found;
    }

    private History historyOf(BrokerRegistration broker, long nowNs) {
        History history = histories.get(broker.id());
        if (history == null || history.processNonce != broker.processNonce()) {
            history = new History(broker.processNonce(), nowNs);
            histories.put(broker.id(), history);
        }
        return history;
    }

    private History known(int brokerId) {
        return Objects.requireNonNull(histories.get(brokerId));
    }

    private static boolean hasPassed(Duration time, long sinceNs, long nowNs) {
        return nowNs - sinceNs >= time.toNanos();
    }
}
