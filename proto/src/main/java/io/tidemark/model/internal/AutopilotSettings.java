package io.tidemark.model.internal;

import io.tidemark.model.AutopilotStatus.Mode;
import io.tidemark.model.DailyWindow;
import java.time.Duration;

/**
 * The cluster's live settings of the autopilot.
 *
 * @param gone how long a broker is down before its replicas are rebuilt
 * @param window when tuning may copy
 * @param silence zero if silent brokers are not looked for
 * @param slow zero if slow brokers are not looked for
 */
public record AutopilotSettings(
        Mode mode,
        Duration gone,
        Duration settle,
        int diskPercent,
        long throttleBytesPerSecond,
        DailyWindow window,
        Duration silence,
        Duration slow) {
    /** The topic key that allows only a rebuild. */
    public static final String PINNED = "autopilot.pinned";

    public static final AutopilotSettings DEFAULTS = new AutopilotSettings(
            Mode.ADVISE,
            Duration.ofMinutes(15),
            Duration.ofMinutes(10),
            80,
            50_000_000,
            DailyWindow.ALWAYS,
            Duration.ofMillis(1500),
            Duration.ofMillis(100));

    /** A time that is given for the default settle time, in proportion to this one. */
    public Duration scaled(Duration atDefault) {
        return atDefault.multipliedBy(settle.toMillis()).dividedBy(DEFAULTS.settle.toMillis());
    }
}
