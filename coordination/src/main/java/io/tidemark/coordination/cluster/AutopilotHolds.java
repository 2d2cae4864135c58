package io.tidemark.coordination.cluster;

import io.tidemark.coordination.internal.StoreReport;
import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.Hold;
import io.tidemark.model.SafetyRule;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/** Why the autopilot may not move replicas at the time of one decision (A2). The controller decides it, so no hold races with a plan. */
final class AutopilotHolds {
    private final ClusterDraft draft;
    private final AutopilotTimes times;
    private final List<Hold> holds = new ArrayList<>();

    AutopilotHolds(ClusterDraft draft) {
        this.draft = draft;
        this.times = draft.times();
        addDisturbances();
        addBrokers();
        draft.reassignments.now().values().stream()
                .filter(each -> !each.state().hasEnded() && !each.isAutopilots())
                .findFirst()
                .ifPresent(open -> holds.add(new Hold(
                        "reassignment",
                        false,
                        "reassignment " + open.id() + " is open",
                        "wait for it: tidemark reassign status " + open.id())));
    }

    /** Those that hold everything come first. */
    List<Hold> all() {
        return List.copyOf(holds);
    }

    /** The holds under which no move of the duty begins. */
    List<Hold> of(Duty duty) {
        return draft.rules().keeps(SafetyRule.HOLD_STOPS_MOVES)
                ? holds.stream().filter(hold -> hold.stops(duty)).toList()
                : List.of();
    }

    /** Whether moves that have begun stop too. In a mass outage, a rebuild's copy may be what restores writes. */
    boolean stopCopies(Duty duty) {
        return of(duty).stream().anyMatch(hold -> duty != Duty.REBUILD || !Disturbance.MASS_OUTAGE.causes(hold));
    }

    private void addDisturbances() {
        times.lasting().forEach((disturbance, reason) -> holds.add(disturbance.hold(reason)));
        times.endedMs().forEach((disturbance, endedMs) -> {
            long leftMs = disturbance.aftermath(times.settings()).toMillis() - (times.nowMs() - endedMs);
            if (leftMs > 0 && !times.lasting().containsKey(disturbance)) {
                holds.add(disturbance.holdAfterwards(leftMs));
            }
        });
    }

    private void addBrokers() {
        BrokerView view = draft.view();
        ReplicaCounts counts = draft.topicTable().counts();
        List<Integer> holders = new ArrayList<>();
        List<Integer> started = new ArrayList<>();
        times.brokers().forEach((id, time) -> {
            if (counts.hasReplicas(id) && !time.rebuilding()) {
                holders.add(id);
            }
            // The start of the term stands for that of the brokers which ran already, and has a hold of its own.
            if (times.nowMs() - time.startedMs() < times.settings().settle().toMillis()
                    && !Objects.equals(times.endedMs().get(Disturbance.NEW_CONTROLLER), time.startedMs())) {
                started.add(id);
            }
        });
        add("broker-down", holders, id -> !view.isLive(id), "down", "start what is down, or see the duty rebuild");
        add("broker-drained", holders, view::isDrained, "drained", "tidemark broker undrain, when the work is done");
        add("broker-impaired", holders, id -> view.impairment(id).isPresent(), "impaired", "tidemark cluster health");
        add(
                "out-of-sync",
                holders,
                id -> view.isLive(id) && counts.outOfSync().getOrDefault(id, 0) > 0,
                "out of sync",
                "wait for the replicas to catch up");
        // A leader that is elected during an outage of the store cannot open its tier.
        add(
                "store-failing",
                holders,
                id -> view.isLive(id) && view.store(id).state() != StoreReport.State.OK,
                "without reliable access to the store of tiered topics",
                "tidemark cluster health");
        add("broker-started", started, id -> true, "newly started", "wait for autopilot.settle.ms");
    }

    private void add(String kind, List<Integer> brokers, Predicate<Integer> applies, String state, String remedy) {
        List<Integer> found = brokers.stream().filter(applies).toList();
        if (!found.isEmpty()) {
            String who = found.size() == 1 ? "broker " + found.getFirst() + " is " : "brokers " + found + " are ";
            holds.add(new Hold(kind, false, who + state, remedy));
        }
    }
}
