package io.tidemark.sim.excuse;

/** Ends a run that the checks cannot follow any further, though nothing was violated. */
public final class NotJudgedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final Excuse reason;

    public NotJudgedException(Excuse reason) {
        super(reason.name());
        this.reason = reason;
    }

    public Excuse reason() {
        return reason;
    }
}
