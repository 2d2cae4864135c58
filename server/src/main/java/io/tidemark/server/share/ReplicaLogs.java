package io.tidemark.server.share;

import io.tidemark.core.buffer.ReadLease;
import io.tidemark.core.log.LogEnd;
import io.tidemark.groups.PartitionId;
import io.tidemark.groups.share.ShareEpochs;
import io.tidemark.groups.share.SharePolicy;
import io.tidemark.groups.share.ShareState;
import io.tidemark.model.Isolation;
import io.tidemark.model.PartitionState;
import io.tidemark.model.SafetyRule;
import io.tidemark.model.SafetyRules;
import io.tidemark.model.TopicPartition;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.replication.fetch.ConsumerFetch;
import io.tidemark.replication.fetch.ReaderKind;
import io.tidemark.replication.partition.OffsetLookup;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Clock;
import io.tidemark.server.api.BrokerApi;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.Limit;
import io.tidemark.server.api.OffsetQuery;
import io.tidemark.server.broker.BrokerContext;
import io.tidemark.server.broker.RequestLayer;
import io.tidemark.server.metadata.ClusterView;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.function.Supplier;

/** {@link LedLogs} on this broker's replicas. Reads pass the request layer as the member's, with its rights, quotas and memory. */
final class ReplicaLogs implements LedLogs {
    private final Supplier<ClusterView> view;
    private final ReplicationAssembly replication;
    private final BrokerApi api;
    private final Limit responseBytes;
    private final Clock clock;
    private final SafetyRules rules;

    ReplicaLogs(BrokerContext context, ReplicationAssembly replication, RequestLayer requests) {
        this.view = context.metadata()::view;
        this.replication = replication;
        this.api = requests.api();
        this.responseBytes = requests.budgets().responseBytes();
        this.clock = context.environment().clock();
        this.rules = context.environment().rules();
    }

    @Override
    public Optional<TopicPartition> nameOf(PartitionId partition) {
        return view.get()
                .topic(partition.topic())
                .map(topic -> topic.partitions().get(partition.partition()))
                .map(PartitionState::partition);
    }

    @Override
    public Optional<Leadership> open(PartitionId partition) {
        return nameOf(partition)
                .flatMap(replication.local()::partition)
                .filter(replica -> replica.topicId().equals(partition.topic()))
                .<Leadership>map(OfReplica::new)
                .filter(Leadership::lasts);
    }

    private static Isolation isolation(boolean readsCommitted) {
        return readsCommitted ? Isolation.READ_COMMITTED : Isolation.READ_UNCOMMITTED;
    }

    private final class OfReplica implements Leadership {
        private final Partition replica;
        private final long truncations;
        private volatile int leaderEpoch;

        OfReplica(Partition replica) {
            PartitionView now = replica.view();
            this.replica = replica;
            this.truncations = now.truncations();
            this.leaderEpoch = now.leaderEpoch();
        }

        @Override
        public TopicPartition name() {
            return replica.partition();
        }

        @Override
        public int leaderEpoch() {
            return leaderEpoch;
        }

        /** No other leader fits between two adjacent epochs, so members keep their records when only the epoch rises. */
        @Override
        public boolean lasts() {
            PartitionView now = replica.view();
            if (now.leadsIn(leaderEpoch + 1)) {
                leaderEpoch = now.leaderEpoch();
            }
            return now.leadsIn(leaderEpoch) && now.truncations() == truncations;
        }

        @Override
        public long startOffset() {
            return replica.tier().logStartOffset();
        }

        @Override
        public int committedEpochAt(long offset) {
            long highWatermark = replica.view().highWatermark();
            if (offset < highWatermark) {
                return replica.tier().epochs().epochAt(offset);
            }
            LogEnd end = replica.log().end();
            return offset == highWatermark && offset == end.offset() ? end.lastEpoch() : -1;
        }

        @Override
        public boolean awaitsCommitAt(long offset) {
            return offset >= replica.view().highWatermark()
                    && offset < replica.log().end().offset();
        }

        @Override
        public long endOffset(boolean readsCommitted) {
            return replica.view().endOffset(isolation(readsCommitted));
        }

        @Override
        public Cancellable watch(Runnable listener) {
            return replication.watches().watch(name(), listener);
        }

        @Override
        public Optional<ShareState> reconcile(ShareState state) {
            int last = state.epochs().size() - 1;
            if (last >= 0
                    && replica.tier().mayHideLossOf(state.epochs().get(last).epoch())) {
                return Optional.empty();
            }
            return Optional.of(ShareEpochs.reconcile(
                    state, this::endOf, replica.log().end().offset(), rules));
        }

        /** A tier's epochs can begin below the log start. A queue that went back there would count the removed records twice. */
        private Optional<ShareEpochs.End> endOf(int epoch) {
            return replica.tier()
                    .epochs()
                    .endOf(epoch)
                    .map(end -> new ShareEpochs.End(end.epoch(), Math.max(end.endOffset(), startOffset())));
        }

        @Override
        public void findStart(String start, boolean readsCommitted, Consumer<OptionalLong> callback) {
            OffsetQuery.Position position =
                    start.equals("latest") ? OffsetQuery.Position.LATEST : OffsetQuery.Position.EARLIEST;
            long timestampMs = 0;
            Optional<Duration> age = SharePolicy.ageOf(start);
            if (age.isPresent()) {
                position = OffsetQuery.Position.TIMESTAMP;
                timestampMs = Math.max(0, clock.earliestWallMs() - age.get().toMillis());
            }
            OffsetQuery query =
                    new OffsetQuery(name(), replica.topicId(), -1, position, timestampMs, isolation(readsCommitted));
            // The start is the queue's, and no member's.
            api.offsets()
                    .list(
                            Caller.ANONYMOUS,
                            List.of(query),
                            () -> true,
                            lookups -> callback.accept(
                                    lookups.getFirst() instanceof OffsetLookup.Found found
                                            ? OptionalLong.of(found.offset())
                                            : OptionalLong.empty()));
        }

        @Override
        public void read(
                Caller caller, long offset, int maxBytes, boolean readsCommitted, Consumer<ReadBatches> callback) {
            ReadLease lease = api.fetch().lease();
            ConsumerFetch.Request request = new ConsumerFetch.Request(
                    0,
                    1,
                    maxBytes,
                    List.of(new ConsumerFetch.Entry(name(), -1, offset, -1, maxBytes, replica.topicId())),
                    rules.keeps(SafetyRule.SHARE_SKIPS_ABORTED) ? ReaderKind.NATIVE : ReaderKind.KAFKA,
                    lease,
                    isolation(readsCommitted));
            api.fetch().fetch(caller, request, results -> {
                long chargedBytes = lease.takeCharge();
                ReadLease kept = lease.transfer();
                callback.accept(ReadBatches.of(results.getFirst(), kept, () -> {
                    kept.release();
                    responseBytes.add(-chargedBytes);
                }));
            });
        }
    }
}
