package io.tidemark.sim.plan;

import java.util.Locale;

/** A client of the topics with transactions. Its id names it on links; no broker or other client has it. */
public sealed interface TxnClientPlan {
    int MOST_ID = 999;

    /** As plans and scenarios write it. */
    String text();

    /** Models of Kafka's producer in both versions of KIP-890, and the producer that ships. */
    enum Protocol {
        V1,
        V2,
        NATIVE
    }

    /** A model of Kafka's consumer, and the consumer that ships. */
    enum Style {
        KAFKA,
        NATIVE
    }

    /**
     * All processes with one transactional id.
     *
     * @param commitsOffsets whether it consumes, transforms and produces
     */
    record Writer(int id, Protocol protocol, int timeoutMs, boolean commitsOffsets) implements TxnClientPlan {
        /** Reads what follows the word {@code txn-producer}. */
        public static Writer read(Words words) {
            return new Writer(
                    words.number(0, MOST_ID),
                    words.oneOf(Protocol.values(), TxnClientPlan::word),
                    words.ms("timeout"),
                    words.take("offsets"));
        }

        /** Also the name of the group whose offsets it commits. */
        public String transactionalId() {
            return "t" + id;
        }

        @Override
        public String text() {
            return "txn-producer " + id + " " + word(protocol) + " timeout " + timeoutMs + "ms"
                    + (commitsOffsets ? " offsets" : "");
        }
    }

    /**
     * A READ_COMMITTED consumer.
     *
     * @param maxBytes of a partition in a response
     */
    record Reader(int id, Style style, int maxBytes) implements TxnClientPlan {
        /** Reads what follows the word {@code txn-consumer}. */
        public static Reader read(Words words) {
            return new Reader(
                    words.number(0, MOST_ID),
                    words.oneOf(Style.values(), TxnClientPlan::word),
                    words.number("bytes", 1, 1 << 20));
        }

        @Override
        public String text() {
            return "txn-consumer " + id + " " + word(style) + " bytes " + maxBytes;
        }
    }

    private static String word(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
