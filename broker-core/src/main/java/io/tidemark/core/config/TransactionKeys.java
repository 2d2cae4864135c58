package io.tidemark.core.config;

import java.time.Duration;

/** The keys of the transaction coordinator. */
final class TransactionKeys {
    private static final int MAX = Integer.MAX_VALUE;

    static final ConfigKey<Integer> PARTITIONS = ConfigKey.integer("transaction.state.log.num.partitions", 1, 1000)
            .withDefault("50")
            .doc("Partitions of __transaction_state, when it is created.");
    static final ConfigKey<Integer> REPLICATION_FACTOR = ConfigKey.integer(
                    "transaction.state.log.replication.factor", 1, 100)
            .withDefault("3")
            .doc(
                    "Replicas of __transaction_state, when it is created. Transactions are unavailable until that many brokers are live.");
    static final ConfigKey<Integer> MIN_ISR = ConfigKey.integer("transaction.state.log.min.isr", 1, 100)
            .withDefault("2")
            .doc(
                    "The min.insync.replicas of __transaction_state, when it is created; it is lowered to the number of replicas.");
    static final ConfigKey<Integer> SEGMENT_BYTES = ConfigKey.integer("transaction.state.log.segment.bytes", 1024, MAX)
            .withDefault("16777216")
            .doc("The segment.bytes of __transaction_state, when it is created.");
    static final ConfigKey<Integer> MAX_TIMEOUT = ConfigKey.integer("transaction.max.timeout.ms", 1, MAX)
            .withDefault("900000")
            .doc(
                    "The longest transaction timeout that a producer may ask for, and so how long one can hold back readers of committed records.");
    static final ConfigKey<Duration> ID_EXPIRATION = ConfigKey.age("transactional.id.expiration.ms", 1)
            .withDefault("604800000")
            .doc("How long the coordinator keeps a transactional id that is unused and has no open transaction.");
    static final ConfigKey<Long> MEMORY_BYTES = ConfigKey.longInteger("transaction.memory.max.bytes", 0, Long.MAX_VALUE)
            .withDefault("0")
            .doc(
                    "The heap that the transactional ids and their transactions on this broker may take; 0 means 1/16 of the heap.");

    static final ConfigKey<FlushMode> FLUSH_MODE = ConfigKey.oneOf("transaction.flush.mode", FlushMode.class)
            .withDefault("sync")
            .doc(
                    "With sync, a transaction's records, offsets, state and markers count only once they are fsynced, so that it survives a power loss of all brokers. With async they follow log.flush.mode.");

    private TransactionKeys() {}

    static TransactionsConfig read(Config config) {
        return new TransactionsConfig(
                config.value(PARTITIONS),
                config.value(REPLICATION_FACTOR),
                config.value(MIN_ISR),
                config.value(SEGMENT_BYTES),
                config.value(MAX_TIMEOUT),
                config.value(ID_EXPIRATION),
                config.value(MEMORY_BYTES));
    }
}
