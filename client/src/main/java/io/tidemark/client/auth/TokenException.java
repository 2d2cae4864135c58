package io.tidemark.client.auth;

/** There is no token. The message holds no secret. */
public final class TokenException extends Exception {
    private static final long serialVersionUID = 1;

    private final boolean retriable;

    TokenException(String message, boolean retriable) {
        super(message);
        this.retriable = retriable;
    }

    /** Whether the same attempt may succeed later, as after an outage of the issuer. */
    public boolean isRetriable() {
        return retriable;
    }
}
