package io.tidemark.client.producer;

import io.tidemark.client.TidemarkException;
import io.tidemark.model.ErrorCode;

/**
 * Another producer has taken over the transactional id, an operator aborted the transaction, or the id has expired. The open
 * transaction is not committed, and the producer can only be closed.
 */
public final class ProducerFencedException extends TidemarkException {
    private static final long serialVersionUID = 1L;

    ProducerFencedException(ErrorCode error, String why) {
        super(error, ErrorCode.Outcome.FAILED, "the producer has lost its transactional id and must be closed: " + why);
    }
}
