package io.tidemark.server.txn;

import io.tidemark.core.runtime.internal.Gather;
import io.tidemark.groups.Response;
import io.tidemark.model.BrokerRegistration;
import io.tidemark.model.ErrorCode;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TxnMarker;
import io.tidemark.server.metadata.ClusterView;
import io.tidemark.server.txn.TxnPeers.MarkerWrite;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/** Takes markers from a coordinator to the leaders of partitions, and writes those that this broker leads. Thread-safe; never blocks. */
public final class MarkerRoute {
    /** How long a leader waits for a marker to be committed. */
    public static final int TIMEOUT_MS = 5_000;

    private final int localBrokerId;
    private final Supplier<ClusterView> view;
    private final Predicate<TopicPartition> isGone;
    private final Logs logs;
    private final Groups groups;
    private final TxnPeers peers;

    /** As {@link io.tidemark.replication.produce.MarkerHandler#write}. */
    @FunctionalInterface
    public interface Logs {
        void write(TopicPartition partition, TxnMarker marker, int timeoutMs, Consumer<ErrorCode> callback);
    }

    /** As {@link io.tidemark.groups.GroupCoordinator#endTransaction}. */
    @FunctionalInterface
    public interface Groups {
        void endTransaction(int partition, TxnMarker marker, Consumer<Response> callback);
    }

    /** @param isGone whether a partition that the view lacks was deleted; otherwise its marker waits for it to return */
    public MarkerRoute(
            int localBrokerId,
            Supplier<ClusterView> view,
            Predicate<TopicPartition> isGone,
            Logs logs,
            Groups groups,
            TxnPeers peers) {
        this.localBrokerId = localBrokerId;
        this.view = view;
        this.isGone = isGone;
        this.logs = logs;
        this.groups = groups;
        this.peers = peers;
    }

    /** Implements {@link io.tidemark.txn.shell.TxnPorts#writeMarker}, with one call for each leader. */
    public void send(
            TxnMarker marker, SortedSet<TopicPartition> partitions, Consumer<SortedSet<TopicPartition>> callback) {
        ClusterView cluster = view.get();
        SortedSet<TopicPartition> done = new TreeSet<>();
        SortedMap<Integer, List<MarkerWrite>> byLeader = new TreeMap<>();
        for (TopicPartition partition : partitions) {
            PartitionState state = cluster.partition(partition).orElse(null);
            if (ClosedPartitions.isMirror(cluster, partition)) {
                // The topic was reversed: the cluster that took over has ended the transaction there.
                done.add(partition);
            } else if (state != null) {
                byLeader.computeIfAbsent(state.leader(), leader -> new ArrayList<>())
                        .add(new MarkerWrite(partition, marker));
            } else if (isGone.test(partition)) {
                done.add(partition);
            }
        }
        Gather.<Integer, List<TopicPartition>>all(
                List.copyOf(byLeader.keySet()),
                (leader, committed) -> send(cluster, leader, Objects.requireNonNull(byLeader.get(leader)), committed),
                all -> {
                    all.forEach(part -> done.addAll(part));
                    callback.accept(done);
                });
    }

    private void send(
            ClusterView cluster, int leader, List<MarkerWrite> writes, Consumer<List<TopicPartition>> committed) {
        Consumer<List<ErrorCode>> onResults = errors -> committed.accept(IntStream.range(0, writes.size())
                .filter(i -> errors.get(i) == ErrorCode.NONE)
                .mapToObj(i -> writes.get(i).partition())
                .toList());
        BrokerRegistration broker = cluster.brokers().get(leader);
        if (leader == localBrokerId) {
            writeHere(writes, onResults);
        } else if (broker != null) {
            peers.writeMarkers(broker, writes, onResults);
        } else {
            committed.accept(List.of());
        }
    }

    /** Implements {@link TxnService#writeMarkers}. */
    public void writeHere(List<MarkerWrite> writes, Consumer<List<ErrorCode>> callback) {
        Gather.all(writes, this::write, callback);
    }

    private void write(MarkerWrite write, Consumer<ErrorCode> callback) {
        if (write.partition().topic().equals(TopicNames.OFFSETS)) {
            groups.endTransaction(
                    write.partition().partition(),
                    write.marker(),
                    response -> callback.accept(
                            response instanceof Response.Done ? ErrorCode.NONE : ErrorCode.COORDINATOR_NOT_AVAILABLE));
        } else {
            logs.write(write.partition(), write.marker(), TIMEOUT_MS, callback);
        }
    }
}
