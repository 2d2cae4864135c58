package io.tidemark.cli.txn;

import com.google.gson.JsonArray;
import com.google.gson.JsonObject;
import io.tidemark.cli.support.Output;
import io.tidemark.cli.support.PartitionName;
import io.tidemark.cli.support.Units;
import io.tidemark.client.admin.TransactionList;
import io.tidemark.model.ActiveProducer;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnDescription;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Table cells and JSON of the transaction commands. A number that does not apply is a dash, or null. */
public final class TxnFormat {
    static final String NONE = "-";

    private TxnFormat() {}

    /** -1 unless the transaction is open. The brokers' clock may be ahead of this one. */
    public static long ageMs(TxnDescription transaction, long nowMs) {
        return transaction.startTimeMs() < 0 ? -1 : Math.max(0, nowMs - transaction.startTimeMs());
    }

    public static String duration(long ms) {
        if (ms < 0) {
            return NONE;
        }
        return ms < 1_000 ? ms + " ms" : Units.seconds(ms / 1_000);
    }

    static String number(long value) {
        return value < 0 ? NONE : Long.toString(value);
    }

    static String time(long timeMs) {
        return timeMs < 0
                ? NONE
                : Instant.ofEpochMilli(timeMs).truncatedTo(ChronoUnit.SECONDS).toString();
    }

    static String partitions(TxnDescription transaction) {
        return transaction.partitions().isEmpty()
                ? NONE
                : transaction.partitions().stream().map(PartitionName::of).collect(Collectors.joining(" "));
    }

    /** Why transactions may be missing from the list. */
    public static Optional<String> gap(TransactionList list) {
        if (!list.problems().isEmpty()) {
            return Optional.of("the list of transactions is incomplete: " + String.join("; ", list.problems()));
        }
        if (list.hidesOpen()) {
            return Optional.of(
                    "some open transactions are hidden; to see them, this principal needs DESCRIBE on their transactional ids");
        }
        return list.leadersChecked()
                ? Optional.empty()
                : Optional.of(
                        "transactions without a live coordinator are not listed; to detect them, this principal needs"
                                + " DESCRIBE on topic " + TopicNames.TRANSACTIONS);
    }

    static JsonObject summary(TxnDescription transaction, long nowMs) {
        JsonObject json = new JsonObject();
        json.addProperty("transactionalId", transaction.transactionalId());
        json.addProperty("state", Output.word(transaction.state()));
        json.addProperty("producerId", transaction.producer().id());
        json.addProperty("producerEpoch", transaction.producer().epoch());
        json.addProperty("timeoutMs", transaction.timeoutMs());
        json.addProperty("startTimeMs", orNull(transaction.startTimeMs()));
        json.addProperty("ageMs", orNull(ageMs(transaction, nowMs)));
        return json;
    }

    static JsonObject json(TxnDescription transaction, long nowMs) {
        JsonObject json = summary(transaction, nowMs);
        JsonArray partitions = new JsonArray();
        transaction.partitions().forEach(each -> partitions.add(json(each)));
        json.add("partitions", partitions);
        return json;
    }

    static JsonObject json(TopicPartition partition, ActiveProducer producer) {
        JsonObject json = json(partition);
        json.addProperty("producerId", producer.producer().id());
        json.addProperty("producerEpoch", producer.producer().epoch());
        json.addProperty("lastSequence", orNull(producer.lastSequence()));
        json.addProperty("lastTimestampMs", orNull(producer.lastTimestampMs()));
        json.addProperty("coordinatorEpoch", orNull(producer.coordinatorEpoch()));
        json.addProperty("firstOffset", orNull(producer.openTxnFirstOffset()));
        return json;
    }

    private static JsonObject json(TopicPartition partition) {
        JsonObject json = new JsonObject();
        json.addProperty("topic", partition.topic());
        json.addProperty("partition", partition.partition());
        return json;
    }

    private static @Nullable Long orNull(long value) {
        return value < 0 ? null : value;
    }
}
