package io.tidemark.txn;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TxnDescription;
import java.util.List;

/** The result of a {@link TxnRequest}. Any request can get {@link Failed}. */
public sealed interface TxnResponse {
    /** The error's {@link ErrorCode#outcome} says whether the request may have taken effect. The message contains no text of the client. */
    record Failed(ErrorCode error, String message) implements TxnResponse {
        /** For the commit of a replaced epoch whose outcome the coordinator has forgotten. It may have succeeded, and no retry will tell. */
        public static final Failed FORGOTTEN_COMMIT = new Failed(
                ErrorCode.UNKNOWN_SERVER_ERROR,
                "the producer's epoch was replaced, and the coordinator no longer knows whether its transaction committed");

        /** For a commit of version 2 whose transaction the coordinator has aborted. No copy of it has succeeded. */
        public static final Failed TIMED_OUT_COMMIT =
                new Failed(ErrorCode.INVALID_TXN_STATE, "the transaction timed out, and was aborted");
    }

    /** The broker that coordinates the id, as far as this broker knows. */
    record Located(int brokerId) implements TxnResponse {}

    /** The id and epoch for the producer's next transaction. */
    record Granted(ProducerIdAndEpoch producer) implements TxnResponse {}

    /** The partitions durably belong to the transaction with this {@linkplain io.tidemark.model.TxnMarker#number number}. */
    record Added(long number) implements TxnResponse {}

    /** One transactional id. */
    record Described(TxnDescription transaction) implements TxnResponse {}

    /** Ordered by transactional id. */
    record Listed(List<TxnDescription> transactions) implements TxnResponse {}
}
