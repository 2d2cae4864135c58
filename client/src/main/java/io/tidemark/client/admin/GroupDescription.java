package io.tidemark.client.admin;

import io.tidemark.model.TopicPartition;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;

/**
 * A consumer group and its members. Group, member, instance and client ids are users' text, and may hold any character.
 *
 * @param epoch the group epoch, or the generation of a classic group
 */
public record GroupDescription(Summary summary, int epoch, String assignor, List<Member> members) {
    /** How members join a group. */
    public enum Protocol {
        /** A protocol of a newer broker, unknown to this client. */
        UNKNOWN,
        /** Kafka's JoinGroup and SyncGroup; also a group that only stores offsets. */
        CLASSIC,
        /** KIP-848. */
        CONSUMER,
        /** A queue: a share group of KIP-932. */
        SHARE
    }

    /** Kafka's states of all protocols. */
    public enum State {
        /** A state of a newer broker, unknown to this client. */
        UNKNOWN,
        EMPTY,
        PREPARING_REBALANCE,
        COMPLETING_REBALANCE,
        ASSIGNING,
        RECONCILING,
        STABLE
    }

    /** @param protocolType such as "consumer" or "connect"; empty for a group that only stores offsets */
    public record Summary(String group, Protocol protocol, String protocolType, State state) {}

    /**
     * A member. Strings that it has not set are empty.
     *
     * @param assignment the partitions that it owns; empty for a classic member that is not a consumer
     * @param target what a KIP-848 member will own when the rebalance ends
     * @param isGuest whether it speaks the classic protocol in a group of the consumer protocol
     */
    public record Member(
            String memberId,
            String instanceId,
            String clientId,
            String host,
            int epoch,
            List<String> topics,
            String pattern,
            SortedSet<TopicPartition> assignment,
            SortedSet<TopicPartition> target,
            boolean isGuest) {
        /** One that speaks its group's protocol. */
        public Member(
                String memberId,
                String instanceId,
                String clientId,
                String host,
                int epoch,
                List<String> topics,
                String pattern,
                SortedSet<TopicPartition> assignment,
                SortedSet<TopicPartition> target) {
            this(memberId, instanceId, clientId, host, epoch, topics, pattern, assignment, target, false);
        }
    }

    /** Whether it is a queue, which has {@linkplain GroupAdmin#queueProgress progress} in place of committed offsets. */
    public boolean isQueue() {
        return summary.protocol() == Protocol.SHARE;
    }

    /** The member that owns each assigned partition; in a queue, one of those that share it. */
    public SortedMap<TopicPartition, Member> owners() {
        SortedMap<TopicPartition, Member> owners = new TreeMap<>();
        members.forEach(member -> member.assignment().forEach(partition -> owners.put(partition, member)));
        return owners;
    }
}
