package io.tidemark.model;

import java.util.List;

/**
 * What the cluster agreed on about one partition: the content of its state node.
 *
 * @param topicId identity of the topic
 * @param partition which partition
 * @param leader broker id of the leader, or {@link #NO_LEADER}
 * @param leaderEpoch rises by at least one whenever the leader changes (I9)
 * @param partitionEpoch rises by one with every write of this state; a broker adopts a state of its own leader epoch
 *     only if this is greater than what it has
 * @param replicas assigned brokers in order of preference
 * @param isr in-sync replicas; never empty once the partition exists
 * @param eligible members that left the ISR while it was below min ISR (KIP-966); empty when ISR is at min ISR
 * @param effectiveMinIsr min(configured, {@link #replicationFactor}); changed by the controller only
 * @param controllerEpoch epoch of the controller that wrote this state
 * @param movement what reassignments are doing to it
 * @param tier whether it is tiered
 * @param mirror whether it copies another cluster's partition
 */
public record PartitionState(
        TopicId topicId,
        TopicPartition partition,
        int leader,
        int leaderEpoch,
        int partitionEpoch,
        List<Integer> replicas,
        List<Member> isr,
        List<Member> eligible,
        int effectiveMinIsr,
        int controllerEpoch,
        Movement movement,
        TierState tier,
        MirrorState mirror) {
    /** The value of {@link #leader} while the partition has none. */
    public static final int NO_LEADER = -1;

    public PartitionState {
        replicas = List.copyOf(replicas);
        isr = List.copyOf(isr);
        eligible = List.copyOf(eligible);
    }

    /** Of a partition that is neither tiered nor a mirror. */
    public PartitionState(
            TopicId topicId,
            TopicPartition partition,
            int leader,
            int leaderEpoch,
            int partitionEpoch,
            List<Integer> replicas,
            List<Member> isr,
            List<Member> eligible,
            int effectiveMinIsr,
            int controllerEpoch,
            Movement movement) {
        this(
                topicId,
                partition,
                leader,
                leaderEpoch,
                partitionEpoch,
                replicas,
                isr,
                eligible,
                effectiveMinIsr,
                controllerEpoch,
                movement,
                TierState.NONE,
                MirrorState.NONE);
    }

    /** The same with another tier state; no epoch changes. */
    public PartitionState withTier(TierState changed) {
        return new PartitionState(
                topicId,
                partition,
                leader,
                leaderEpoch,
                partitionEpoch,
                replicas,
                isr,
                eligible,
                effectiveMinIsr,
                controllerEpoch,
                movement,
                changed,
                mirror);
    }

    /** The same with another mirror state; no epoch changes. */
    public PartitionState withMirror(MirrorState changed) {
        return new PartitionState(
                topicId,
                partition,
                leader,
                leaderEpoch,
                partitionEpoch,
                replicas,
                isr,
                eligible,
                effectiveMinIsr,
                controllerEpoch,
                movement,
                tier,
                changed);
    }

    /** The same with other replicas, or another movement; no epoch changes. */
    public PartitionState withAssignment(List<Integer> assigned, Movement moving) {
        return new PartitionState(
                topicId,
                partition,
                leader,
                leaderEpoch,
                partitionEpoch,
                assigned,
                isr,
                eligible,
                effectiveMinIsr,
                controllerEpoch,
                moving,
                tier,
                mirror);
    }

    /** The number of replicas without those that are being added. */
    public int replicationFactor() {
        return replicas.size() - movement.adding().size();
    }

    /** Whether the broker's replica is being added and is not in sync: the only kind that is throttled or paused. */
    public boolean isCatchingUp(int brokerId) {
        return movement.adding().contains(brokerId) && !inIsr(brokerId);
    }

    /** Whether a hard pause keeps the broker's replica from copying, and so from joining the ISR. */
    public boolean isPaused(int brokerId) {
        return movement.bytesPerSecond() == Movement.PAUSED && isCatchingUp(brokerId);
    }

    public boolean hasLeader() {
        return leader != NO_LEADER;
    }

    public boolean isReplica(int brokerId) {
        return replicas.contains(brokerId);
    }

    /** Whether the ISR names the broker, valid or void. */
    public boolean inIsr(int brokerId) {
        return isr.stream().anyMatch(member -> member.brokerId() == brokerId);
    }

    /** Broker ids of the ISR, in its order. */
    public List<Integer> isrIds() {
        return isr.stream().map(Member::brokerId).toList();
    }
}
