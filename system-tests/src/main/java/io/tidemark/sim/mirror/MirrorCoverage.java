package io.tidemark.sim.mirror;

/** What runs with a mirror count, to show that the checks had something to judge. */
public enum MirrorCoverage {
    RUNS("runs with a mirror"),
    BATCHES("copied batches"),
    MARKERS("copied markers"),
    COMPACTED("copied batches that had lost records"),
    PLACEHOLDERS("placeholders for gaps"),
    WIDE_GAPS("gaps of 2^31 offsets"),
    RESTARTS("restarts at the source's log start"),
    STOPS("stops"),
    TRUNCATIONS("truncations by an operator"),
    DAMAGED_RESPONSES("damaged responses"),
    VALIDATIONS("positions validated"),
    REFUSED_WRITES("writes that a mirror refused"),
    PROMOTIONS("promotions"),
    FAILOVERS("failovers"),
    RECOGNIZED_RETRIES("retries of copied batches"),
    ABORTS("copied transactions aborted"),
    REVERSALS("reverses"),
    COPIED_OFFSETS("fetches of copied offsets"),
    MOVED_GROUPS("groups moved by joining"),
    COMPARISONS("partitions compared with their source"),
    JUDGED_RECORDS("records in mirrors' histories"),
    EXCUSED_RECORDS("records left out of them"),
    FINALES("finales of a link"),
    STALLED_WRITES("stalled writes that met a fence"),
    DELAYED_SWITCHES("switches that came after an abort"),
    WITHHELD_FETCHES("fetches that a quota emptied"),
    POSITIONS_AHEAD("fetches beyond a mirror's end"),
    REFUSED_PROMOTIONS("promotions that an uncopied setting blocked"),
    UNPROTECTED_FAILOVERS("failovers with an uncopied setting"),
    REFUSED_COMMITS("commits that waited for a move"),
    CLAIMS("statuses without lag that were judged");

    private final String text;

    MirrorCoverage(String text) {
        this.text = text;
    }

    /** For a report. */
    public String text() {
        return text;
    }
}
