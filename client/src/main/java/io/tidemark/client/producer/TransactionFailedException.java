package io.tidemark.client.producer;

import io.tidemark.client.TidemarkException;
import io.tidemark.model.ErrorCode;

/** The transaction is not committed and never will be. After an abort the producer can begin the next one. */
public final class TransactionFailedException extends TidemarkException {
    private static final long serialVersionUID = 1L;

    TransactionFailedException(ErrorCode error, String why) {
        super(error, ErrorCode.Outcome.FAILED, "the transaction must be aborted: " + why);
    }
}
