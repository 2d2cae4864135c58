package io.tidemark.groups.share;

import org.jspecify.annotations.Nullable;

/**
 * The settings of a queue whose absence would lose records, or deliver aborted ones. The coordinator stores them with the group, since a broker can run without the
 * groups' settings, as after a restore of ZooKeeper.
 *
 * @param start a value of {@code share.auto.offset.reset}
 * @param deadLetters null if records that are given up just finish
 * @param deliveryLimit 0 leaves it to the leader's settings
 */
public record SharePolicy(String start, @Nullable DeadLetters deadLetters, boolean readsCommitted, int deliveryLimit) {
    /** Of a queue that has chosen no isolation level and no delivery limit. */
    public SharePolicy(String start, @Nullable DeadLetters deadLetters) {
        this(start, deadLetters, false, 0);
    }

    /**
     * A dead-letter topic.
     *
     * @param principal who named the topic, and whose rights a copy needs; empty if no ACLs applied
     * @param host from which the principal did so; the ACLs for that address apply
     * @param copiesRecord false if a dead letter has only the headers that describe the failure
     */
    public record DeadLetters(String topic, String principal, String host, boolean copiesRecord) {}
}
