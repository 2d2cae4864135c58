package io.tidemark.server.autopilot;

import io.tidemark.model.AutopilotStatus.Duty;
import io.tidemark.model.AutopilotStatus.DutyStatus;
import io.tidemark.model.AutopilotStatus.State;
import io.tidemark.model.BrokerPolicy;
import io.tidemark.model.Finding;
import io.tidemark.model.internal.AutopilotSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;

/** The autopilot's warnings in {@code cluster health}. An instance serves one controller term. Pure. */
final class AutopilotFindings {
    private static final Duration LONG_HOLD = Duration.ofHours(1);

    /** Since when each repair has been held or stuck. One time for both, so that a change between them hides nothing. */
    private final Map<Duty, Long> sinceNanos = new EnumMap<>(Duty.class);

    /** Call once for each round. */
    List<Finding> after(long nanos, AutopilotSettings settings, List<DutyStatus> duties) {
        List<Finding> findings = new ArrayList<>();
        for (DutyStatus status : duties) {
            Duty duty = status.duty();
            boolean isStuck = status.state() == State.STUCK;
            if (!duty.isRepair() || !settings.mode().runs(duty) || !(isStuck || status.state() == State.HELD)) {
                sinceNanos.remove(duty);
                continue;
            }
            long waitedNanos = nanos - sinceNanos.computeIfAbsent(duty, first -> nanos);
            if (waitedNanos >= (isStuck ? settings.settle() : settings.scaled(LONG_HOLD)).toNanos()) {
                findings.add(new Finding(
                        isStuck ? Finding.Kind.AUTOPILOT_STUCK : Finding.Kind.AUTOPILOT_HELD,
                        DutyReport.word(duty),
                        "the autopilot's duty " + DutyReport.word(duty) + " is " + DutyReport.word(status.state())
                                + ": " + status.reason() + ". See: tidemark autopilot status"));
            }
        }
        return List.copyOf(findings);
    }

    /**
     * The controller cannot refuse such a silence timeout, since the long limit is in each broker's file.
     *
     * @param unresponsive this broker's long limit; zero if the operator wants no detection at all
     */
    static List<Finding> ofSilenceTimeout(AutopilotSettings settings, Duration unresponsive) {
        if (!settings.mode().demotes()
                || unresponsive.isZero()
                || settings.silence().compareTo(unresponsive) < 0) {
            return List.of();
        }
        return List.of(new Finding(
                Finding.Kind.SILENCE_TIMEOUT_UNUSED,
                "broker.silence.timeout.ms",
                "broker.silence.timeout.ms=" + settings.silence().toMillis()
                        + " has no effect, since it is not below broker.unresponsive.timeout.ms="
                        + unresponsive.toMillis() + ". Lower it, or set it to 0"));
    }

    static List<Finding> ofEmptiedBrokers(BrokerPolicy policy) {
        return policy.emptied().stream()
                .map(id -> new Finding(
                        Finding.Kind.BROKER_GONE,
                        Integer.toString(id),
                        "broker " + id
                                + " is gone, and has no replicas left. If it will not return, run: tidemark broker remove "
                                + id))
                .toList();
    }
}
