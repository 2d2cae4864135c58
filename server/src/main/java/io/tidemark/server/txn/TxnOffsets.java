package io.tidemark.server.txn;

import io.tidemark.groups.GroupCoordinator;
import io.tidemark.groups.GroupError;
import io.tidemark.groups.GroupEvent.CommitInTransaction;
import io.tidemark.groups.GroupEvent.CommitOffsets;
import io.tidemark.groups.Response;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.ProducerIdAndEpoch;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnProtocol;
import io.tidemark.replication.produce.Produce;
import io.tidemark.txn.TxnCoordinator;
import io.tidemark.txn.TxnRequest;
import io.tidemark.txn.TxnResponse;
import io.tidemark.txn.TxnResponse.Failed;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;

/** Offsets in transactions. A group takes part as its partition of the offsets topic. Thread-safe; never blocks. */
public final class TxnOffsets {
    private final int localBrokerId;
    private final GroupPartitions partitions;
    private final GroupCoordinator groups;
    private final TxnCoordinator coordinator;
    private final Confirmations confirmations;

    /** Finds the partition that stores a group, and has the offsets topic created if there is none. */
    @FunctionalInterface
    public interface GroupPartitions {
        void find(String group, Consumer<PartitionState> found, Consumer<String> unavailable);
    }

    public TxnOffsets(
            int localBrokerId,
            GroupPartitions partitions,
            GroupCoordinator groups,
            TxnCoordinator coordinator,
            Confirmations confirmations) {
        this.localBrokerId = localBrokerId;
        this.partitions = partitions;
        this.groups = groups;
        this.coordinator = coordinator;
        this.confirmations = confirmations;
    }

    /** Implements {@link TxnService#addGroup}. */
    public void addGroup(String id, ProducerIdAndEpoch producer, String group, Consumer<TxnResponse> callback) {
        partitions.find(
                group,
                state -> coordinator.submit(new TxnRequest.Add(id, producer, only(state), TxnProtocol.V1), callback),
                reason -> callback.accept(new Failed(ErrorCode.COORDINATOR_LOAD_IN_PROGRESS, reason)));
    }

    /** Implements {@link TxnService#commitOffsets}. */
    public void commit(
            Produce.Transaction transaction,
            ProducerIdAndEpoch producer,
            CommitOffsets commit,
            Consumer<Failed> refused,
            Consumer<Response> callback) {
        Consumer<TxnResponse> onConfirmation = response -> {
            if (response instanceof TxnResponse.Added added) {
                var _ = groups.submit(new CommitInTransaction(commit, producer.id(), added.number()), callback);
            } else {
                refused.accept(refusal((Failed) response));
            }
        };
        partitions.find(
                commit.group(),
                state -> {
                    if (state.leader() == localBrokerId) {
                        confirmations.confirm(transaction, producer, only(state), onConfirmation);
                    } else {
                        callback.accept(new Response.Failed(
                                GroupError.NOT_COORDINATOR, "this broker does not coordinate the group"));
                    }
                },
                reason -> callback.accept(new Response.Failed(GroupError.COORDINATOR_NOT_AVAILABLE, reason)));
    }

    private static Failed refusal(Failed failed) {
        ErrorCode error = ConfirmationErrors.ofOffsets(failed.error());
        return failed.error().isRetriable()
                ? new Failed(error, "the transaction coordinator did not confirm the group: " + failed.message())
                : failed;
    }

    private static SortedSet<TopicPartition> only(PartitionState state) {
        return new TreeSet<>(List.of(state.partition()));
    }
}
