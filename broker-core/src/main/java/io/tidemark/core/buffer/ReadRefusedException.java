package io.tidemark.core.buffer;

/** A {@link ReadBudget} has no room for a batch. The log is unaffected, and the read may be repeated later. */
public final class ReadRefusedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    /** @param message for the client; there is no stack trace, because an overloaded broker throws many */
    public ReadRefusedException(String message) {
        super(message, null, false, false);
    }
}
