package io.tidemark.model;

import java.util.List;

/**
 * A broker as the controller knows it. Address, rack, epoch and nonce are those of its last registration.
 *
 * @param processNonce differs after each restart, and only then
 * @param replicas assigned to it
 * @param outOfSync those of them that are not in the in-sync set, without those that a reassignment is adding
 * @param leaders partitions that it leads
 * @param pinned those of them that no broker without a drain could take over now; the first {@value #MAX_PINNED}
 * @param unresponsive why it cannot serve though it is registered, as a phrase that follows "broker N"; empty if it can
 * @param slow why it is demoted as slow, as such a phrase; empty if it is not
 * @param excluded those of its replicas out of sync that their leaders keep out because it is slow
 * @param emptied whether the autopilot found it gone and it holds no replicas, so that nothing waits for it
 */
public record BrokerStatus(
        int id,
        State state,
        boolean drained,
        Endpoint client,
        String rack,
        long brokerEpoch,
        long processNonce,
        int replicas,
        int outOfSync,
        int leaders,
        List<TopicPartition> pinned,
        String unresponsive,
        String slow,
        int excluded,
        boolean emptied) {
    /** Bounds the size of an answer. */
    public static final int MAX_PINNED = 100;

    /** Whether the broker is there. */
    public enum State {
        LIVE,
        /** In a controlled shutdown. */
        STOPPING,
        /** Its ZooKeeper session has ended, and it is not yet taken for lost. */
        UNREGISTERED,
        DOWN,
        REMOVED
    }

    /** Of a broker that is neither slow nor emptied. */
    public BrokerStatus(
            int id,
            State state,
            boolean drained,
            Endpoint client,
            String rack,
            long brokerEpoch,
            long processNonce,
            int replicas,
            int outOfSync,
            int leaders,
            List<TopicPartition> pinned,
            String unresponsive) {
        this(
                id,
                state,
                drained,
                client,
                rack,
                brokerEpoch,
                processNonce,
                replicas,
                outOfSync,
                leaders,
                pinned,
                unresponsive,
                "",
                0,
                false);
    }

    /** Of a broker that is not known to be unresponsive. */
    public BrokerStatus(
            int id,
            State state,
            boolean drained,
            Endpoint client,
            String rack,
            long brokerEpoch,
            long processNonce,
            int replicas,
            int outOfSync,
            int leaders,
            List<TopicPartition> pinned) {
        this(id, state, drained, client, rack, brokerEpoch, processNonce, replicas, outOfSync, leaders, pinned, "");
    }

    public BrokerStatus {
        pinned = pinned.stream().limit(MAX_PINNED).toList();
    }
}
