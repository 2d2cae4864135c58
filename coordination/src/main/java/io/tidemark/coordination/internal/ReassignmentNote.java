package io.tidemark.coordination.internal;

import io.tidemark.model.AutopilotStatus.Duty;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * The part of a reassignment's header that serves the autopilot. Times are wall times, and 0 for never.
 *
 * @param duty in lower case, perhaps of a newer release; empty for an operator's reassignment
 * @param overruledAtMs when an operator last cancelled moves of the autopilot's
 * @param throttleFixed whether an operator has set the throttle of the autopilot's
 */
public record ReassignmentNote(String duty, String reason, long endedAtMs, long overruledAtMs, boolean throttleFixed) {
    public static final ReassignmentNote NONE = new ReassignmentNote("", "", 0, 0, false);

    /** The header is rewritten whenever a move ends. */
    private static final int LONGEST_REASON = 1_000;

    /** Of a reassignment that the autopilot starts. */
    public static ReassignmentNote of(Duty duty, String reason) {
        String brief = reason.length() > LONGEST_REASON ? reason.substring(0, LONGEST_REASON) + "..." : reason;
        return new ReassignmentNote(duty.name().toLowerCase(Locale.ROOT), brief, 0, 0, false);
    }

    /** Empty for an operator's. A newer release's duty counts as the least urgent one, which every hold stops. */
    public Optional<Duty> knownDuty() {
        return duty.isEmpty()
                ? Optional.empty()
                : Stream.of(Duty.values())
                        .filter(each -> each.name().equalsIgnoreCase(duty))
                        .findFirst()
                        .or(() -> Optional.of(Duty.LOAD));
    }

    public ReassignmentNote endedAt(long wallMs) {
        return new ReassignmentNote(duty, reason, wallMs, overruledAtMs, throttleFixed);
    }

    public ReassignmentNote overruledAt(long wallMs) {
        return new ReassignmentNote(duty, reason, endedAtMs, wallMs, throttleFixed);
    }

    public ReassignmentNote withFixedThrottle() {
        return new ReassignmentNote(duty, reason, endedAtMs, overruledAtMs, true);
    }
}
