package io.tidemark.server.broker;

import io.tidemark.core.log.ReadRequest;
import io.tidemark.groups.shell.GroupLog;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.ReaderKind;
import io.tidemark.replication.partition.ConsumerRead;
import io.tidemark.replication.partition.ConsumerReads;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.produce.Produce;
import io.tidemark.server.metadata.TopicSettings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;

/** A replica of a {@link CoordinatorTopic} in one leader epoch. Every append and read names that epoch, so none succeeds in another. */
record ReplicatedGroupLog(
        ReplicationAssembly replication,
        TopicSettings settings,
        CoordinatorHandOver handOvers,
        Partition replica,
        int leaderEpoch)
        implements GroupLog {
    @Override
    public boolean isLeader() {
        return replica.view().leadsIn(leaderEpoch);
    }

    @Override
    public int maxBatchBytes() {
        return settings.of(replica.partition()).messages().maxBytes();
    }

    @Override
    public void append(ByteBuffer batch, Consumer<GroupLog.Outcome> callback) {
        Produce.Part part = new Produce.Part(replica.partition(), leaderEpoch, batch, replica.topicId());
        var _ = replication
                .produces()
                .produce(new Produce.Request(Acks.ALL, Integer.MAX_VALUE, List.of(part)), results -> {
                    Produce.Result result = results.getFirst();
                    callback.accept(
                            result.error() == ErrorCode.NONE
                                    ? new GroupLog.Committed(result.baseOffset())
                                    : new GroupLog.NotCommitted(result.message()));
                });
    }

    @Override
    public void handOver(String reason) {
        replica.state()
                .filter(state -> state.leaderEpoch() == leaderEpoch)
                .ifPresent(state -> handOvers.begin(state, reason));
    }

    @Override
    public long startOffset() {
        return replica.log().startOffset();
    }

    @Override
    public ByteBuffer read(long offset, int maxBytes) throws IOException {
        // The log must find a wrong checksum before the loader does: only then is the replica repaired.
        replica.log().distrustWritten();
        ConsumerFetch.Entry entry = new ConsumerFetch.Entry(replica.partition(), leaderEpoch, offset, -1, maxBytes);
        ConsumerRead read = replica.consumerReads()
                .read(ConsumerReads.Request.of(ReaderKind.NATIVE), entry, maxBytes, ReadRequest.Minimum.ONE_BATCH);
        if (read instanceof ConsumerRead.Data data) {
            return data.batches();
        }
        // A read without a last fetched epoch cannot diverge.
        ConsumerRead.Refused refused = (ConsumerRead.Refused) read;
        if (refused.error() == ErrorCode.CORRUPT_MESSAGE) {
            replication.replicas().onDamage(replica.partition());
        }
        throw new IOException(refused.message());
    }
}
