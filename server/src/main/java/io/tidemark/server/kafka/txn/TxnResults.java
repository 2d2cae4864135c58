package io.tidemark.server.kafka.txn;

import io.tidemark.model.ErrorCode;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.server.kafka.Exchange;
import io.tidemark.txn.TxnResponse;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Ends an exchange with what the transaction coordinator responds. */
public final class TxnResults {
    /** Most responses have no field for a message, and these codes alone do not name the setting, the limit or the remedy. */
    private static final Set<ErrorCode> LOGGED = EnumSet.of(
            ErrorCode.UNKNOWN_SERVER_ERROR,
            ErrorCode.INVALID_REQUEST,
            ErrorCode.INVALID_TRANSACTION_TIMEOUT,
            ErrorCode.POLICY_VIOLATION,
            ErrorCode.FORMAT_TOO_OLD);

    private static final ProducerIdAndEpoch NO_PRODUCER = new ProducerIdAndEpoch(-1, (short) -1);

    private TxnResults() {}

    /** @param source what {@code converted} was made from */
    public static <R> void respond(Exchange<R> exchange, TxnResponse source, R converted) {
        respond(exchange, List.of(source), converted);
    }

    static <R> void respond(Exchange<R> exchange, List<TxnResponse> sources, R converted) {
        for (TxnResponse source : sources) {
            if (source instanceof TxnResponse.Failed failed) {
                if (LOGGED.contains(failed.error())) {
                    exchange.warn(failed.message());
                }
                exchange.respond(converted, failed.error());
                return;
            }
        }
        exchange.respond(converted, ErrorCode.NONE);
    }

    static ErrorCode error(TxnResponse response) {
        return response instanceof TxnResponse.Failed failed ? failed.error() : ErrorCode.NONE;
    }

    /** Both numbers are -1 beside an error. */
    static ProducerIdAndEpoch granted(TxnResponse response) {
        return response instanceof TxnResponse.Granted granted ? granted.producer() : NO_PRODUCER;
    }
}
