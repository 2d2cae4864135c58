package io.tidemark.sim.queue;

import io.tidemark.groups.Response;
import io.tidemark.groups.ShareRequest;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.replication.produce.Produce;
import io.tidemark.server.api.Caller;
import io.tidemark.server.api.GroupApi;
import io.tidemark.sim.MessageKind;
import io.tidemark.sim.ProcessThreads;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.SimNetwork;
import io.tidemark.sim.check.LogContents;
import io.tidemark.sim.check.RecordMark;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import org.jspecify.annotations.Nullable;

/** Single attempts of one process at whichever broker leads a partition now. */
record Calls(SimCluster cluster, ProcessThreads from) {
    /** Longer than a broker waits for a write, or a fetch for records. */
    private static final Duration TIMEOUT = Duration.ofMillis(900);

    private static final int PRODUCE_TIMEOUT_MS = 600;
    private static final int BATCH_BYTES = 1_024;

    /** The response is null if none came. */
    void askCoordinator(LongFunction<ShareRequest> request, Consumer<@Nullable Response> callback) {
        this.<Response>send(
                MessageKind.GROUP,
                leaderOf(SimQueue.SHARD),
                (host, reply) -> {
                    GroupApi groups = host.running().api().groups();
                    var _ = groups.call(Caller.ANONYMOUS, request.apply(groups.newToken()), reply);
                },
                callback);
    }

    /** Writes the keys and values as one batch, with {@code acks=all}. */
    void produce(TopicPartition partition, List<RecordMark> records, Consumer<ErrorCode> callback) {
        this.<ErrorCode>send(
                MessageKind.KAFKA_PRODUCE,
                leaderOf(partition),
                (host, reply) -> {
                    RecordBatchBuilder batch = new RecordBatchBuilder(Codec.NONE, BATCH_BYTES, BATCH_BYTES);
                    records.forEach(each -> batch.tryAppend(
                            cluster.world().clock().wallMs(), bytes(each.key()), bytes(each.value()), List.of()));
                    List<Produce.Part> parts =
                            List.of(new Produce.Part(partition, -1, batch.build(ProducerStamp.NONE)));
                    Consumer<ErrorCode> checked = host.afterChecks(reply);
                    var _ = host.running()
                            .replication()
                            .produces()
                            .produce(
                                    new Produce.Request(Acks.ALL, PRODUCE_TIMEOUT_MS, parts),
                                    results -> checked.accept(results.getFirst().error()));
                },
                error -> callback.accept(Objects.requireNonNullElse(error, ErrorCode.REQUEST_TIMED_OUT)));
    }

    <A> void send(
            MessageKind kind, SimHost host, BiConsumer<SimHost, Consumer<A>> serve, Consumer<@Nullable A> callback) {
        cluster.network()
                .<A>call(
                        new SimNetwork.Route(kind, from, host, TIMEOUT),
                        reply -> {
                            if (host.running().servesClients()) {
                                serve.accept(host, reply);
                            } else {
                                reply.accept(null);
                            }
                        },
                        callback);
    }

    private SimHost leaderOf(TopicPartition partition) {
        return cluster.machine(cluster.leader(partition).orElse(1));
    }

    private static @Nullable ByteBuffer bytes(@Nullable String text) {
        return text == null ? null : LogContents.bytes(text);
    }
}
