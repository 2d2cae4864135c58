package io.tidemark.kafkatests;

import java.util.List;
import org.apache.kafka.common.TopicPartition;

/**
 * Runs commands with one client. A command is a line, and so is its result; a record is a {@link TextRecord}.
 *
 * <pre>
 *   produce TOPIC PARTITION CODEC ACKS RECORD...   the last record's offset. ACKS is 0, 1, all or idempotent
 *   consume TOPIC PARTITION OFFSET MAX_BYTES       the records from there to the end, in fetches of that size
 *   read TOPIC PARTITION ISOLATION                 as consume, from the start. ISOLATION is read_committed or read_uncommitted
 *   transact TOPIC PARTITIONS STEP...              "ok", or the error of the step that failed; not for kcat and kafka-python
 *   time TOPIC PARTITION TIMESTAMP                 the first offset at or after that time, or -1
 *   member TOPIC GROUP CLIENT_ID                   runs as a {@link Member} until SIGTERM; not for Java's clients.
 *                                                  confluent-kafka and kafkajs take a rack as a fourth word
 * </pre>
 *
 * The topic's name is also the transactional id and the group. The steps are {@code init}, which makes a new producer; {@code zombie}, which
 * swaps it with the one before; {@code begin}; {@code send=VALUE}, to each partition; {@code offset=N}, for partition 0; {@code commit};
 * and {@code abort}. Producers live until the last command.
 */
interface Driver {
    List<String> run(List<String> commands);

    static String produce(TopicPartition to, String codec, String acks, List<TextRecord> records) {
        return "produce %s %d %s %s %s".formatted(to.topic(), to.partition(), codec, acks, TextRecord.line(records));
    }

    static String consume(TopicPartition from, long offset, int maxBytes) {
        return "consume %s %d %d %d".formatted(from.topic(), from.partition(), offset, maxBytes);
    }

    static String read(TopicPartition from, String isolation) {
        return "read %s %d %s".formatted(from.topic(), from.partition(), isolation);
    }

    static String time(TopicPartition in, long timestampMs) {
        return "time %s %d %d".formatted(in.topic(), in.partition(), timestampMs);
    }
}
