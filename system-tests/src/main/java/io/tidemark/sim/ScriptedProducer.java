package io.tidemark.sim;

import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.replication.produce.Produce;
import io.tidemark.sim.check.RunChecks;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The producer of scenarios and tests: it sends single records with acks=all to a chosen broker, and never retries. */
final class ScriptedProducer {
    private static final int CLIENT = 0;
    private static final int PRODUCE_TIMEOUT_MS = 2_000;
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(3);
    private static final int BATCH_BYTES = 1_024;

    private final SimWorld world;
    private final SortedMap<Integer, SimHost> hosts;
    private final RunChecks checks;
    private final AckedRecords acked;
    private final SortedMap<Integer, SimStream> produces = new TreeMap<>();

    ScriptedProducer(
            SimWorld world,
            SimNetwork network,
            SortedMap<Integer, SimHost> hosts,
            RunChecks checks,
            AckedRecords acked) {
        this.world = world;
        this.hosts = hosts;
        this.checks = checks;
        this.acked = acked;
        ProcessThreads client = new ProcessThreads(world, CLIENT, "client/" + CLIENT);
        hosts.forEach((id, host) -> produces.put(id, network.open(MessageKind.PRODUCE, client, host)));
    }

    void produce(int to, String value) {
        world.note("produce " + value + " to broker " + to);
        RecordBatchBuilder builder = new RecordBatchBuilder(Codec.NONE, BATCH_BYTES, BATCH_BYTES);
        builder.tryAppend(
                world.clock().wallMs(), null, ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)), List.of());
        ByteBuffer batch = builder.build(ProducerStamp.NONE);
        Produce.Request request = new Produce.Request(
                Acks.ALL, PRODUCE_TIMEOUT_MS, List.of(new Produce.Part(SimCluster.PARTITION, -1, batch)));
        stream(to)
                .<List<Produce.Result>>call(
                        CALL_TIMEOUT, reply -> serve(to, value, request, reply), results -> onProduced(value, results));
    }

    private void serve(
            int broker, String value, Produce.Request request, Consumer<@Nullable List<Produce.Result>> reply) {
        SimProcess process = Objects.requireNonNull(hosts.get(broker)).running();
        if (!process.servesClients()) {
            reply.accept(null);
            return;
        }
        var _ = process.replication().produces().produce(request, results -> {
            onAnswered(broker, value, results);
            reply.accept(results);
        });
    }

    private void onAnswered(int broker, String value, List<Produce.Result> results) {
        Produce.Result result = results.getFirst();
        if (result.error() == ErrorCode.NONE) {
            checks.acknowledged(broker, SimCluster.PARTITION, result.baseOffset(), value, null);
        }
    }

    private SimStream stream(int to) {
        return Objects.requireNonNull(produces.get(to));
    }

    private void onProduced(String value, @Nullable List<Produce.Result> results) {
        if (results == null) {
            world.note("no answer for " + value);
            return;
        }
        Produce.Result result = results.getFirst();
        if (result.error() == ErrorCode.NONE) {
            world.note("acknowledged " + value + "@" + result.baseOffset());
            acked.add(result.baseOffset(), value);
        } else {
            world.note("refused " + value + ": " + result.error());
        }
    }
}
