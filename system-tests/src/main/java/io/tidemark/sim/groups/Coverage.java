package io.tidemark.sim.groups;

/** What runs with groups count, to show that the checks had something to judge. */
public enum Coverage {
    RUNS("runs with groups"),
    /** G1, G3 and G4 are not checked for the group until its coordinator has loaded what is left. */
    EXCUSED("groups whose log lost a last copy"),
    CLASSIC_REBALANCES("classic rebalances"),
    CONSUMER_REBALANCES("KIP-848 rebalances"),
    UPGRADES("conversions to KIP-848"),
    DOWNGRADES("conversions to classic"),
    QUIET_ROLLS("rolls without faults"),
    STATIC_RETURNS("returns of static members"),
    COMMITS("commits"),
    FENCED_COMMITS("fenced commits"),
    FENCED_OWNERS("takeovers from fenced owners"),
    FETCHES("offset fetches"),
    DELETIONS("deleted groups"),
    LOADS("loads"),
    COMPACTED_LOADS("loads after compaction"),
    MOVES("moved offsets partitions"),
    STABLE_FAILOVERS("failovers of stable groups");

    private final String text;

    Coverage(String text) {
        this.text = text;
    }

    /** For a report. */
    public String text() {
        return text;
    }
}
