package io.tidemark.checker;

import io.tidemark.checker.CheckOptions.WriteOrder;
import io.tidemark.history.Action.Via;

/** The kinds of anomalies, each with its name in verdicts and when it is allowed. */
public enum AnomalyKind {
    INCONSISTENT_OFFSETS("inconsistent-offsets", Origin.KAFKA, Allowed.NEVER, "one offset held two values"),
    DUPLICATE("duplicate", Origin.KAFKA, Allowed.NEVER, "a value is at two offsets"),
    LOST_WRITE("lost-write", Origin.KAFKA, Allowed.NEVER, "all readers skipped an acknowledged record"),
    UNSEEN("unseen", Origin.KAFKA, Allowed.NEVER, "acknowledged records that no poll returned"),
    G1A("G1a", Origin.KAFKA, Allowed.NEVER, "a poll returned a record whose send had failed"),
    PRECOMMITTED_READ("precommitted-read", Origin.KAFKA, Allowed.NEVER, "an operation polled what it sent itself"),
    INT_POLL_SKIP(
            "int-poll-skip", Origin.KAFKA, Allowed.NEVER, "an operation polled a record and not the ones before it"),
    INT_NONMONOTONIC_POLL(
            "int-nonmonotonic-poll", Origin.KAFKA, Allowed.NEVER, "an operation polled backwards or twice"),
    POLL_SKIP("poll-skip", Origin.KAFKA, Allowed.WITH_SUBSCRIBE, "a consumer jumped over records between two polls"),
    NONMONOTONIC_POLL(
            "nonmonotonic-poll", Origin.KAFKA, Allowed.WITH_SUBSCRIBE, "a consumer went back between two polls"),
    NONMONOTONIC_SEND(
            "nonmonotonic-send",
            Origin.KAFKA,
            Allowed.NEVER,
            "a producer's record precedes the one that it sent before"),
    INT_NONMONOTONIC_SEND(
            "int-nonmonotonic-send", Origin.KAFKA, Allowed.NEVER, "an operation's sends are out of order in the log"),
    INT_SEND_SKIP(
            "int-send-skip", Origin.KAFKA, Allowed.ALWAYS, "another record lies between the sends of one operation"),
    UNKNOWN_VALUE("unknown-value", Origin.KAFKA, Allowed.NEVER, "a poll returned a value that was never sent"),
    G0("G0", Origin.KAFKA, Allowed.ALWAYS, "operations each wrote before the other"),
    G0_REALTIME("G0-realtime", Origin.KAFKA, Allowed.ALWAYS, "the log's write order contradicts real-time order"),
    G1C("G1c", Origin.KAFKA, Allowed.WITH_WRITE_ORDER, "operations read each other's writes"),
    G1C_REALTIME(
            "G1c-realtime",
            Origin.KAFKA,
            Allowed.WITH_WRITE_ORDER,
            "the dependencies between operations contradict real-time order"),
    ACKED_RECORD_LOST(
            "acked-record-lost", Origin.TIDEMARK, Allowed.NEVER, "the final read lacks an acknowledged record"),
    READ_RECORD_LOST(
            "read-record-lost", Origin.TIDEMARK, Allowed.NEVER, "the final read lacks a record that was read before"),
    READ_BEFORE_SEND("read-before-send", Origin.TIDEMARK, Allowed.NEVER, "a record was read before its send began"),
    PRODUCER_REORDER(
            "producer-reorder", Origin.TIDEMARK, Allowed.NEVER, "a producer's records are out of order in the log"),
    CONSUMER_SKIP("consumer-skip", Origin.TIDEMARK, Allowed.WITH_SUBSCRIBE, "a consumer missed a committed record"),
    CONSUMER_REWIND("consumer-rewind", Origin.TIDEMARK, Allowed.WITH_SUBSCRIBE, "a consumer received an offset again"),
    ORDER_DIFFERS(
            "order-differs",
            Origin.TIDEMARK,
            Allowed.WITH_SUBSCRIBE,
            "the orders that consumers observed fit no single order"),
    TRUNCATION_SEEN(
            "truncation-seen", Origin.TIDEMARK, Allowed.NEVER, "a consumer saw that a committed record was truncated"),
    NEVER_SUCCEEDED(
            "never-succeeded", Origin.TIDEMARK, Allowed.NEVER, "no operation of a kind succeeded: nothing was tested"),
    HISTORY_CUT("history-cut", Origin.TIDEMARK, Allowed.NEVER, "the recorder was full: the history is incomplete");

    private final String label;
    private final Origin origin;
    private final Allowed allowed;
    private final String meaning;

    AnomalyKind(String label, Origin origin, Allowed allowed, String meaning) {
        this.label = label;
        this.origin = origin;
        this.allowed = allowed;
        this.meaning = meaning;
    }

    /** Who defined it. */
    public enum Origin {
        /** Jepsen's Kafka workload checker. */
        KAFKA,
        /** Us. */
        TIDEMARK
    }

    private enum Allowed {
        NEVER,
        WITH_SUBSCRIBE,
        WITH_WRITE_ORDER,
        ALWAYS
    }

    /** Its name in verdicts. */
    public String label() {
        return label;
    }

    public Origin origin() {
        return origin;
    }

    /** A sentence for people. */
    public String meaning() {
        return meaning;
    }

    /** What a case of it means under these options, unless its own circumstances excuse it. */
    Standing standing(CheckOptions options) {
        return Standing.badUnless(
                switch (allowed) {
                    case NEVER -> false;
                    case WITH_SUBSCRIBE -> options.subVia() == Via.SUBSCRIBE;
                    case WITH_WRITE_ORDER -> options.writeOrder() == WriteOrder.DRAWN;
                    case ALWAYS -> true;
                });
    }
}
