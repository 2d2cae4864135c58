package io.tidemark.chaos.model;

/**
 * The racks of a run, over which its brokers and its consumers are spread.
 *
 * @param count 0 if nobody names one
 */
public record Racks(int count) {
    /** The key of {@link RunInfo#settings}. */
    public static final String SETTING = "racks";

    /** The variable of the environment in which the driver of another library gets its consumers' rack. */
    public static final String VARIABLE = "CHAOS_RACK";

    public static Racks of(RunInfo run) {
        return new Racks(Integer.parseInt(run.settings().getOrDefault(SETTING, "0")));
    }

    /** The rack of the broker or consumer with that number; empty without racks. */
    public String of(int number) {
        return count == 0 ? "" : "r" + Math.floorMod(number, count);
    }
}
