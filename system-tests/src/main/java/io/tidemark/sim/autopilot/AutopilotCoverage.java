package io.tidemark.sim.autopilot;

import io.tidemark.model.AutopilotStatus.Duty;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;

/** What happens in runs with a fleet, to show that the checks had something to judge. A run counts once for each. */
public enum AutopilotCoverage {
    RUNS("runs with a fleet", 100),
    REBUILD("with a rebuilt replica", 15),
    DISK("with disk relief", 8),
    RACKS("with repaired racks", 3),
    LEADERS("with tuned leaders", 0.5),
    FILL("with a filled broker", 10),
    LOAD("with tuned load", 0.3),
    HELD("with a held copy", 20),
    REVERTED("with a reverted move", 20),
    ENDED_EARLY("with a repair that ended without all of its target", 1),
    YIELDED("with a partition that an operator wanted too", 1),
    REPAIRED_AFTERWARDS("with a repair that was due after the healing", 15);

    private static final double ALL_PERCENT = 100;
    private static final int DEVIATIONS = 3;

    private final String text;
    private final double floorPercent;

    AutopilotCoverage(String text, double floorPercent) {
        this.text = text;
        this.floorPercent = floorPercent;
    }

    static AutopilotCoverage of(Duty duty) {
        return valueOf(duty.name());
    }

    /** For a report. */
    public String text() {
        return text;
    }

    /** In words, each count that is more than three standard deviations below its floor. */
    public static List<String> missed(SortedMap<AutopilotCoverage, Long> counts) {
        long runs = counts.getOrDefault(RUNS, 0L);
        List<String> missed = new ArrayList<>();
        for (AutopilotCoverage what : values()) {
            double floor = runs * what.floorPercent / ALL_PERCENT;
            long count = counts.getOrDefault(what, 0L);
            if (count < floor - DEVIATIONS * Math.sqrt(floor)) {
                missed.add(count + " of " + runs + " fleets " + what.text + ", and the floor is " + what.floorPercent
                        + " %");
            }
        }
        return missed;
    }
}
