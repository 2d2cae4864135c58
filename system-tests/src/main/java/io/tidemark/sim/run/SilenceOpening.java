package io.tidemark.sim.run;

import io.tidemark.core.config.FlushMode;
import io.tidemark.sim.HangingPart;
import io.tidemark.sim.plan.ClusterShape;
import io.tidemark.sim.plan.NetworkFault;
import io.tidemark.sim.plan.OperatorRequest;
import io.tidemark.sim.plan.ProcessFault;
import io.tidemark.sim.plan.SimFault;
import io.tidemark.sim.plan.SimPlan;
import io.tidemark.sim.plan.Target;
import io.tidemark.sim.plan.TimedFault;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * What A8 promises for a plan's first faults: those within three silence timeouts of the very first. Further faults may delay any failover.
 *
 * @param atMs when the first fault strikes
 * @param victim who must be replaced; no other broker may be demoted
 * @param modeLeftAtMs when an operator then asks for a mode that does not demote
 */
record SilenceOpening(long atMs, long endMs, Optional<Target> victim, Optional<Long> modeLeftAtMs) {
    /** Empty if nothing is promised. As by default, all other limits must be well above the short one. */
    static Optional<SilenceOpening> of(SimPlan plan, int limitMs, Roles roles) {
        ClusterShape.Times times = plan.shape().times();
        if (plan.faults().isEmpty()
                || plan.shape().brokers() < 3
                || plan.mirroring().isPresent()
                || times.sessionMs() < 3 * limitMs
                || Math.min(times.lagMs(), times.unresponsiveMs()) < 2 * limitMs) {
            return Optional.empty();
        }
        List<TimedFault> all = plan.faults().stream()
                .sorted(Comparator.comparingLong(TimedFault::atMs))
                .toList();
        long atMs = all.getFirst().atMs();
        long endMs = Math.min(plan.lengthMs(), atMs + 3L * limitMs);
        List<TimedFault> faults = all.stream()
                .filter(timed -> timed.atMs() == atMs || timed.atMs() < endMs)
                .toList();
        SimFault first = faults.getFirst().fault();
        if ((faults.size() == 1 && first instanceof NetworkFault.Cut)
                || isStallOfAll(faults, plan.shape().brokers(), limitMs)
                || isStallSleptThrough(faults, limitMs, roles)) {
            return Optional.of(new SilenceOpening(atMs, endMs, Optional.empty(), Optional.empty()));
        }
        Optional<Long> modeLeftAtMs = faults.stream()
                .filter(timed -> timed.fault() instanceof OperatorRequest.AutopilotMode change
                        && !change.mode().demotes())
                .map(TimedFault::atMs)
                .filter(leftAtMs -> 2 * (leftAtMs - atMs) > 3L * limitMs)
                .findFirst();
        boolean isAlone = faults.size() == (modeLeftAtMs.isPresent() ? 2 : 1);
        return silenced(first, plan.shape().flush())
                .filter(who -> isAlone && first.lastsMs() >= 2 * limitMs)
                .map(who -> new SilenceOpening(atMs, endMs, Optional.of(who), modeLeftAtMs));
    }

    private static Optional<Target> silenced(SimFault fault, FlushMode flush) {
        if (fault instanceof NetworkFault.Isolate isolate) {
            return Optional.of(isolate.who());
        }
        if (fault instanceof ProcessFault.Pause pause) {
            return Optional.of(pause.who());
        }
        return stalled(fault).filter(who -> flush == FlushMode.SYNC);
    }

    private static Optional<Target> stalled(SimFault fault) {
        return fault instanceof ProcessFault.Hang hang && hang.part() == HangingPart.DISK
                ? Optional.of(hang.who())
                : Optional.empty();
    }

    private static boolean isStallOfAll(List<TimedFault> faults, int brokers, int limitMs) {
        TimedFault first = faults.getFirst();
        long together = faults.stream()
                .filter(timed -> 3 * (timed.atMs() - first.atMs()) <= limitMs)
                .filter(timed -> timed.fault().lastsMs() == first.fault().lastsMs())
                .flatMap(timed -> stalled(timed.fault()).stream())
                .filter(who -> who instanceof Target.Host)
                .distinct()
                .count();
        return faults.size() == brokers && together == brokers;
    }

    /** The controller pauses before it could confirm another broker's stall, and until well after its end, but is not silent itself. */
    private static boolean isStallSleptThrough(List<TimedFault> faults, int limitMs, Roles roles) {
        if (faults.size() != 2 || !(faults.get(1).fault() instanceof ProcessFault.Pause pause)) {
            return false;
        }
        SimFault stall = faults.get(0).fault();
        long roundMs = limitMs / 6;
        long pausedAfterMs = faults.get(1).atMs() - faults.get(0).atMs();
        return pause.who() == Target.Role.CONTROLLER
                && stalled(stall)
                        .filter(who -> !roles.broker(who).equals(roles.broker(pause.who())))
                        .isPresent()
                && pause.lastsMs() == 5 * roundMs
                && pausedAfterMs <= 7 * roundMs
                && pausedAfterMs + pause.lastsMs() >= stall.lastsMs() + 2 * roundMs;
    }
}
