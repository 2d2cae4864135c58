package io.tidemark.server.settings;

import io.tidemark.model.ErrorCode;

/** A request about settings is refused, and nothing was done. The message is meant for the caller. */
public final class SettingRefusal extends Exception {
    private static final long serialVersionUID = 1;

    private final ErrorCode error;

    public SettingRefusal(ErrorCode error, String message) {
        super(message, null, false, false);
        this.error = error;
    }

    public ErrorCode error() {
        return error;
    }
}
