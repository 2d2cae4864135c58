package io.tidemark.sim.autopilot;

import io.tidemark.coordination.cluster.TopicSpec;
import io.tidemark.model.Acks;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.TopicPartition;
import io.tidemark.record.Codec;
import io.tidemark.record.ProducerStamp;
import io.tidemark.record.RecordBatchBuilder;
import io.tidemark.replication.produce.Produce;
import io.tidemark.runtime.Cancellable;
import io.tidemark.sim.SimCluster;
import io.tidemark.sim.SimHost;
import io.tidemark.sim.plan.FleetPlan;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Writes the topic {@code cargo}, whose sizes and traffic are as the plan says. It calls the leaders directly, so no link disturbs it. */
final class CargoWriter {
    static final String TOPIC = "cargo";

    private static final int WRITES_A_SECOND = 5;
    private static final int BACKLOG_BATCH_BYTES = 1_000;
    private static final int OVERHEAD_BYTES = 70;
    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final SimCluster cluster;
    private final FleetPlan plan;
    private @Nullable Cancellable timer;
    private int sent;
    private int acknowledged;

    CargoWriter(SimCluster cluster, FleetPlan plan) {
        this.cluster = cluster;
        this.plan = plan;
    }

    /** Creates and fills the topic; lets time pass. */
    void prepare() {
        if (plan.cargo().isEmpty()) {
            return;
        }
        SortedMap<String, String> configs = new TreeMap<>();
        if (plan.pinned()) {
            configs.put("autopilot.pinned", "true");
        }
        cluster.createTopic(new TopicSpec(
                TOPIC,
                0,
                0,
                configs,
                plan.cargo().stream().map(FleetPlan.Cargo::replicas).toList()));
        cluster.await("the cargo has its leaders", cluster.checks()::isAtRest, LIMIT);
        for (int number = 0; number < plan.cargo().size(); number++) {
            for (int left = plan.cargo().get(number).bytes(); left > 0; left -= BACKLOG_BATCH_BYTES) {
                write(number, Math.min(left, BACKLOG_BATCH_BYTES));
            }
        }
        cluster.await("the cargo is written", () -> acknowledged == sent, LIMIT);
    }

    void start() {
        timer = cluster.world().scheduler().scheduleEvery(Duration.ofSeconds(1).dividedBy(WRITES_A_SECOND), () -> {
            for (int number = 0; number < plan.cargo().size(); number++) {
                write(number, plan.cargo().get(number).rate() / WRITES_A_SECOND);
            }
        });
    }

    void stop() {
        Objects.requireNonNull(timer).cancel();
    }

    private void write(int number, int bytes) {
        TopicPartition partition = new TopicPartition(TOPIC, number);
        SimHost leader = cluster.leader(partition).map(cluster::machine).orElse(null);
        if (bytes == 0 || leader == null) {
            return;
        }
        String value = "c" + ++sent;
        RecordBatchBuilder batch =
                new RecordBatchBuilder(Codec.NONE, bytes + BACKLOG_BATCH_BYTES, bytes + BACKLOG_BATCH_BYTES);
        // The key is the padding, since traces print the value.
        batch.tryAppend(
                cluster.world().clock().wallMs(),
                ByteBuffer.allocate(Math.max(0, bytes - OVERHEAD_BYTES - value.length())),
                ByteBuffer.wrap(value.getBytes(StandardCharsets.UTF_8)),
                List.of());
        Produce.Part part = new Produce.Part(partition, -1, batch.build(ProducerStamp.NONE));
        Objects.requireNonNull(leader.threads()).enter(() -> append(leader, part, value));
    }

    private void append(SimHost leader, Produce.Part part, String value) {
        if (!leader.running().servesClients()) {
            return;
        }
        Produce.Request request = new Produce.Request(Acks.ALL, (int) LIMIT.toMillis(), List.of(part));
        var _ = leader.running().replication().produces().produce(request, results -> {
            if (results.getFirst().error() == ErrorCode.NONE) {
                acknowledged++;
                cluster.acknowledging(
                        leader.id(), part.partition(), results.getFirst().baseOffset(), value);
            }
        });
    }
}
