package io.tidemark.sim.mirror;

import io.tidemark.client.net.Reply;
import io.tidemark.coordination.broker.ProducerIds;
import io.tidemark.core.config.MirrorKeys;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.MirrorState;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.record.RecordBatch;
import io.tidemark.replication.LocalReplicas;
import io.tidemark.replication.partition.LeaderAppend;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.produce.Produce;
import io.tidemark.server.api.Caller;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimNetwork;
import io.tidemark.sim.SimProcess;
import io.tidemark.sim.check.RecordMark;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Writes to a simulated cluster as Kafka's producer does, and tells its checks what was acknowledged. It looks up leaders in the cluster. */
final class ClusterWrites implements Writable {
    private static final int ID = 510;
    private static final Duration TIMEOUT = Duration.ofMillis(600);

    private final SimCluster cluster;
    private final boolean isCompacted;
    private final Counts counts;
    private final ProcessThreads threads;

    ClusterWrites(SimCluster cluster, boolean isCompacted, Counts counts) {
        this.cluster = cluster;
        this.isCompacted = isCompacted;
        this.counts = counts;
        this.threads = new ProcessThreads(cluster.world(), ID, "client/" + ID);
    }

    @Override
    public void newProducerId(Consumer<OptionalLong> callback) {
        SimHost host = anyHost();
        this.<ProducerIds.Allocated>call(
                MessageKind.INIT_PRODUCER,
                host,
                reply -> host.running().broker().producerIds().allocate(reply),
                allocated -> callback.accept(
                        allocated == null || allocated.error() != ErrorCode.NONE
                                ? OptionalLong.empty()
                                : OptionalLong.of(allocated.producerId())));
    }

    @Override
    public boolean takesMarkers() {
        return false;
    }

    @Override
    public void produce(int number, ProducedBatch batch, Acks acks, Consumer<Reply> callback) {
        TopicPartition partition = new TopicPartition(Source.TOPIC, number);
        SimHost host = cluster.leader(partition).map(cluster::machine).orElseGet(this::anyHost);
        this.<Reply>call(
                MessageKind.KAFKA_PRODUCE,
                host,
                reply -> serve(host, partition, batch, acks, reply),
                reply -> callback.accept(reply == null ? Reply.UNKNOWN : reply));
    }

    private static Outcome outcome(ErrorCode error) {
        return switch (error) {
            case NONE -> Outcome.ACKNOWLEDGED;
            case OUT_OF_ORDER_SEQUENCE_NUMBER, UNKNOWN_PRODUCER_ID -> Outcome.OUT_OF_ORDER;
            default -> Outcome.UNKNOWN;
        };
    }

    private void serve(
            SimHost host, TopicPartition partition, ProducedBatch batch, Acks acks, Consumer<@Nullable Reply> reply) {
        Optional<Partition> replica = cluster.partitionOf(host.id(), partition);
        long endBefore = replica.map(each -> each.log().end().offset()).orElse(0L);
        MirrorState mirror =
                replica.flatMap(Partition::state).map(PartitionState::mirror).orElse(MirrorState.NONE);
        Produce.Part part = new Produce.Part(partition, -1, batch.bytes(0, RecordBatch.NO_EPOCH));
        Produce.Request request =
                new Produce.Request(acks, (int) TIMEOUT.toMillis() / 2, List.of(part), Produce.Origin.KAFKA);
        var _ = host.running().api().produce().produce(Caller.ANONYMOUS, request, results -> {
            Produce.Result result = results.getFirst();
            counts.addIf(
                    mirror.isMirror() && result.error() == ErrorCode.NOT_ENOUGH_REPLICAS,
                    MirrorCoverage.REFUSED_WRITES);
            if (result.error() == ErrorCode.NONE && acks == Acks.ALL) {
                boolean isCopied = result.baseOffset() < endBefore
                        && replica.orElseThrow().tier().epochs().epochAt(result.baseOffset()) < mirror.firstOwnEpoch();
                counts.addIf(isCopied, MirrorCoverage.RECOGNIZED_RETRIES);
                // The source may have compacted the records before they were copied.
                if (!isCopied || !isCompacted) {
                    acknowledge(host, partition, batch, result.baseOffset());
                }
            }
            reply.accept(new Reply(outcome(result.error()), result.baseOffset()));
        });
    }

    /**
     * A write to the first partition has passed the checks of its broker, and waits for the log's lock. No thread can wait here, so the
     * returned task makes the append that it would go on with.
     */
    Runnable stall() {
        SimHost host = cluster.leader().map(cluster::machine).orElse(null);
        SimProcess process = host == null ? null : host.process();
        if (host == null || process == null || isReadOnly(process)) {
            return () -> {};
        }
        ProducedBatch batch =
                ProducedBatch.single(STALLED, cluster.world().clock().wallMs());
        return () -> {
            if (process.equals(host.process())) {
                Objects.requireNonNull(host.threads()).enter(() -> append(process, batch));
            }
        };
    }

    private void append(SimProcess process, ProducedBatch batch) {
        counts.addIf(isReadOnly(process), MirrorCoverage.STALLED_WRITES);
        LocalReplicas replicas = process.replication().local();
        replicas.partition(SimCluster.PARTITION).ifPresent(replica -> {
            if (replica.appendAsLeader(batch.bytes(0, RecordBatch.NO_EPOCH), -1, Acks.ALL)
                    instanceof LeaderAppend.Appended appended) {
                replicas.signals().appended(SimCluster.PARTITION);
                replicas.signals().advanced(SimCluster.PARTITION, appended.advance());
            }
        });
    }

    private static boolean isReadOnly(SimProcess process) {
        TopicState topic = process.metadata().view().topics().get(Source.TOPIC);
        return topic != null && MirrorKeys.isReadOnly(topic.configs());
    }

    private void acknowledge(SimHost host, TopicPartition partition, ProducedBatch batch, long baseOffset) {
        for (RecordMark record : batch.records()) {
            String value = record.value();
            if (value != null) {
                cluster.acknowledging(host.id(), partition, baseOffset + record.offset(), value);
            }
        }
    }

    private SimHost anyHost() {
        return cluster.machine(threads.randomness().pick(cluster.brokerIds()));
    }

    private <T> void call(
            MessageKind kind, SimHost host, Consumer<Consumer<@Nullable T>> serve, Consumer<@Nullable T> callback) {
        cluster.network()
                .<T>call(
                        new SimNetwork.Route(kind, threads, host, TIMEOUT),
                        reply -> {
                            if (host.running().servesClients()) {
                                serve.accept(reply);
                            } else {
                                reply.accept(null);
                            }
                        },
                        callback);
    }
}
