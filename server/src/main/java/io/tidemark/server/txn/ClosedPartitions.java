package io.tidemark.server.txn;

import io.tidemark.core.config.MirrorKeys;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.txn.TxnResponse.Failed;
import java.util.Optional;

/** The partitions that no transaction may add, since they would take none of its records: mirrors, and those of read-only topics. Pure. */
public final class ClosedPartitions {
    private ClosedPartitions() {}

    /** Clients retry a mirror's code, as they do its refusal of a produce; that of a read-only topic aborts their transaction. */
    public static Optional<Failed> refusal(ClusterView view, TopicPartition partition) {
        TopicState topic = view.topics().get(partition.topic());
        if (topic != null && MirrorKeys.isReadOnly(topic.configs())) {
            return Optional.of(new Failed(ErrorCode.POLICY_VIOLATION, "topic " + topic.name() + " has read.only=true"));
        }
        return isMirror(view, partition)
                ? Optional.of(new Failed(
                        ErrorCode.COORDINATOR_LOAD_IN_PROGRESS,
                        partition + " is a mirror, and takes no writes until it is promoted"))
                : Optional.empty();
    }

    /** Its transactions are the source's, and end by the markers that it copies. */
    public static boolean isMirror(ClusterView view, TopicPartition partition) {
        return view.partition(partition)
                .filter(state -> state.mirror().isMirror())
                .isPresent();
    }
}
