package io.tidemark.sim.plan;

import io.tidemark.model.AutopilotStatus.Mode;
import java.util.Locale;

/**
 * The autopilot's settings when a run begins: {@code autopilot on gone 1000ms settle 500ms throttle 5000 silence 300ms slow 0ms}.
 *
 * @param throttle bytes a second
 * @param silenceMs 0 if silent brokers are not looked for
 * @param slowMs 0 if slow brokers are not looked for
 */
public record AutopilotPlan(Mode mode, int goneMs, int settleMs, int throttle, int silenceMs, int slowMs) {
    /** Longer than any run. */
    private static final int NEVER_GONE_MS = 900_000;

    private static final int LEAST_SETTLE_MS = 500;
    private static final int LEAST_THROTTLE = 1_000;
    private static final int MOST_THROTTLE = 50_000_000;

    /** What a statement with only a mode gives: no broker is ever gone, silent or slow. */
    public static AutopilotPlan of(Mode mode) {
        return new AutopilotPlan(mode, NEVER_GONE_MS, LEAST_SETTLE_MS, MOST_THROTTLE, 0, 0);
    }

    public AutopilotPlan withSilenceMs(int other) {
        return new AutopilotPlan(mode, goneMs, settleMs, throttle, other, slowMs);
    }

    public AutopilotPlan withSlowMs(int other) {
        return new AutopilotPlan(mode, goneMs, settleMs, throttle, silenceMs, other);
    }

    /** As plans and settings write a mode. */
    public static String word(Mode mode) {
        return mode.name().toLowerCase(Locale.ROOT);
    }

    String text() {
        return "autopilot " + word(mode) + " gone " + goneMs + "ms settle " + settleMs + "ms throttle " + throttle
                + " silence " + silenceMs + "ms slow " + slowMs + "ms";
    }

    static AutopilotPlan read(Words words) {
        AutopilotPlan plain = of(words.oneOf(Mode.values(), AutopilotPlan::word));
        return new AutopilotPlan(
                plain.mode,
                words.hasNext("gone") ? words.ms("gone") : plain.goneMs,
                words.hasNext("settle") ? words.ms("settle") : plain.settleMs,
                words.take("throttle") ? words.number(LEAST_THROTTLE, MOST_THROTTLE) : plain.throttle,
                words.hasNext("silence") ? words.ms("silence") : plain.silenceMs,
                words.hasNext("slow") ? words.ms("slow") : plain.slowMs);
    }
}
