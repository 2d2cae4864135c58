package io.tidemark.sim.txn;

/** What runs with transactions count, to show that the checks had something to judge. */
public enum TxnCoverage {
    RUNS("runs with transactions"),
    EXCUSED("runs whose transaction topic lost a last copy"),
    V1_COMMITS("commits of version 1"),
    V2_COMMITS("commits of version 2"),
    NATIVE_COMMITS("commits of the native producer"),
    OFFSET_COMMITS("commits with offsets"),
    ABORTS("aborts"),
    TIMEOUTS("timeouts"),
    FENCES("commits tried by fenced producers"),
    UNKNOWN_OUTCOMES("commits of unknown outcome"),
    LATE_REQUESTS("requests that arrived during a later transaction"),
    WITHHELD_REQUESTS("withheld requests of version 1"),
    UNSTABLE_OFFSETS("fetches of unstable offsets"),
    KAFKA_SKIPS("aborted records skipped by Kafka's consumer"),
    NATIVE_SKIPS("aborted records skipped by the native consumer"),
    CLEANED_MARKERS("cleaned markers"),
    EXPIRED_RECORDS("records deleted by retention"),
    OPERATOR_ABORTS("hanging transactions aborted after a disaster");

    private final String text;

    TxnCoverage(String text) {
        this.text = text;
    }

    /** For a report. */
    public String text() {
        return text;
    }

    /** Whether only a run that loses a last copy shows it. */
    public boolean needsDisaster() {
        return this == EXCUSED || this == OPERATOR_ABORTS;
    }
}
