package io.tidemark.client.producer;

import io.tidemark.client.TidemarkException;
import io.tidemark.model.ErrorCode;

/** The transaction may or may not be committed, as a whole. It cannot be aborted; only a repeated commit can give its outcome. */
public final class CommitUnknownException extends TidemarkException {
    private static final long serialVersionUID = 1L;

    private final boolean canRepeat;

    CommitUnknownException(ErrorCode error, String why, boolean canRepeat) {
        super(
                error,
                ErrorCode.Outcome.UNKNOWN,
                "the transaction may or may not be committed; "
                        + (canRepeat ? "repeat the commit: " : "this producer cannot find out: ") + why);
        this.canRepeat = canRepeat;
    }

    /** False if a repeat cannot help, as for a fenced producer. Close it then: its successor continues from the group's committed offsets. */
    public boolean canRepeat() {
        return canRepeat;
    }
}
