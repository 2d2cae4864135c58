package io.tidemark.coordination.cluster;

/**
 * Something worth counting and logging.
 *
 * @param text for the log
 */
public record Notice(Kind kind, String text) {
    /** What is counted. */
    public enum Kind {
        /** A vanished broker is asked who it is. */
        BROKER_QUESTIONED,
        /** A broker was taken for lost. */
        BROKER_LOST,
        /** A broker's logs could not be shown to be the same: its entries are void. */
        NEW_INCARNATION,
        /** An eligible member outside the ISR leads. */
        ELIGIBLE_ELECTION,
        /** The longest of all void logs leads: acknowledged records may be lost (I12). */
        RECOVERY_ELECTION,
        /** A replica that may lack acknowledged records leads, because the topic or an operator allows it (I14). */
        UNCLEAN_ELECTION,
        /** A new controller cannot read a node, and leaves alone what the node belongs to. */
        UNREADABLE_NODE,
        /** ZooKeeper was restored from a backup: every partition waits for an election among all brokers (I23). */
        ZOOKEEPER_RESTORED,
        /** An in-sync set proposal was refused. */
        PROPOSAL_REFUSED,
        /** A damaged copy left the in-sync and the eligible set, to be fetched again. */
        REPLICA_DAMAGED,
        /** An operator began or altered a reassignment. */
        REASSIGNMENT_ORDERED,
        /** A reassignment is completed or cancelled, or a restore has cancelled one of its moves. */
        REASSIGNMENT_ENDED,
        /** A new topic's name differs from another's only in '.' and '_': their metrics look alike. */
        TOPIC_NAMES_ALIKE,
        /** An operator raised the storage format. */
        FORMAT_RAISED,
        /** A broker registered that does not support the storage format; its registration is deleted. */
        BROKER_TOO_OLD,
        /** A new topic or new partitions were refused, because the brokers or the cluster have no room. */
        CAPACITY_REACHED
    }
}
