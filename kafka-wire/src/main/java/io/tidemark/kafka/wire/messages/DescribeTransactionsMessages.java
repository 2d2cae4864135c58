package io.tidemark.kafka.wire.messages;

import io.tidemark.kafka.wire.Api;
import io.tidemark.kafka.wire.Codec;
import io.tidemark.kafka.wire.KafkaError;
import io.tidemark.kafka.wire.WireReader;
import io.tidemark.kafka.wire.WireWriter;
import java.util.List;

/** DescribeTransactions: the state of transactional ids. */
public final class DescribeTransactionsMessages {
    public static final Api<Request, Response> API =
            new Codec<>(65, "DescribeTransactions", 0, 0, 0, Request::read, Response::write);

    private DescribeTransactionsMessages() {}

    /** The ids to describe. */
    public record Request(List<String> transactionalIds) {
        private static Request read(WireReader in) {
            return new Request(in.array(WireReader::string));
        }
    }

    /** A result for each id. */
    public record Response(List<Transaction> transactionStates) {
        private void write(WireWriter out) {
            out.throttleTime().structs(transactionStates, Transaction::write);
        }
    }

    /** The last transaction of one id. */
    public record Transaction(
            KafkaError errorCode,
            String transactionalId,
            String transactionState,
            int transactionTimeoutMs,
            long transactionStartTimeMs,
            long producerId,
            int producerEpoch,
            List<Topic> topics) {
        private void write(WireWriter out) {
            out.error(errorCode).string(transactionalId).string(transactionState);
            out.int32(transactionTimeoutMs).int64(transactionStartTimeMs);
            out.int64(producerId).int16(producerEpoch).structs(topics, Topic::write);
        }
    }

    /** The partitions of one topic that the transaction includes. */
    public record Topic(String topic, List<Integer> partitions) {
        private void write(WireWriter out) {
            out.string(topic).int32s(partitions);
        }
    }
}
