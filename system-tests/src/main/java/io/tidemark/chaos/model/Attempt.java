package io.tidemark.chaos.model;

import java.util.List;

/**
 * A call that a broker must refuse: one line of {@code attempts.jsonl}.
 *
 * @param timeNanos when it ended
 */
public record Attempt(long timeNanos, Host broker, Account account, Call call, Result result) {
    /** The topic that is written and read. It has a partition for each broker. */
    public static final String TOPIC = "chaos-guarded";

    /** The value of an outsider's records, which no log may hold. */
    public static final String FORBIDDEN_VALUE = "written by an outsider";

    /** What is tried. */
    public enum Call {
        WRITE("writes"),
        READ("reads"),
        GRANT("changes of ACLs"),
        CERTIFICATE("calls without a certificate"),
        KAFKA_WRITE("Kafka writes"),
        KAFKA_READ("Kafka reads"),
        PASSWORD("wrong passwords");

        private final String plural;

        Call(String plural) {
            this.plural = plural;
        }

        /** For the verdict. */
        public String plural() {
            return plural;
        }
    }

    /** How it ended. */
    public enum Result {
        /** For some partition at least. */
        ADMITTED,
        /** For lack of a right or of credentials. */
        REFUSED,
        /** No response, or another error, as is usual among faults. */
        FAILED;

        /** Of a call whose parts ended with these errors. */
        public static <E> Result of(List<E> errors, E none, E refusal) {
            if (errors.contains(none)) {
                return ADMITTED;
            }
            return errors.contains(refusal) ? REFUSED : FAILED;
        }
    }
}
