package io.tidemark.coordination.cluster;

import io.tidemark.core.config.LiveConfig;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.PartitionMove;
import io.tidemark.model.internal.AutopilotSettings;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * What one term remembers for the autopilot, in monotonic milliseconds. A new controller counts afresh. The maps are never changed.
 *
 * @param nowMs the time of the current decision
 * @param policy that {@code settings} were parsed from
 * @param brokers all known ones, by id
 * @param lasting with their reasons
 * @param endedMs when each disturbance last ended
 */
record AutopilotTimes(
        long nowMs,
        BrokerPolicy policy,
        AutopilotSettings settings,
        SortedMap<Integer, BrokerTime> brokers,
        SortedMap<Disturbance, String> lasting,
        SortedMap<Disturbance, Long> endedMs) {
    static final AutopilotTimes NONE = new AutopilotTimes(
            0, BrokerPolicy.NONE, AutopilotSettings.DEFAULTS, new TreeMap<>(), new TreeMap<>(), new TreeMap<>());

    AutopilotTimes at(long monotonicMs) {
        return new AutopilotTimes(monotonicMs, policy, settings, brokers, lasting, endedMs);
    }

    /** Takes note of the state that a decision has left. Costs in proportion to the brokers. */
    AutopilotTimes seeing(ClusterDraft decided) {
        BrokerPolicy next = decided.policy();
        SortedMap<Integer, BrokerTime> times = brokersOf(decided);
        SortedMap<Disturbance, Long> ended = new TreeMap<>(endedMs);
        lasting.keySet().forEach(each -> ended.put(each, nowMs));
        if (!ended.containsKey(Disturbance.NEW_CONTROLLER)) {
            ended.put(Disturbance.NEW_CONTROLLER, nowMs);
            // Only the wall clock can carry an operator's cancel over from an earlier term.
            decided.reassignments.now().values().stream()
                    .mapToLong(each -> each.note().overruledAtMs())
                    .filter(atMs -> atMs != 0)
                    .max()
                    .ifPresent(atMs -> ended.put(Disturbance.CANCELLED, nowMs - Math.max(0, decided.wallMs() - atMs)));
        } else if (!next.drained().equals(policy.drained())) {
            ended.put(Disturbance.DRAIN, nowMs);
        }
        AutopilotSettings parsed = next.equals(policy) ? settings : LiveConfig.autopilot(next);
        return new AutopilotTimes(nowMs, next, parsed, times, Disturbance.lasting(decided, times), ended);
    }

    private SortedMap<Integer, BrokerTime> brokersOf(ClusterDraft decided) {
        BrokerView view = decided.view();
        SortedMap<Integer, BrokerTime> times = new TreeMap<>();
        for (int id : view.known()) {
            long nonce = Objects.requireNonNull(decided.incarnations.now().get(id))
                    .registration()
                    .processNonce();
            BrokerTime time = brokers.getOrDefault(id, BrokerTime.first(nonce, nowMs));
            if (view.isDrained(id)) {
                time = time.drained(nonce, nowMs);
            } else if (!view.isLost(id)) {
                time = time.up(nonce, nowMs);
            } else if (!time.down()) {
                BrokerTime down = time.wentDown(nowMs, settings.settle());
                time = hasOpenRebuild(decided, id) ? down.beingRebuilt() : down;
            }
            times.put(id, time);
        }
        return times;
    }

    private static boolean hasOpenRebuild(ClusterDraft draft, int brokerId) {
        return draft.reassignments.now().values().stream()
                .filter(Reassignment::isRebuild)
                .flatMap(each -> each.openMoves().stream())
                .anyMatch(move -> move.removing().contains(brokerId));
    }

    /** A rebuild with these moves has started. */
    AutopilotTimes rebuilding(List<PartitionMove> moves) {
        SortedMap<Integer, BrokerTime> times = new TreeMap<>(brokers);
        moves.forEach(move ->
                move.removing().forEach(id -> times.computeIfPresent(id, (same, time) -> time.beingRebuilt())));
        return new AutopilotTimes(nowMs, policy, settings, times, lasting, endedMs);
    }

    /** An operator has cancelled moves of the autopilot. */
    AutopilotTimes overruled() {
        SortedMap<Disturbance, Long> ended = new TreeMap<>(endedMs);
        ended.put(Disturbance.CANCELLED, nowMs);
        return new AutopilotTimes(nowMs, policy, settings, brokers, lasting, ended);
    }

    /** The time down of each broker that is down and not drained. */
    SortedMap<Integer, Duration> down() {
        SortedMap<Integer, Duration> down = new TreeMap<>();
        brokers.forEach((id, time) -> {
            if (time.down()) {
                down.put(id, Duration.ofMillis(time.downMs(nowMs)));
            }
        });
        return down;
    }

    SortedSet<Integer> gone() {
        SortedMap<Integer, Duration> gone = down();
        gone.values().removeIf(time -> time.compareTo(settings.gone()) < 0);
        return new TreeSet<>(gone.keySet());
    }
}
