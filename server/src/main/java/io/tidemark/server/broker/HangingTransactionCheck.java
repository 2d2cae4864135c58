package io.tidemark.server.broker;

import io.tidemark.core.runtime.internal.Gather;
import io.tidemark.groups.GroupCoordinator.Unstable;
import io.tidemark.groups.shell.ShardLoop;
import io.tidemark.model.Finding;
import io.tidemark.model.PartitionState;
import io.tidemark.model.TopicNames;
import io.tidemark.model.TopicPartition;
import io.tidemark.model.TopicState;
import io.tidemark.replication.ReplicationAssembly;
import io.tidemark.replication.partition.Partition;
import io.tidemark.replication.partition.PartitionView;
import io.tidemark.runtime.Cancellable;
import io.tidemark.runtime.Scheduler;
import io.tidemark.server.metadata.MetadataCache;
import io.tidemark.server.restore.MissingTopics;
import io.tidemark.server.txn.Claims;
import io.tidemark.server.txn.ClosedPartitions;
import io.tidemark.server.txn.HangingTransactions;
import io.tidemark.server.txn.HangingTransactions.Candidate;
import io.tidemark.server.txn.OpenWrite;
import io.tidemark.server.txn.StableEnd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Looks for {@link HangingTransactions} in this broker's replicas and groups. Other brokers are asked only about what has not moved since
 * the last check. One check runs at a time, each step after the last; {@link #findings}, {@link #stableEnds} and {@link #close} are
 * thread-safe.
 */
final class HangingTransactionCheck {
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** Bounds a request. */
    private static final int MAX_CANDIDATES = 10_000;

    private final int brokerId;
    private final MetadataCache metadata;
    private final Scheduler scheduler;
    private final Sources sources;
    private final HangingTransactions decider = new HangingTransactions();
    private Set<StableOffset> heldBack = new HashSet<>();
    private Set<Unstable> pending = new HashSet<>();
    private volatile List<Finding> findings = List.of();
    private volatile boolean isClosed;
    private volatile Cancellable next;

    record Sources(ReplicationAssembly replication, ShardLoop groups, MissingTopics missing, Brokers brokers) {}

    /** Asks a broker, which may be this one. */
    @FunctionalInterface
    interface Brokers {
        void claim(int brokerId, List<OpenWrite> writes, Consumer<Claims> callback);
    }

    private record StableOffset(TopicPartition partition, long offset) {}

    HangingTransactionCheck(BrokerContext context, Sources sources) {
        this.brokerId = context.config().brokerId();
        this.metadata = context.metadata();
        this.scheduler = context.environment().scheduler();
        this.sources = sources;
        this.next = scheduler.schedule(INTERVAL, this::begin);
    }

    List<Finding> findings() {
        return findings;
    }

    /** For another broker's check. Takes no lock. */
    List<StableEnd> stableEnds(List<OpenWrite> writes) {
        return writes.stream()
                .map(OpenWrite::partition)
                .distinct()
                .flatMap(name -> sources.replication().replicas().find(name).stream())
                .flatMap(replica ->
                        StableEnd.of(
                                replica.partition(),
                                replica.view(),
                                replica.log().startOffset())
                                .stream())
                .toList();
    }

    void close() {
        isClosed = true;
        next.cancel();
    }

    private void begin() {
        if (isClosed) {
            return;
        }
        Map<TopicPartition, PartitionView> followed = new HashMap<>();
        List<Candidate> candidates = new ArrayList<>();
        List<Candidate> ofFollowers = new ArrayList<>();
        stalledReplicas().forEach((name, view) -> {
            if (view.role() == PartitionView.Role.LEADER) {
                candidates.addAll(openIn(name, Candidate::ofRecords));
            } else {
                followed.put(name, view);
                ofFollowers.addAll(openIn(name, (write, first) -> Candidate.ofFollower(write, first, brokerId)));
            }
        });
        sources.groups().unstableOffsets(offsets -> {
            candidates.addAll(stalledOffsets(offsets));
            // Followers come last, since most of their candidates are their leaders' too.
            candidates.addAll(ofFollowers);
            ask(candidates.stream().limit(MAX_CANDIDATES).toList(), followed);
        });
    }

    /** Those that an open transaction has held at the same last stable offset since the last check. */
    private Map<TopicPartition, PartitionView> stalledReplicas() {
        Set<StableOffset> before = heldBack;
        heldBack = new HashSet<>();
        Map<TopicPartition, PartitionView> stalled = new LinkedHashMap<>();
        for (Partition replica : sources.replication().replicas().partitions()) {
            PartitionView view = replica.view();
            if (view.role() == PartitionView.Role.NONE || view.lastStableOffset() >= view.highWatermark()) {
                continue;
            }
            TopicPartition name = replica.partition();
            if (ClosedPartitions.isMirror(metadata.view(), name)) {
                continue;
            }
            StableOffset stable = new StableOffset(name, view.lastStableOffset());
            heldBack.add(stable);
            if (before.contains(stable)) {
                stalled.put(name, view);
            }
        }
        return stalled;
    }

    /** @param candidate takes an open write and its first offset */
    private List<Candidate> openIn(TopicPartition name, BiFunction<OpenWrite, Long, Candidate> candidate) {
        return sources.replication().markers().producers(name, true).producers().stream()
                .filter(each -> each.openTxnFirstOffset() >= 0)
                .map(each -> candidate.apply(new OpenWrite(name, each.producer().id()), each.openTxnFirstOffset()))
                .toList();
    }

    private List<Candidate> stalledOffsets(List<Unstable> offsets) {
        Set<Unstable> before = pending;
        pending = new HashSet<>(offsets);
        TopicState topic = metadata.view().topics().get(TopicNames.OFFSETS);
        if (topic == null) {
            return List.of();
        }
        return offsets.stream()
                .filter(before::contains)
                .map(offset -> {
                    int stored = ShardLoop.partitionOf(
                            offset.group(), topic.partitions().size());
                    OpenWrite write = new OpenWrite(new TopicPartition(topic.name(), stored), offset.producerId());
                    return Candidate.ofOffset(write, offset.number(), offset.group(), offset.partition());
                })
                .toList();
    }

    private void ask(List<Candidate> candidates, Map<TopicPartition, PartitionView> followed) {
        TopicState topic = metadata.view().topics().get(TopicNames.TRANSACTIONS);
        // A transaction topic that is yet to be adopted may know them.
        if (candidates.isEmpty() || (topic == null && !sources.missing().isUnused(TopicNames.TRANSACTIONS))) {
            end(decider.check(List.of(), Map.of(), List.of(), 0));
            return;
        }
        Collection<PartitionState> coordinated =
                topic == null ? List.of() : topic.partitions().values();
        List<OpenWrite> writes =
                candidates.stream().map(Candidate::write).distinct().toList();
        Gather.<Integer, Claims>all(
                Stream.concat(
                                coordinated.stream().map(PartitionState::leader),
                                followed.values().stream()
                                        .map(PartitionView::leader)
                                        .sorted())
                        .distinct()
                        .toList(),
                (broker, callback) -> sources.brokers().claim(broker, writes, callback),
                responses -> end(decider.check(candidates, followed, responses, coordinated.size())));
    }

    private void end(List<Finding> found) {
        findings = found;
        if (!isClosed) {
            next = scheduler.schedule(INTERVAL, this::begin);
        }
    }
}
