package io.tidemark.sim.check;

import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TxnMarker;
import org.jspecify.annotations.Nullable;

/**
 * What is remembered of a batch that belongs to a transaction.
 *
 * @param marker null for the transaction's records, and once the cleaner has emptied the marker's batch
 */
public record TxnMark(
        ProducerIdAndEpoch producer,
        boolean isControl,
        @Nullable TxnMarker marker) {}
