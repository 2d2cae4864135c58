package io.tidemark.chaos.model;

import java.util.Locale;

/** A principal of a run with {@code --secure}. Each has a certificate and a password. */
public enum Account {
    /** The super user, who sets the cluster up and does what operators do. */
    OPERATOR,
    /** Samples the brokers, their health and the groups' offsets. */
    MONITOR,
    PRODUCER,
    CONSUMER,
    MEMBER,
    TXN_PRODUCER,
    TXN_READER,
    TRIMMER,
    /** All clients of the other libraries. */
    LIBRARY,
    /** A mirror's link, at its source. */
    LINK,
    /** Has the rights that the next two lack, to show that their attempts could succeed. */
    OWNER,
    /** Has rights only on another topic. */
    NEIGHBOUR,
    /** Has no right. */
    STRANGER;

    /** Whether all that it tries must be refused. */
    public boolean isOutsider() {
        return this == NEIGHBOUR || this == STRANGER;
    }

    /** The transactional clients are of two versions in one JVM, which has room for only one provider of SCRAM. */
    String mechanism() {
        return switch (this) {
            case TXN_PRODUCER, TXN_READER -> "PLAIN";
            case PRODUCER, LINK -> "SCRAM-SHA-512";
            default -> "SCRAM-SHA-256";
        };
    }

    /** The principal's name. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
