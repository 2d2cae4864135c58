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

    /**
     * The state of a partition that is neither tiered nor a mirror.
     *
     * @deprecated a copy that is made with it loses the newer fields; use {@link #toBuilder} or the canonical constructor
     */
    @Deprecated
    @SuppressWarnings("InlineMeSuggester")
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
        return toBuilder().tier(changed).build();
    }

    /** The same with another mirror state; no epoch changes. */
    public PartitionState withMirror(MirrorState changed) {
        return toBuilder().mirror(changed).build();
    }

    /** The same with other replicas, or another movement; no epoch changes. */
    public PartitionState withAssignment(List<Integer> assigned, Movement moving) {
        return toBuilder().replicas(assigned).movement(moving).build();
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
        for (Member member : isr) {
            if (member.brokerId() == brokerId) {
                return true;
            }
        }
        return false;
    }

    /** Broker ids of the ISR, in its order. */
    public List<Integer> isrIds() {
        return isr.stream().map(Member::brokerId).toList();
    }

    /** A builder that starts with every field of this state, so that a copy names only what it changes. */
    public Builder toBuilder() {
        return new Builder(this);
    }

    /** Makes a changed copy of a state. Each method sets the field of its name, and no other. Not thread-safe. */
    public static final class Builder {
        private TopicId topicId;
        private TopicPartition partition;
        private int leader;
        private int leaderEpoch;
        private int partitionEpoch;
        private List<Integer> replicas;
        private List<Member> isr;
        private List<Member> eligible;
        private int effectiveMinIsr;
        private int controllerEpoch;
        private Movement movement;
        private TierState tier;
        private MirrorState mirror;

        private Builder(PartitionState from) {
            topicId = from.topicId;
            partition = from.partition;
            leader = from.leader;
            leaderEpoch = from.leaderEpoch;
            partitionEpoch = from.partitionEpoch;
            replicas = from.replicas;
            isr = from.isr;
            eligible = from.eligible;
            effectiveMinIsr = from.effectiveMinIsr;
            controllerEpoch = from.controllerEpoch;
            movement = from.movement;
            tier = from.tier;
            mirror = from.mirror;
        }

        public Builder topicId(TopicId topicId) {
            this.topicId = topicId;
            return this;
        }

        public Builder partition(TopicPartition partition) {
            this.partition = partition;
            return this;
        }

        public Builder leader(int leader) {
            this.leader = leader;
            return this;
        }

        public Builder leaderEpoch(int leaderEpoch) {
            this.leaderEpoch = leaderEpoch;
            return this;
        }

        public Builder partitionEpoch(int partitionEpoch) {
            this.partitionEpoch = partitionEpoch;
            return this;
        }

        public Builder replicas(List<Integer> replicas) {
            this.replicas = replicas;
            return this;
        }

        public Builder isr(List<Member> isr) {
            this.isr = isr;
            return this;
        }

        public Builder eligible(List<Member> eligible) {
            this.eligible = eligible;
            return this;
        }

        public Builder effectiveMinIsr(int effectiveMinIsr) {
            this.effectiveMinIsr = effectiveMinIsr;
            return this;
        }

        public Builder controllerEpoch(int controllerEpoch) {
            this.controllerEpoch = controllerEpoch;
            return this;
        }

        public Builder movement(Movement movement) {
            this.movement = movement;
            return this;
        }

        public Builder tier(TierState tier) {
            this.tier = tier;
            return this;
        }

        public Builder mirror(MirrorState mirror) {
            this.mirror = mirror;
            return this;
        }

        public PartitionState build() {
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
                    mirror);
        }
    }
}
