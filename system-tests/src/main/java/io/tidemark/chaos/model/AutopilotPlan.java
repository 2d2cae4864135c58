package io.tidemark.chaos.model;

import java.util.Map;

/** What a run with the autopilot has. */
public final class AutopilotPlan {
    /**
     * The cluster's overrides. Some ordinary faults outlast the time after which a broker is gone, so brokers also return during their
     * rebuild. The brokers share the machine's disk, however full that is.
     */
    public static final Map<String, String> SETTINGS = Map.of(
            "autopilot.mode", "on",
            "autopilot.broker.gone.ms", "12000",
            "autopilot.settle.ms", "3000",
            "autopilot.disk.percent", "95",
            "autopilot.throttle.bytes.per.second", "2000000");

    /** The nemesis after which a broker never returns. */
    public static final String LOSS = "broker-loss";

    /** The nemesis that starts a broker with the next id. */
    public static final String JOIN = "broker-join";

    private AutopilotPlan() {}

    public static boolean isOn(RunInfo run) {
        return run.settings().containsKey("autopilot.mode");
    }
}
