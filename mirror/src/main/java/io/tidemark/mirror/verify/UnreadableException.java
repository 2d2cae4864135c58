package io.tidemark.mirror.verify;

/** A log cannot be read any further. That proves no difference. */
final class UnreadableException extends RuntimeException {
    private static final long serialVersionUID = 1;

    UnreadableException(String message) {
        super(message, null, false, false);
    }
}
