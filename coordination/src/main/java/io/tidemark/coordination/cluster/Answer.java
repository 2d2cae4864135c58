package io.tidemark.coordination.cluster;

import io.tidemark.coordination.internal.AutopilotView;
import io.tidemark.model.AdoptedTopic;
import io.tidemark.model.BrokerStatus;
import io.tidemark.model.ElectionResult;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ReassignmentStatus;
import io.tidemark.model.StopObstacle;
import io.tidemark.model.TopicId;
import io.tidemark.model.TopicPartition;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** A controller response: the result of a {@link ClusterEvent.Request}. */
public sealed interface Answer {
    /** Done, and nothing more to say. */
    record Done() implements Answer {}

    /**
     * Nothing was done.
     *
     * @param message for a person; never empty
     */
    record Refused(ErrorCode error, String message) implements Answer {}

    /** The partition's state after a proposal: it releases the proposal if its partition epoch is greater. */
    record IsrState(PartitionState state) implements Answer {}

    /** @param remaining partitions that the broker still leads because nobody else can */
    record ShutdownProgress(List<TopicPartition> remaining) implements Answer {
        public ShutdownProgress {
            remaining = List.copyOf(remaining);
        }
    }

    /** @param statuses ordered by id */
    record Brokers(List<BrokerStatus> statuses) implements Answer {
        public Brokers {
            statuses = List.copyOf(statuses);
        }
    }

    /** @param obstacles ordered by kind; none if the brokers can be stopped */
    record StopObstacles(List<StopObstacle> obstacles) implements Answer {
        public StopObstacles {
            obstacles = List.copyOf(obstacles);
        }
    }

    /** @param configs all overrides that the broker or the cluster has, or would have */
    record BrokerConfigs(SortedMap<String, String> configs) implements Answer {
        public BrokerConfigs {
            configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
        }
    }

    /** The storage format before the request, and as it is or would be after it. */
    record FormatUpgraded(int before, int after) implements Answer {}

    /** Ids {@code firstId} to {@code firstId + count - 1}, which nobody else gets. */
    record ProducerIdBlock(long firstId, int count) implements Answer {}

    /** The topic exists. */
    record TopicCreated(TopicId topicId) implements Answer {}

    /** The topic has all partitions of which brokers hold copies. */
    record TopicAdopted(AdoptedTopic topic) implements Answer {}

    /**
     * The topic exists and is tiered, or would be.
     *
     * @param changed false if it was attached to its tier already
     * @param configs all its overrides
     */
    record TierRestored(boolean changed, int generation, SortedMap<String, String> configs) implements Answer {
        public TierRestored {
            configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
        }
    }

    /** @param partitions their numbers; none if the cluster does not know the topic */
    record AssignedPartitions(List<Integer> partitions) implements Answer {
        public AssignedPartitions {
            partitions = List.copyOf(partitions);
        }
    }

    /** @param assignment of the new partitions, which are the topic's last; empty if it had them all */
    record PartitionsAdded(List<List<Integer>> assignment) implements Answer {
        public PartitionsAdded {
            assignment = assignment.stream().map(List::copyOf).toList();
        }
    }

    /** @param results ordered by partition */
    record Elections(List<ElectionResult> results) implements Answer {
        public Elections {
            results = List.copyOf(results);
        }
    }

    /** @param configs all overrides that the topic has, or would have */
    record TopicConfigs(SortedMap<String, String> configs) implements Answer {
        public TopicConfigs {
            configs = Collections.unmodifiableSortedMap(new TreeMap<>(configs));
        }
    }

    /** The wanted broker leads, since this leader epoch. */
    record LeaderTransferred(int leaderEpoch) implements Answer {}

    /** @param refusals one for each target, in the request's order; empty where the target was accepted */
    record MoveResults(List<Optional<Refused>> refusals) implements Answer {
        public MoveResults {
            refusals = List.copyOf(refusals);
        }
    }

    /** What the autopilot plans from. Not part of the API. */
    record Autopilot(AutopilotView view) implements Answer {}

    /** @param statuses the oldest first */
    record Reassignments(List<ReassignmentStatus> statuses) implements Answer {
        public Reassignments {
            statuses = List.copyOf(statuses);
        }
    }
}
