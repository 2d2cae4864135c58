package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** ListTransactions: the transactional ids that one broker coordinates. */
public final class ListTransactionsMessages {
    public static final Api<Request, Response> API = new Codec<>(
                    66, "ListTransactions", 0, 2, 0, Request::read, Response::write)
            .withClient(Request::write, Response::read);

    private ListTransactionsMessages() {}

    /** An empty or null filter, or a negative duration, matches every id. The duration is in milliseconds. */
    public record Request(
            List<String> stateFilters,
            List<Long> producerIdFilters,
            long durationFilter,
            @Nullable String transactionalIdPattern) {
        private static Request read(WireReader in) {
            return new Request(
                    in.array(WireReader::string),
                    in.array(WireReader::int64),
                    in.since(1) ? in.int64() : -1,
                    in.since(2) ? in.nullableString() : null);
        }

        private void write(WireWriter out) {
            out.strings(stateFilters).int64s(producerIdFilters);
            if (out.since(1)) {
                out.int64(durationFilter);
            }
            if (out.since(2)) {
                out.nullableString(transactionalIdPattern);
            }
        }
    }

    /** The ids that match all filters. */
    public record Response(
            KafkaError errorCode, List<String> unknownStateFilters, List<Transaction> transactionStates) {
        private void write(WireWriter out) {
            out.throttleTime()
                    .error(errorCode)
                    .strings(unknownStateFilters)
                    .structs(transactionStates, Transaction::write);
        }

        private static Response read(WireReader in) {
            in.skipThrottleTime(0);
            return new Response(in.error(), in.array(WireReader::string), in.structs(Transaction::read));
        }
    }

    /** The last transaction of one id. */
    public record Transaction(String transactionalId, long producerId, String transactionState) {
        private void write(WireWriter out) {
            out.string(transactionalId).int64(producerId).string(transactionState);
        }

        private static Transaction read(WireReader in) {
            return new Transaction(in.string(), in.int64(), in.string());
        }
    }
}
