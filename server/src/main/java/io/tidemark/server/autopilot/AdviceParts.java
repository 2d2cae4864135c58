package io.tidemark.server.autopilot;

import io.tidemark.client.reassign.Plan;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Puts the planners' advice together. */
final class AdviceParts {
    /** A reason is stored with its reassignment, so it is kept short. */
    private static final int MOST_NAMED = 3;

    private AdviceParts() {}

    /** Nothing is due yet. */
    static DutyPlanner.Advice watching(Reading reading, List<String> findings) {
        return of(new Plan(reading.layout().clusterId(), List.of(), List.of(), 0), findings, "");
    }

    /** @param remedy given only if the plan has problems */
    static DutyPlanner.Advice of(Plan plan, List<String> findings, String remedy) {
        String reason = findings.stream().limit(MOST_NAMED).collect(Collectors.joining("; "))
                + (findings.size() > MOST_NAMED ? "; and " + (findings.size() - MOST_NAMED) + " more" : "");
        return new DutyPlanner.Advice(plan, reason, plan.unsatisfiable().isEmpty() ? "" : remedy);
    }

    static Plan withProblems(Plan plan, List<Plan.Problem> problems) {
        return new Plan(plan.clusterId(), plan.moves(), problems, plan.deferred());
    }

    static String count(long number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }

    static String rate(double bytesPerSecond) {
        return bytesPerSecond < 1e6
                ? String.format(Locale.ROOT, "%.1f kB/s", bytesPerSecond / 1e3)
                : String.format(Locale.ROOT, "%.1f MB/s", bytesPerSecond / 1e6);
    }

    static String time(Duration time) {
        if (time.toMinutes() < 2) {
            return time.toSeconds() + " s";
        }
        return time.toHours() < 2 ? time.toMinutes() + " min" : time.toHours() + " h";
    }
}
