package io.tidemark.server.broker;

/** Why a broker cannot start: one line for the operator, and the status to end with. */
public final class StartFailure extends Exception {
    private static final long serialVersionUID = 1L;

    private final int status;

    public StartFailure(int status, String message) {
        super(message);
        this.status = status;
    }

    public int status() {
        return status;
    }
}
