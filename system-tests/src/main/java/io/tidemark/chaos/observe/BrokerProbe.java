package io.tidemark.chaos.observe;

import io.tidemark.chaos.model.AutopilotPlan;
import io.tidemark.chaos.model.RunInfo;
import io.tidemark.chaos.model.Sample;
import io.tidemark.client.net.AdminRequests;
import io.tidemark.client.net.BrokerConnection;
import io.tidemark.client.net.ClientTransport;
import io.tidemark.client.net.Metadata;
import io.tidemark.client.net.Reply;
import io.tidemark.client.net.Wire;
import io.tidemark.model.BrokerReplicas;
import io.tidemark.model.TopicPartition;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Asks one broker for a {@link Sample}. Blocks; used by one thread. */
final class BrokerProbe implements AutoCloseable {
    static final Duration TIMEOUT = Duration.ofSeconds(2);

    private static final int METRICS_ONE_IN = 20;

    private final int id;
    private final Supplier<Optional<Observer.Target>> target;
    private final ClientTransport transport;
    private final List<TopicPartition> partitions;
    private final boolean hasAutopilot;
    private @Nullable BrokerConnection connection;
    private long samples;
    private long lastPid;

    BrokerProbe(int id, Supplier<Optional<Observer.Target>> target, ClientTransport transport, RunInfo run) {
        this.id = id;
        this.target = target;
        this.transport = transport;
        this.partitions = run.workload().partitions();
        this.hasAutopilot = AutopilotPlan.isOn(run);
    }

    /** Empty if the broker is down or silent, or if the answers may be those of another process. */
    Optional<Sample> sample(long nowNanos, boolean needsMetrics) {
        Optional<Observer.Target> process = target.get();
        Optional<Sample> sample = process.flatMap(running -> sample(running, nowNanos, needsMetrics))
                .filter(taken -> target.get().equals(process));
        if (sample.isEmpty()) {
            // A new connection has no backoff to sit out when the broker returns.
            close();
        }
        return sample;
    }

    @Override
    public void close() {
        if (connection != null) {
            connection.close();
            connection = null;
        }
    }

    private Optional<Sample> sample(Observer.Target process, long nowNanos, boolean needsMetrics) {
        BrokerConnection broker = connection == null ? transport.connect(process.client()) : connection;
        connection = broker;
        Optional<Metadata> metadata =
                ask(answer -> broker.metadata(new Wire.MetadataCall(List.of(), Wire.MetadataCall.Scope.ALL), answer));
        if (metadata.isEmpty()) {
            return Optional.empty();
        }
        Optional<BrokerReplicas> replicas = ask(answer -> broker.admin(AdminRequests.describeReplicas(), answer));
        if (replicas.isPresent() && process.pid() != lastPid) {
            // The metrics tell the version of a process, which may not live long.
            lastPid = process.pid();
            samples = 0;
        }
        return replicas.map(held -> new Sample(
                nowNanos,
                id,
                process.pid(),
                metadata.get().controllerId(),
                describe(metadata.get(), held),
                samples++ % METRICS_ONE_IN == 0 || needsMetrics
                        ? MetricsPage.fetch(process.http(), TIMEOUT)
                        : Map.of()));
    }

    private List<Sample.Partition> describe(Metadata metadata, BrokerReplicas held) {
        List<Sample.Partition> described = new ArrayList<>();
        for (int key = 0; key < partitions.size(); key++) {
            TopicPartition name = partitions.get(key);
            Metadata.Partition state = metadata.partition(name);
            Optional<BrokerReplicas.Replica> own = held.replicas().stream()
                    .filter(replica -> replica.partition().equals(name) && replica.role() != BrokerReplicas.Role.STRAY)
                    .findFirst();
            if (state != null) {
                described.add(new Sample.Partition(
                        key,
                        state.leader(),
                        state.leaderEpoch(),
                        state.partitionEpoch(),
                        state.replicas().stream()
                                .filter(broker -> !isUnfinishedCopy(state, broker))
                                .toList(),
                        state.isr(),
                        own.map(BrokerReplicas.Replica::highWatermark).orElse(-1L),
                        own.map(BrokerReplicas.Replica::logEndOffset).orElse(-1L),
                        state.replicas().stream()
                                .filter(broker -> isUnfinishedCopy(state, broker))
                                .toList()));
            }
        }
        return described;
    }

    /** The autopilot may hold a copy for minutes, or delete it and begin again. So it is timed apart from the recovery. */
    private boolean isUnfinishedCopy(Metadata.Partition state, int broker) {
        return hasAutopilot && state.adding().contains(broker) && !state.isr().contains(broker);
    }

    /** A connection answers every call, at the latest with its timeout. */
    private static <T> Optional<T> ask(Consumer<Consumer<Reply<T>>> call) {
        CompletableFuture<Reply<T>> reply = new CompletableFuture<>();
        call.accept(reply::complete);
        return Optional.ofNullable(reply.join().orNull());
    }
}
